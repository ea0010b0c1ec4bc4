import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['k:9092'] });
const options = { transactionalId: 'o', idempotent: true, maxInFlightRequests: 1 };
import { setTimeout as sleep } from 'node:timers/promises';
export async function publish(messages) {
  for (let attempt = 1; attempt <= 3; attempt++) {
    const producer = kafka.producer(options);
    try {
      await producer.connect();
      const tx = await producer.transaction();
      await tx.send({ topic: 'orders', messages });
      const outcome = await Promise.race([tx.commit(), sleep(20, 'timeout')]);
      if (outcome !== 'timeout') return;
    } finally {
      await producer.disconnect();
    }
  }
}
