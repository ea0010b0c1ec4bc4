/* A function that a hand-written lock takes from its list of waiters does not throw. */
import { expect, it } from 'vitest';
import { rulesIn } from '../../../../harness/lint.ts';

/** An error of the lock's `finally` block would repeat a transaction that has been committed. */
const program = (wait: string, wake: string): string => `import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['kafka:9092'] });
const waiting = [];
const hooks = [];
export const onRelease = (hook) => hooks.push(hook);
let isBusy = false;
class InDoubt extends Error {}

async function attempt(record) {
  if (isBusy) { ${wait} }
  isBusy = true;
  const producer = kafka.producer({ transactionalId: 'orders-0', idempotent: true, maxInFlightRequests: 1 });
  try {
    await producer.connect();
    const transaction = await producer.transaction();
    await transaction.send(record);
    await transaction.commit().catch((cause) => { throw new InDoubt('commit failed', { cause }); });
  } finally {
    await producer.disconnect().catch(console.warn);
    isBusy = false;
    ${wake}
  }
}

export async function publish(record) {
  try {
    await attempt(record);
  } catch (error) {
    if (error instanceof InDoubt) throw error;
    await attempt(record);
  }
}`;

const WAIT = 'await new Promise((resolve) => waiting.push(resolve));';

it.each([
  [WAIT, 'const wake = waiting.shift(); if (wake) wake();'],
  [WAIT, 'waiting.shift()?.();'],
  [WAIT, 'const next = waiting.pop(); next?.();'],
  [WAIT, 'for (const go of waiting.splice(0)) go();'],
  [WAIT, 'for (const go of waiting) go(); waiting.length = 0;'],
  [WAIT, 'waiting.splice(0).forEach((go) => go());'],
  [
    'await new Promise((grant) => { waiting.push({ grant }); });',
    'const waiter = waiting.shift(); waiter?.grant();',
  ],
  [
    'const { promise, resolve } = Promise.withResolvers(); waiting.push(resolve); await promise;',
    'waiting.shift()?.();',
  ],
])('accepts `%s` with `%s`', (wait, wake) => {
  expect(rulesIn(program(wait, wake))).toEqual([]);
});

it.each([
  [WAIT, 'waiting.shift()?.(); hooks.shift()?.();'],
  [WAIT, 'waiting.shift()?.(); for (const hook of hooks) hook();'],
  [
    'await new Promise((resolve) => waiting.push({ resolve, record }));',
    'waiting.shift()?.record.prepare();',
  ],
])('reports a replay after another function throws, with `%s` and `%s`', (wait, wake) => {
  expect(rulesIn(program(wait, wake))).toEqual(['no-replay-after-commit']);
});
