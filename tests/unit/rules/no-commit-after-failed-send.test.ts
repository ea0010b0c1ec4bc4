import { RuleTester } from '../../harness/rule-tester.ts';
import { noCommitAfterFailedSend } from '../../../src/rules/no-commit-after-failed-send.ts';
import { confluent, kafkajs, nestjs, platformatic, rdkafka } from '../../harness/client-preludes.ts';

const ruleTester = new RuleTester();

ruleTester.run('no-commit-after-failed-send', noCommitAfterFailedSend, {
  assertionOptions: { requireData: true, requireLocation: true },
  valid: [
    {
      name: 'aborts when the send fails',
      code: kafkajs(`
export async function publish(messages) {
  const transaction = await producer.transaction();
  try {
    await transaction.send({ topic: 'orders', messages });
  } catch (error) {
    await transaction.abort().catch(() => {});
    throw error;
  }
  await transaction.commit();
}
`),
    },
    {
      name: 'commits only what all of the sends fulfilled',
      code: kafkajs(`
export async function publish(batches) {
  const transaction = await producer.transaction();
  const results = await Promise.allSettled(batches.map((messages) => transaction.send({ topic: 'orders', messages })));
  const failed = results.find((result) => result.status === 'rejected');
  if (failed) {
    await transaction.abort();
    throw failed.reason;
  }
  await transaction.commit();
}
`),
    },
    {
      name: 'leaves both loops where a message fails, and aborts after them',
      code: kafkajs(`
export async function publish(batches) {
  const transaction = await producer.transaction();
  let failure;
  publishing: do {
    for (const messages of batches) {
      try {
        await transaction.send({ topic: 'orders', messages });
      } catch (error) {
        failure = error;
        break publishing;
      }
    }
    await transaction.commit();
    return;
  } while (false);
  await transaction.abort().catch(() => {});
  throw failure;
}
`),
    },
    {
      name: 'drains a full queue and produces the record then',
      code: rdkafka(`
export async function publish(value) {
  await begin();
  try {
    producer.produce('orders', null, value);
  } catch (error) {
    if (error.code !== Kafka.CODES.ERRORS.ERR__QUEUE_FULL) throw error;
    producer.poll();
    producer.produce('orders', null, value);
  }
  await commit();
}
`),
    },
    {
      name: 'remembers the failure and aborts in the end',
      code: confluent(`
export async function publish(batches) {
  await producer.transaction();
  let failure;
  for (const messages of batches) {
    try {
      await producer.send({ topic: 'orders', messages });
    } catch (error) {
      failure = error;
      break;
    }
  }
  if (failure) {
    await producer.abort();
    throw failure;
  }
  await producer.commit();
}
`),
    },
    {
      name: 'skips a record that fails before it is sent',
      code: platformatic(`
import { encode } from './encode.js';
export async function publish(orders) {
  const transaction = await producer.beginTransaction();
  for (const order of orders) {
    let value;
    try {
      value = encode(order);
    } catch (error) {
      console.warn(error);
      continue;
    }
    await transaction.send({ messages: [{ topic: 'orders', value }] });
  }
  await transaction.commit();
}
`),
    },
    {
      name: 'goes on after a failed write of a database',
      code: `
import 'kafkajs';
import { open } from './database.js';
export async function save(rows) {
  const transaction = await open().transaction();
  try {
    await transaction.send(rows);
  } catch (error) {
    console.warn(error);
  }
  await transaction.commit();
}
`,
    },
  ],
  invalid: [
    {
      name: 'logs the failed send and commits',
      // No fix adds an abort to the handler of a send.
      code: kafkajs(`
export async function publish(messages) {
  const transaction = await producer.transaction();
  try {
    await transaction.send({ topic: 'orders', messages });
  } catch (error) {
    console.warn(error);
  }
  await transaction.commit();
}
`),
      errors: [
        {
          messageId: 'records',
          message:
            'The commit on line 9 runs even if `send()` (line 5) fails with a producer-retriable error such as REQUEST_TIMED_OUT, so records can be lost. Abort instead of committing, and rethrow the error. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
          line: 6,
          column: 5,
          endLine: 6,
          endColumn: 18,
        },
      ],
    },
    {
      name: 'skips what fails in a loop and commits the rest',
      // No fix adds an abort to the handler of a send.
      code: confluent(`
export async function publish(batches) {
  await producer.transaction();
  for (const messages of batches) {
    try {
      await producer.send({ topic: 'orders', messages });
    } catch (error) {
      console.warn('skipped', error);
    }
  }
  await producer.commit();
}
`),
      errors: [
        {
          messageId: 'records',
          message:
            'The commit on line 11 runs even if `send()` (line 6) fails with a producer-retriable error such as ERR__TIMED_OUT, so records can be lost. Abort instead of committing, and rethrow the error.',
          line: 7,
          column: 7,
          endLine: 7,
          endColumn: 20,
        },
      ],
    },
    {
      name: 'commits whatever allSettled says',
      code: kafkajs(`
export async function publish(batches) {
  const transaction = await producer.transaction();
  await Promise.allSettled(batches.map((messages) => transaction.send({ topic: 'orders', messages })));
  await transaction.commit();
}
`),
      errors: [
        {
          messageId: 'records',
          message:
            'The commit on line 5 runs even if `send()` (line 4) fails with a producer-retriable error such as REQUEST_TIMED_OUT, so records can be lost. Abort instead of committing, and rethrow the error. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
          line: 4,
          column: 9,
          endLine: 4,
          endColumn: 103,
        },
      ],
    },
    {
      name: 'commits in finally',
      code: platformatic(`
export async function publish(messages) {
  const transaction = await producer.beginTransaction();
  try {
    await transaction.send({ messages });
  } finally {
    await transaction.commit();
  }
}
`),
      errors: [
        {
          messageId: 'records',
          message:
            'The commit on line 7 runs even if `send()` (line 5) fails with a producer-retriable error such as REQUEST_TIMED_OUT, so records can be lost. Abort instead of committing, and rethrow the error. After any error, even from the begin or the abort, replace the producer: close it, ignoring errors, and create a new one when the next transaction starts.',
          line: 6,
          column: 13,
          endLine: 8,
          endColumn: 4,
        },
      ],
    },
    {
      name: 'commits without the offsets that could not be sent',
      // No fix adds an abort to the handler of a send.
      code: kafkajs(`
export async function publish(messages, offsets) {
  const transaction = await producer.transaction();
  await transaction.send({ topic: 'orders', messages });
  await transaction.sendOffsets(offsets).catch((error) => console.warn(error));
  await transaction.commit();
}
`),
      errors: [
        {
          messageId: 'offsets',
          message:
            'The commit on line 6 runs even if `sendOffsets()` (line 5) fails with a producer-retriable error such as REQUEST_TIMED_OUT, so the input can be processed twice. Do not commit. After any error, even from the begin or the abort, call `process.exit(1)`, and have a supervisor restart the process.',
          line: 5,
          column: 48,
          endLine: 5,
          endColumn: 58,
        },
      ],
    },
    {
      name: 'commits without a record that produce refuses',
      code: rdkafka(`
export async function publish(values) {
  await begin();
  for (const value of values) {
    try {
      producer.produce('orders', null, value);
    } catch (error) {
      console.warn(error);
    }
  }
  await commit();
}
`),
      errors: [
        {
          messageId: 'records',
          message:
            'The commit on line 11 runs even if `produce()` (line 6) fails with a producer-refresh-retriable error such as ERR_UNKNOWN_TOPIC_OR_PART, so records can be lost. Abort instead of committing, and rethrow the error.',
          line: 7,
          column: 7,
          endLine: 7,
          endColumn: 20,
        },
      ],
    },
    {
      name: 'commits after a failed send in a NestJS service',
      code: nestjs(`
export class Orders {
  constructor(private readonly client: ClientKafka) {}
  async publish(messages: { value: string }[]) {
    const producer: Producer = await this.client.connect();
    const transaction: Transaction = await producer.transaction();
    await transaction.send({ topic: 'orders', messages }).catch(() => undefined);
    await transaction.commit();
  }
}
`),
      errors: [
        {
          messageId: 'records',
          message:
            'The commit on line 8 runs even if `send()` (line 7) fails with a producer-retriable error such as REQUEST_TIMED_OUT, so records can be lost. Abort instead of committing, and rethrow the error. After any error, even from the begin or the abort, exit the process, or replace the producer in the code that creates it.',
          line: 7,
          column: 65,
          endLine: 7,
          endColumn: 70,
        },
      ],
    },
  ],
});
