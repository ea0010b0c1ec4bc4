import type { Transaction } from 'kafkajs';
import { openProducer } from './producer.js';

export type Tx = Transaction;

const transactionalId = process.env['TRANSACTIONAL_ID'];
if (!transactionalId) throw new Error('Set TRANSACTIONAL_ID to an id that only this instance uses');
const producer = openProducer(transactionalId);

export async function beginTransaction(): Promise<Tx> {
  return producer.transaction();
}

/** Commits what the work has sent, or aborts it. */
export async function withTransaction<T>(work: (tx: Tx) => Promise<T>): Promise<T> {
  const tx = await beginTransaction();
  let result: T;
  try {
    result = await work(tx);
  } catch (error) {
    try {
      await tx.abort();
    } catch (abortError) {
      throw new AggregateError([error, abortError], 'The transaction failed, and so did its abort');
    }
    throw error;
  }
  await tx.commit().catch((error: unknown) => {
    // The outcome is unknown, and this producer can begin no other transaction.
    console.error('the commit failed', error);
    process.exit(1);
  });
  return result;
}
