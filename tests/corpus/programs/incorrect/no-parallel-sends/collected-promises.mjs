import { Kafka } from 'kafkajs';
const producer = new Kafka({ brokers: ['b'] }).producer({
  transactionalId: 't',
  idempotent: true,
  maxInFlightRequests: 1,
});

export async function publish(topics, message) {
  const transaction = await producer.transaction();
  try {
    const sends = new Set();
    for (const topic of topics) sends.add(transaction.send({ topic, messages: [message] }));
    await Promise.all(sends);
  } catch (error) {
    await transaction.abort().catch(console.warn);
    throw error;
  }
  await transaction.commit();
}
