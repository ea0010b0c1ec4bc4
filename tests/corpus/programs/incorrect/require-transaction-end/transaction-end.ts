import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['b'] });
const make = () => kafka.producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 });
let producer = make();
const undo = (tx) => tx.abort().catch(console.warn);

export async function run(text) {
  const tx = await producer.transaction();
  let record;
  try {
    record = JSON.parse(text);
  } catch (e) {
    console.error(e instanceof Error ? e.message : e);
    return;
  }
  try {
    await tx.send(record);
  } catch (e) {
    await undo(tx);
    throw e;
  }
  await tx.commit();
}
