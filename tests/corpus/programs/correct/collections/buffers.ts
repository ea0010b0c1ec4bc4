import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['b'] });
const make = () => kafka.producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 });
let producer = make();
const undo = (tx) => tx.abort().catch(console.warn);
async function write(messages) {
  await producer.connect();
  const tx = await producer.transaction();
  try {
    await tx.send({ topic: 't', messages });
  } catch (error) {
    await undo(tx);
    throw error;
  }
  await tx.commit();
}
let buffer = [];
export const add = (message) => buffer.push(message);
export async function flush() {
  const batch = buffer.splice(0);
  try {
    await write(batch);
  } catch {
    await producer.disconnect();
    producer = make();
  }
  setTimeout(flush, 1);
}
