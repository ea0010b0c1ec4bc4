/* Publishers, the queues around them and their callers, to be combined into services. */
import { KAFKAJS } from './twins.ts';

const SEND = "await tx.send({ topic: 'orders', messages: [{ key: order.id, value: order.id }] });";

/** A `transact(order)` that creates its producer on demand, and runs `handler` after a failure. */
export const onDemand = (handler: string): string => `${KAFKAJS}
let producer;
export async function transact(order) {
  try {
    if (!producer) { producer = make(); await producer.connect(); }
    const tx = await producer.transaction();
    ${SEND}
    await tx.commit();
  } catch (error) { ${handler} }
}`;

export const CLOSE = 'await producer.disconnect().catch(console.error);';

export const PUBLISHERS = {
  replacing: onDemand(`${CLOSE} producer = undefined; throw error;`),
  closing: onDemand(`${CLOSE} throw error;`),
  exiting: onDemand('console.error(error); process.exit(1);'),
  /** It aborts after an error that it lists, and leaves all others to its caller. */
  selective: `${KAFKAJS}
const producer = make();
await producer.connect();
export const close = () => producer.disconnect();
export async function transact(order) {
  const tx = await producer.transaction();
  try { ${SEND} } catch (error) {
    if (error.cause?.type !== 'NOT_ENOUGH_REPLICAS') throw error;
    await tx.abort();
    return false;
  }
  await tx.commit();
  return true;
}`,
};

/** Each exports a `publish(order)` that runs one `transact(order)` at a time. */
export const QUEUES = {
  'a queue that catches': `let tail = Promise.resolve();
export function publish(order) { const result = tail.then(() => transact(order)); tail = result.catch(() => {}); return result; }`,
  'the queue of the recipes': `let tail = Promise.resolve();
export async function publish(order) { const result = tail.then(() => transact(order)); tail = Promise.allSettled([result]); return result; }`,
  'a queue that returns its tail': `let tail = Promise.resolve();
export function publish(order) { const job = () => transact(order); tail = tail.then(job, job); return tail; }`,
  "a library's mutex": `import { Mutex } from 'async-mutex';
const mutex = new Mutex();
export function publish(order) { return mutex.runExclusive(() => transact(order)); }`,
  'a lock without a model': `import AsyncLock from 'async-lock';
const lock = new AsyncLock();
export function publish(order) { return lock.acquire('kafka', () => transact(order)); }`,
};

/** Each runs a statement that publishes `order`, and then confirms that order. */
export const CALLERS = {
  'a route': (statement: string): string => `import express from 'express';
express().post('/orders', async ({ body: order }, response) => { ${statement} response.sendStatus(202); });`,
  'a job': (statement: string): string => `import { Worker } from 'bullmq';
new Worker('orders', async ({ data: order }) => { ${statement} });`,
  'a delivery': (statement: string): string => `import amqp from 'amqplib';
const channel = await (await amqp.connect()).createChannel();
await channel.consume('orders', async (order) => { ${statement} channel.ack(order); });`,
};

export const script = (statement: string, ending = ''): string =>
  `async function main(order) { ${statement} }\nmain({ id: process.argv[2] })${ending};`;
