import { expect, it } from 'vitest';
import { requireApplicationRecoverablePath } from '../../../src/rules/require-application-recoverable-path.ts';
import { confluent, kafkajs, nestjs, platformatic, rdkafka } from '../../harness/client-preludes.ts';
import { supervised } from '../../harness/fix-preludes.ts';
import { messagesOf } from '../../harness/lint.ts';
import { messagesFrom } from '../../harness/reports.ts';
import { RuleTester } from '../../harness/rule-tester.ts';

const ruleTester = new RuleTester();

ruleTester.run('require-application-recoverable-path', requireApplicationRecoverablePath, {
  assertionOptions: { requireData: true, requireLocation: true },
  valid: [
    {
      name: 'rethrows the error',
      code: kafkajs(`
export async function publish(messages) {
  const transaction = await producer.transaction();
  try {
    await transaction.send({ topic: 'orders', messages });
  } catch (error) {
    await transaction.abort().catch(() => {});
    throw new Error('orders not published', { cause: error });
  }
  await transaction.commit();
}
`),
    },
    {
      name: 'rethrows all but what an abort cures',
      code: rdkafka(`
export async function finish() {
  try {
    await commit();
  } catch (error) {
    if (!error.isTxnRequiresAbort) throw error;
    await abort();
  }
}
`),
    },
    {
      name: 'closes the producer',
      code: confluent(`
export async function publish(messages) {
  await producer.transaction();
  try {
    await producer.send({ topic: 'orders', messages });
    await producer.commit();
  } catch (error) {
    console.error(error);
    await producer.disconnect();
  }
}
`),
    },
    {
      name: 'returns the error as a value',
      code: platformatic(`
export async function publish(messages) {
  const transaction = await producer.beginTransaction();
  try {
    await transaction.send({ messages });
    await transaction.commit();
    return { ok: true };
  } catch (error) {
    return { ok: false, error };
  }
}
`),
    },
    {
      name: 'hands the error to the callback',
      code: rdkafka(`
export function start(done) {
  producer.initTransactions(10000, (error) => {
    if (error) console.error(error);
    done(error);
  });
}
`),
    },
    {
      name: 'ends the process',
      code: kafkajs(`
export async function publish(messages) {
  const transaction = await producer.transaction();
  try {
    await transaction.send({ topic: 'orders', messages });
    await transaction.commit();
  } catch (error) {
    console.error(error);
    process.exit(1);
  }
}
`),
    },
    {
      name: 'collects the errors and throws them later',
      code: kafkajs(`
export async function publishAll(batches) {
  const failures = [];
  for (const messages of batches) {
    const own = new Kafka({}).producer({ transactionalId: 'orders-' + messages.id });
    const transaction = await own.transaction();
    try {
      await transaction.send({ topic: 'orders', messages });
      await transaction.commit();
    } catch (error) {
      failures.push(error);
    } finally {
      await own.disconnect();
    }
  }
  if (failures.length > 0) throw new AggregateError(failures);
}
`),
    },
  ],
  invalid: [
    {
      name: 'replaces the producer only if it is fenced, and rethrows',
      diff: ` import type { Producer } from 'kafkajs';
 export class Outbox {
   constructor(private producer: Producer, private readonly spare: Producer) {}
   async flush() {
     const transaction = await this.producer.transaction();
     try {
       await transaction.commit();
     } catch (error) {
-      if (error.type === 'INVALID_PRODUCER_EPOCH') this.producer = this.spare;
+      this.producer = this.spare;
       throw error;
     }
   }
 }`,
      errors: [
        {
          messageId: 'skipped',
          message:
            'This handler recovers only from the errors that it recognises, so any other error from `commit()` (line 7) can leave a broken producer in use. After any error, even from the begin or the abort, exit the process, or replace the producer in the code that creates it.',
          line: 8,
          column: 7,
          endLine: 8,
          endColumn: 20,
          suggestions: [
            {
              messageId: 'makeDefault',
              desc: 'Use the branch for application-recoverable errors as the default. Records are lost if your code then skips them, and duplicated if it resends them after a failed commit.',
            },
          ],
        },
      ],
    },
    {
      name: 'only logs the error of a commit',
      code: supervised(
        kafkajs(`
export async function publish(messages) {
  const transaction = await producer.transaction();
  await transaction.send({ topic: 'orders', messages });
  try {
    await transaction.commit();
  } catch (error) {
    console.error(error);
  }
}
`),
      ),
      errors: [
        {
          messageId: 'swallowed',
          message:
            'This handler swallows application-recoverable errors from `commit()` (line 6), which leave the producer unusable. Rethrow the error. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
          line: 7,
          column: 5,
          endLine: 7,
          endColumn: 18,
          suggestions: [
            {
              messageId: 'rethrow',
              desc: 'Rethrow `error`. Records are lost if a caller skips them, and duplicated if it resends after a failed commit, so check that each caller handles the error.',
              output: supervised(
                kafkajs(`
export async function publish(messages) {
  const transaction = await producer.transaction();
  await transaction.send({ topic: 'orders', messages });
  try {
    await transaction.commit();
  } catch (error) {
    console.error(error);
    throw error;
  }
}
`),
              ),
            },
          ],
        },
      ],
    },
    {
      name: 'swallows the error after an abort',
      code: supervised(
        kafkajs(`
export async function publish(messages) {
  const transaction = await producer.transaction();
  try {
    await transaction.send({ topic: 'orders', messages });
  } catch (error) {
    await transaction.abort();
    return;
  }
  await transaction.commit();
}
`),
      ),
      errors: [
        {
          messageId: 'swallowed',
          message:
            'This handler swallows application-recoverable errors from `send()` (line 5), which leave the producer unusable. Rethrow the error. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
          line: 6,
          column: 5,
          endLine: 6,
          endColumn: 18,
          suggestions: [
            {
              messageId: 'rethrow',
              desc: 'Rethrow `error`. Records are lost if a caller skips them, and duplicated if it resends after a failed commit, so check that each caller handles the error.',
              output: supervised(
                kafkajs(`
export async function publish(messages) {
  const transaction = await producer.transaction();
  try {
    await transaction.send({ topic: 'orders', messages });
  } catch (error) {
    await transaction.abort().catch((abortError: unknown) => console.error('Failed to abort the transaction:', abortError));
    throw error;
  }
  await transaction.commit();
}
`),
              ),
            },
          ],
        },
      ],
    },
    {
      name: 'rethrows spent retries only',
      code: supervised(
        kafkajs(`
export async function publish(messages) {
  const transaction = await producer.transaction();
  try {
    await transaction.send({ topic: 'orders', messages });
    await transaction.commit();
  } catch (error) {
    if (error.name === 'KafkaJSNumberOfRetriesExceeded') throw error;
    console.warn(error);
  }
}
`),
      ),
      errors: [
        {
          messageId: 'swallowed',
          message:
            'This handler swallows application-recoverable errors from `commit()` (line 6), which leave the producer unusable. Rethrow the error. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
          line: 7,
          column: 5,
          endLine: 7,
          endColumn: 18,
          suggestions: [
            {
              messageId: 'rethrow',
              desc: 'Rethrow `error`. Records are lost if a caller skips them, and duplicated if it resends after a failed commit, so check that each caller handles the error.',
              output: supervised(
                kafkajs(`
export async function publish(messages) {
  const transaction = await producer.transaction();
  try {
    await transaction.send({ topic: 'orders', messages });
    await transaction.commit();
  } catch (error) {
    if (error.name === 'KafkaJSNumberOfRetriesExceeded') throw error;
    console.warn(error);
    throw error;
  }
}
`),
              ),
            },
          ],
        },
      ],
    },
    {
      name: 'tells its callback that all went well',
      code: rdkafka(`
export function finish(done) {
  producer.commitTransaction(10000, (error) => {
    if (error) console.error(error);
    done();
  });
}
`),
      errors: [
        {
          messageId: 'swallowed',
          message:
            'This handler swallows application-recoverable errors from `commitTransaction()` (line 3), which leave the producer unusable. Pass the error to your caller. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
          line: 3,
          column: 37,
          endLine: 3,
          endColumn: 47,

          suggestions: [
            {
              messageId: 'callBack',
              desc: 'Pass `error` to the callback. Records are duplicated if the callback resends after a failed commit, so check how it handles the error.',
              output: rdkafka(`
export function finish(done) {
  producer.commitTransaction(10000, (error) => {
    if (error) console.error(error);
    done(error || undefined);
  });
}
`),
            },
          ],
        },
      ],
    },
    {
      name: 'logs the error of connect, which initialises the transactions',
      code: confluent(`
export async function start() {
  try {
    await producer.connect();
  } catch (error) {
    console.error(error);
  }
}
`),
      errors: [
        {
          messageId: 'swallowed',
          message:
            'This handler swallows application-recoverable errors from `connect()` (line 4), which leave the producer unusable. Rethrow the error. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
          line: 5,
          column: 5,
          endLine: 5,
          endColumn: 18,
          suggestions: [
            {
              messageId: 'rethrow',
              desc: 'Rethrow `error`. Records are lost if a caller skips them, and duplicated if it resends after a failed commit, so check that each caller handles the error.',
              output: confluent(`
export async function start() {
  try {
    await producer.connect();
  } catch (error) {
    console.error(error);
    throw error;
  }
}
`),
            },
          ],
        },
      ],
    },
    {
      name: 'counts the rejection and goes on',
      code: platformatic(`
const failures = { count: 0 };
export async function publish(messages) {
  const transaction = await producer.beginTransaction();
  await transaction.send({ messages });
  await transaction.commit().catch(() => {
    failures.count += 1;
  });
}
`),
      errors: [
        {
          messageId: 'swallowed',
          message:
            'This handler swallows application-recoverable errors from `commit()` (line 6), which leave the producer unusable. Rethrow the error. After any error, even from the begin or the abort, replace the producer: close it, ignoring errors, and create a new one when the next transaction starts.',
          line: 6,
          column: 36,
          endLine: 6,
          endColumn: 41,
          suggestions: [
            {
              messageId: 'rethrow',
              desc: 'Rethrow `error`. Records are lost if a caller skips them, and duplicated if it resends after a failed commit, so check that each caller handles the error.',
              output: platformatic(`
const failures = { count: 0 };
export async function publish(messages) {
  const transaction = await producer.beginTransaction();
  await transaction.send({ messages });
  await transaction.commit().catch((error) => {
    failures.count += 1;
    throw error;
  });
}
`),
            },
          ],
        },
      ],
    },
    {
      name: 'throws the error away by a return in finally',
      code: confluent(`
export async function publish(messages) {
  await producer.transaction();
  try {
    await producer.send({ topic: 'orders', messages });
    await producer.commit();
  } finally {
    return;
  }
}
export const rollBack = () => producer.abort();
`),
      errors: [
        {
          messageId: 'swallowed',
          message:
            'This handler swallows application-recoverable errors from `commit()` (line 6), which leave the producer unusable. Rethrow the error. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
          line: 7,
          column: 13,
          endLine: 9,
          endColumn: 4,
        },
      ],
    },
    {
      name: 'swallows every error of a NestJS service',
      code: nestjs(`
export class Orders {
  constructor(private readonly client: ClientKafka) {}
  async publish(messages: { value: string }[]) {
    const producer: Producer = await this.client.connect();
    try {
      const transaction: Transaction = await producer.transaction();
      await transaction.send({ topic: 'orders', messages });
      await transaction.commit();
    } catch (error) {
      console.error(error);
    }
  }
}
`),
      errors: [
        {
          messageId: 'swallowed',
          message:
            'This handler swallows application-recoverable errors from `commit()` (line 9), which leave the producer unusable. Rethrow the error. After any error, even from the begin or the abort, exit the process, or replace the producer in the code that creates it.',
          line: 10,
          column: 7,
          endLine: 10,
          endColumn: 20,
          suggestions: [
            {
              messageId: 'rethrow',
              desc: 'Rethrow `error`. Records are lost if a caller skips them, and duplicated if it resends after a failed commit, so check that each caller handles the error.',
              output: nestjs(`
export class Orders {
  constructor(private readonly client: ClientKafka) {}
  async publish(messages: { value: string }[]) {
    const producer: Producer = await this.client.connect();
    try {
      const transaction: Transaction = await producer.transaction();
      await transaction.send({ topic: 'orders', messages });
      await transaction.commit();
    } catch (error) {
      console.error(error);
      throw error;
    }
  }
}
`),
            },
          ],
        },
      ],
    },
  ],
});

