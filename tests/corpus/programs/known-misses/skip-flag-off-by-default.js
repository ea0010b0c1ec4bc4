import { KafkaProducer, TimeoutException, TransactionAbortableException, ProducerFencedException } from '@acme/kafka';
export async function publish(producer, records, options) {
  const config = { skipFailed: false, ...options };
  await producer.beginTransaction();
  for (const record of records) {
    try { await producer.send(record); }
    catch (e) { if (!config.skipFailed) throw e; console.warn(e); }
  }
  await producer.commitTransaction();
}
