/* What a path has learnt about one error does not hold for the next error of the same operation. */
import { expect, it } from 'vitest';
import { rulesIn } from '../../../../harness/lint.ts';

const program = (helpers: string, body: string): string => `
import { KafkaProducer, TimeoutException, TransactionAbortableException, isAbortable } from '@shop/kafka';
const producer = new KafkaProducer({ 'transactional.id': 'shop-1' });
${helpers}
export async function publish(record) {
  try {
    await producer.initTransactions();
    ${body}
  } finally {
    await producer.close();
  }
}`;

it.each([
  ['', 'error instanceof TransactionAbortableException'],
  ['', 'isAbortable(error)'],
  ["if (error.name === 'TransactionAbortableException') error.mayRetry = true;", 'error.mayRetry'],
])('tests the error of a second call again: %s %s', (before, test) => {
  const attempt = `async function attempt(record) {
    await producer.beginTransaction();
    try {
      await producer.send(record);
      await producer.commitTransaction();
      return true;
    } catch (error) {
      ${before}
      if (!(${test})) throw error;
      await producer.abortTransaction();
      return false;
    }
  }`;

  expect(rulesIn(program(attempt, 'if (!(await attempt(record))) await attempt(record);'))).toEqual([]);
});

it('reports a resend after an error that the first error was not', () => {
  const body = `await producer.beginTransaction();
    try { await producer.send(record); } catch (first) {
      if (first instanceof TimeoutException || !(first instanceof TransactionAbortableException)) throw first;
      await producer.abortTransaction();
      await producer.beginTransaction();
      try { await producer.send(record); } catch (second) {
        if (!(second instanceof TimeoutException)) throw second;
        await producer.send(record);
      }
    }
    await producer.commitTransaction();`;

  expect(rulesIn(program('', body))).toEqual(['no-transactional-send-retry']);
});
