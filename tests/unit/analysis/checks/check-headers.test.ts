/*
 * Lints the examples in the header of each check. They use kafkajs unless they say otherwise, and the names
 * that are defined here.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { runnerSource } from '../../../../scripts/build/runner-source.ts';
import plugin from '../../../../src/index.ts';
import { TestProject } from '../../../harness/linted-project.ts';

const CHECKS = new URL('../../../../src/analysis/checks/', import.meta.url);

const KAFKA = `import express from 'express';
import { Kafka } from 'kafkajs';
const app = express(), kafka = new Kafka({ brokers: ['kafka:9092'] }), consumerGroupId = 'orders';
const settings = { transactionalId: 'orders-0', idempotent: true, maxInFlightRequests: 1 };
const offsetsAt = (offset) => ({ consumerGroupId, topics: [{ topic: 'in', partitions: [{ partition: 0, offset }] }] });
async function transact(record, offsets) {
  const tx = await producer.transaction();
  try { await tx.send(record); if (offsets) await tx.sendOffsets(offsets); }
  catch (error) { await tx.abort().catch(console.error); throw error; }
  await tx.commit();
}`;
const NEXT_OFFSETS = 'offsetsAt(String(BigInt(message.offset) + 1n))';
const CONNECTED = `${KAFKA}
async function connectProducer() { const created = kafka.producer(settings); await created.connect(); return created; }
let producer = await connectProducer();
const consumer = kafka.consumer({ groupId: consumerGroupId });
const transactWithOffsets = ({ message }) => transact({ topic: 'out', messages: [message] }, ${NEXT_OFFSETS});`;

/** An example that uses `tx` without declaring it gets an open transaction. */
const begun = (code: string): string =>
  code.includes('tx.') && !code.includes('const tx')
    ? `const tx = await producer.transaction();\n${code}`
    : code;

/** The program around an example, by the words after "Reported". */
const CONTEXTS: Readonly<Record<string, (code: string) => string>> = {
  '': (code) => `${CONNECTED}\nexport async function run(record, records, deadLetter) { ${begun(code)} }`,
  'as a module': (code) => `${KAFKA}\n${code}`,
  'in a route': (code) => `${CONNECTED}\napp.post('/', async ({ body: record }) => { ${code} });`,
  'in a route with a queue': (code) =>
    `${CONNECTED}\nlet tail = Promise.resolve();\napp.post('/', async ({ body: record }) => { ${code} });`,
  'in a route, with that rule off': (code) =>
    `${CONNECTED}\napp.post('/', async ({ body: record }, res) => { ${code} });`,
  'in eachMessage': (code) => `${CONNECTED}
await consumer.run({ async eachMessage({ message }) { const nextOffsets = ${NEXT_OFFSETS}; ${begun(code)} } });`,
  'in eachBatch': (code) => `${CONNECTED}
await consumer.run({ async eachBatch({ batch, isRunning, uncommittedOffsets }) { ${begun(code)} } });`,
  'in eachBatch with that setting': (code) => `${CONNECTED}
await consumer.run({ eachBatchAutoResolve: false, async eachBatch(payload) { const { batch } = payload; ${begun(code)} } });`,
  'in a poll loop': (code) => `export async function run(consumer, producer) {
  const isAbortable = (error) => error.name === 'TransactionAbortableException';
  async function transactBatch(records) {
    producer.beginTransaction();
    for (const record of records) await producer.send(record);
    await producer.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());
    await producer.commitTransaction();
  }
  for (;;) { const records = await consumer.poll(100); ${code} }
}`,
  'with the runner': (code) => `${KAFKA}
import { createTransactionRunner } from './runner.js';
const runnerWithId = (transactionalId) => createTransactionRunner(() => kafka.producer({ ...settings, transactionalId }));
${code}
export const order = (record) => orders.run((tx) => tx.send(record));
export const pay = (record) => payments.run((tx) => tx.send(record));`,
  "with Confluent's client": (code) => `import { KafkaJS } from '@confluentinc/kafka-javascript';
const ABORTABLE = 120;
const producer = new KafkaJS.Kafka({}).producer({ kafkaJS: { transactionalId: 'orders-0' } });
await producer.connect();
export async function run(record, records) { ${code} }`,
  'with Platformatic': (code) => `import { Consumer, Producer } from '@platformatic/kafka';
const consumer = new Consumer({ groupId: 'orders' }), producer = new Producer({ transactionalId: 'orders-0' }), topics = ['in'];
async function transact(message) {
  const tx = await producer.beginTransaction();
  await tx.addConsumer(consumer); await tx.addOffset(message); await tx.commit();
}
${code}`,
};

const WITHOUT_REUSE = {
  ...plugin.configs.recommended,
  rules: {
    ...plugin.configs.recommended.rules,
    'kafka-transactions/no-defunct-producer-reuse': 'off' as const,
  },
};

/** The tests' default leaves out `no-ignored-failure`. */
const presetFor = (rules: readonly string[]) =>
  rules.includes('no-ignored-failure') ? plugin.configs.recommended : undefined;

const HEADER = /^\/\*\nRules?: (.+)\n[^]*?\nReported,? ?(.*):\n([^]+?)\nAccepted:\n([^]+?)\n \*\//;

// The other files of these folders only answer questions for the checks.
const checks = readdirSync(CHECKS, { recursive: true, encoding: 'utf8' })
  .filter((name) => /[\\/].*\.ts$/.test(name))
  .map((name) => ({ name, text: readFileSync(new URL(name, CHECKS), 'utf8') }))
  .filter(({ text }) => /^ \* Rules?: |: Check = /m.test(text));

it.each(checks)('$name shows what its rule reports and accepts', ({ text }) => {
  const [, names = '', context = '', reported = '', accepted = ''] =
    HEADER.exec(text.replaceAll(/^ \*(?: |$)/gm, '')) ?? [];
  const rules = names.split(' and ');
  const rulesIn = (example: string): string[] => {
    const found = new TestProject(
      {
        'app.js': CONTEXTS[context]?.(example) ?? '',
        ...(context === 'with the runner' && { 'runner.ts': runnerSource('kafkajs') }),
      },
      context.endsWith('off') ? WITHOUT_REUSE : presetFor(rules),
    ).lint('app.js');
    expect(found.join()).not.toContain('Parsing error');
    return rules.filter((rule) => found.includes(rule));
  };

  expect({ reported: rulesIn(reported), accepted: rulesIn(accepted) }).toEqual({
    reported: rules,
    accepted: [],
  });
});
