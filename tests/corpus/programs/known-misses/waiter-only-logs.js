import express from 'express';
const app = express();
import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['k:9092'] });
let producer = kafka.producer({ transactionalId: 'a', idempotent: true, maxInFlightRequests: 1 });
let queue = Promise.resolve();
async function start() {
  await producer.connect();
}

async function transact(messages) {
  const tx = await producer.transaction();
  try {
    await tx.send({ topic: 't', messages });
  } catch (e) {
    await tx.abort().catch(console.error);
    throw e;
  }
  await tx.commit();
}
function publish(messages) {
  const r = queue.then(() => transact(messages));
  queue = r.catch(() => {});
  return r;
}
let signal;
const crashed = new Promise((r) => {
  signal = r;
});
app.post('/o', async (req, res) => {
  try {
    await publish(req.body);
    res.end();
  } catch (e) {
    console.error(e);
    signal();
    res.sendStatus(500);
  }
});
await start();
crashed.then(() => console.warn('first failure'));
