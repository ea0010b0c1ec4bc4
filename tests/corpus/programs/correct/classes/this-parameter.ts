import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['b'] });
const make = () => kafka.producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 });
let producer = make();
const undo = (tx) => tx.abort().catch(console.warn);

async function giveUp(this: unknown, own, aborts) {
  if (aborts) await undo(own);
}
export async function run(m, o) {
  const tx = await producer.transaction();
  try {
    await tx.send(m);
  } catch (e) {
    await giveUp.apply(o, [tx, true]);
    throw e;
  }
  await tx.commit();
}
