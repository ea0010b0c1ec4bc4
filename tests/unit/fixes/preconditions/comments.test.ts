import { expect, it } from 'vitest';
import { mainSummaryOf } from '../../../harness/fixes/first-offer.js';

it('points to a comment that stood above a removed test', () => {
  const code = `export async function undo(producer) {
  try {
    await producer.abortTransaction();
  } catch (error) {
    // Old brokers do this.
    if (error.name === 'TransactionAbortableException') {
      await producer.abortTransaction();
    } else {
      await producer.close();
      throw error;
    }
  }
}`;

  expect(mainSummaryOf(code)).toBe(
    'unsafe: Remove the check and its branch. Check the comment above the removed code.',
  );
});
