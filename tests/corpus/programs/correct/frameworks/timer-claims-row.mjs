import Database from 'better-sqlite3';
import { Kafka } from 'kafkajs';

const kafka = new Kafka({ brokers: ['localhost:9092'] });
const create = () => kafka.producer({ transactionalId: 'events', idempotent: true, maxInFlightRequests: 1 });
const producer = create();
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

const db = new Database('jobs.db');
setInterval(async () => {
  const claim = db.prepare('UPDATE jobs SET running = 1 WHERE running = 0 RETURNING id').get();
  if (!claim) return;
  await publish([{ value: String(Date.now()) }]).catch(() => process.exit(1));
  db.exec('UPDATE jobs SET running = 0');
}, 1000);
