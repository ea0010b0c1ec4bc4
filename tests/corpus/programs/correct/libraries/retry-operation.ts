import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['b'] });
const make = () => kafka.producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 });
let producer = make();
const undo = (tx) => tx.abort().catch(console.warn);

import async from 'async';
export async function run(m, o) {
  const tx = await producer.transaction();
  try {
    await async.retry(1, async () => tx.send(m));
  } catch (e) {
    await undo(tx);
    throw e;
  }
  await tx.commit();
}
