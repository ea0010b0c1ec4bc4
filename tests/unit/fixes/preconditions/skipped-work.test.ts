import { expect, it } from 'vitest';
import { mainSummaryOf } from '../../../harness/fixes/first-offer.ts';

it.each([
  ['', /^autofix$/],
  ['await locks.release(record.key);', /^none: A rethrow would skip clean-up/],
])('makes a branch the default only if the rethrow skips nothing: %s', (after, summary) => {
  const code = `async function store(producer, record, locks) {
  try {
    await producer.send(record);
    await producer.commitTransaction();
  } catch (error) {
    if (error.name === 'TransactionAbortableException') {
      await producer.abortTransaction();
    } else if (error.name === 'ProducerFencedException') {
      await producer.close();
      throw error;
    }
  }
  ${after}
}`;

  expect(mainSummaryOf(code)).toMatch(summary);
});
