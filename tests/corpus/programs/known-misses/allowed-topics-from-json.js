import fs from 'node:fs';
import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['kafka:9092'] });
const options = { transactionalId: 'orders-0', idempotent: true, maxInFlightRequests: 1 };
const producer = kafka.producer(options);
await producer.connect();
const DEFAULTS = { topic: 'o', topics: [] };
async function run(source, opts) {
  const config = { ...DEFAULTS, ...opts };
  for await (const messages of source) {
    let tx;
    try {
      tx = await producer.transaction();
      for (const m of messages) { if (!config.topics.includes(m.topic)) continue; try { await tx.send({ topic: m.topic, messages: [m] }); } catch (err) { console.warn(err); } }
      await tx.commit();
    } catch (e) {
      if (tx?.isActive()) await tx.abort().catch(console.error);
      console.error(e); process.exit(1);
    }
  }
}
await run(process.stdin, JSON.parse(fs.readFileSync('config.json', 'utf8')));