const END_RUN = 'End the whole run without marking its records as sent';

it.each([
  ['setInterval(() => flush().catch((error) => console.error(error)), 1000);', END_RUN],
  ['setTimeout(() => { void flush().catch(console.error); }, 1000);', END_RUN],
  ['setInterval(async () => { try { await flush(); } catch {} }, 1000);', END_RUN],
  ['function log(error) { console.error(error); } export function kick() { flush().catch(log); }', END_RUN],
  [
    'const tick = () => flush().catch(() => {}); setInterval(() => tick().catch(() => process.exit(1)), 1000);',
    'Rethrow the error',
  ],
  ['export const tick = () => flush().catch(console.error);', 'Rethrow the error'],
])('the handler in `%s` is told: %s', (caller, action) => {
  const code = kafkajs(
    `async function flush() { const tx = await producer.transaction(); await tx.commit(); } ${caller}`,
  );

  expect(messagesFrom('require-application-recoverable-path', code)).toEqual([
    expect.stringContaining(
      `${action}. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.`,
    ),
  ]);
});

const said = (code: string): unknown[] =>
  messagesOf(code, 'program.js').map(({ messageId, message }) => [messageId, message]);
const idsOf = (code: string): unknown[] => messagesOf(code, 'program.js').map(({ messageId }) => messageId);

const HEAD = `import { Kafka } from 'kafkajs'; import express from 'express'; const kafka = new Kafka({}); const consumer = kafka.consumer({ groupId: 'g' });
const create = () => kafka.producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 }); let producer = create(); await producer.connect();`;
const RECREATE = 'await producer.disconnect(); producer = create(); await producer.connect();';

it('names the abort whose failure skips the replacement of a producer', () => {
  const route = (abort: string): string => `${HEAD}
const serial = mutex();
express().post('/', serial, async (request) => {
  const tx = await producer.transaction();
  try { await tx.send(request.body); } catch (error) { ${abort}; ${RECREATE} throw error; }
  await tx.commit().catch(() => process.exit(1));
});`;

  expect(said(route('await tx.abort()'))).toContainEqual([
    'failedAbort',
    'The next call gets this unusable producer if `send()` (line 6) fails and the abort on line 6 fails too. Catch the error of the abort, so that the recovery after it runs.',
  ]);
  expect(idsOf(route('await tx.abort().catch(console.error)'))).not.toContain('failedAbort');
});
