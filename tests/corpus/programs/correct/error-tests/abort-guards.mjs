import { Kafka } from 'kafkajs';

const producer = new Kafka({ brokers: ['b'] }).producer({
  transactionalId: 't',
  idempotent: true,
  maxInFlightRequests: 1,
});

export async function publish(orders) {
  const tx = await producer.transaction();
  let isOver = false;
  try {
    if (orders.length === 0) return 'nothing to do';
    await tx.send({ topic: 't', messages: orders });
    isOver = true;
    await tx.commit();
  } finally {
    if (!isOver) await tx.abort().catch((error) => console.warn(error));
  }
}
