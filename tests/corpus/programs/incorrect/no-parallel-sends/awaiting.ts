import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['b'] });
const make = () => kafka.producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 });
let producer = make();
const undo = (tx) => tx.abort().catch(console.warn);

export async function run(messages, o) {
  const tx = await producer.transaction();
  let failed = false;
  const send = () => tx.send({ topic: 't', messages });
  const rs = await Promise.all(messages.map((m) => tx.send(m).catch(() => null)));
  failed = rs.includes(null);
  if (failed) {
    await undo(tx);
    throw new Error('not sent');
  }
  await tx.commit();
}
