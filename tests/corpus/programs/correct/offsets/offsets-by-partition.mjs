import { Kafka } from 'kafkajs';
const producer = new Kafka({ brokers: ['b'] }).producer({
  transactionalId: 't',
  idempotent: true,
  maxInFlightRequests: 1,
});
export async function eachBatch({ batch }) {
  let latest = new Map();
  for (const message of batch.messages) {
    if (!latest.has(batch.topic)) latest.set(batch.topic, []);
    latest
      .get(batch.topic)
      .push({ partition: batch.partition, offset: (BigInt(message.offset) + 1n).toString() });
  }
  const transaction = await producer.transaction();
  try {
    await transaction.send({ topic: 't', messages: batch.messages.map(({ value }) => ({ value })) });
    const partitions = [...latest.values()].flatMap((positions) => positions.map((position) => position));
    await transaction.sendOffsets({ consumerGroupId: 'g', topics: [{ topic: batch.topic, partitions }] });
  } catch (error) {
    await transaction.abort().catch(console.warn);
    throw error;
  }
  await transaction.commit();
}
