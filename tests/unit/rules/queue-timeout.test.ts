/* A queue with a `timeout` lets transactions overlap. Asking for a queue would not help its author. */
import { expect, it } from 'vitest';
import { lint } from '../../harness/lint.js';

const server = (options: string): string => `import express from 'express';
import { Kafka } from 'kafkajs';
import PQueue from 'p-queue';
const producer = new Kafka({ brokers: ['kafka:9092'] }).producer({ transactionalId: 'orders-0' });
const queue = new PQueue(${options});
async function publish(record) {
  const transaction = await producer.transaction();
  await transaction.send(record);
  await transaction.commit();
}
express().post('/orders', async (request, response) => {
  await queue.add(() => publish(request.body));
  response.sendStatus(202);
});`;

const PROBLEM = 'Concurrent requests share this producer, which allows one open transaction at a time.';

it.each([
  [
    '{ concurrency: 1, timeout: 5000 }',
    [
      `${PROBLEM} Remove the queue's \`timeout\`: when it expires, the next transaction starts although this one is still open.`,
    ],
  ],
  [
    '{ concurrency: 4, timeout: 5000 }',
    [
      `${PROBLEM} Run the transactions one at a time, through one queue that all callers of this producer share. A failed call must not stop the queue.`,
    ],
  ],
  ['{ concurrency: 1 }', []],
])('advises a p-queue with %s', (options, expected) => {
  const reports = lint(server(options), 'server.js', 'all').filter(
    ({ rule }) => rule === 'no-concurrent-transactions',
  );

  expect(reports.map(({ message }) => message)).toEqual(expected);
});

it('still tells a timer on that queue to skip its ticks', () => {
  const timer = 'setInterval(() => queue.add(() => publish(unsent())).catch(console.error), 1000);';
  const reports = lint(`${server('{ concurrency: 1, timeout: 5000 }')}\n${timer}`, 'server.js', 'all');

  expect(reports.find(({ rule }) => rule === 'no-concurrent-transactions')?.message).toMatch(
    /Remove the queue's `timeout`.* Skip a tick until/,
  );
});
