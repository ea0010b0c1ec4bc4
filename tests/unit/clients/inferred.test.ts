/* The errors that Apache's client throws, and the reports that depend on their causes. */
import { expect, it } from 'vitest';
import { rulesIn } from '../../harness/lint.ts';

const program = (body: string): string => `import * as kafka from '@shop/bus';
export async function publish(producer, record) {
  await producer.initTransactions();
  producer.beginTransaction();
  ${body}
}`;

const COMMIT = 'await producer.commitTransaction();';

it.each([
  'error instanceof kafka.TransactionAbortableException && error.cause instanceof kafka.TimeoutException',
  'error.cause?.cause instanceof kafka.TimeoutException',
  'error instanceof kafka.BufferExhaustedException',
])('reports a resend if `%s`', (test) => {
  const body = `try { await producer.send(record); } catch (error) {
      if (!(${test})) throw error;
      await producer.send(record);
    }
    ${COMMIT}`;

  expect(rulesIn(program(body))).toEqual(['no-transactional-send-retry']);
});

it('reports an abort that is repeated because of an abortable cause', () => {
  const body = `for (;;) {
    try { return await producer.abortTransaction(); } catch (error) {
      if (!(error.cause instanceof kafka.TransactionAbortableException)) throw error;
    }
  }`;

  expect(rulesIn(program(body))).toEqual(['no-abortable-handling-around-abort']);
});

it.each([
  ['error.cause', []],
  ['error', ['no-abort-after-commit']],
])('judges an abort after a commit if `%s` is a timeout', (subject, rules) => {
  const body = `await producer.send(record);
    try { ${COMMIT} } catch (error) {
      if (!(${subject} instanceof kafka.TimeoutException)) throw error;
      await producer.abortTransaction();
      return 'aborted';
    }`;

  expect(rulesIn(program(body))).toEqual(rules);
});

it("takes a wrapper's completeTransaction() for an end", () => {
  const twice = (end: string): string =>
    program(`await producer.send(record); ${end} producer.beginTransaction(); ${COMMIT}`);

  expect(rulesIn(twice('await producer.completeTransaction(state);'))).toEqual([]);
  expect(rulesIn(twice('await producer.prepareTransaction();'))).toEqual(['require-transaction-end']);
});
