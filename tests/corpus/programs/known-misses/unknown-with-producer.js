import { withProducer } from '@acme/kafka';
import { TransactionAbortableException } from '@acme/kafka';
export const publish = (record) => withProducer(async (producer) => {
  await producer.beginTransaction();
  try { await producer.send(record); await producer.commitTransaction(); }
  catch (e) { if (!(e instanceof TransactionAbortableException)) throw e; console.error(e); }
});
