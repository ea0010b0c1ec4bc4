import { Kafka } from 'kafkajs';

const kafka = new Kafka({ brokers: ['kafka:9092'] });
const producer = kafka.producer({ transactionalId: 'tickets-0', idempotent: true, maxInFlightRequests: 1 });
await producer.connect();

export async function issue(ticket) {
  try {
    const transaction = await producer.transaction().catch(() => producer.transaction());
    await transaction.send({ topic: 'tickets', messages: [{ value: ticket }] });
    await transaction.commit();
  } catch (error) {
    console.error(error);
    process.exit(1);
  }
}
