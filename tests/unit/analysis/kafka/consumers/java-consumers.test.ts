import { describe, expect, it } from 'vitest';
import { rulesIn } from '../../../../harness/lint.ts';
import { TestProject } from '../../../../harness/linted-project.ts';

const PARTS = {
  id: "'copy-0'",
  consumer: "new KafkaConsumer({ 'group.id': 'copy' })",
  offset: 'record.offset + 1',
  beforeCommit: '',
  afterCommit: '',
  rewind: 'consumer.seek(records[0].partition, records[0].offset);',
  poll: "return await sidecar.call('poll', ms);",
};

const ownClient = (poll: string): string => `import { sidecar } from 'acme-sidecar';
export class KafkaProducer {
  constructor(settings) { this.settings = settings; }
  async initTransactions() { await sidecar.call('init'); }
  async beginTransaction() { await sidecar.call('begin'); }
  async send(record) { await sidecar.call('send', record); }
  async sendOffsetsToTransaction(offsets, group) { await sidecar.call('offsets', { offsets, group }); }
  async commitTransaction() { await sidecar.call('commit'); }
  async abortTransaction() { await sidecar.call('abort'); }
}
export class KafkaConsumer {
  constructor(settings) { this.settings = settings; }
  async poll(ms) { ${poll} }
  async seek(partition, offset) { await sidecar.call('seek', partition, offset); }
  async commitSync() { await sidecar.call('commitOffsets'); }
  commitAsync() { void sidecar.call('commitOffsets'); }
  goBack() { this.position = 0; }
  groupMetadata() { return { groupId: 'copy' }; }
}`;

function copier(client: string, changes: Partial<typeof PARTS>): TestProject {
  const { id, consumer, offset, beforeCommit, afterCommit, rewind, poll } = { ...PARTS, ...changes };
  return new TestProject({
    'package.json': JSON.stringify({ private: true, dependencies: { 'acme-kafka': '1' } }),
    'client.js': ownClient(poll),
    'factory.js': `import { KafkaConsumer } from '${client}';
      export const createReader = () => new KafkaConsumer({ 'enable.auto.commit': true });`,
    'main.js': `import { KafkaConsumer, KafkaProducer } from '${client}';
      import { connection, createConsumer, defaults } from 'acme-kafka';
      import { createReader } from './factory.js';
      const producer = new KafkaProducer({ 'transactional.id': ${id} });
      const consumer = ${consumer};
      const metrics = new KafkaConsumer({ 'group.id': 'metrics', 'enable.auto.commit': true });
      export const watch = async () => console.log(await metrics.poll(100));
      const post = (record) => producer.send({ topic: 'copies', value: encode(record) });
      export async function run() {
        await producer.initTransactions();
        for (;;) {
          const records = await consumer.poll(1000);
          try {
            await producer.beginTransaction();
            const offsets = new Map();
            for (const record of records) {
              await post(record);
              offsets.set(record.partition, { offset: ${offset} });
            }
            await producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata());
            ${beforeCommit}
          } catch (error) {
            if (error.name !== 'TransactionAbortableException') process.exit(1);
            await producer.abortTransaction().catch(() => process.exit(1));
            ${rewind}
            continue;
          }
          await producer.commitTransaction().catch(() => process.exit(1));
          ${afterCommit}
        }
      }`,
  });
}

const withAutoCommit = (value: string): { consumer: string } => ({
  consumer: `new KafkaConsumer({ ...defaults, 'enable.auto.commit': ${value} })`,
});

describe.each(['acme-kafka', './client.js'])('with the classes of %s', (client) => {
  it.each([
    [{ rewind: '' }, 'require-rewind-after-abort'],
    [{ offset: 'record.offset' }, 'require-next-offset'],
    [{ id: '`copy-${Date.now()}`' }, 'valid-transactional-producer'],
    [withAutoCommit('true'), 'no-consumer-auto-commit'],
    [withAutoCommit("'true'"), 'no-consumer-auto-commit'],
    [{ consumer: "await createConsumer({ 'enable.auto.commit': true })" }, 'no-consumer-auto-commit'],
    [{ consumer: 'createReader()' }, 'no-consumer-auto-commit'],
    [{ beforeCommit: 'await consumer.commitSync();' }, 'no-operation-outside-transaction'],
    [{ beforeCommit: 'consumer.commitAsync();' }, 'no-operation-outside-transaction'],
  ])('reports %j', (changes, rule) => {
    expect(copier(client, changes).lint('main.js')).toEqual([rule]);
  });

  it.each([
    {},
    { rewind: 'consumer.goBack();' },
    { id: 'process.env.ID ?? crypto.randomUUID()' },
    { id: 'undefined' },
    withAutoCommit('false'),
    withAutoCommit("'false'"),
    withAutoCommit('process.env.AUTO_COMMIT'),
    { consumer: "new KafkaConsumer({ 'enable.auto.commit': true, ...defaults })" },
    { beforeCommit: 'await connection.commitAsync();' },
    { afterCommit: 'await consumer.commitSync();' },
  ])('accepts %j', (changes) => {
    expect(copier(client, changes).lint('main.js')).toEqual([]);
  });
});

it("accepts a loop without a rewind if the project's own `poll()` seeks", () => {
  const poll = `if (this.isDirty) await this.seek(0, this.committed); ${PARTS.poll}`;

  expect(copier('./client.js', { rewind: '', poll }).lint('main.js')).toEqual([]);
});

it('suggests a string for a setting that is one', () => {
  expect(copier('acme-kafka', withAutoCommit("'true'")).messages('main.js')).toMatchObject([
    {
      message:
        "This consumer also commits its offsets automatically, outside the transaction, so an abort can lose input. Set `'enable.auto.commit': false` in the consumer's options.",
      suggestions: [{ fix: { text: "'false'" } }],
    },
  ]);
});

it("accepts the commit of a second consumer, such as a control topic's", () => {
  const code = `export async function run(producer, consumer, control) {
    const records = await consumer.poll(100);
    await producer.beginTransaction();
    console.log(await control.poll(0));
    await control.commitAsync();
    await producer.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());
    await producer.commitTransaction();
  }`;

  expect(rulesIn(code)).toEqual([]);
});

it('accepts a setting that a method of unknown code replaces', () => {
  const consumer = `new KafkaConsumer((() => {
    const settings = new connection.Properties({ 'enable.auto.commit': 'true' });
    settings.put('enable.auto.commit', 'false');
    return settings;
  })())`;

  expect(copier('acme-kafka', { consumer }).lint('main.js')).toEqual([]);
});

it('accepts a consumer that advances only after the commit, and so needs no rewind', () => {
  const changes = { rewind: '', afterCommit: 'consumer.position = records.end;' };
  const poll = "return await sidecar.call('fetch', this.position);";

  expect(copier('./client.js', { ...changes, poll }).lint('main.js')).toEqual([]);
});

it.each([
  ['!connection.isTransactional()', []],
  ['!records.isEmpty()', ['no-operation-outside-transaction']],
])("accepts the consumer's commit only in a branch that unknown code chooses: `%s`", (test, rules) => {
  const beforeCommit = `if (${test}) await consumer.commitSync();`;

  expect(copier('acme-kafka', { beforeCommit }).lint('main.js')).toEqual(rules);
});
