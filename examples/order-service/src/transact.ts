import type { Transaction } from 'kafkajs';
import { producer } from './kafka.js';

/** Runs `work` in a transaction. The producer has one transaction at a time, so calls must not overlap. */
export async function transact(work: (transaction: Transaction) => Promise<void>): Promise<void> {
  const transaction = await producer.transaction();
  try {
    await work(transaction);
  } catch (error) {
    await transaction.abort().catch((abortError: unknown) => {
      console.warn('the abort failed, too', abortError);
    });
    throw error;
  }
  await transaction.commit();
}
