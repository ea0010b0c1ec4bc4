import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['b'] });
const make = () => kafka.producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 });
let producer = make();
const undo = (tx) => tx.abort().catch(console.warn);

export async function run(messages, o) {
  const tx = await producer.transaction();
  try {
    await tx.send(messages).catch(Promise.reject.bind(Promise));
  } catch (e) {
    await undo(tx);
    throw e;
  }
  await tx.commit();
}
