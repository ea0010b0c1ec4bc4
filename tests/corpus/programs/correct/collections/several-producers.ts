import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['b'] });
const make = () => kafka.producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 });
let producer = make();
const undo = (tx) => tx.abort().catch(console.warn);

const cache = new Map();
cache.set('a', make());
cache.set('b', make());
export async function run(m, from, to) {
  const tx = await cache.get('a').transaction();
  try {
    await cache.get('b').send(m);
    await tx.send(m);
  } catch (error) {
    await undo(tx);
    throw error;
  }
  await tx.commit();
}
