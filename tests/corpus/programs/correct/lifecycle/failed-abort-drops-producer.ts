// librdkafka refuses the abort after a fatal error, so the cached client is dropped whenever it is broken.
import { promisify } from 'node:util';
import express from 'express';
import { Mutex } from 'async-mutex';
import Kafka, { type HighLevelProducer, type LibrdKafkaError } from 'node-rdkafka';

const lock = new Mutex();
let cached: HighLevelProducer | undefined;

async function load(): Promise<HighLevelProducer> {
  const client = new Kafka.HighLevelProducer({ 'metadata.broker.list': process.env.BROKERS, 'transactional.id': 'events' });
  await promisify(client.connect.bind(client))({});
  await promisify(client.initTransactions.bind(client, 5000))();
  return client;
}

function unload(): void {
  cached?.disconnect();
  cached = undefined;
}

async function publish(value: Buffer): Promise<void> {
  const client = (cached ??= await load());
  let committing = false;
  try {
    await promisify(client.beginTransaction.bind(client))();
    await new Promise<void>((resolve, reject) => client.produce('out', null, value, 'key', Date.now(), (error) => (error ? reject(error) : resolve())));
    committing = true;
    await promisify(client.commitTransaction.bind(client, 5000))();
  } catch (error) {
    if (committing || (error as LibrdKafkaError).code === Kafka.CODES.ERRORS.ERR__FENCED) unload();
    else await promisify(client.abortTransaction.bind(client, 5000))().catch(unload);
    throw error;
  }
}

const app = express().use(express.json());

app.post('/events', async (request, response, next) => {
  try {
    await lock.runExclusive(() => publish(request.body));
    response.sendStatus(204);
  } catch (error) {
    next(error);
  }
});
