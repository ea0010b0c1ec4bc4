import { expect, it } from 'vitest';
import { noFutileRetry } from '../../../src/rules/no-futile-retry.ts';
import { confluent, kafkajs, nestjs, platformatic, rdkafka } from '../../harness/client-preludes.ts';
import { begunPublisher } from '../../harness/programs/kafkajs.ts';
import { messagesFrom } from '../../harness/reports.ts';
import { RuleTester } from '../../harness/rule-tester.ts';

const ruleTester = new RuleTester();

ruleTester.run('no-futile-retry', noFutileRetry, {
  assertionOptions: { requireData: true, requireLocation: true },
  valid: [
    {
      name: 'tries begin again a few times, and kafkajs asks for a producer id each time',
      code: kafkajs(`
export async function open() {
  for (let left = 5; left > 0; left -= 1) {
    try {
      return await producer.transaction();
    } catch (error) {
      console.warn(error);
    }
  }
}
`),
    },
    {
      name: 'tries init again on retriable errors, with a bound',
      code: rdkafka(`
const init = promisify(producer.initTransactions.bind(producer));
export async function start() {
  for (let left = 5; ; left -= 1) {
    try {
      return await init(10000);
    } catch (error) {
      if (left === 0 || !error.isRetriable) throw error;
    }
  }
}
`),
    },
    {
      name: 'makes a new producer for every try',
      code: kafkajs(`
export async function publish(messages) {
  for (let left = 3; ; left -= 1) {
    const own = new Kafka({}).producer({ transactionalId: 'orders-2' });
    try {
      return await own.transaction();
    } catch (error) {
      await own.disconnect();
      if (left === 0) throw error;
    }
  }
}
`),
    },
    {
      name: 'tells its retry library which errors to give up on',
      code: rdkafka(`
import pRetry from 'p-retry';
const init = promisify(producer.initTransactions.bind(producer));
export const start = () => pRetry(() => init(10000), { retries: 5, shouldRetry: ({ error }) => error.isRetriable });
`),
    },
    {
      name: 'goes on to the next batch after an abort',
      code: confluent(`
export async function publish(batches) {
  for (const messages of batches) {
    await producer.transaction();
    try {
      await producer.send({ topic: 'orders', messages });
    } catch (error) {
      await producer.abort();
      throw error;
    }
    await producer.commit();
  }
}
`),
    },
    {
      name: 'repeats a transaction after abortable errors only',
      code: rdkafka(`
export async function publish(value) {
  for (let left = 3; left > 0; left -= 1) {
    await begin();
    producer.produce('orders', null, value);
    try {
      return await commit();
    } catch (error) {
      if (!error.isTxnRequiresAbort) throw error;
      await abort();
    }
  }
}
`),
    },
    {
      name: 'sends again after a wrong configuration, with a bound',
      code: kafkajs(`
export async function publish(messages) {
  const tx = await producer.transaction();
  try {
    for (let left = 3; ; left -= 1) {
      try {
        await tx.send({ topic: 'orders', messages });
        break;
      } catch (error) {
        if (left === 0 || error.type !== 'TOPIC_AUTHORIZATION_FAILED') throw error;
      }
    }
  } catch (error) {
    await tx.abort().catch(console.error);
    throw error;
  }
  await tx.commit();
}
`),
    },
    {
      name: 'goes on to the next records after a wrong configuration',
      code: kafkajs(`
export async function publish(queue) {
  const tx = await producer.transaction();
  try {
    while (true) {
      const messages = await queue.next();
      try {
        await tx.send({ topic: 'orders', messages });
      } catch (error) {
        if (error.type !== 'TOPIC_AUTHORIZATION_FAILED') throw error;
        await queue.skipped(messages, error);
      }
      if (queue.isEmpty()) break;
    }
  } catch (error) {
    await tx.abort().catch(console.error);
    throw error;
  }
  await tx.abort();
}
`),
    },
    {
      name: 'polls a consumer for ever',
      code: kafkajs(`
const consumer = new Kafka({}).consumer({ groupId: 'orders' });
export async function run() {
  for (;;) {
    try {
      return await consumer.connect();
    } catch (error) {
      console.warn(error);
    }
  }
}
`),
    },
    {
      name: 'leaves a resend after a wrong configuration to no-transactional-send-retry',
      code: kafkajs(`
export async function publish(messages) {
  const tx = await producer.transaction();
  try {
    while (true) {
      try {
        await tx.send({ topic: 'orders', messages });
        break;
      } catch (error) {
        if (error.type === 'TOPIC_AUTHORIZATION_FAILED') continue;
        throw error;
      }
    }
  } catch (error) {
    await tx.abort().catch(console.error);
    throw error;
  }
  await tx.commit();
}
`),
    },
  ],
  invalid: [
    {
      name: 'sends the offsets again after a wrong configuration, for ever',
      code: kafkajs(`
export async function checkpoint(offsets) {
  const tx = await producer.transaction();
  while (true) {
    try { await tx.sendOffsets(offsets); break; }
    catch (error) { if (error.type !== 'GROUP_AUTHORIZATION_FAILED') process.exit(1); }
  }
  await tx.commit();
}
`),
      errors: [
        {
          messageId: 'mustAbort',
          message:
            'This retry cannot succeed: after an invalid-configuration error such as GROUP_AUTHORIZATION_FAILED from `sendOffsets()` (line 5), the transaction must be aborted. After any error, even from the begin or the abort, call `process.exit(1)`, and have a supervisor restart the process.',
          line: 4,
          column: 3,
          endLine: 4,
          endColumn: 15,
        },
      ],
    },
    {
      name: 'tries init again for ever',
      code: rdkafka(`
export function start(done) {
  producer.initTransactions(10000, (error) => {
    if (error) return setTimeout(() => start(done), 1000);
    done();
  });
}
`),
      errors: [
        {
          messageId: 'endless',
          message:
            'This retries `initTransactions()` (line 3) without a limit after a producer-retriable error such as ERR__TIMED_OUT. Limit the attempts, then pass the error to your caller. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
          line: 4,
          column: 23,
          endLine: 4,
          endColumn: 58,
        },
      ],
    },
    {
      name: 'tries init again for ever on retriable errors',
      code: rdkafka(`
const init = promisify(producer.initTransactions.bind(producer));
export async function start() {
  for (;;) {
    try {
      return await init(10000);
    } catch (error) {
      if (!error.isRetriable) throw error;
    }
  }
}
`),
      errors: [
        {
          messageId: 'endless',
          message:
            'This retries `init()` (line 6) without a limit after a producer-retriable error such as ERR__TIMED_OUT. Limit the attempts, then rethrow the error. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
          line: 4,
          column: 3,
          endLine: 4,
          endColumn: 11,
        },
      ],
    },
    {
      name: 'repeats the whole transaction after any error with p-retry',
      code: kafkajs(`
import pRetry from 'p-retry';
export const publish = (messages) =>
  pRetry(async () => {
    const transaction = await producer.transaction();
    try {
      await transaction.send({ topic: 'orders', messages });
    } catch (error) {
      await transaction.abort();
      throw error;
    }
    await transaction.commit();
  });
`),
      errors: [
        {
          messageId: 'sameWork',
          message:
            'This retry cannot succeed on the same producer after an application-recoverable error such as INVALID_PRODUCER_EPOCH from `send()` (line 7). Never resend after a failed commit. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
          line: 4,
          column: 3,
          endLine: 13,
          endColumn: 5,
        },
      ],
    },
    {
      name: 'repeats the transaction in a loop after fencing',
      code: confluent(`
export async function publish(messages) {
  for (let left = 3; left > 0; left -= 1) {
    await producer.transaction();
    try {
      await producer.send({ topic: 'orders', messages });
    } catch (error) {
      await producer.abort().catch(console.error);
      if (error.code !== KafkaJS.ErrorCodes.ERR__FENCED) throw error;
      continue;
    }
    return producer.commit();
  }
}
`),
      errors: [
        {
          messageId: 'sameWork',
          message:
            'This retry cannot succeed on the same producer after an application-recoverable error such as ERR__FENCED from `send()` (line 6). Never resend after a failed commit. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
          line: 3,
          column: 3,
          endLine: 3,
          endColumn: 42,
        },
      ],
    },
    {
      name: 'begins again by recursion',
      code: platformatic(`
async function open() {
  try {
    return await producer.beginTransaction();
  } catch (error) {
    console.warn(error);
    return open();
  }
}
export const publish = async (messages) => {
  const transaction = await open();
  await transaction.send({ messages });
  await transaction.commit();
};
`),
      errors: [
        {
          messageId: 'endless',
          message:
            'This retries `beginTransaction()` (line 4) without a limit after a producer-retriable error such as REQUEST_TIMED_OUT. Limit the attempts, then rethrow the error. After any error, even from the begin or the abort, replace the producer: close it, ignoring errors, and create a new one when the next transaction starts.',
          line: 7,
          column: 12,
          endLine: 7,
          endColumn: 18,
        },
      ],
    },
    {
      name: 'tries again in a NestJS service',
      code: nestjs(`
export class Orders {
  constructor(private readonly client: ClientKafka) {}
  async open(): Promise<Transaction> {
    const producer: Producer = await this.client.connect();
    for (;;) {
      try {
        return await producer.transaction();
      } catch (error) {
        console.warn(error);
      }
    }
  }
}
`),
      errors: [
        {
          messageId: 'endless',
          message:
            'This retries `transaction()` (line 8) without a limit after a producer-retriable error such as REQUEST_TIMED_OUT. Limit the attempts, then rethrow the error. After any error, even from the begin or the abort, exit the process, or replace the producer in the code that creates it.',
          line: 6,
          column: 5,
          endLine: 6,
          endColumn: 13,
        },
      ],
    },
  ],
});

it('does not advise repeating a transaction whose commit has failed', () => {
  const body = 'await tx.commit().catch(() => tx.commit());';

  expect(messagesFrom('no-futile-retry', kafkajs(begunPublisher(body)))).toEqual([
    'This retry cannot succeed on the same producer after an application-recoverable error such as INVALID_PRODUCER_EPOCH from `commit()` (line 1). Never resend after a failed commit. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
  ]);
});
