import { describe, expect, it } from 'vitest';
import { firstOfferOf } from '../../../harness/fixes/first-offer.ts';
import { lint } from '../../../harness/lint.ts';
import { REPLACEABLE_CONFLUENT } from '../../../harness/programs/librdkafka.ts';

describe('an abort behind a check that is never true', () => {
  const program = (attempt: string, branch = 'await tx.abort();'): string => `${REPLACEABLE_CONFLUENT}
async function attempt(record, isPreview) {
  const tx = await producer.transaction();
  ${attempt}
  catch (error) {
    if (!error.abortable) throw error;
    ${branch}
  }
}
export const save = (record, isPreview) => attempt(record, isPreview).catch(() => process.exit(1));`;

  it('is not removed after a deliberate abort if it also serves a failed send', () => {
    const code = program(
      'try { await tx.send(record); if (isPreview) await tx.abort(); else await tx.commit(); }',
    );

    expect(lint(code, 'app.js').map(({ rule }) => rule)).toEqual([
      'no-dead-error-check',
      'no-abortable-handling-around-abort',
    ]);
    expect(lint(code, 'app.js')[1]?.message).toContain('Move the first abort out of this `try`.');
    expect(firstOfferOf(code, /dead-error/)?.output).toBe(code);
    expect(firstOfferOf(code, /around-abort/)?.output).toBe(code);
  });

  it('is removed by an autofix if only the deliberate abort leads to it', () => {
    const code = program('await tx.send(record); try { await tx.abort(); }');

    expect(firstOfferOf(code, /around-abort/)?.summary).toBe('autofix');
  });

  it('is removed only by an editor fix if unknown code may send before the deliberate abort', () => {
    const code = `export async function rehearse(producer, work) {
      await producer.beginTransaction();
      try {
        await work(producer);
        await producer.abortTransaction();
      } catch (error) {
        if (error.name === 'TransactionAbortableException') await producer.abortTransaction();
        throw error;
      }
    }`;

    expect(firstOfferOf(code, /around-abort/)?.summary).toBe('editor: Remove the check and its branch.');
  });

  it('is not removed by an autofix together with a resend, if nothing else aborts', () => {
    const code = program(
      'try { await tx.send(record); await tx.commit(); }',
      'try { await tx.send(record); } catch (second) { await tx.abort(); throw second; } await tx.commit();',
    );

    expect(firstOfferOf(code, /send-retry/)?.summary).toBe('editor: Remove the check and its branch.');
  });
});
