// KAFKA-20310 needs a coordinator failover on Kafka 4.0.0, so the proxy injects the errors that it causes.

import { describe, expect, it } from 'vitest';
import { lint } from '../../harness/lint.ts';
import { clientsOf } from './clients/index.ts';
import { runUnderFault } from './harness/failing-run.ts';
import type { Fault } from './harness/faults.ts';

const CONCURRENT_TRANSACTIONS = 51;
const INVALID_PRODUCER_EPOCH = 47;
const UNKNOWN_SERVER_ERROR = -1;

const refusedInit = (name: string, nextCode: () => number | undefined): Fault => ({
  name,
  arm(scenario, strike) {
    scenario.intercept = (api, request) => {
      const code =
        api === 'InitProducerId' && request.includes(scenario.name('orders-0')) ? nextCode() : undefined;
      if (code === undefined) return undefined;
      strike();
      return { kind: 'inject-error', code };
    };
  },
});

/** The coordinator's successor has lost the previous producer id, and refuses the retry as fenced. */
function fencedOnRetry(): Fault {
  const codes = [CONCURRENT_TRANSACTIONS, INVALID_PRODUCER_EPOCH];
  return refusedInit('fenced on retry', () => codes.shift());
}

/** The successor has lost the next producer id, and refuses every request. */
const REFUSED_FOR_EVER = refusedInit('refused for ever', () => UNKNOWN_SERVER_ERROR);

const HEAD = `
import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['localhost:9092'] });
const settings = { transactionalId: 'orders-0', idempotent: true, maxInFlightRequests: 1 };
async function finish(transaction, messages) {
  try {
    await transaction.send({ topic: 'orders', messages });
  } catch (error) {
    await transaction.abort().catch(() => undefined);
    throw error;
  }
  await transaction.commit();
}`;

const PROGRAMS = [
  {
    name: 'tries a new producer a few times',
    reported: [],
    afterFencing: { outcome: 'returned', delivered: ['a'] },
    afterRefusal: { outcome: 'rejected', delivered: [] },
    code: `
async function begin() {
  for (let attempt = 1; ; attempt++) {
    const producer = kafka.producer(settings);
    try {
      await producer.connect();
      return await producer.transaction();
    } catch (error) {
      await producer.disconnect().catch(() => undefined);
      if (attempt === 4) throw error;
    }
  }
}
export async function publish(messages) {
  await finish(await begin(), messages);
}`,
  },
  {
    name: 'begins again without a bound',
    reported: ['no-futile-retry'],
    afterFencing: { outcome: 'returned', delivered: ['a'] },
    afterRefusal: { outcome: 'loops on begin', delivered: [] },
    code: `
export async function publish(messages) {
  const producer = kafka.producer(settings);
  await producer.connect();
  let transaction;
  while (transaction === undefined) {
    try {
      transaction = await producer.transaction();
    } catch (error) {
      console.error('not yet', error);
    }
  }
  await finish(transaction, messages);
}`,
  },
  {
    name: 'swallows the error',
    reported: ['require-application-recoverable-path'],
    afterFencing: { outcome: 'returned', delivered: [] },
    afterRefusal: { outcome: 'returned', delivered: [] },
    code: `
export async function publish(messages) {
  const producer = kafka.producer(settings);
  await producer.connect();
  try {
    await finish(await producer.transaction(), messages);
  } catch (error) {
    console.error('not published', error);
  }
}`,
  },
];

describe.concurrent.each(PROGRAMS)('a kafkajs program that $name', { retry: 2 }, ({ code, ...expected }) => {
  const program = { language: 'js', code: HEAD + code };

  it('is reported only if it can loop or lose a record', () => {
    expect(lint(program.code, 'orders.js').map(({ rule }) => rule)).toEqual(expected.reported);
  });

  it.for(clientsOf('kafkajs'))('meets a retried InitProducerId that is refused as fenced', async (client) => {
    expect(await runUnderFault(client, program, fencedOnRetry(), ['a'])).toMatchObject(expected.afterFencing);
  });

  it.for(clientsOf('kafkajs'))('meets an InitProducerId that is refused for ever', async (client) => {
    expect(await runUnderFault(client, program, REFUSED_FOR_EVER, ['a'])).toMatchObject(
      expected.afterRefusal,
    );
  });
});
