import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['b'] });
const make = () => kafka.producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 });
let producer = make();
const undo = (tx) => tx.abort().catch(console.warn);

export async function run(queue, other) {
  const tx = await producer.transaction();
  let failure;
  while (queue.length > 0) {
    try {
      await tx.send({ topic: 't', messages: [queue[0]] });
      queue.shift();
    } catch (e) {
      failure = e;
      queue.length = 0;
    }
  }
  if (failure) {
    await undo(tx);
    throw failure;
  }
  await tx.commit();
}
