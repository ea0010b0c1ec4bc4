import { expect, it } from 'vitest';
import { noDefunctProducerReuse } from '../../../src/rules/no-defunct-producer-reuse.ts';
import { confluent, kafkajs, nestjs, platformatic, rdkafka } from '../../harness/client-preludes.ts';
import { lint, messagesOf } from '../../harness/lint.ts';
import { messagesFrom } from '../../harness/reports.ts';
import { RuleTester } from '../../harness/rule-tester.ts';

const ruleTester = new RuleTester();

ruleTester.run('no-defunct-producer-reuse', noDefunctProducerReuse, {
  assertionOptions: { requireData: true, requireLocation: true },
  valid: [
    {
      name: 'throws before it could use the producer again',
      code: kafkajs(`
export async function publish(batches) {
  for (const messages of batches) {
    const transaction = await producer.transaction();
    try {
      await transaction.send({ topic: 'orders', messages });
    } catch (error) {
      await transaction.abort();
      throw error;
    }
    await transaction.commit();
  }
}
`),
    },
    {
      name: 'closes the producer and makes another',
      code: kafkajs(`
let own = new Kafka({}).producer({ transactionalId: 'orders-2' });
export async function publish(batches) {
  for (const messages of batches) {
    try {
      const transaction = await own.transaction();
      await transaction.send({ topic: 'orders', messages });
      await transaction.commit();
    } catch (error) {
      console.error(error);
      await own.disconnect();
      own = new Kafka({}).producer({ transactionalId: 'orders-2' });
      await own.connect();
    }
  }
}
`),
    },
    {
      name: 'goes on after abortable errors only',
      code: rdkafka(`
export async function publish(values) {
  for (const value of values) {
    await begin();
    producer.produce('orders', null, value);
    try {
      await commit();
    } catch (error) {
      if (!error.isTxnRequiresAbort) throw error;
      await abort();
    }
  }
}
`),
    },
    {
      name: 'closes the producer after an error',
      code: confluent(`
export async function publish(messages) {
  try {
    await producer.transaction();
    await producer.send({ topic: 'orders', messages });
    await producer.commit();
  } catch (error) {
    await producer.disconnect();
    throw error;
  }
}
`),
    },
    {
      name: 'aborts after any error and surfaces it',
      code: platformatic(`
export async function publish(messages) {
  const transaction = await producer.beginTransaction();
  try {
    await transaction.send({ messages });
  } catch (error) {
    await transaction.abort().catch(() => {});
    throw error;
  }
  await transaction.commit();
}
`),
    },
    {
      name: 'reports the failure through another producer',
      code: kafkajs(`
const plain = new Kafka({}).producer();
export async function publish(messages) {
  const transaction = await producer.transaction();
  try {
    await transaction.send({ topic: 'orders', messages });
  } catch (error) {
    await transaction.abort();
    await plain.send({ topic: 'failures', messages: [{ value: error.message }] });
    throw error;
  }
  await transaction.commit();
}
`),
    },
  ],
  invalid: [
    {
      name: 'begins the next batch on the producer of the failed one',
      code: kafkajs(`
export async function publish(batches, failed) {
  for (const messages of batches) {
    const transaction = await producer.transaction();
    try {
      await transaction.send({ topic: 'orders', messages });
    } catch (error) {
      await transaction.abort();
      failed.push(error);
      continue;
    }
    await transaction.commit();
  }
}
`),
      errors: [
        {
          messageId: 'afterAbort',
          message:
            "With kafkajs, an abort is not enough if `send()` (line 6) times out: the broker can silently drop this producer's next records as duplicates. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.",
          line: 4,
          column: 31,
          endLine: 4,
          endColumn: 53,
        },
      ],
    },
    {
      name: 'sends a dead letter on the same producer',
      code: kafkajs(`
export async function publish(messages, deadLetters) {
  const transaction = await producer.transaction();
  try {
    await transaction.send({ topic: 'orders', messages });
  } catch (error) {
    await transaction.abort();
    const second = await producer.transaction();
    await second.send({ topic: 'dead', messages: deadLetters });
    await second.commit();
    throw error;
  }
  await transaction.commit();
}
`),
      errors: [
        {
          messageId: 'afterAbort',
          message:
            "With kafkajs, an abort is not enough if `send()` (line 5) times out: the broker can silently drop this producer's next records as duplicates. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.",
          line: 8,
          column: 26,
          endLine: 8,
          endColumn: 48,
        },
      ],
    },
    {
      name: 'begins the next one after a failed commit',
      code: confluent(`
export async function publish(batches, failed) {
  for (const messages of batches) {
    await producer.transaction();
    await producer.send({ topic: 'orders', messages });
    try {
      await producer.commit();
    } catch (error) {
      failed.push(error);
    }
  }
}
export const rollBack = () => producer.abort();
`),
      errors: [
        {
          messageId: 'reused',
          message:
            'This reuses a producer left unusable by an application-recoverable error such as ERR__FENCED from `commit()` (line 7). The handler on line 8 does not recover. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
          line: 4,
          column: 11,
          endLine: 4,
          endColumn: 33,
        },
      ],
    },
    {
      name: 'gives the producer back to its pool',
      code: kafkajs(`
const idle = [];
export async function publish(messages) {
  const own = idle.pop() ?? new Kafka({}).producer({ transactionalId: 'orders-2' });
  const transaction = await own.transaction();
  try {
    await transaction.send({ topic: 'orders', messages });
  } catch (error) {
    await transaction.abort();
    throw error;
  } finally {
    idle.push(own);
  }
}
`),
      errors: [
        {
          messageId: 'afterAbort',
          message:
            "With kafkajs, an abort is not enough if `send()` (line 7) times out: the broker can silently drop this producer's next records as duplicates. After any error, even from the begin or the abort, do not keep the producer: disconnect it, ignoring errors, and let the next transaction create a new producer.",
          line: 12,
          column: 5,
          endLine: 12,
          endColumn: 19,
        },
      ],
    },
    {
      name: 'gives the producer back to its pool after a failed commit',
      code: kafkajs(`
const idle = [];
export async function publish(messages) {
  const own = idle.pop() ?? new Kafka({}).producer({ transactionalId: 'orders-2' });
  const transaction = await own.transaction();
  await transaction.send({ topic: 'orders', messages });
  try {
    await transaction.commit();
  } finally {
    idle.push(own);
  }
}
`),
      errors: [
        {
          messageId: 'pooled',
          message:
            'This keeps a producer for reuse after an application-recoverable error such as INVALID_PRODUCER_EPOCH from `commit()` (line 8) has made it unusable. After any error, even from the begin or the abort, do not keep the producer: disconnect it, ignoring errors, and let the next transaction create a new producer.',
          line: 10,
          column: 5,
          endLine: 10,
          endColumn: 19,
        },
      ],
    },
    {
      name: 'goes on with fatal errors',
      code: rdkafka(`
export async function publish(values, failed) {
  for (const value of values) {
    await begin();
    producer.produce('orders', null, value);
    try {
      await commit();
    } catch (error) {
      if (error.isTxnRequiresAbort) await abort();
      failed.push(error);
    }
  }
}
`),
      errors: [
        {
          messageId: 'reused',
          message:
            'This reuses a producer left unusable by an application-recoverable error such as ERR__FENCED from `commit()` (line 7). The handler on line 8 does not recover. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
          line: 4,
          column: 11,
          endLine: 4,
          endColumn: 18,
        },
      ],
    },
    {
      name: 'begins the next batch of a NestJS service',
      code: nestjs(`
export class Orders {
  constructor(private readonly client: ClientKafka) {}
  async publish(batches: { value: string }[][], failed: unknown[]) {
    const producer: Producer = await this.client.connect();
    for (const messages of batches) {
      const transaction: Transaction = await producer.transaction();
      try {
        await transaction.send({ topic: 'orders', messages });
        await transaction.commit();
      } catch (error) {
        failed.push(error);
      }
    }
  }
}
`),
      errors: [
        {
          messageId: 'reused',
          message:
            'This reuses a producer left unusable by an application-recoverable error such as INVALID_PRODUCER_EPOCH from `send()` (line 9). The handler on line 11 does not recover. After any error, even from the begin or the abort, exit the process, or replace the producer in the code that creates it.',
          line: 7,
          column: 46,
          endLine: 7,
          endColumn: 68,
        },
      ],
    },
    {
      name: 'begins the next batch of Platformatic',
      code: platformatic(`
export async function publish(batches, failed) {
  for (const messages of batches) {
    const transaction = await producer.beginTransaction();
    try {
      await transaction.send({ messages });
    } catch (error) {
      await transaction.abort();
      failed.push(error);
      continue;
    }
    await transaction.commit();
  }
}
`),
      errors: [
        {
          messageId: 'afterAbort',
          message:
            "With @platformatic/kafka, an abort is not enough if `send()` (line 6) times out: the broker can drop (client 1.x) or refuse (client 2.x) this producer's next records. After any error, even from the begin or the abort, replace the producer: close it, ignoring errors, and create a new one when the next transaction starts.",
          line: 4,
          column: 31,
          endLine: 4,
          endColumn: 58,
        },
      ],
    },
    {
      name: 'begins the next batch after a send of kafkajs timed out and was aborted',
      code: kafkajs(`
export async function publish(batches, failed) {
  for (const messages of batches) {
    const transaction = await producer.transaction();
    try {
      await transaction.send({ topic: 'orders', messages });
    } catch (error) {
      await transaction.abort();
      if (error.name !== 'KafkaJSNumberOfRetriesExceeded') throw error;
      failed.push(error);
      continue;
    }
    await transaction.commit();
  }
}
`),
      errors: [
        {
          messageId: 'afterAbort',
          message:
            "With kafkajs, an abort is not enough if `send()` (line 6) times out: the broker can silently drop this producer's next records as duplicates. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.",
          line: 4,
          column: 31,
          endLine: 4,
          endColumn: 53,
        },
      ],
    },
    {
      name: 'begins the next batch after a send of Platformatic was refused and aborted',
      code: platformatic(`
export async function publish(batches, failed) {
  for (const messages of batches) {
    const transaction = await producer.beginTransaction();
    try {
      await transaction.send({ messages });
    } catch (error) {
      await transaction.abort();
      if (!error.findBy?.('apiId', 'TOPIC_AUTHORIZATION_FAILED')) throw error;
      failed.push(error);
      continue;
    }
    await transaction.commit();
  }
}
`),
      errors: [
        {
          messageId: 'afterAbort',
          message:
            "With @platformatic/kafka, an abort is not enough if `send()` (line 6) fails: the broker can drop (client 1.x) or refuse (client 2.x) this producer's next records. After any error, even from the begin or the abort, replace the producer: close it, ignoring errors, and create a new one when the next transaction starts.",
          line: 4,
          column: 31,
          endLine: 4,
          endColumn: 58,
        },
      ],
    },
  ],
});

