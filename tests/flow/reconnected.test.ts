import { describe, expect, it } from 'vitest';
import { lint } from '../lint.js';
import { KAFKAJS, itLeavesAlone, itReports } from './variations.js';

describe('a producer of kafkajs whose commit has failed', () => {
  const program = (remedy: string): string => `${KAFKAJS}
    export async function relay(batches) {
      for (const batch of batches) {
        const tx = await producer.transaction();
        try { await tx.send(batch); } catch (error) { await undo(tx); throw error; }
        try { await tx.commit(); } catch (error) { await producer.disconnect(); ${remedy} }
      }
    }`;

  itLeavesAlone(program, [[`producer = make(); await producer.connect();`], [`throw error;`]]);
  itReports('no-defunct-producer-reuse', program, [[`await producer.connect();`]]);

  it('is reported once', () => {
    expect(lint(program(`await producer.connect();`), 'program.ts')).toHaveLength(1);
  });
});

describe('a producer that is replaced once for all who ask', () => {
  const program = (replacing: string): string => `${KAFKAJS}
    let opening = null;
    async function replace() { await producer.disconnect(); producer = make(); await producer.connect(); }
    function renew() { ${replacing} return opening; }
    export async function run(m) {
      for (let attempt = 0; ; attempt++) {
        const tx = await producer.transaction();
        try { await tx.send(m); } catch (error) {
          await undo(tx);
          if (attempt > 2) throw error;
          await renew();
          continue;
        }
        return tx.commit();
      }
    }`;

  itReports('no-futile-retry', program, [[`opening ??= sleep(1).finally(() => { opening = null; });`]]);
  itLeavesAlone(program, [
    [`if (!opening) opening = replace().finally(() => { opening = null; });`],
    [`opening ??= replace().finally(() => { opening = undefined; });`],
    [`if (!opening) opening = (async () => { try { await replace(); } finally { opening = null; } })();`],
  ]);
});
