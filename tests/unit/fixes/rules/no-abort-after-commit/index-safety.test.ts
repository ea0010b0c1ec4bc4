import { describe, expect, it } from 'vitest';
import { KAFKAJS, supervised } from '../../../../harness/fix-preludes.ts';
import { onlyOfferOf } from '../../../../harness/fixes/first-offer.ts';
import { lint, messagesOf } from '../../../../harness/lint.ts';
import { afterFirstOffer } from '../../../../harness/offered.ts';

it('takes an empty catch out of a try that has a finally', () => {
  const code = `${KAFKAJS} ${supervised('export async function run(m) { try { await write(m); } catch {} finally { console.info(); } }')}`;

  expect(afterFirstOffer(code, messagesOf(code, 'program.ts')[0])).toContain(
    'try { await write(m); } finally {',
  );
});

const CHECKS_ACTIVE = [expect.stringMatching(/^Abort only if `tx\.isActive\(\)`\./) as string];

describe('the abort after a commit is skipped', () => {
  const program = (abort: string, rest: string): string => `${KAFKAJS}
    export async function run(producer: import('kafkajs').Producer, m) {
      const tx = await producer.transaction();
      try { await tx.send(m); await tx.commit(); } catch (e) { ${abort}; ${rest} }
    }`;
  const GUARDED = 'await tx.abort().catch(() => {})';
  const offer = (code: string): string | string[] => onlyOfferOf('no-abort-after-commit', code);

  it('where the handler closes a fenced producer', () => {
    const rest = "if (e.type === 'INVALID_PRODUCER_EPOCH') { await producer.disconnect(); return; } throw e;";

    expect(offer(program(GUARDED, rest))).toEqual(CHECKS_ACTIVE);
  });

  it('and an unguarded abort gets only a warning if the process exits later', () => {
    const code = `${KAFKAJS}
      async function run(record) {
        const tx = await producer.transaction();
        try { await tx.send(record); await tx.commit(); } catch (error) { await tx.abort(); throw error; }
      }
      await run({ topic: 't', messages: [] }).catch(console.error);
      process.exit(1);`;

    expect(lint(code, 'app.js').map(({ rule }) => rule)).toEqual([
      'valid-operation-order',
      'no-unguarded-abort',
    ]);
  });

  it('and is not reported at all where the handler ends the process', () => {
    const code = program(GUARDED, 'console.error(e); process.exit(1);');

    expect(lint(code, 'app.js').map(({ rule }) => rule)).not.toContain('no-abort-after-commit');
  });

  it("and its error is thrown where only the abort's failure kept it from being swallowed", () => {
    expect(offer(program('await tx.abort()', 'await library.park(m);'))).toEqual(CHECKS_ACTIVE);
  });
});
