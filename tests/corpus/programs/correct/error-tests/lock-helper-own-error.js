import Redlock, { ExecutionError } from 'redlock';
import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['kafka:9092'] });
let producer = kafka.producer({ transactionalId: 'orders-0', idempotent: true, maxInFlightRequests: 1 });
await producer.connect();
async function publish(order) {
  const tx = await producer.transaction();
  try {
    await tx.send({ topic: 'orders', messages: [{ value: JSON.stringify(order) }] });
  } catch (error) {
    await tx.abort().catch(console.warn);
    throw error;
  }
  await tx.commit();
}
const redlock = new Redlock([]);
export async function tick(order) {
  try { await guarded(async (signal) => { await publish(order); }); }
  catch (e) { if (e instanceof ExecutionError || e.name === 'ResourceLockedError') return; throw e; }
}
const guarded = (work) => redlock.using(['relay'], 5000, work);
