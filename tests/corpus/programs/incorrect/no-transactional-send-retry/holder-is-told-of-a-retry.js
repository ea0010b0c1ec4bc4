import { KafkaProducer, TimeoutException, TransactionAbortableException, ProducerFencedException } from '@acme/kafka';
export async function publish(deps, record) {
  await deps.producer.beginTransaction();
  for (let i = 0; ; i++) {
    try { await deps.producer.send(record); break; }
    catch (e) {
      if (i > 2 || !(e instanceof TransactionAbortableException)) throw e;
      deps.onRetry(i);
    }
  }
  await deps.producer.commitTransaction();
}
