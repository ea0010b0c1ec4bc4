import { Mutex } from 'async-mutex';
import express from 'express';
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

const mutex = new Mutex();
const app = express();
app.post('/events', async (request, response) => {
  await mutex.runExclusive(() => publish(request.body));
  response.sendStatus(202);
});
app.use((error, request, response, next) => {
  response.locals.error = error;
  next();
});
app.use((request, response) => {
  if (response.locals.error) process.exit(1);
  response.sendStatus(404);
});
