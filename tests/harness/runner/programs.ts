// How a program uses each runner.

import type { RunnerClient } from './runners.ts';

export interface Dialect {
  /** Imports the client, and defines `createProducer` and `consumer`. */
  readonly head: string;
  /** An expression that sends `value` in `transaction`. */
  readonly send: string;
  /** Statements that send the offset after `message`. */
  readonly sendOffsets: string;
}

const OFFSETS =
  'topics: [{ topic: message.topic, partitions: [{ partition: message.partition, offset: String(message.offset + 1) }] }]';

export const DIALECTS: Readonly<Record<RunnerClient, Dialect>> = {
  kafkajs: {
    head: `import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['localhost:9092'] });
const createProducer = () => kafka.producer({ transactionalId: 'orders-0', idempotent: true, maxInFlightRequests: 1 });`,
    send: `transaction.send({ topic: 'orders', messages: [{ key: 'key', value }] })`,
    sendOffsets: `await transaction.sendOffsets({ consumerGroupId: 'payments', ${OFFSETS} });`,
  },
  confluent: {
    head: `import { KafkaJS } from '@confluentinc/kafka-javascript';
const kafka = new KafkaJS.Kafka({ kafkaJS: { brokers: ['localhost:9092'] } });
const createProducer = () => kafka.producer({ kafkaJS: { transactionalId: 'orders-0' } });
const consumer = kafka.consumer({ kafkaJS: { groupId: 'payments', autoCommit: false } });`,
    send: `transaction.send({ topic: 'orders', messages: [{ key: 'key', value }] })`,
    sendOffsets: `await transaction.sendOffsets({ consumer, ${OFFSETS} });`,
  },
  rdkafka: {
    head: `import kafka from 'node-rdkafka';
const createProducer = () => new kafka.Producer({ 'metadata.broker.list': 'localhost:9092', 'transactional.id': 'orders-0' });
const consumer = new kafka.KafkaConsumer({ 'metadata.broker.list': 'localhost:9092', 'group.id': 'payments', 'enable.auto.commit': false }, {});`,
    send: `transaction.produce('orders', null, Buffer.from(value), 'key')`,
    sendOffsets: `await transaction.sendOffsets([{ ...message, offset: message.offset + 1 }], consumer);`,
  },
  platformatic: {
    head: `import { Consumer, Producer, stringSerializers } from '@platformatic/kafka';
const options = { clientId: 'orders', bootstrapBrokers: ['localhost:9092'], retries: 5 };
const createProducer = () =>
  new Producer({ ...options, serializers: stringSerializers, idempotent: true, transactionalId: 'orders-0', producerId: -1n, producerEpoch: -1 });
const consumer = new Consumer({ ...options, groupId: 'payments' });`,
    send: `transaction.send({ messages: [{ topic: 'orders', key: 'key', value }] })`,
    sendOffsets: `await transaction.addConsumer(consumer);
await transaction.addOffset({ ...message, offset: 41n, metadata: { consumer: { groupId: 'payments', coordinatorId: 1 } } });`,
  },
};
