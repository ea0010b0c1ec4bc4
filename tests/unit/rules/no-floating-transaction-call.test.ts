import { expect, it } from 'vitest';
import { noFloatingTransactionCall } from '../../../src/rules/no-floating-transaction-call.ts';
import { confluent, kafkajs, nestjs, platformatic, rdkafka } from '../../harness/client-preludes.ts';
import { lint } from '../../harness/lint.ts';
import { RuleTester } from '../../harness/rule-tester.ts';

const ruleTester = new RuleTester();

ruleTester.run('no-floating-transaction-call', noFloatingTransactionCall, {
  assertionOptions: { requireData: true, requireLocation: true },
  valid: [
    {
      name: 'awaits every operation',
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
      name: 'collects the sends and awaits them before the commit',
      code: kafkajs(`
export async function publish(batches) {
  const transaction = await producer.transaction();
  try {
    const sends = [];
    for (const messages of batches) sends.push(transaction.send({ topic: 'orders', messages }));
    await Promise.all(sends);
  } catch (error) {
    await transaction.abort();
    throw error;
  }
  await transaction.commit();
}
`),
    },
    {
      name: 'returns the promise',
      code: platformatic(`
export async function finish() {
  const transaction = await producer.beginTransaction();
  return transaction.commit();
}
`),
    },
    {
      name: 'passes a callback',
      code: rdkafka(`
export function finish(done) {
  producer.commitTransaction(5000, done);
}
`),
    },
    {
      name: 'chains the promises',
      code: confluent(`
export const publish = (messages) =>
  producer
    .transaction()
    .then(() => producer.send({ topic: 'orders', messages }))
    .then(() => producer.commit());
export const rollBack = () => producer.abort();
`),
    },
    {
      name: 'awaits the handled rejection of an abort',
      code: kafkajs(`
export async function publish(messages) {
  const transaction = await producer.transaction();
  try {
    await transaction.send({ topic: 'orders', messages });
  } catch (error) {
    await transaction.abort().catch((abortError) => console.error(abortError));
    throw error;
  }
  await transaction.commit();
}
`),
    },
    {
      name: 'awaits a send together with the commit, which waits for it with the Confluent client',
      code: confluent(`
export async function publish(messages) {
  const transaction = await producer.transaction();
  const sent = transaction.send({ topic: 'orders', messages });
  await Promise.all([sent, transaction.commit()]);
}
`),
    },
    {
      name: 'leaves the promise of another library alone',
      code: `
import 'kafkajs';
import { session } from './database.js';
export function save(row) {
  const transaction = session.transaction();
  transaction.send(row);
  transaction.commit();
}
`,
    },
  ],
  invalid: [
    {
      name: 'does not await a send before the commit',
      code: kafkajs(`
export async function publish(messages) {
  const transaction = await producer.transaction();
  transaction.send({ topic: 'orders', messages });
  await transaction.commit();
}
`),
      errors: [
        {
          messageId: 'beforeEnd',
          message:
            'The promise from `send()` (line 4) can still be pending at the commit on line 5, so a failure is noticed too late. Await it before committing.',
          line: 4,
          column: 3,
          endLine: 4,
          endColumn: 50,

          suggestions: [
            {
              messageId: 'await',
              desc: 'Add `await`. Records can be lost or duplicated by the code that then runs, or by changes during the wait.',
              output: kafkajs(`
export async function publish(messages) {
  const transaction = await producer.transaction();
  await transaction.send({ topic: 'orders', messages });
  await transaction.commit();
}
`),
            },
          ],
        },
      ],
    },
    {
      name: 'does not await the commit',
      diff: kafkajs(`
 export async function publish(messages) {
   const transaction = await producer.transaction();
   try {
     await transaction.send({ topic: 'orders', messages });
   } catch (error) {
     await transaction.abort();
     throw error;
   }
-  transaction.commit();
+  await transaction.commit();
 }
`),

      errors: [
        {
          messageId: 'neverAwaited',
          message:
            'The promise from `commit()` is never awaited, so the code continues even if it fails. Await it.',
          line: 10,
          column: 3,
          endLine: 10,
          endColumn: 23,
          suggestions: [
            {
              messageId: 'await',
              desc: 'Add `await`. Records can be lost or duplicated by the code that then runs, or by changes during the wait.',
            },
          ],
        },
      ],
    },
    {
      name: 'discards the promise of a send with void',
      diff: confluent(`
 export async function publish(messages) {
   await producer.transaction();
-  void producer.send({ topic: 'orders', messages });
+  await producer.send({ topic: 'orders', messages });
   await producer.commit();
 }
 export const rollBack = () => producer.abort();
`),

      errors: [
        {
          messageId: 'neverAwaited',
          message:
            'The promise from `send()` is never awaited, so the code continues even if it fails. Await it.',
          line: 4,
          column: 8,
          endLine: 4,
          endColumn: 52,
          suggestions: [
            {
              messageId: 'await',
              desc: 'Add `await`. Records can be lost or duplicated by the code that then runs, or by changes during the wait.',
            },
          ],
        },
      ],
    },
    {
      name: 'awaits a send after the commit only',
      code: kafkajs(`
export async function publish(messages) {
  const transaction = await producer.transaction();
  const sent = transaction.send({ topic: 'orders', messages });
  await transaction.commit();
  await sent;
}
`),
      errors: [
        {
          messageId: 'beforeEnd',
          message:
            'The promise from `send()` (line 4) can still be pending at the commit on line 5, so a failure is noticed too late. Await it before committing.',
          line: 4,
          column: 16,
          endLine: 4,
          endColumn: 63,
        },
      ],
    },
    {
      name: 'awaits a send of Platformatic after the commit only',
      code: platformatic(`
export async function publish(messages) {
  const transaction = await producer.beginTransaction();
  const sent = transaction.send({ messages });
  await transaction.commit();
  await sent;
}
`),
      errors: [
        {
          messageId: 'beforeEnd',
          message:
            'The promise from `send()` (line 4) can still be pending at the commit on line 5, so a failure is noticed too late. Await it before committing.',
          line: 4,
          column: 16,
          endLine: 4,
          endColumn: 46,
        },
      ],
    },
    {
      name: 'keeps the promise and never awaits it',
      code: kafkajs(`
export async function publish(messages) {
  const transaction = await producer.transaction();
  await transaction.send({ topic: 'orders', messages });
  const committed = transaction.commit();
  console.log('committing');
}
`),
      errors: [
        {
          messageId: 'neverAwaited',
          message:
            'The promise from `commit()` is never awaited, so the code continues even if it fails. Await it.',
          line: 5,
          column: 21,
          endLine: 5,
          endColumn: 41,
        },
      ],
    },
    {
      name: 'drops the promises of an async forEach',
      code: kafkajs(`
export async function publish(batches: Message[][]) {
  const transaction = await producer.transaction();
  batches.forEach(async (messages) => {
    await transaction.send({ topic: 'orders', messages });
  });
  await transaction.commit();
}
`),
      errors: [
        {
          messageId: 'beforeEnd',
          message:
            'The promise from `send()` (line 5) can still be pending at the commit on line 7, so a failure is noticed too late. Use a `for...of` loop instead (over `.values()` for a `Map`, `for await` for a stream), and await each call before committing.',
          line: 4,
          column: 3,
          endLine: 6,
          endColumn: 5,

          suggestions: [
            {
              messageId: 'loop',
              desc: 'Replace `forEach` with a `for...of` loop. If other code changes the list while the loop waits, records can be lost or duplicated.',
              output: kafkajs(`
export async function publish(batches: Message[][]) {
  const transaction = await producer.transaction();
  for (const messages of batches) {
    await transaction.send({ topic: 'orders', messages });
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
      name: 'maps to promises that nobody awaits',
      code: platformatic(`
export async function publish(batches: Message[][]) {
  const transaction = await producer.beginTransaction();
  batches.map((messages) => transaction.send({ messages }));
  await transaction.commit();
}
`),
      errors: [
        {
          messageId: 'beforeEnd',
          message:
            'The promise from `send()` (line 4) can still be pending at the commit on line 5, so a failure is noticed too late. Use a `for...of` loop instead (over `.values()` for a `Map`, `for await` for a stream), and await each call before committing.',
          line: 4,
          column: 3,
          endLine: 4,
          endColumn: 60,
          suggestions: [
            {
              messageId: 'loop',
              desc: 'Replace `map` with a `for...of` loop. If other code changes the list while the loop waits, records can be lost or duplicated.',
              output: platformatic(`
export async function publish(batches: Message[][]) {
  const transaction = await producer.beginTransaction();
  for (const messages of batches) {
    await transaction.send({ messages });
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
      name: 'does not await a promisified begin',
      diff: rdkafka(`
 export async function publish(value) {
-  begin();
+  await begin();
   producer.produce('orders', null, value);
   await commit();
 }
 export const rollBack = () => abort();
`),

      errors: [
        {
          messageId: 'dropped',
          message:
            'This drops the promise from `begin()` (line 3), so the code continues even if it fails. Await it.',
          line: 3,
          column: 3,
          endLine: 3,
          endColumn: 10,
          suggestions: [
            {
              messageId: 'await',
              desc: 'Add `await`. Records can be lost or duplicated by the code that then runs, or by changes during the wait.',
            },
          ],
        },
      ],
    },
    {
      name: 'gives a timer a function whose rejection nobody takes',
      code: kafkajs(`
async function flush() {
  const transaction = await producer.transaction();
  await transaction.commit();
}
setInterval(async () => {
  await flush();
}, 1000);
`),
      errors: [
        {
          messageId: 'unhandled',
          message:
            'Nothing awaits this callback, so an error from `commit()` (line 4) becomes an unhandled rejection. Catch that error in the callback. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts. Skip timer ticks during a run.',
          line: 6,
          column: 13,
          endLine: 6,
          endColumn: 24,
        },
      ],
    },
    {
      name: 'does not await the abort in a NestJS service',
      diff: nestjs(`
 export class Orders {
   constructor(private readonly client: ClientKafka) {}
   async publish(messages: { value: string }[]) {
     const producer: Producer = await this.client.connect();
     const transaction: Transaction = await producer.transaction();
     try {
       await transaction.send({ topic: 'orders', messages });
     } catch (error) {
-      transaction.abort();
+      await transaction.abort().catch((abortError: unknown) => console.error('Failed to abort the transaction:', abortError));
       throw error;
     }
     await transaction.commit();
   }
 }
`),

      errors: [
        {
          messageId: 'neverAwaited',
          message:
            'The promise from `abort()` is never awaited, so the code continues even if it fails. Await it.',
          line: 10,
          column: 7,
          endLine: 10,
          endColumn: 26,
          suggestions: [
            {
              messageId: 'await',
              desc: 'Add `await`. Records can be lost or duplicated by the code that then runs, or by changes during the wait.',
            },
          ],
        },
      ],
    },
    {
      name: 'takes the promise of a begin for the transaction',
      code: kafkajs(`
export function open() {
  const transaction = producer.transaction();
  console.info('begun');
}
`),
      errors: [
        {
          messageId: 'notYetBegun',
          message:
            'The promise from `transaction()` is never awaited, so there is no transaction to use yet. Await it and use the result.',
          line: 3,
          column: 23,
          endLine: 3,
          endColumn: 45,
        },
      ],
    },
  ],
});

// "Await it" is no help where an `await` would not wait for the call.

const CALLBACK = "async (value) => { await tx.send({ topic: 't', messages: [{ value }] }); }";
const LOOP =
  'Use a `for...of` loop instead (over `.values()` for a `Map`, `for await` for a stream), and await each call before committing.';

it.each([
  [`await values.map(${CALLBACK});`, LOOP],
  [`values.forEach(${CALLBACK});`, LOOP],
  [`const send = ${CALLBACK}; await values.flatMap(send);`, LOOP],
  [`await setTimeout(${CALLBACK}, 0);`, 'Move the call out of the callback, and await it.'],
  [`const send = ${CALLBACK}; send(values[0]);`, 'Await it before committing.'],
])('says how to wait for `%s`', (statement, help) => {
  const code = `import { Kafka } from 'kafkajs';
    const producer = new Kafka({ brokers: [] }).producer({ transactionalId: 't' });
    export async function publish(values) {
      const tx = await producer.transaction();
      ${statement}
      await tx.commit();
    }`;
  const reports = lint(code, 'program.js', 'recommended').filter(({ rule }) => rule.includes('floating'));

  expect(reports.map(({ message }) => message.slice(-help.length))).toEqual([help]);
});

it.each([
  ['lines.forEach((line) => producer.send(line));', '', false],
  ['const futures = lines.map((line) => producer.send(line));', '', false],
  ['for (const line of lines) line && producer.send(line);', '', false],
  ['lines.forEach((line) => producer.send(line));', 'await ', true],
  ['lines.forEach(async (line) => producer.send(await parse(line)));', '', true],
  ['lines.forEach((line) => producer.send(line).then(count));', '', true],
])("with the Java client's API, judges `%s` before `%scommitTransaction()`", (sends, wait, isReported) => {
  const code = `export async function load(producer, lines) {
    ${wait}producer.initTransactions();
    ${wait}producer.beginTransaction();
    ${sends}
    ${wait}producer.commitTransaction();
  }`;

  expect(lint(code, 'program.js').some(({ rule }) => rule === 'no-floating-transaction-call')).toBe(
    isReported,
  );
});

it('tells a disposer, whose abort is awaited already, to become asynchronous', () => {
  const program = (using: string, dispose: string): string => `import type { Producer } from 'kafkajs';
    export async function publish(producer: Producer, record) {
      const transaction = await producer.transaction();
      ${using} guard = { async [Symbol.${dispose}]() { if (transaction.isActive()) await transaction.abort(); } };
      await transaction.send(record);
      await transaction.commit();
    }`;
  const floating = (code: string): string[] =>
    lint(code, 'program.ts').flatMap(({ rule, message }) =>
      rule === 'no-floating-transaction-call' ? message : [],
    );

  expect(floating(program('using', 'dispose'))).toEqual([
    'This drops the promise from `abort()` (line 4), so the code continues even if it fails. Use `Symbol.asyncDispose` and `await using`.',
  ]);
  expect(floating(program('await using', 'asyncDispose'))).toEqual([]);
});
