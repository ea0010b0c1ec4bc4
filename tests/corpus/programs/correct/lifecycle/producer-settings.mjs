import { Kafka } from 'kafkajs';
import { randomUUID } from 'node:crypto';

export async function publish(brokers, shard, value) {
  const options = { ...shard };
  options.transactionalId = 't';
  const producer = new Kafka({ brokers }).producer(options);
  await producer.connect();
  const tx = await producer.transaction();
  try {
    await tx.send({ topic: 't', messages: [{ value }] });
  } catch (error) {
    await tx.abort().catch(console.warn);
    throw error;
  }
  await tx.commit();
}
