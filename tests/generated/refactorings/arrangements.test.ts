/* Moving the creation of the clients into another file, a factory or a class must not change the reports. */
import { describe, expect, it } from 'vitest';
import { TestProject } from '../../harness/linted-project.ts';

interface Client {
  readonly dependency: string;
  readonly imports: string;
  readonly kafka: string;
  readonly producer: string;
  /** A consumer with auto-commit on. */
  readonly consumer: string;
  readonly start: string;
  /** Statements that begin a transaction on `producer`, and call it `tx`. */
  readonly begin: string;
  readonly send: string;
  readonly offsets: string;
  readonly commit: string;
  readonly consume: (body: string) => string;
}

const HANDLES = {
  start: 'connect',
  begin: 'const tx = await producer.transaction();',
  send: "await tx.send({ topic: 'out', messages: [{ value }] });",
  commit: 'await tx.commit();',
  consume: (body: string): string =>
    `await consumer.run({ async eachMessage({ topic, partition, message }) { const { value } = message; ${body} } });`,
};
const TOPICS =
  'topics: [{ topic, partitions: [{ partition, offset: String(BigInt(message.offset) + 1n) }] }]';

const CLIENTS: Readonly<Record<string, Client>> = {
  kafkajs: {
    ...HANDLES,
    dependency: 'kafkajs',
    imports: "import { Kafka } from 'kafkajs';",
    kafka: "new Kafka({ brokers: ['broker:9092'] })",
    producer: "kafka.producer({ transactionalId: 'orders-0', idempotent: true, maxInFlightRequests: 1 })",
    consumer: "kafka.consumer({ groupId: 'orders' })",
    offsets: `await tx.sendOffsets({ consumerGroupId: 'orders', ${TOPICS} });`,
  },
  Confluent: {
    ...HANDLES,
    dependency: '@confluentinc/kafka-javascript',
    imports: "import { KafkaJS } from '@confluentinc/kafka-javascript';",
    kafka: "new KafkaJS.Kafka({ kafkaJS: { brokers: ['broker:9092'] } })",
    producer: "kafka.producer({ kafkaJS: { transactionalId: 'orders-0' } })",
    consumer: "kafka.consumer({ kafkaJS: { groupId: 'orders' } })",
    offsets: `await tx.sendOffsets({ consumer, ${TOPICS} });`,
  },
  "the Java client's API": {
    dependency: 'acme-kafka',
    imports: "import { KafkaConsumer, KafkaProducer } from 'acme-kafka';",
    kafka: "({ 'bootstrap.servers': 'broker:9092' })",
    producer: "new KafkaProducer({ ...kafka, 'transactional.id': 'orders-0' })",
    consumer: "new KafkaConsumer({ ...kafka, 'enable.auto.commit': true })",
    start: 'initTransactions',
    begin: 'const tx = producer; await tx.beginTransaction();',
    send: "await tx.send({ topic: 'out', value });",
    offsets: 'await tx.sendOffsetsToTransaction([{ offset: offset + 1 }], consumer.groupMetadata());',
    commit: 'await tx.commitTransaction();',
    consume: (body) => `for (;;) for (const { value, offset } of await consumer.poll(1000)) { ${body} }`,
  },
};

const exiting = (body: string): string =>
  `try { ${body} } catch (error) { console.error(error); process.exit(1); }`;
const publisher = (body: string): string => `export async function publish(value) { ${exiting(body)} }`;

/** Each program, by the rule that reports it. */
const PROGRAMS: Readonly<Record<string, (client: Client) => string>> = {
  'require-transaction-end': ({ begin, send, commit }) =>
    publisher(`${begin} if (!value) return; ${send} ${commit}`),
  'no-transactional-send-retry': ({ begin, send, commit }) =>
    publisher(`${begin} try { ${send} } catch { ${send} } ${commit}`),
  'no-consumer-auto-commit': ({ begin, send, offsets, commit, consume }) =>
    consume(exiting(`${begin} ${send} ${offsets} ${commit}`)),
};

const creations = ({ producer, consumer, start }: Client): string =>
  `const producer = ${producer}; await producer.${start}(); const consumer = ${consumer};`;

/** Each gives the text of `kit.js`, and the start of the program. */
const ARRANGEMENTS: Readonly<Record<string, (client: Client) => [kit: string, head: string]>> = {
  'in one file': (client) => ['', `${client.imports} const kafka = ${client.kafka}; ${creations(client)}`],
  'with a factory of the shared settings': (client) => [
    `${client.imports} export const createKafka = () => ${client.kafka};`,
    `${client.imports} import { createKafka } from './kit.js'; const kafka = createKafka(); ${creations(client)}`,
  ],
  'with exported clients': (client) => [
    `${client.imports} const kafka = ${client.kafka}; ${creations(client)} export { consumer, producer };`,
    "import { consumer, producer } from './kit.js';",
  ],
  'with a factory of the clients': (client) => [
    `${client.imports} export async function createClients() {
      const kafka = ${client.kafka}; ${creations(client)}
      return { consumer, producer };
    }`,
    "import { createClients } from './kit.js'; const { consumer, producer } = await createClients();",
  ],
  'with a class': ({ imports, kafka, producer, consumer, start }) => [
    `${imports} const kafka = ${kafka};
    export class Kit { producer = ${producer}; consumer = ${consumer}; start() { return this.producer.${start}(); } }`,
    "import { Kit } from './kit.js'; const kit = new Kit(); await kit.start(); const { consumer, producer } = kit;",
  ],
};

describe.each(Object.entries(CLIENTS))('%s', (_, client) => {
  describe.each(Object.entries(ARRANGEMENTS))('%s', (_name, arrangement) => {
    it.each(Object.entries(PROGRAMS))('gets only a report of %s', (rule, program) => {
      const [kit, head] = arrangement(client);
      const project = new TestProject({
        'package.json': JSON.stringify({ private: true, dependencies: { [client.dependency]: '*' } }),
        'kit.js': kit,
        'main.js': `${head}\n${program(client)}`,
      });

      expect([...project.lint('kit.js'), ...project.lint('main.js')]).toEqual([rule]);
    });
  });
});
