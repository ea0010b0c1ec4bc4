import { isAbortableException } from '@shop/bus';

export async function attempt(producer, record) {
  await producer.beginTransaction();
  try {
    await producer.send(record);
  } catch (error) {
    if (!isAbortableException(error)) throw error;
    await producer.abortTransaction();
    return false;
  }
  await producer.commitTransaction();
  return true;
}
