import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['b'] });
const make = () => kafka.producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 });
let producer = make();
const undo = (tx) => tx.abort().catch(console.warn);

export async function run(m, context: { own: import('kafkajs').Producer; recycle(): Promise<void> }) {
  for (let attempt = 0; ; attempt++) {
    const isRetry = attempt !== 0;
    if (isRetry) producer = make();
    await producer.connect();
    const tx = await producer.transaction();
    try {
      await tx.send(m);
    } catch (error) {
      await undo(tx);
      if (attempt > 8) throw error;

      continue;
    }
    return tx.commit();
  }
}
