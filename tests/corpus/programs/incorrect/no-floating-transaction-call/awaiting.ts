import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['b'] });
const make = () => kafka.producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 });
let producer = make();
const undo = (tx) => tx.abort().catch(console.warn);

export async function run(messages, options) {
  const tx = await producer.transaction();
  const send = () => tx.send({ topic: 't', messages });
  try {
    messages.forEach(tx.send);
  } catch (e) {
    await undo(tx);
    throw e;
  }
  await tx.commit();
}
