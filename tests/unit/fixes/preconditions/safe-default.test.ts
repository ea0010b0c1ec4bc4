import { expect, it } from 'vitest';
import { offersOf } from '../../../harness/offered.js';

it('leaves a default that throws into an outer catch to the editor', () => {
  const code = `export async function finish(producer) {
  try {
    try {
      await producer.commitTransaction();
    } catch (error) {
      if (error.name === 'TransactionAbortableException') {
        await producer.abortTransaction();
      } else if (error.name === 'ProducerFencedException') {
        await producer.close();
        throw error;
      }
    }
  } catch {
    process.exit(1);
  }
}`;

  expect(offersOf(code, 'orders.js', /recoverable-path/).map(({ summary }) => summary)).toEqual([
    'editor: Use the branch for application-recoverable errors as the default. Check what the outer `catch` does with the errors that now reach it.',
  ]);
});