const inEachMessage = (onFailure: string): string =>
  kafkajs(`
async function publish(message) {
  const transaction = await producer.transaction();
  await transaction.send({ topic: 'orders', messages: [message] });
  await transaction.commit();
}
await new Kafka({}).consumer({ groupId: 'g' }).run({ eachMessage: ({ message }) => publish(message)${onFailure} });
`);

ruleTester.run('no-defunct-producer-reuse in the next call', noDefunctProducerReuse, {
  valid: [{ name: 'ends the process', code: inEachMessage('.catch(() => process.exit(1))') }],
  invalid: [
    {
      name: 'rethrows to the consumer',
      code: inEachMessage(''),
      errors: [
        {
          messageId: 'nextCall',
          message:
            'The next call gets this producer, left unusable by an application-recoverable error such as INVALID_PRODUCER_EPOCH from `send()` (line 4). After any error, even from the begin or the abort, call `process.exit(1)`, and have a supervisor restart the process. Exit in the handler: a CRASH listener runs too late.',
          line: 3,
        },
      ],
    },
  ],
});

it('speaks when the more specific rule is switched off', () => {
  const rulesFor = (comment: string): string[] =>
    lint(`${comment}${inEachMessage('.catch(console.error)')}`, 'orders.js').map(({ rule }) => rule);

  expect(rulesFor('')).not.toContain('no-defunct-producer-reuse');
  expect(rulesFor('/* eslint kafka-transactions/require-application-recoverable-path: off */')).toContain(
    'no-defunct-producer-reuse',
  );
});

