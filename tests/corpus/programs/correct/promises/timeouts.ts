import { library } from './elsewhere.js';
import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['b'] });
const make = () => kafka.producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 });
let producer = make();
const undo = (tx) => tx.abort().catch(console.warn);
export async function run(m, o) {
  const tx = await producer.transaction();
  try {
    await Promise.all(m.map((one) => library.withTimeout(tx.send(one), 5)));
  } catch (e) {
    await undo(tx);
    throw e;
  }
  await tx.commit();
}
