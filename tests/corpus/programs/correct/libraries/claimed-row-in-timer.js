import pg from 'pg';
import { Kafka } from 'kafkajs';

const producer = new Kafka({ brokers: ['kafka:9092'] }).producer({ transactionalId: 'orders', idempotent: true, maxInFlightRequests: 1 });
await producer.connect();
const pool = new pg.Pool();

setInterval(async () => {
  const { rowCount } = await pool.query('UPDATE jobs SET running = true WHERE NOT running');
  if (rowCount === 0) return;
  try {
    const tx = await producer.transaction();
    await tx.send({ topic: 'ticks', messages: [{ value: 'tick' }] });
    await tx.commit();
  } catch {
    process.exit(1);
  }
  await pool.query('UPDATE jobs SET running = false');
}, 1000);
