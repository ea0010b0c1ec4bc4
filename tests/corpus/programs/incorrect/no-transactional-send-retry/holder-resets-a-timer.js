import { KafkaProducer, TimeoutException, TransactionAbortableException, ProducerFencedException } from '@acme/kafka';
export async function publish(deps, record) {
  await deps.producer.beginTransaction();
  try { await deps.producer.send(record); }
  catch (e) {
    if (!(e instanceof TimeoutException)) throw e;
    deps.resetTimer();
    await deps.producer.send(record);
  }
  await deps.producer.commitTransaction();
}
