import { error } from '@sveltejs/kit';
import { Kafka } from 'kafkajs';

const producer = new Kafka({ brokers: ['kafka:9092'] }).producer({ transactionalId: 'orders', idempotent: true, maxInFlightRequests: 1 });
await producer.connect();

function fail(): never {
  error(503, 'unavailable');
}

export async function save(value: string) {
  const tx = await producer.transaction();
  try {
    await tx.send({ topic: 'orders', messages: [{ value }] });
    await tx.commit();
  } catch {
    fail();
  }
}
