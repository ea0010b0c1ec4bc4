/* One helper turns the error of each operation into a result with a tag. */
import { expect, it } from 'vitest';
import { rulesIn } from '../../../../harness/lint.ts';

const RULE = 'no-abortable-handling-around-abort';

const program = (afterAbort: string): string => `
import { KafkaProducer, TransactionAbortableException } from '@example/kafka';
const producer = new KafkaProducer({ 'transactional.id': 't' });
await producer.initTransactions();
async function settle(step) {
  try { await step(); return { ok: true }; } catch (cause) {
    return { ok: false, kind: cause instanceof TransactionAbortableException ? 'abortable' : 'fatal', cause };
  }
}
export async function publish(record) {
  const done = await settle(async () => { await producer.beginTransaction(); await producer.send(record); await producer.commitTransaction(); });
  if (done.ok) return true;
  if (done.kind !== 'abortable') process.exit(1);
  const aborted = await settle(() => producer.abortTransaction());
  ${afterAbort}
  return false;
}`;

it("accepts it if nothing reads the tag of the abort's error", () => {
  expect(rulesIn(program('if (!aborted.ok) process.exit(1);'))).toEqual([]);
});

it.each(["aborted.kind !== 'abortable'", "aborted.kind === 'fatal'"])(
  'reports it if `%s` chooses what follows',
  (test) => {
    expect(rulesIn(program(`if (!aborted.ok && ${test}) process.exit(1);`))).toEqual([RULE]);
  },
);

it('known miss: a tag that is a boolean, whose test looks like that of `ok`', () => {
  const code = program('if (!aborted.ok && !aborted.kind) process.exit(1);')
    .replace(" ? 'abortable' : 'fatal'", '')
    .replace("done.kind !== 'abortable'", '!done.kind');

  expect(rulesIn(code)).toEqual([]);
});
