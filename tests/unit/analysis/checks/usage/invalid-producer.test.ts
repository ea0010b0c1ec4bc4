import { describe, expect, it } from 'vitest';
import { kafkajs } from '../../../../harness/client-preludes.ts';
import { lint } from '../../../../harness/lint.ts';
import { TestProject } from '../../../../harness/linted-project.ts';
import { idsAndMessagesFrom } from '../../../../harness/reports.ts';
import { HERE, itTellsApart, KAFKAJS, transaction, twins } from '../../../../harness/twins.ts';
import { itReports } from '../../../../harness/programs/publishing.ts';

const withModes = (post: string): string => `${KAFKAJS}
export class Outbox {
  constructor(isAtomic) { this.isAtomic = isAtomic; }
  async open() {
    if (this.isAtomic) this.producer = make();
    else this.producer = kafka.producer(); ${HERE}
    await this.producer.connect();
  }
  async post(messages) { ${post} }
  async #transact(messages) { ${transaction(undefined, 'this.producer')} }
}`;

const IN_ITS_MODE = 'if (this.isAtomic) await this.#transact(messages);';

const stored = (store: string, lookUp: string) => (id: string) => `${KAFKAJS}
const byKey = new Map(), byName = {};
export async function assign(key) {
  const producer = kafka.producer({ transactionalId: ${id}, idempotent: true, maxInFlightRequests: 1 }); ${HERE}
  await producer.connect();
  ${store}
}
export async function probe() {
  await kafka.producer({ transactionalId: String(Math.random()) }).connect();
}
export async function save(key, messages) { ${transaction(undefined, lookUp)} }`;

const IDS = ["'t' + key + Math.random()", "'t' + key"] as const;

itTellsApart('valid-transactional-producer', [
  twins('a begin in both modes', withModes, 'if (messages) await this.#transact(messages);', IN_ITS_MODE),
  twins('a begin in the wrong mode', withModes, IN_ITS_MODE.replace('(this', '(!this'), IN_ITS_MODE),
  twins('a random id in a map', stored('byKey.set(key, producer);', 'byKey.get(key)'), ...IDS),
  twins('a random id in an entry', stored('byName[key] = { producer };', 'byName[key].producer'), ...IDS),
]);

itTellsApart(
  'valid-transactional-producer',
  [
    twins(
      'a subclass that drops its settings, unlike one without a constructor',
      (constructor) => `import Kafka from 'node-rdkafka';
export class Beacon extends Kafka.Producer {
  ${HERE} ${constructor}
  start(done) { this.initTransactions(5000, (error) => (error ? done(error) : this.beginTransaction(done))); }
}`,
      'constructor() { super({}); }',
      '',
    ),
  ],
  ['require-transaction-end'],
);

describe('a transactional id in an object', () => {
  const idClass = (value: string, text = 'this.value'): string => `import { randomUUID } from 'node:crypto';
export class Id {
  createdAt = Date.now();
  constructor() { this.value = ${value}; }
  static create() { return new Id(); }
  toString() { return ${text}; }
  get text() { return ${text}; }
}`;
  const program = (id: string): string => `import { Kafka } from 'kafkajs';
const id = new Id();
const producer = new Kafka({ brokers: ['b'] }).producer({ transactionalId: ${id}, idempotent: true, maxInFlightRequests: 1 });
export async function publish(messages) { ${transaction()} }`;
  const reportsOn = (source: string, id: string): boolean[] =>
    [
      { 'app.js': `${source}\n${program(id)}` },
      { 'id.js': source, 'app.js': `import { Id } from './id.js';\n${program(id)}` },
    ].map((files) => new TestProject(files).lint('app.js').includes('valid-transactional-producer'));

  it.each([
    '`a-${id}`',
    "'a-' + new Id()",
    'String(id)',
    'id.toString()',
    'id.value',
    'id.text',
    '`${Id.create()}`',
  ])('follows %s into the class', (id) => {
    expect(reportsOn(idClass('randomUUID()'), id)).toEqual([true, true]);
    expect(reportsOn(idClass('process.env.POD_NAME'), id)).toEqual([false, false]);
  });

  it('accepts a random field that is not in the text', () => {
    expect(reportsOn(idClass('randomUUID()', "'orders'"), '`a-${id}`')).toEqual([false, false]);
  });

  it('accepts a random default that a method may replace', () => {
    const config = 'export class Id { name = crypto.randomUUID(); load(env) { this.name = env.ID; } }';

    expect(reportsOn(config, '(id.load(process.env), id.name)')).toEqual([false, false]);
  });

  it('accepts a random fallback', () => {
    expect(reportsOn(idClass('process.env.POD_NAME ?? randomUUID()'), '`a-${id}`')).toEqual([false, false]);
  });
});

const CONFLUENT = "import { KafkaJS, Producer } from '@confluentinc/kafka-javascript';";

describe('valid-transactional-producer', () => {
  const RULE = 'valid-transactional-producer';

  it("reads the message time-out of node-rdkafka from the topics' settings", () => {
    const code = `import { Producer } from 'node-rdkafka';
      export const producer = new Producer({ 'transactional.id': 't' }, { 'message.timeout.ms': 5 * 60_000 });`;

    expect(idsAndMessagesFrom(RULE, code)).toEqual([
      [
        'longTimeout',
        '`message.timeout.ms` is above the transaction timeout of 60000 ms, so node-rdkafka refuses to connect this producer. Remove the setting, or raise `transaction.timeout.ms`.',
      ],
    ]);
  });

  it.each([
    ['', 1],
    ["'transaction.timeout.ms': 69_999", 1],
    ["'transaction.timeout.ms': 70_000", 0],
    ['kafkaJS: { transactionTimeout: 90_000 }', 0],
    ["'transaction.timeout.ms': Number(process.env.TIMEOUT)", 0],
  ])('compares a delivery time-out of 70 s with { %s }', (setting, count) => {
    const code = `${CONFLUENT} export const producer = new KafkaJS.Kafka().producer({ 'transactional.id': 't', 'delivery.timeout.ms': 70_000, ${setting} });`;

    expect(idsAndMessagesFrom(RULE, code)).toHaveLength(count);
  });
});

it.each([
  ['orders.js', ['valid-transactional-producer']],
  ['orders.test.js', []],
  ['orders.spec.ts', []],
  ['orders.e2e-spec.ts', []],
  ['__tests__/orders.js', []],
])('reports for a random transactional id in %s: %j', (filename, rules) => {
  const code = `${kafkajs('').replace("'orders'", "'orders-' + Date.now()")}
export const begin = () => producer.transaction();`;

  expect(lint(code, filename).map(({ rule }) => rule)).toEqual(rules);
});

describe('settings with several optional spreads', () => {
  itReports(
    (spread) => `import { Producer } from '@platformatic/kafka';
      const { A, B, C } = process.env;
      const producer = new Producer({
        transactionalId: 'a', idempotent: true, retries: 5,
        ...(A ? { compression: 'gzip' } : {}), ...(B && { timeout: 60_000 }), ...(C ? ${spread} : {}),
      });
      await (await producer.beginTransaction()).commit();`,
    [["{ clientId: 'a' }", 'valid-transactional-producer'], ['{ producerId: -1n, producerEpoch: -1 }']],
  );
});
