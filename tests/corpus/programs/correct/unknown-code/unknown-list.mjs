import { Kafka } from 'kafkajs';

const kafka = new Kafka({ brokers: ['b'] });
const own = (list) => (list.set ? list.set('a', 1) : list.push(1));
export async function publish(value) {
  const kept = new Map();

  if (kept.get('a')) {
    const producer = kafka.producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 });
    const tx = await producer.transaction();
    await tx.send({ topic: 'a', messages: [{ value }] });
  }
}
