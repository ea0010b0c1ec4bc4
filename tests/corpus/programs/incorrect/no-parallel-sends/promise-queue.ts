import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['b'] });
const make = () => kafka.producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 });
let producer = make();
const undo = (tx) => tx.abort().catch(console.warn);

import pLimit from 'p-limit';
const limit = pLimit(4);
export async function run(m, o) {
  const tx = await producer.transaction();
  try {
    await Promise.all(m.map((record) => limit(() => tx.send(record))));
  } catch (e) {
    await undo(tx);
    throw e;
  }
  await tx.commit();
}
