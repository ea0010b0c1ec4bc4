import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['b'] });
const make = () => kafka.producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 });
let producer = make();
const undo = (tx) => tx.abort().catch(console.warn);

export async function relay(batches) {
  for (const batch of batches) {
    const tx = await producer.transaction();
    try {
      await tx.send(batch);
    } catch (error) {
      await undo(tx);
      throw error;
    }
    try {
      await tx.commit();
    } catch (error) {
      await producer.disconnect();
      throw error;
    }
  }
}
