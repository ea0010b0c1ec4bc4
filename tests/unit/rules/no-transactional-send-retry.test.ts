import { describe, expect, it } from 'vitest';
import { noTransactionalSendRetry } from '../../../src/rules/no-transactional-send-retry.ts';
import { confluent, kafkajs, nestjs, platformatic, rdkafka } from '../../harness/client-preludes.ts';
import { supervised } from '../../harness/fix-preludes.ts';
import { lint, messagesOf } from '../../harness/lint.ts';
import { begunPublisher } from '../../harness/programs/kafkajs.ts';
import { messagesFrom } from '../../harness/reports.ts';
import { RuleTester } from '../../harness/rule-tester.ts';

const ruleTester = new RuleTester();

ruleTester.run('no-transactional-send-retry', noTransactionalSendRetry, {
  assertionOptions: { requireData: true, requireLocation: true },
  valid: [
    {
      name: 'aborts and begins again before it sends again',
      code: kafkajs(`
export async function publish(messages) {
  for (let left = 3; left > 0; left -= 1) {
    const transaction = await producer.transaction();
    try {
      await transaction.send({ topic: 'orders', messages });
    } catch (error) {
      await transaction.abort().catch(() => {});
      if (left === 1 || error.name !== 'KafkaJSNumberOfRetriesExceeded') throw error;
      continue;
    }
    return transaction.commit();
  }
}
`),
    },
    {
      name: 'sends other records after a failed send',
      code: kafkajs(`
export async function publish(batches) {
  const transaction = await producer.transaction();
  try {
    for (const messages of batches) await transaction.send({ topic: 'orders', messages });
  } catch (error) {
    await transaction.abort().catch(() => {});
    throw error;
  }
  await transaction.commit();
}
`),
    },
    {
      name: 'calls sendOffsets again, which may be resumed',
      code: rdkafka(`
const sendOffsets = promisify(producer.sendOffsetsToTransaction.bind(producer));
export async function store(offsets, consumer) {
  for (let left = 3; left > 0; left -= 1) {
    try {
      return await sendOffsets(offsets, consumer);
    } catch (error) {
      if (left === 1 || !error.isRetriable) throw error;
    }
  }
}
`),
    },
    {
      name: 'drains a full queue and produces again',
      code: rdkafka(`
export function add(value) {
  try {
    producer.produce('orders', null, value);
  } catch (error) {
    if (error.code !== Kafka.CODES.ERRORS.ERR__QUEUE_FULL) throw error;
    producer.poll();
    producer.produce('orders', null, value);
  }
}
`),
    },
    {
      name: 'retries the whole transaction with p-retry',
      code: confluent(`
import pRetry from 'p-retry';
export const publish = (messages) =>
  pRetry(async () => {
    await producer.transaction();
    try {
      await producer.send({ topic: 'orders', messages });
    } catch (error) {
      await producer.abort();
      throw error;
    }
  }, { retries: 2 });
`),
    },
    {
      name: 'retries a send of a producer without transactions',
      code: `
import { Kafka } from 'kafkajs';
const producer = new Kafka({ brokers: ['kafka:9092'] }).producer();
export async function publish(messages) {
  for (;;) {
    try {
      return await producer.send({ topic: 'orders', messages });
    } catch (error) {
      console.warn(error);
    }
  }
}
`,
    },
    {
      name: 'retries a request of another library that is called send',
      code: `
import 'kafkajs';
import { queue } from './queue.js';
export async function publish(message) {
  const transaction = await queue.transaction();
  for (;;) {
    try {
      return await transaction.send(message);
    } catch (error) {
      console.warn(error);
    }
  }
}
`,
    },
  ],
  invalid: [
    {
      name: 'sends again in a for loop after spent retries',
      code: supervised(
        kafkajs(`
export async function publish(messages) {
  const transaction = await producer.transaction();
  for (let left = 3; ; left -= 1) {
    try {
      await transaction.send({ topic: 'orders', messages });
      break;
    } catch (error) {
      if (left === 0 || error.name !== 'KafkaJSNumberOfRetriesExceeded') throw error;
    }
  }
  await transaction.commit();
}
`),
      ),
      errors: [
        {
          messageId: 'loop',
          message:
            "This repeats `send()` (line 6) in the same transaction after a producer-retriable error such as REQUEST_TIMED_OUT, which can duplicate records. Abort, then send all of the transaction's records again with a new producer. Do not resend after a failed commit.",
          line: 4,
          column: 3,
          endLine: 4,
          endColumn: 34,
          suggestions: [
            {
              messageId: 'sendOnce',
              desc: 'Remove the retry, and send once. Records are lost unless each caller keeps those of a failed send, and recovers the producer before it sends them again.',
              output: supervised(
                kafkajs(`
export async function publish(messages) {
  const transaction = await producer.transaction();
  await transaction.send({ topic: 'orders', messages });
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
      name: 'sends again in the handler',
      code: supervised(
        kafkajs(`
export async function publish(messages) {
  const transaction = await producer.transaction();
  try {
    await transaction.send({ topic: 'orders', messages });
  } catch (error) {
    await transaction.send({ topic: 'orders', messages });
  }
  await transaction.commit();
}
`),
      ),
      errors: [
        {
          messageId: 'handler',
          message:
            "This resends the records of `send()` (line 5) in the same transaction after a producer-retriable error such as REQUEST_TIMED_OUT, which can duplicate them. Abort, then send all of the transaction's records again with a new producer. Do not resend after a failed commit.",
          line: 7,
          column: 11,
          endLine: 7,
          endColumn: 58,
          suggestions: [
            {
              messageId: 'sendOnce',
              desc: 'Remove the retry, and send once. Records are lost unless each caller keeps those of a failed send, and recovers the producer before it sends them again.',
              output: supervised(
                kafkajs(`
export async function publish(messages) {
  const transaction = await producer.transaction();
  await transaction.send({ topic: 'orders', messages });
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
      name: 'calls itself in the handler',
      code: kafkajs(`
async function send(transaction, messages) {
  try {
    await transaction.send({ topic: 'orders', messages });
  } catch (error) {
    await send(transaction, messages);
  }
}
export async function publish(messages, producer: import('kafkajs').Producer) {
  const transaction = await producer.transaction();
  await send(transaction, messages);
  await transaction.commit();
}
`),
      errors: [
        {
          messageId: 'loop',
          message:
            'This repeats `send()` (line 4) in the same transaction after a producer-retriable error such as REQUEST_TIMED_OUT, which can duplicate records. Rethrow instead of resending. After any error, even from the begin or the abort, exit the process, or replace the producer in the code that creates it.',
          line: 6,
          column: 11,
          endLine: 6,
          endColumn: 38,
        },
      ],
    },
    {
      name: 'repeats the send alone with p-retry',
      code: supervised(
        kafkajs(`
import pRetry from 'p-retry';
export async function publish(messages) {
  const transaction = await producer.transaction();
  await pRetry(() => transaction.send({ topic: 'orders', messages }), { retries: 3 });
  await transaction.commit();
}
`),
      ),
      errors: [
        {
          messageId: 'loop',
          message:
            "This repeats `send()` (line 5) in the same transaction after a producer-retriable error such as REQUEST_TIMED_OUT, which can duplicate records. Abort, then send all of the transaction's records again with a new producer. Do not resend after a failed commit.",
          line: 5,
          column: 9,
          endLine: 5,
          endColumn: 86,
          suggestions: [
            {
              messageId: 'sendOnce',
              desc: 'Remove the retry, and send once. Records are lost unless each caller keeps those of a failed send, and recovers the producer before it sends them again.',
              output: supervised(
                kafkajs(`
export async function publish(messages) {
  const transaction = await producer.transaction();
  await transaction.send({ topic: 'orders', messages });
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
      name: 'sends again on REQUEST_TIMED_OUT in a while loop',
      diff: confluent(`
 export async function publish(messages) {
   await producer.transaction();
-  let sent = false;
-  while (!sent) {
-    try {
-      await producer.send({ topic: 'orders', messages });
-      sent = true;
-    } catch (error) {
-      if (error.code !== KafkaJS.ErrorCodes.ERR_REQUEST_TIMED_OUT) {
-        await producer.abort();
-        throw error;
-      }
-    }
+  try {
+    await producer.send({ topic: 'orders', messages });
+  } catch (error) {
+    await producer.abort();
+    throw error;
   }
   await producer.commit();
 }
`),
      errors: [
        {
          messageId: 'loop',
          message:
            'This repeats `send()` (line 7) in the same transaction after a producer-retriable error such as ERR_REQUEST_TIMED_OUT, which can duplicate records. Rethrow instead of resending. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
          line: 5,
          column: 3,
          endLine: 5,
          endColumn: 16,
          suggestions: [
            {
              messageId: 'sendOnce',
              desc: 'Remove the retry, and send once. Records are lost unless each caller keeps those of a failed send, and recovers the producer before it sends them again.',
            },
          ],
        },
      ],
    },
    {
      name: 'sends again in a rejection handler',
      code: supervised(
        platformatic(`
export async function publish(messages) {
  const transaction = await producer.beginTransaction();
  await transaction.send({ messages }).catch(() => transaction.send({ messages }));
  await transaction.commit();
}
`),
      ),
      errors: [
        {
          messageId: 'handler',
          message:
            "This resends the records of `send()` (line 4) in the same transaction after a producer-retriable error such as REQUEST_TIMED_OUT, which can duplicate them. Abort, then send all of the transaction's records again with a new producer. Do not resend after a failed commit.",
          line: 4,
          column: 52,
          endLine: 4,
          endColumn: 82,
          suggestions: [
            {
              messageId: 'sendOnce',
              desc: 'Remove the retry, and send once. Records are lost unless each caller keeps those of a failed send, and recovers the producer before it sends them again.',
              output: supervised(
                platformatic(`
export async function publish(messages) {
  const transaction = await producer.beginTransaction();
  await transaction.send({ messages });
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
      name: 'produces again in a timer of the delivery callback',
      diff: rdkafka(`
 import { HighLevelProducer } from 'node-rdkafka';
 const high = new HighLevelProducer({ 'transactional.id': 'orders-2' });
 function produce(value, done) {
   high.produce('orders', null, value, null, null, (error) => {
-    if (error && error.code === Kafka.CODES.ERRORS.ERR_REQUEST_TIMED_OUT) setTimeout(() => produce(value, done), 100);
-    else done(error);
+    done(error);
   });
 }
 export function publish(value, done) {
   high.beginTransaction((error) => {
     if (error) return done(error);
     produce(value, done);
   });
 }
`),
      errors: [
        {
          messageId: 'loop',
          message:
            'This repeats `produce()` (line 5) in the same transaction after a producer-retriable error such as ERR_REQUEST_TIMED_OUT, which can duplicate records. Pass the error to your caller instead of resending. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
          line: 6,
          column: 75,
          endLine: 6,
          endColumn: 118,
          suggestions: [
            {
              messageId: 'sendOnce',
              desc: 'Remove the retry, and send once. Records are lost unless each caller keeps those of a failed send, and recovers the producer before it sends them again.',
            },
          ],
        },
      ],
    },
    {
      name: 'sends again in a service of NestJS',
      code: nestjs(`
export class Orders {
  constructor(private readonly client: ClientKafka) {}
  async publish(messages: { value: string }[]) {
    const producer: Producer = await this.client.connect();
    const transaction: Transaction = await producer.transaction();
    for (;;) {
      try {
        await transaction.send({ topic: 'orders', messages });
        break;
      } catch (error) {
        console.warn(error);
      }
    }
    await transaction.commit();
  }
}
`),
      errors: [
        {
          messageId: 'loop',
          message:
            'This repeats `send()` (line 9) in the same transaction after a producer-retriable error such as REQUEST_TIMED_OUT, which can duplicate records. Rethrow instead of resending. After any error, even from the begin or the abort, exit the process, or replace the producer in the code that creates it.',
          line: 7,
          column: 5,
          endLine: 7,
          endColumn: 13,
          suggestions: [],
        },
      ],
    },
  ],
});

const retriedOn = (text: string): string =>
  confluent(`
export async function publish(record) {
  await producer.transaction();
  try {
    await producer.send(record);
  } catch (error) {
    if (!error.message.includes('${text}')) throw error;
    await producer.send(record);
  }
  await producer.commit();
}`);

it.each([
  ['timed out', true],
  ['Queue full', false],
])('reports a resend on the text "%s", which may select a full queue or not: %s', (text, isReported) => {
  const rules = lint(retriedOn(text), 'orders.js').map(({ rule }) => rule);

  expect(rules.includes('no-transactional-send-retry')).toBe(isReported);
});

describe('after a time-out of sendOffsets', () => {
  const SEND = "await producer.send({ topic: 'orders', messages });";
  const sendOne = (message: string): string =>
    `await producer.send({ topic: 'orders', messages: [${message}] });`;
  const attempts = (work: string, before = '', loop = 'for (let attempt = 0; ; attempt++)'): string =>
    confluent(`
// A step of a pipeline.
export async function publish(messages, offsets) {
  await producer.transaction(); ${before}
  ${loop} {
    ${work}
    try {
      await producer.sendOffsets(offsets);
      break;
    } catch (error) {
      if (error.code !== KafkaJS.ErrorCodes.ERR__TIMED_OUT) throw error;
    }
  }
  await producer.commit();
}`);
  const reportsOf = (code: string) =>
    messagesOf(code, 'orders.js').filter(({ ruleId }) => ruleId?.endsWith('/no-transactional-send-retry'));

  it.each([
    ['the send', SEND],
    ['a loop of sends', `for (const message of messages) ${sendOne('message')}`],
    ['a loop of sends by index', `for (let i = 0; i < messages.length; i++) ${sendOne('messages[i]')}`],
  ])('reports an attempt that repeats %s, and only suggests a change', (_, work) => {
    const [report, ...others] = reportsOf(attempts(work));

    expect(report).toMatchObject({
      messageId: 'offsets',
      line: 5,
      message:
        'This repeats the send on line 6 in the same transaction after a producer-retriable error such as ERR__TIMED_OUT from `sendOffsets()` (line 8), which duplicates its records. Repeat only `sendOffsets()`, and only if `error.code === KafkaJS.ErrorCodes.ERR__TIMED_OUT`.',
    });
    expect([report?.fix, report?.suggestions?.map(({ messageId }) => messageId), others]).toEqual([
      undefined,
      ['sendOnce'],
      [],
    ]);
  });

  it.each([
    ['repeats only sendOffsets', attempts('', SEND)],
    ['sends in the first attempt alone', attempts(`if (attempt === 0) ${SEND}`)],
    ['remembers that it has sent', attempts(`if (!isSent) ${SEND} isSent = true;`, 'let isSent = false;')],
    [
      'remembers what it has sent',
      attempts(
        `for (const one of messages) if (!sent.has(one.key)) { ${sendOne('one')} sent.add(one.key); }`,
        'const sent = new Set();',
      ),
    ],
    [
      'goes on from an index',
      attempts(`for (; i < messages.length; i++) ${sendOne('messages[i]')}`, 'let i = 0;'),
    ],
    [
      'sends an equal record for the next input',
      attempts(sendOne("{ value: 'tick' }"), '', 'for (const message of messages)'),
    ],
  ])('allows a program that %s', (_, code) => {
    expect(reportsOf(code)).toEqual([]);
  });
});

describe('the example error of a resend', () => {
  it('is the timeout of a flush, if `produce()` can also throw into the retry', () => {
    const code = rdkafka(`const flush = promisify(producer.flush.bind(producer));
      export async function publish(value) { await begin();
        for (let attempt = 1; ; attempt++) {
          try { producer.produce('orders', null, value); await flush(1000); break; } catch { if (attempt === 3) process.exit(1); }
        }
        await commit();
      }`);

    expect(messagesFrom('no-transactional-send-retry', code)).toEqual([
      'This produces the same records again after `flush()` (line 4) has timed out. They are still queued, so the transaction can commit them twice. After a timeout, repeat only the flush, and rethrow if it keeps failing. After any error, even from the begin or the abort, exit the process, or replace the producer in the code that creates it.',
    ]);
  });

  it('is a timeout that has no type, rather than another error that has one', () => {
    const isRetried =
      "error.cause?.name === 'KafkaJSRequestTimeoutError' || error.cause?.type === 'NOT_ENOUGH_REPLICAS'";
    const body = `await tx.send(record).catch((error) => (${isRetried} ? tx.send(record) : process.exit(1))); await tx.commit();`;

    expect(messagesFrom('no-transactional-send-retry', kafkajs(begunPublisher(body)))).toEqual([
      'This resends the records of `send()` (line 1) in the same transaction after a producer-retriable error such as a timeout, which can duplicate them. Rethrow instead of resending. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
    ]);
  });
});
