// What the rules should report, given the client behaviour that tests/system/broker shows.

import { describe, expect, it } from 'vitest';
import { lint } from '../../../harness/lint.ts';

/** Asserts that exactly the lines marked `// report: <rule>` are reported. */
function expectReports(code: string): void {
  const marked = code.split('\n').flatMap((text, index) => {
    const rule = /\/\/ report: (\S+)/.exec(text)?.[1];
    return rule === undefined ? [] : [{ rule, line: index + 1 }];
  });

  expect(lint(code, 'program.js').map(({ rule, line }) => ({ rule, line }))).toEqual(marked);
}

const KAFKAJS = `
import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['localhost:9092'] });
const producer = kafka.producer({ transactionalId: 'orders', idempotent: true, maxInFlightRequests: 1 });`;

const CONFLUENT = `
import { KafkaJS } from '@confluentinc/kafka-javascript';
const kafka = new KafkaJS.Kafka({ kafkaJS: { brokers: ['localhost:9092'] } });
const producer = kafka.producer({ kafkaJS: { transactionalId: 'orders' } });
await producer.connect();`;

const PLATFORMATIC = `
import { Producer } from '@platformatic/kafka';
const producer = new Producer({ clientId: 'orders', bootstrapBrokers: ['localhost:9092'], idempotent: true, producerId: -1n, producerEpoch: -1, transactionalId: 'orders' });`;

describe('reusableAfterFailedSend', () => {
  it('reports the next batch on a kafkajs producer whose send timed out', () => {
    expectReports(`${KAFKAJS}
export async function publishAll(batches, failed) {
  for (const messages of batches) {
    const transaction = await producer.transaction(); // report: no-defunct-producer-reuse
    try {
      await transaction.send({ topic: 'orders', messages });
    } catch (error) {
      await transaction.abort().catch((abortError) => {
        throw new AggregateError([error, abortError]);
      });
      if (error.name !== 'KafkaJSNumberOfRetriesExceeded') throw error;
      failed.push(error);
      continue;
    }
    await transaction.commit();
  }
}`);
  });

  it('reports a retry of the whole transaction on that producer', () => {
    expectReports(`${KAFKAJS}
export async function publish(messages) {
  for (let left = 3; ; left -= 1) {
    const transaction = await producer.transaction(); // report: no-defunct-producer-reuse
    try {
      await transaction.send({ topic: 'orders', messages });
    } catch (error) {
      await transaction.abort().catch((abortError) => {
        throw new AggregateError([error, abortError]);
      });
      if (left > 0 && error.name === 'KafkaJSNumberOfRetriesExceeded') continue;
      throw error;
    }
    return transaction.commit();
  }
}`);
  });

  it('reports a retry on a kafkajs producer whose send was refused, perhaps for one partition only', () => {
    expectReports(`${KAFKAJS}
export async function publish(messages) {
  for (let left = 3; ; left -= 1) {
    const transaction = await producer.transaction(); // report: no-defunct-producer-reuse
    try {
      await transaction.send({ topic: 'orders', messages });
    } catch (error) {
      await transaction.abort().catch((abortError) => {
        throw new AggregateError([error, abortError]);
      });
      if (left > 0 && error.type === 'INVALID_TXN_STATE') continue;
      throw error;
    }
    return transaction.commit();
  }
}`);
  });

  it('reports the next batch on a Platformatic producer whose send was refused', () => {
    expectReports(`${PLATFORMATIC}
export async function publishAll(batches, failed) {
  for (const messages of batches) {
    const transaction = await producer.beginTransaction(); // report: no-defunct-producer-reuse
    try {
      await transaction.send({ messages });
    } catch (error) {
      await transaction.abort().catch((abortError) => {
        throw new AggregateError([error, abortError]);
      });
      if (!error.findBy?.('apiId', 'TOPIC_AUTHORIZATION_FAILED')) throw error;
      failed.push(error);
      continue;
    }
    await transaction.commit();
  }
}`);
  });

  it('accepts the same retry with Confluent, whose abort renews the epoch', () => {
    expectReports(`${CONFLUENT}
export async function publish(messages) {
  for (let left = 3; ; left -= 1) {
    await producer.transaction();
    try {
      await producer.send({ topic: 'orders', messages });
    } catch (error) {
      await producer.abort().catch((abortError) => {
        throw new AggregateError([error, abortError]);
      });
      if (left > 0 && error.code === KafkaJS.ErrorCodes.ERR__MSG_TIMED_OUT) continue;
      throw error;
    }
    return producer.commit();
  }
}`);
  });
});

