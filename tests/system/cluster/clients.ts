// Each client with the settings of the manual. A package is loaded only in the process that uses it.

import { createRequire } from 'node:module';
import path from 'node:path';
import type * as Confluent from '@confluentinc/kafka-javascript';
import type * as Platformatic from '@platformatic/kafka';
import type * as Kafkajs from 'kafkajs';
import type * as Rdkafka from 'node-rdkafka';
import type { RunnerClient } from '../../harness/runner/runners.ts';
import { wrapped, WRAPPERS, type Wrapper } from '../../harness/runner/kafkajs-wrappers.ts';

export interface Message {
  readonly key?: string;
  readonly value: string;
}

export interface ClusterClient {
  readonly runner: RunnerClient;
  createProducer(brokers: string[], transactionalId: string): unknown;
  send(transaction: unknown, topic: string, messages: Message[]): unknown;
}

const require = createRequire(import.meta.url);
const requireExtra = createRequire(
  path.join(import.meta.dirname, '../../../.cache/broker-clients/package.json'),
);

const send = (transaction: Kafkajs.Transaction, topic: string, messages: Message[]) =>
  transaction.send({ topic, messages });

const platformatic = (load: NodeJS.Require): ClusterClient => ({
  runner: 'platformatic',
  createProducer(bootstrapBrokers, transactionalId) {
    const { Producer, stringSerializers: serializers } = load('@platformatic/kafka') as typeof Platformatic;
    const settings = { idempotent: true, producerId: -1n, producerEpoch: -1, retries: 5, timeout: 60_000 };
    return new Producer({ ...settings, clientId: 'orders', bootstrapBrokers, serializers, transactionalId });
  },
  send: (transaction: Pick<Platformatic.Producer<string, string>, 'send'>, topic, messages) =>
    transaction.send({ messages: messages.map((message) => ({ ...message, topic })) }),
});

const kafkajs = (wrapper?: Wrapper): ClusterClient => ({
  runner: 'kafkajs',
  createProducer(brokers, transactionalId) {
    const { Kafka, logLevel } = require('kafkajs') as typeof Kafkajs;
    const kafka = new Kafka({ brokers, logLevel: logLevel.NOTHING });
    const producer = kafka.producer({ transactionalId, idempotent: true, maxInFlightRequests: 1 });
    return wrapper ? wrapped(producer, wrapper) : producer;
  },
  send,
});

export const CLIENTS = {
  kafkajs: kafkajs(),
  'kafkajs-mapped': kafkajs(WRAPPERS['maps the messages']),
  'kafkajs-copied': kafkajs(WRAPPERS['copies the messages']),
  confluent: {
    runner: 'confluent',
    createProducer(brokers, transactionalId) {
      const { Kafka, logLevel } = (requireExtra('@confluentinc/kafka-javascript') as typeof Confluent)
        .KafkaJS;
      return new Kafka({ kafkaJS: { brokers, logLevel: logLevel.NOTHING } }).producer({
        kafkaJS: { transactionalId },
      });
    },
    send,
  },
  'node-rdkafka': {
    runner: 'rdkafka',
    createProducer(brokers, transactionalId) {
      const { Producer } = requireExtra('node-rdkafka') as typeof Rdkafka;
      return new Producer({ 'metadata.broker.list': brokers.join(), 'transactional.id': transactionalId });
    },
    send(transaction: Pick<Rdkafka.Producer, 'produce'>, topic, messages) {
      for (const { key, value } of messages) transaction.produce(topic, null, Buffer.from(value), key);
    },
  },
  'platformatic-1': platformatic(require),
  'platformatic-2': platformatic(requireExtra),
} satisfies Readonly<Record<string, ClusterClient>>;

export type ClientName = keyof typeof CLIENTS;
