import { KafkaJS } from '@confluentinc/kafka-javascript';
const { Kafka, ErrorCodes, isKafkaJSError } = KafkaJS;
const producer = new Kafka({ kafkaJS: { brokers: ['b'] } }).producer({ kafkaJS: { transactionalId: 't' } });
const undo = (tx) => tx.abort().catch(console.warn);
export async function run(messages, consumer) {
  const tx = await producer.transaction();
  try {
    await tx.send({ topic: 't', messages });
  } catch (e) {
    await undo(tx);
    throw e;
  }
  for (let n = 0; ; n++) {
    try {
      return await tx.commit();
    } catch (e) {
      if (e.code !== ErrorCodes.ERR__TIMED_OUT || n > 3) throw e;
    }
  }
}
