import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['kafka:9092'] });
const consumer = kafka.consumer({ groupId: 'g' });
const producer = kafka.producer({ transactionalId: 'p', idempotent: true, maxInFlightRequests: 1 });
import { imported } from './elsewhere.mjs';
export async function run(value, offset, done, topics) {
  if (producer.beginTransaction) await producer.beginTransaction();
  else imported();
}