it('a record that is too large is no example of an error that breaks a librdkafka producer', () => {
  const code = rdkafka(`export async function publish(values) {
    const failures = [];
    for (const value of values) {
      await begin();
      try { producer.produce('t', null, value); } catch (error) { await abort().catch(console.error); failures.push(error); continue; }
      await commit();
    }
    return failures;
  }`);

  expect(messagesFrom('no-defunct-producer-reuse', code)).toMatchInlineSnapshot(`
    [
      "This reuses a producer left unusable by an application-recoverable error from \`produce()\` (line 5). The handler on line 5 does not recover. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.",
    ]
  `);
});

it('asks to initialise a new producer', () => {
  const code = `import { KafkaProducer } from 'java-kafka';
    const create = () => new KafkaProducer({ 'transactional.id': 'orders' });
    export async function relay(records) {
      let producer = create();
      await producer.initTransactions();
      for (const record of records) {
        try { await producer.beginTransaction(); await producer.send(record); await producer.commitTransaction(); }
        catch (error) { console.error(error); await producer.close(); producer = create(); }
      }
    }`;

  expect(messagesOf(code, 'program.js').map(({ message }) => message)).toEqual([
    'After `send()` (line 7) fails, this transaction gets a new producer that was never initialised. Wait for `initTransactions()` on each new producer before its first transaction.',
  ]);
});
