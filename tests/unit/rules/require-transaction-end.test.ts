import { describe, expect, it } from 'vitest';
import { requireTransactionEnd } from '../../../src/rules/require-transaction-end.ts';
import { confluent, kafkajs, nestjs, platformatic, rdkafka } from '../../harness/client-preludes.ts';
import { begunPublisher } from '../../harness/programs/kafkajs.ts';
import { messagesFrom } from '../../harness/reports.ts';
import { RuleTester } from '../../harness/rule-tester.ts';

const ruleTester = new RuleTester();

ruleTester.run('require-transaction-end', requireTransactionEnd, {
  assertionOptions: { requireData: true, requireLocation: true },
  valid: [
    {
      name: 'aborts what cannot be committed',
      code: kafkajs(`
export async function publish(messages) {
  const transaction = await producer.transaction();
  try {
    await transaction.send({ topic: 'orders', messages });
  } catch (error) {
    await transaction.abort();
    throw error;
  }
  await transaction.commit();
}
`),
    },
    {
      name: 'closes the producer in finally',
      code: kafkajs(`
export async function publish(messages) {
  const own = new Kafka({}).producer({ transactionalId: 'orders-2' });
  try {
    const transaction = await own.transaction();
    await transaction.send({ topic: 'orders', messages });
    await transaction.commit();
  } finally {
    await own.disconnect();
  }
}
`),
    },
    {
      name: 'returns the transaction to the caller',
      code: platformatic(`
export async function open() {
  const transaction = await producer.beginTransaction();
  return transaction;
}
`),
    },
    {
      name: 'leaves the transaction of a parameter to the caller',
      code: nestjs(`
export class Orders {
  async add(transaction: Transaction, messages: { value: string }[]) {
    await transaction.send({ topic: 'orders', messages });
  }
}
`),
    },
    {
      name: 'leaves the end to another function of the file',
      code: confluent(`
export async function start() {
  await producer.transaction();
}
export async function stop() {
  await producer.commit();
}
export const rollBack = () => producer.abort();
`),
    },
    {
      name: 'keeps the transaction in a field',
      code: kafkajs(`
export class Session {
  async open() {
    this.transaction = await producer.transaction();
    await this.transaction.send({ topic: 'orders', messages: [] });
  }
}
`),
    },
    {
      name: 'ends the process',
      code: rdkafka(`
export async function publish(value) {
  await begin();
  try {
    producer.produce('orders', null, value);
    await commit();
  } catch (error) {
    console.error(error);
    process.exit(1);
  }
}
`),
    },
  ],
  invalid: [
    {
      name: 'begins again after an abortable error of the commit',
      code: `import type { KafkaJS } from '@confluentinc/kafka-javascript';
export async function publish(producer: KafkaJS.Producer, records) {
  for (const record of records) {
    await producer.transaction();
    await producer.send(record);
    await producer.commit().catch((error) => {
      if (error.code !== 120) throw error;
    });
  }
}`,
      errors: [
        {
          messageId: 'refusedCommit',
          message:
            'After a producer-abortable error from this commit, the transaction is still open when the next one begins on line 4. Abort it after this error, and treat all of its records as not sent. After any error, even from the begin or the abort, exit the process, or replace the producer in the code that creates it.',
          line: 6,
          column: 11,
          endLine: 6,
          endColumn: 28,
        },
      ],
    },
    {
      name: 'leaves the transaction open when a send fails',
      code: kafkajs(`
export async function publish(messages) {
  const transaction = await producer.transaction();
  await transaction.send({ topic: 'orders', messages });
  await transaction.commit();
}
`),
      errors: [
        {
          messageId: 'throws',
          message:
            'This transaction is still open when the function throws. Abort it before the error propagates. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
          line: 3,
          column: 29,
          endLine: 3,
          endColumn: 51,
          suggestions: [
            {
              messageId: 'wrap',
              desc: 'Abort the transaction if anything fails before the commit. Records can be lost if a caller skips them or reuses the producer after a failed send, and duplicated if it repeats committed work.',
              output: kafkajs(`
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
            },
          ],
        },
      ],
    },
    {
      name: 'returns early',
      code: kafkajs(`
export async function publish(order) {
  const transaction = await producer.transaction();
  try {
    if (order.cancelled) return;
    await transaction.send({ topic: 'orders', messages: [order] });
  } catch (error) {
    await transaction.abort();
    throw error;
  }
  await transaction.commit();
}
`),
      errors: [
        {
          messageId: 'returns',
          message:
            'This transaction is still open when the function returns on line 5. Commit it before returning, or abort it if you mean to discard its records.',
          line: 3,
          column: 29,
          endLine: 3,
          endColumn: 51,
        },
      ],
    },
    {
      name: 'aborts after some errors only',
      code: kafkajs(`
export async function publish(messages) {
  const transaction = await producer.transaction();
  try {
    await transaction.send({ topic: 'orders', messages });
  } catch (error) {
    if (error.name === 'KafkaJSProtocolError') await transaction.abort();
    throw error;
  }
  await transaction.commit();
}
`),
      errors: [
        {
          messageId: 'throws',
          message:
            'This transaction is still open when the function throws. Abort it before the error propagates. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
          line: 3,
          column: 29,
          endLine: 3,
          endColumn: 51,
        },
      ],
    },
    {
      name: 'begins the next one in a loop',
      code: platformatic(`
export async function publish(batches) {
  for (const messages of batches) {
    const transaction = await producer.beginTransaction();
    try {
      await transaction.send({ messages });
    } catch (error) {
      console.warn(error);
      continue;
    }
    await transaction.commit();
  }
}
`),
      errors: [
        {
          messageId: 'againAfterError',
          message:
            'After an error, this transaction is still open when the next one begins on line 4. Abort it after the error, because it may have only some of its records. After any error, even from the begin or the abort, replace the producer: close it, ignoring errors, and create a new one when the next transaction starts.',
          line: 4,
          column: 31,
          endLine: 4,
          endColumn: 58,
          suggestions: [],
        },
      ],
    },
    {
      name: 'throws between begin and try',
      code: kafkajs(`
export async function publish(order) {
  const transaction = await producer.transaction();
  if (!order.id) throw new TypeError('no id');
  try {
    await transaction.send({ topic: 'orders', messages: [order] });
  } catch (error) {
    await transaction.abort();
    throw error;
  }
  await transaction.commit();
}
`),
      errors: [
        {
          messageId: 'throws',
          message:
            'This transaction is still open when the function throws. Abort it before the error propagates.',
          line: 3,
          column: 29,
          endLine: 3,
          endColumn: 51,
          suggestions: [
            {
              messageId: 'abortBefore',
              desc: 'Abort the transaction before leaving. Records can be lost if a caller skips them or reuses the producer after a failed send, and duplicated if it repeats committed work.',
              output: kafkajs(`
export async function publish(order) {
  const transaction = await producer.transaction();
  if (!order.id) {
    await transaction.abort().catch((abortError: unknown) => console.error('Failed to abort the transaction:', abortError));
    throw new TypeError('no id');
  }
  try {
    await transaction.send({ topic: 'orders', messages: [order] });
  } catch (error) {
    await transaction.abort();
    throw error;
  }
  await transaction.commit();
}
`),
            },
          ],
        },
      ],
    },
    {
      name: 'throws to a catch that leaves, and returns early',
      code: platformatic(`
export async function publish(order) {
  const transaction = await producer.beginTransaction();
  if (order.isDraft) return;
  try {
    if (!order.id) throw new TypeError('no id');
  } catch {
    return;
  }
  await transaction.commit();
}
`),
      errors: [
        {
          messageId: 'returnsAfterError',
          message:
            'After an error, this transaction is still open when the function returns on line 8. Abort it after the error, because it may have only some of its records.',
          line: 3,
          column: 29,
          endLine: 3,
          endColumn: 56,
          suggestions: [],
        },
      ],
    },
    {
      name: 'has the handle in the try and another one in the catch',
      // No fix removes a shadowing declaration.
      code: nestjs(`
export class Orders {
  constructor(private readonly client: ClientKafka) {}
  async publish(messages: { value: string }[]) {
    const producer: Producer = await this.client.connect();
    let transaction: Transaction | undefined;
    try {
      const transaction = await producer.transaction();
      await transaction.send({ topic: 'orders', messages });
      await transaction.commit();
    } catch (error) {
      await transaction?.abort();
      throw error;
    }
  }
}
`),
      errors: [
        {
          messageId: 'throws',
          message:
            'This transaction is still open when the function throws. Abort it before the error propagates. After any error, even from the begin or the abort, exit the process, or replace the producer in the code that creates it.',
          line: 8,
          column: 33,
          endLine: 8,
          endColumn: 55,
        },
      ],
    },
    {
      name: 'nobody in the file can end the transaction of a private producer',
      code: rdkafka(`
const own = new Kafka.Producer({ 'transactional.id': 'orders-2' });
export function publish(values, done) {
  own.beginTransaction((error) => {
    if (error) return done(error);
    if (values.length === 0) return done();
    values.forEach((value) => own.produce('orders', null, value));
    own.commitTransaction(5000, done);
  });
}
`),
      errors: [
        {
          messageId: 'throws',
          message:
            'This transaction is still open when the function throws. Abort it before the error propagates. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
          line: 4,
          column: 3,
          endLine: 9,
          endColumn: 5,
        },
      ],
    },
    {
      name: 'a private producer of the Confluent client without abort or close',
      code: confluent(`
export async function publish(order) {
  await producer.transaction();
  if (order.cancelled) return;
  await producer.send({ topic: 'orders', messages: [order] });
  await producer.commit();
}
`),
      errors: [
        {
          messageId: 'returns',
          message:
            'This transaction is still open when the function returns on line 4. Commit it before returning, or abort it if you mean to discard its records.',
          line: 3,
          column: 9,
          endLine: 3,
          endColumn: 31,
          suggestions: [
            {
              messageId: 'abortBefore',
              desc: 'Abort the transaction before leaving. Records can be lost if a caller skips them or reuses the producer after a failed send, and duplicated if it repeats committed work.',
              output: confluent(`
export async function publish(order) {
  await producer.transaction();
  if (order.cancelled) {
    await producer.abort();
    return;
  }
  await producer.send({ topic: 'orders', messages: [order] });
  await producer.commit();
}
`),
            },
          ],
        },
      ],
    },
  ],
});

describe('a transaction that stays open', () => {
  const said = (code: string): string[] => messagesFrom('require-transaction-end', code);
  const ABORT = 'Abort it after the error, because it may have only some of its records.';
  const AFTER_ERROR = 'After an error, this transaction is still open when the function returns on line 1.';

  it('may be committed if nothing has failed', () => {
    expect(said(kafkajs(begunPublisher('if (!record) return; await tx.commit();')))).toEqual([
      'This transaction is still open when the function returns on line 1. Commit it before returning, or abort it if you mean to discard its records.',
    ]);
  });

  it.each([
    [
      'in its handler',
      'try { await tx.send(record); } catch (error) { return { error }; } await tx.commit();',
    ],
    [
      'that a path without an error reaches too',
      'let failure; try { if (record) await tx.send(record); } catch (error) { failure = error; } return { failure };',
    ],
  ])('must be aborted after a failed send, at a return %s', (_, body) => {
    expect(said(kafkajs(begunPublisher(body)))).toEqual([
      `${AFTER_ERROR} ${ABORT} After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.`,
    ]);
  });

  it('may be committed before the next one begins if nothing has failed', () => {
    const body = 'await tx.send(record).catch(() => process.exit(1)); await producer.transaction();';

    expect(said(kafkajs(begunPublisher(body)))[0]).toBe(
      'This transaction is still open when the next one begins on line 1. Commit it first, or abort it if you mean to discard its records.',
    );
  });

  it.each([
    [
      'a promise queue',
      'const result = queue.then(() => attempt(work)); queue = result.catch(() => {}); return result;',
    ],
    ['a mutex', 'const release = await mutex.acquire(); try { await attempt(work); } finally { release(); }'],
    ['a task queue', 'await tasks.add(() => attempt(work));'],
  ])('is not said to need a commit if the next call waits for it behind %s', (_, run) => {
    const code = kafkajs(`import { Mutex } from 'async-mutex'; import PQueue from 'p-queue';
      const mutex = new Mutex(); const tasks = new PQueue({ concurrency: 1 }); let queue = Promise.resolve();
      const begin = () => producer.transaction();
      async function attempt(work) {
        try { const tx = await begin(); await work(tx); await tx.commit(); } catch { process.exit(1); }
      }
      async function run(work) { ${run} }
      const audit = (record) => run((tx) => tx.send(record));
      export const cancel = (order, entry) => run(async (tx) => { await tx.send(order); await audit(entry); });`);

    expect(said(code)).toEqual([
      "This transaction is still open when a call inside it begins the next one on line 3. Send that call's records in this transaction, or move the call to where this transaction has ended and no longer holds a queue or lock.",
    ]);
  });

  it("needs no new producer after an error of the application's own", () => {
    const body = 'try { await enrich(record); } catch (error) { return { error }; } await tx.commit();';

    expect(said(kafkajs(begunPublisher(body)))).toEqual([`${AFTER_ERROR} ${ABORT}`]);
  });

  it('must be aborted before the next one begins', () => {
    const code = kafkajs(`export async function publish(records, failures) { for (const record of records) {
      const tx = await producer.transaction();
      try { await tx.send(record); } catch (error) { failures.push(error); continue; }
      await tx.commit();
    } }`);

    expect(said(code)).toEqual([
      'After an error, this transaction is still open when the next one begins on line 2. Abort it after the error, because it may have only some of its records. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
    ]);
  });
});

it.each([
  [
    'await tx.send(record); await tx.commit();',
    'an error ends the script. Abort it before the error propagates.',
  ],
  [
    'if (process.argv[2]) await tx.commit();',
    'the script ends. Commit it first, or abort it if you mean to discard its records.',
  ],
])('a script that runs `%s` is not called a function', (code, end) => {
  expect(
    messagesFrom('require-transaction-end', kafkajs(`const tx = await producer.transaction(); ${code}`)),
  ).toEqual([`This transaction is still open when ${end}`]);
});
