import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka } from 'kafkajs';
const producer = new Kafka({ brokers: ['b'] }).producer({
  transactionalId: 't',
  idempotent: true,
  maxInFlightRequests: 1,
});
async function once(order) {
  const tx = await producer.transaction();
  try {
    await tx.send({ topic: 'a', messages: [{ value: order.text }] });
  } catch (error) {
    await tx.abort().catch((failure) => {
      throw new AggregateError([error, failure]);
    });
    throw error;
  }
  await tx.commit();
}

export async function publish(order, orders) {
  let last;
  for (const one of orders) {
    try {
      await withTimeout(once(one), 1000);
    } catch (error) {
      last = error;
    }
  }
  if (last) throw last;
}
