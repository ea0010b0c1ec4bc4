import { Kafka } from 'kafkajs';

const kafka = new Kafka({ brokers: ['localhost:9092'] });
const producer = kafka.producer({ transactionalId: 'orders', idempotent: true, maxInFlightRequests: 1 });

export async function publish(messages) {
  try {
    const transaction = await producer.transaction();
    await transaction.send({ topic: 'orders', messages });
    await transaction.commit();
  } catch (error) {
    // The producer may be unusable. That of the next run ends its transaction.
    console.error(error);
    process.exit(1);
  }
}
