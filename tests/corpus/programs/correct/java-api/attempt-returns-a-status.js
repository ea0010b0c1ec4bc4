import { TransactionAbortableException } from '@shop/bus';

export async function attempt(producer, record) {
  await producer.beginTransaction();
  try {
    await producer.send(record);
    await producer.commitTransaction();
    return true;
  } catch (error) {
    if (!(error instanceof TransactionAbortableException)) throw error;
    await producer.abortTransaction();
    return false;
  }
}
