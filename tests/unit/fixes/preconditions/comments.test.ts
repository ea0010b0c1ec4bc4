import { expect, it } from 'vitest';
import { mainSummaryOf } from '../../../harness/fixes/first-offer.ts';

it('leaves a removal to the editor if a comment stood above its test', () => {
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

  expect(mainSummaryOf(code)).toBe('editor: Remove the check and its branch.');
});
