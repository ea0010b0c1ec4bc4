import { KafkaProducer, TimeoutException, TransactionAbortableException, ProducerFencedException } from '@acme/kafka';
const defaults = { shouldRetry: () => false, attempts: 3 };
export async function publish(producer, record, opts) {
  const config = { ...defaults, ...opts };
  await producer.beginTransaction();
  for (let n = 1; ; n++) {
    try { await producer.send(record); break; }
    catch (e) { if (n >= config.attempts || !config.shouldRetry(e)) throw e; }
  }
  await producer.commitTransaction();
}
