import { RuleTester } from '../../harness/rule-tester.ts';
import { validTransactionCall } from '../../../src/rules/valid-transaction-call.ts';
import { confluent, kafkajs, nestjs, platformatic, rdkafka } from '../../harness/client-preludes.ts';

const ruleTester = new RuleTester();

ruleTester.run('valid-transaction-call', validTransactionCall, {
  assertionOptions: { requireData: true, requireLocation: true },
  valid: [
    {
      name: 'keeps the handle',
      code: kafkajs(`
export async function publish(messages, offsets) {
  const transaction = await producer.transaction();
  try {
    await transaction.send({ topic: 'orders', messages });
    await transaction.sendOffsets({ consumerGroupId: 'orders', topics: offsets });
  } catch (error) {
    await transaction.abort();
    throw error;
  }
  await transaction.commit();
}
`),
    },
    {
      name: 'discards the handle, which is the producer itself',
      code: confluent(`
const consumer = new KafkaJS.Kafka({}).consumer({ kafkaJS: { groupId: 'orders' } });
export async function publish(messages, topics) {
  await producer.transaction();
  await producer.send({ topic: 'orders', messages });
  await producer.sendOffsets({ consumer, topics });
  await producer.commit();
}
`),
    },
    {
      name: 'passes callbacks',
      code: rdkafka(`
export function publish(value, done) {
  producer.beginTransaction((error) => {
    if (error) return done(error);
    producer.produce('orders', null, value);
    producer.commitTransaction(5000, done);
  });
}
`),
    },
    {
      name: 'adds the offset of a message of a consumer',
      code: platformatic(`
import { Consumer } from '@platformatic/kafka';
const consumer = new Consumer({ groupId: 'orders', clientId: 'orders', bootstrapBrokers: ['kafka:9092'] });
export async function publish(message) {
  const transaction = await producer.beginTransaction();
  await transaction.addConsumer(consumer);
  await transaction.addOffset(message);
  await transaction.commit();
}
`),
    },
    {
      name: 'awaits promisified methods',
      code: rdkafka(`
export async function publish(value) {
  await begin();
  producer.produce('orders', null, value);
  await commit();
}
`),
    },
    {
      name: 'calls a method that an application added',
      code: kafkajs(`
producer.publishOrder = async (order) => {
  const transaction = await producer.transaction();
  await transaction.send({ topic: 'orders', messages: [order] });
  await transaction.commit();
};
export const publish = (order) => producer.publishOrder(order);
`),
    },
    {
      name: 'hands the transaction to a function of the application',
      code: nestjs(`
export class Orders {
  constructor(private readonly client: ClientKafka) {}
  async within(work: (transaction: Transaction) => Promise<void>) {
    const producer: Producer = await this.client.connect();
    const transaction = await producer.transaction();
    await work(transaction);
    await transaction.commit();
  }
}
`),
    },
  ],
  invalid: [
    {
      name: 'takes the group from a consumer, which does not tell it',
      code: kafkajs(`
const consumer = new Kafka({}).consumer({ groupId: 'orders' });
export async function commitOffsets(topics) {
  const transaction = await producer.transaction();
  await transaction.sendOffsets({ consumerGroupId: consumer.groupId, topics });
  await transaction.commit();
}
`),
      errors: [
        {
          messageId: 'missingProperty',
          line: 5,
          column: 33,
          endLine: 5,
          endColumn: 78,
          message:
            'There is no `groupId` on that object, so `sendOffsets()` gets `undefined`. It takes `{ consumerGroupId, topics: [{ topic, partitions: [{ partition, offset }] }] }`.',
        },
      ],
    },
    {
      name: 'discards the handle of kafkajs',
      code: kafkajs(`
export async function publish(messages) {
  await producer.transaction();
  await producer.send({ topic: 'orders', messages });
}
`),
      errors: [
        {
          messageId: 'discardedHandle',
          message:
            'kafkajs returns the transaction from `transaction()`, and this discards it. Keep the result, and send, commit and abort through it.',
          line: 3,
          column: 9,
          endLine: 3,
          endColumn: 31,
        },
      ],
    },
    {
      name: 'passes a function to transaction()',
      code: kafkajs(`
export async function publish(messages) {
  await producer.transaction(async (transaction) => {
    await transaction.send({ topic: 'orders', messages });
  });
}
`),
      errors: [
        {
          messageId: 'uselessCallback',
          message:
            'kafkajs never calls a function passed to `transaction()`, so the transaction stays open. Await the call and use the transaction that it returns.',
          line: 3,
          column: 9,
          endLine: 5,
          endColumn: 5,
        },
      ],
    },
    {
      name: 'passes a function to commit()',
      code: kafkajs(`
export async function finish(done) {
  const transaction = await producer.transaction();
  await transaction.commit(() => done());
}
`),
      errors: [
        {
          messageId: 'ignoredCallback',
          message:
            'kafkajs never calls a function passed to `commit()`. Await the promise that it returns instead.',
          line: 4,
          column: 9,
          endLine: 4,
          endColumn: 41,
        },
      ],
    },
    {
      name: 'passes a function to transaction() of the Confluent client',
      code: confluent(`
export async function publish(messages) {
  await producer.transaction(async () => {
    await producer.send({ topic: 'orders', messages });
  });
}
`),
      errors: [
        {
          messageId: 'uselessCallback',
          message:
            '@confluentinc/kafka-javascript never calls a function passed to `transaction()`, so the transaction stays open. Await the call and use the transaction that it returns.',
          line: 3,
          column: 9,
          endLine: 5,
          endColumn: 5,
        },
      ],
    },
    {
      name: 'awaits a method of node-rdkafka that takes a callback',
      code: rdkafka(`
export async function finish() {
  await producer.commitTransaction(5000);
}
`),
      errors: [
        {
          messageId: 'noPromise',
          message:
            'node-rdkafka reports the result of `commitTransaction()` to a callback and returns no promise. Pass a callback, or promisify the method.',
          line: 3,
          column: 9,
          endLine: 3,
          endColumn: 41,
        },
      ],
    },
    {
      name: 'calls commitTransaction of a transaction of kafkajs',
      code: kafkajs(`
export async function publish(messages) {
  const transaction = await producer.transaction();
  await transaction.send({ topic: 'orders', messages });
  await transaction.commitTransaction();
}
`),
      errors: [
        {
          messageId: 'foreignMethod',
          message: 'kafkajs has no `commitTransaction()` on this object. Use `commit()`.',
          line: 5,
          column: 9,
          endLine: 5,
          endColumn: 40,
          suggestions: [
            {
              messageId: 'rename',
              desc: 'Call `commit()` instead. Records can be lost or duplicated by the code that then runs, so review it.',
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
      name: 'calls sendOffsets of a transaction of Platformatic',
      code: platformatic(`
export async function publish(offsets) {
  const transaction = await producer.beginTransaction();
  await transaction.sendOffsets({ consumerGroupId: 'orders', topics: offsets });
  await transaction.commit();
}
`),
      errors: [
        {
          messageId: 'foreignMethod',
          message:
            '@platformatic/kafka has no `sendOffsets()` on this object. Use `addConsumer()` and `addOffset()`.',
          line: 4,
          column: 9,
          endLine: 4,
          endColumn: 80,
        },
      ],
    },
    {
      name: 'gives kafkajs the consumer that the Confluent client wants',
      code: kafkajs(`
const consumer = new Kafka({}).consumer({ groupId: 'orders' });
export async function publish(topics) {
  const transaction = await producer.transaction();
  await transaction.sendOffsets({ consumer, topics });
  await transaction.commit();
}
`),
      errors: [
        {
          messageId: 'arguments',
          message:
            'kafkajs expects different arguments here. It takes `{ consumerGroupId, topics: [{ topic, partitions: [{ partition, offset }] }] }`.',
          line: 5,
          column: 33,
          endLine: 5,
          endColumn: 53,
        },
      ],
    },
    {
      name: 'gives the Confluent client the group that kafkajs wants',
      code: confluent(`
export async function publish(topics) {
  await producer.transaction();
  await producer.sendOffsets({ consumerGroupId: 'orders', topics });
  await producer.commit();
}
`),
      errors: [
        {
          messageId: 'arguments',
          message:
            '@confluentinc/kafka-javascript expects different arguments here. It takes `{ consumer, topics: [{ topic, partitions: [{ partition, offset }] }] }`.',
          line: 4,
          column: 30,
          endLine: 4,
          endColumn: 67,
        },
      ],
    },
    {
      name: 'discards the handle of a NestJS client',
      code: nestjs(`
export class Orders {
  constructor(private readonly client: ClientKafka) {}
  async publish(messages: { value: string }[]) {
    const producer: Producer = await this.client.connect();
    await producer.transaction();
    await producer.send({ topic: 'orders', messages });
  }
}
`),
      errors: [
        {
          messageId: 'discardedHandle',
          message:
            'kafkajs returns the transaction from `transaction()`, and this discards it. Keep the result, and send, commit and abort through it.',
          line: 6,
          column: 11,
          endLine: 6,
          endColumn: 33,
        },
      ],
    },
    {
      name: 'sends offsets by the name and with the arguments of librdkafka',
      code: confluent(`
export async function forward(consumer, topic, messages) {
  await producer.transaction();
  await producer.send({ topic: 'orders', messages });
  await producer.sendOffsetsToTransaction([{ topic, partition: 0, offset: 1 }], consumer);
  await producer.commit();
}
`),
      errors: [
        {
          messageId: 'foreignMethod',
          message:
            '@confluentinc/kafka-javascript has no `sendOffsetsToTransaction()` on this object. Use `sendOffsets()`.',
          line: 5,
          column: 9,
          endLine: 5,
          endColumn: 90,

          suggestions: [
            {
              messageId: 'rename',
              desc: 'Call `sendOffsets()` instead. Records can be lost or duplicated by the code that then runs, so review it.',
              output: confluent(`
export async function forward(consumer, topic, messages) {
  await producer.transaction();
  await producer.send({ topic: 'orders', messages });
  await producer.sendOffsets([{ topic, partition: 0, offset: 1 }], consumer);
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
