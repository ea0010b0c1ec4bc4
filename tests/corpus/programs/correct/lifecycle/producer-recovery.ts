import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['b'] });
const make = () => kafka.producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 });
let producer = make();
const undo = (tx) => tx.abort().catch(console.warn);
async function write(messages) {
  const tx = await producer.transaction();
  try {
    await tx.send({ topic: 't', messages });
  } catch (error) {
    await undo(tx);
    throw error;
  }
  await tx.commit();
}
export class S {
  state = 'ready';
  async run(messages) {
    if (this.state !== 'ready') producer = make();
    try {
      await write(messages);
    } catch (e) {
      console.error(e);
      this.state = 'broken';
    }
  }
}
