/*
 * A producer that a handler creates on first use keeps its origin, although registering the handler makes its
 * location unknown.
 */
import { describe, expect, it } from 'vitest';
import { rulesIn } from '../../../harness/lint.ts';

describe.each([
  ['a variable', 'let producer;', 'producer'],
  ['a field', 'const cache = { producer: null };', 'cache.producer'],
])('a producer that is created lazily in %s', (_, declaration, producer) => {
  const server = (call: string): string => `import express from 'express';
import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: [] });
${declaration}
let tail = Promise.resolve();
async function write(messages) {
  let tx;
  try {
    if (!${producer}) {
      ${producer} = kafka.producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 });
      await ${producer}.connect();
    }
    tx = await ${producer}.transaction();
    await tx.send({ topic: 't', messages });
    await tx.commit();
  } catch (error) {
    if (tx?.isActive()) await tx.abort().catch(console.error);
    await ${producer}?.disconnect();
    ${producer} = null;
    throw error;
  }
}
function enqueue(messages) {
  const result = tail.then(() => write(messages));
  tail = Promise.allSettled([result]);
  return result;
}
express().put('/a', async (req, res) => { await ${call}(req.body); res.end(); });`;

  it('is shared by overlapping requests', () => {
    expect(rulesIn(server('write'))).toEqual(['no-concurrent-transactions']);
  });

  it('is safe behind a queue', () => {
    expect(rulesIn(server('enqueue'))).toEqual([]);
  });
});

it('does not take the delay after a failed connect for a lock', () => {
  const code = `import express from 'express';
import { Kafka } from 'kafkajs';
const producer = new Kafka({ brokers: [] }).producer({ transactionalId: 't' });
express().put('/a', async (req, res) => {
  try {
    await producer.connect();
  } catch {
    await new Promise((resolve) => setTimeout(resolve, 100));
    await producer.connect();
  }
  const tx = await producer.transaction();
  await tx.send({ topic: 't', messages: req.body });
  await tx.commit();
});`;

  expect(rulesIn(code)).toContain('no-concurrent-transactions');
});
