import { describe } from 'vitest';
import { KAFKAJS, inTransaction, itLeavesAlone, itReports } from './variations.js';

describe('sends whose failures are noted, and asked for before the commit', () => {
  const program = (work: string): string => `${KAFKAJS}
    import assert from 'node:assert';
    import { shutdown } from './lifecycle.js';
    ${inTransaction(work)}`;
  const each = (handlers: string): string => `await Promise.all(m.map((one) => tx.send(one)${handlers}))`;
  const signalled = `const stop = new AbortController(); ${each('.catch((e) => stop.abort(e))')};`;
  const written = `let problems = ''; try { await tx.send(m); } catch (e) { problems += e.message; }`;
  const flagged = `const isSent = await tx.send(m).then(() => true, () => false);`;
  const giveUp = `throw new Error('not sent');`;

  itLeavesAlone(program, [
    [`${signalled} stop.signal.throwIfAborted();`],
    [`${signalled} if (stop.signal.aborted) throw stop.signal.reason;`],
    [`${written} if (problems !== '') ${giveUp}`],
    [`${flagged} assert.ok(isSent);`],
    [`const sent = ${each('.catch(() => null)')}; if (sent.filter(Boolean).length !== m.length) ${giveUp}`],
    [
      `const sent = ${each('.then(() => 1, () => 0)')}; if (sent.reduce((a, b) => a + b) < m.length) ${giveUp}`,
    ],
    [
      `const groups = Map.groupBy(await Promise.allSettled(m.map((one) => tx.send(one))), (r) => r.status);
      if (groups.has('rejected')) ${giveUp}`,
    ],
    [`try { await tx.send(m); } catch (e) { console.error(e); await shutdown(); }`],
  ]);

  itReports('no-commit-after-failed-send', program, [
    [`${signalled} o.signal.throwIfAborted();`],
    [`${flagged} assert.ok(m.length);`],
    [`const sent = ${each('.catch(() => null)')}; if (sent.length !== m.length) ${giveUp}`],
    [`try { await tx.send(m); } catch (e) { console.error(e); await o.cache.shutdown(); }`],
  ]);
});

describe("KIP-1050's template, whose positions another module resets", () => {
  const program = (behindAbort: string): string => `${KAFKAJS}
    import { InvalidConfigurationException, TransactionAbortableException } from './errors.js';
    export async function run(consumer) {
      while (true) {
        try {
          const tx = await producer.transaction();
          try {
            await tx.send(await consumer.poll());
          } catch (e) {
            if (!(e instanceof TransactionAbortableException)) throw e;
            await tx.abort();
            await ${behindAbort};
            continue;
          }
          await tx.commit();
        } catch (e) {
          await producer.disconnect();
          if (e instanceof InvalidConfigurationException) throw e;
          producer = make();
        }
      }
    }`;

  itLeavesAlone(program, [[`library.resetToLastCommittedPositions(consumer)`]]);
  itReports('no-unguarded-abort', program, [[`library.resetBecauseOf(e)`]]);
});
