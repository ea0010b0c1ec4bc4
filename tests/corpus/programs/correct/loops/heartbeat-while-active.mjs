import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka } from 'kafkajs';

const kafka = new Kafka({ brokers: ['localhost:9092'] });
const create = () => kafka.producer({ transactionalId: 'events', idempotent: true, maxInFlightRequests: 1 });
let producer = create();
await producer.connect();

async function publish(messages) {
  const transaction = await producer.transaction();
  try {
    await transaction.send({ topic: 'events', messages });
  } catch (error) {
    await transaction.abort().catch(console.error);
    throw error;
  }
  await transaction.commit();
}

export async function beat(node) {
  while (node.isActive) {
    try {
      await publish([{ key: node.id, value: 'alive' }]);
      node.touch();
    } catch (error) {
      console.error(error);
      await producer.disconnect().catch(console.error);
      producer = create();
      await producer.connect().catch(() => process.exit(1));
    }
    await sleep(1000);
  }
}
