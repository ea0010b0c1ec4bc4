import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['b'] });
const make = () => kafka.producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 });
let producer = make();
const undo = (tx) => tx.abort().catch(console.warn);

export async function run(m, work) {
  const tx = await producer.transaction();
  try {
    await tx.send(m);
    await work();
  } catch (e) {
    if (!{ INVALID_PRODUCER_EPOCH: true }[e.type]) await undo(tx);
    throw e;
  }
  await tx.commit();
}
