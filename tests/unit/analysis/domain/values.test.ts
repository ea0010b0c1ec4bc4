import { describe, expect, it } from 'vitest';
import { fieldNameOf, Values, type Value } from '../../../../src/analysis/domain/values.ts';
import { analyse } from '../../../../src/analysis/index.ts';
import { sourceOf } from '../../../harness/source-of.ts';

const LENGTHS = Array.from({ length: 31 }, (_, length) => length);

it('keeps two fields of a value apart, however deep the value is', () => {
  const values = new Values();
  let value: Value = values.library('zod:z');
  for (let depth = 0; depth < 60; depth++) {
    value = values.field(value, 'next');

    expect(fieldNameOf(values.field(value, 'close'))).toBe('close');
    expect(values.field(value, 'close')).not.toBe(values.field(value, 'send'));
  }
});

it('makes a finite number of terms for a loop such as `node = visit(node.next)`', () => {
  const values = new Values();
  const seen = new Set<Value>();
  let node: Value = values.library('tree:root');
  while (!seen.has(node) && seen.size < 100) {
    seen.add(node);
    node = values.term('call', [values.library('tree:visit'), values.field(node, 'next')]);
  }

  expect(seen.size).toBeLessThan(100);
});

interface Api {
  /** An expression for the client's module, or for something with its exports. */
  readonly module: string;
  readonly create: string;
  readonly begin: string;
  /** `TOPIC` stands for the topic. */
  readonly send: string;
  readonly commit: string;
  readonly close: string;
}

const JAVA: Api = {
  module: "require('acme-kafka')",
  create: 'client.createProducer({ transactionalId: id })',
  begin: 'await producer.initTransactions(); await producer.beginTransaction();',
  send: 'await producer.send({ topic: TOPIC, value });',
  commit: 'await producer.commitTransaction();',
  close: 'await producer.close();',
};

const KAFKAJS: Api = {
  module: "require('kafkajs')",
  create:
    'new client.Kafka({ brokers: [id] }).producer({ transactionalId: id, idempotent: true, maxInFlightRequests: 1 })',
  begin: 'await producer.connect(); const tx = await producer.transaction();',
  send: 'await tx.send({ topic: TOPIC, messages: [{ value }] });',
  commit: 'await tx.commit();',
  close: 'await producer.disconnect();',
};

const APIS: Readonly<Record<string, Api>> = {
  "Java's API with a factory": JAVA,
  "Java's API with a class": { ...JAVA, create: "new client.KafkaProducer({ 'transactional.id': id })" },
  kafkajs: KAFKAJS,
  Confluent: {
    ...KAFKAJS,
    module: "require('@confluentinc/kafka-javascript').KafkaJS",
    create: 'new client.Kafka().producer({ kafkaJS: { transactionalId: id } })',
  },
  Platformatic: {
    module: "require('@platformatic/kafka')",
    create:
      'new client.Producer({ transactionalId: id, idempotent: true, producerId: -1n, producerEpoch: -1 })',
    begin: 'const tx = await producer.beginTransaction();',
    send: 'await tx.send({ messages: [{ topic: TOPIC, value }] });',
    commit: 'await tx.commit();',
    close: 'await producer.close();',
  },
  'node-rdkafka': {
    module: "require('node-rdkafka')",
    create: "new client.Producer({ 'transactional.id': id })",
    begin: "await run('connect', {}); await run('initTransactions', 5000); await run('beginTransaction');",
    send: 'producer.produce(TOPIC, null, value);',
    commit: "await run('commitTransaction', 5000);",
    close: 'producer.disconnect();',
  },
};

type Part = 'settings' | 'record' | 'client';

/** @param retriedTopic - Where the record goes after a failed send. */
function programOf(api: Api, part: Part, length: number, retriedTopic: string): string {
  const chainFor = (wanted: Part): string => '.step(1)'.repeat(wanted === part ? length : 0);
  const sendTo = (topic: string): string => api.send.replace('TOPIC', `'${topic}'`);
  return `const { z } = require('zod');
    const id = z${chainFor('settings')}.parse(process.env).id;
    const client = ${api.module}${chainFor('client')};
    const producer = ${api.create};
    const run = (name, ...args) => require('node:util').promisify(producer[name].bind(producer))(...args);
    module.exports = async function publish(order) {
      const value = order${chainFor('record')}.text;
      try {
        ${api.begin}
        try { ${sendTo('orders')} } catch (error) { ${sendTo(retriedTopic)} }
        ${api.commit}
      } catch (error) {
        console.error(error);
        process.exitCode = 1;
      } finally {
        ${api.close}
      }
    };`;
}

describe.each(Object.entries(APIS))('with %s', (_, api) => {
  // After a call that its profile lacks, a known package's module is an unknown value.
  const withUnknownModule = { ...api, module: "require('acme-kafka')" };
  const canBeInferred = api.module === JAVA.module || api === KAFKAJS || api.send.includes('produce(');
  const parts: Part[] = canBeInferred ? ['settings', 'record', 'client'] : ['settings', 'record'];

  it.each(parts)('gives the same reports after 0 to 30 calls that compute the %s', (part) => {
    // A record for another topic must not become the same record.
    for (const topic of part === 'record' ? ['orders', 'dead-letters'] : ['orders']) {
      const kindsAfter = (length: number): string[] => {
        const program = programOf(part === 'client' ? withUnknownModule : api, part, length, topic);
        return analyse(sourceOf(program, 'program.cjs')).findings.map(({ kind }) => kind);
      };
      const expected = kindsAfter(0);

      expect(expected.includes('resend')).toBe(topic === 'orders');
      expect(LENGTHS.filter((length) => kindsAfter(length).join() !== expected.join())).toEqual([]);
    }
  });
});
