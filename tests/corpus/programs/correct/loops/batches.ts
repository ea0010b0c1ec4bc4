import { KafkaJS } from '@confluentinc/kafka-javascript';
const { Kafka, ErrorCodes, isKafkaJSError } = KafkaJS;
const producer = new Kafka({ kafkaJS: { brokers: ['b'] } }).producer({ kafkaJS: { transactionalId: 't' } });
const undo = (tx) => tx.abort().catch(console.warn);
export async function run(m, o) {
  const tx = await producer.transaction();
  try {
    await tx.sendBatch({ topicMessages: m });
  } catch (e) {
    await undo(tx);
    throw e;
  }
  await tx.commit();
}