describe('ongoingAfterFailedCommit', () => {
  it('accepts a guarded abort after a Confluent commit that failed with anything but a time-out', () => {
    expectReports(`${CONFLUENT}
export async function publish(messages) {
  await producer.transaction();
  try {
    await producer.send({ topic: 'orders', messages });
  } catch (error) {
    await producer.abort().catch((abortError) => console.error(abortError));
    throw error;
  }
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await producer.commit();
    } catch (error) {
      if (error.code !== KafkaJS.ErrorCodes.ERR__TIMED_OUT) {
        await producer.abort().catch((abortError) => console.error(abortError));
        throw error;
      }
      if (attempt === 3) throw error;
    }
  }
}`);
  });

  it('reports an abort that also follows a commit that timed out', () => {
    expectReports(`${CONFLUENT}
export async function publish(messages) {
  await producer.transaction();
  try {
    await producer.send({ topic: 'orders', messages });
    await producer.commit();
  } catch (error) {
    await producer.abort().catch((abortError) => console.error(abortError)); // report: no-abort-after-commit
    throw error;
  }
}`);
  });
});

describe('ongoingAfterFailedBegin', () => {
  it('reports a Platformatic begin that is retried without cancelling the failed one', () => {
    expectReports(`${PLATFORMATIC}
export async function begin() {
  for (let attempt = 1; ; attempt += 1) { // report: no-futile-retry
    try {
      return await producer.beginTransaction();
    } catch (error) {
      if (attempt === 3 || !error.findBy?.('apiId', 'COORDINATOR_LOAD_IN_PROGRESS')) throw error;
    }
  }
}`);
  });
});

describe('the errors that an operation raises', () => {
  const testing = (operation: string, type: string, mark = ''): string => `${KAFKAJS}
export async function call(/** @type {import('kafkajs').Transaction} */ transaction, offsets) {
  try {
    return await ${operation};
  } catch (error) {
    if (error.type === '${type}') console.error('Failed'); ${mark}
    throw error;
  }
}`;
  const DEAD = '// report: no-dead-error-check';

  it("include a topic's errors for the begin of kafkajs", () => {
    expectReports(testing('producer.transaction()', 'TOPIC_AUTHORIZATION_FAILED'));
  });

  it('exclude errors that only brokers exchange', () => {
    expectReports(testing('transaction.commit()', 'TRANSACTION_COORDINATOR_FENCED', DEAD));
  });

  it('exclude errors of group membership for the sendOffsets of kafkajs', () => {
    expectReports(testing('transaction.sendOffsets(offsets)', 'ILLEGAL_GENERATION', DEAD));
  });

  it('include the fencedInstanceId flag of Platformatic 2', () => {
    expectReports(`${PLATFORMATIC}
export async function acknowledge(message) {
  try {
    await producer.transaction.addOffset(message);
  } catch (error) {
    if (error.findBy?.('fencedInstanceId', true)) console.error('Another instance has taken over');
    throw error;
  }
}`);
  });

  it('are found by findBy in their causes, as in Platformatic 2', () => {
    expectReports(`${PLATFORMATIC}
export async function begin() {
  try {
    return await producer.beginTransaction();
  } catch (error) {
    if (error.findBy?.('code', 'PLT_KFK_AUTHENTICATION')) console.error('Check the credentials');
    throw error;
  }
}`);
  });
});

describe('errors that were read in the sources of a client', () => {
  it('accepts tests for the serialization errors of Confluent', () => {
    expectReports(`${CONFLUENT}
export async function publish(messages) {
  await producer.transaction();
  try {
    await producer.send({ topic: 'orders', messages });
  } catch (error) {
    await producer.abort().catch(() => process.exit(1));
    if (error.name === 'KeySerializationError') return 'bad key';
    if (error.code === KafkaJS.ErrorCodes.ERR__VALUE_SERIALIZATION) return 'bad value';
    throw error;
  }
  await producer.commit();
}`);
  });

  it('reports a resend after a time-out that the Java client wraps as the cause', () => {
    expectReports(`import { TimeoutException } from './errors.js';
export async function publish(producer, record) {
  await producer.beginTransaction();
  try {
    try {
      await producer.send(record);
    } catch (error) {
      if (!(error.cause instanceof TimeoutException)) throw error;
      await producer.send(record); // report: no-transactional-send-retry
    }
    await producer.commitTransaction();
  } catch (error) {
    await producer.close();
    throw error;
  }
}`);
  });
});
