import { describe, expect, it } from 'vitest';
import { mapOf } from '../map/map-of.js';
import { itLeavesAlone, itReports, KAFKAJS } from './variations.js';

const MADE = "kafka.producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 })";

const RIGHT =
  'try { await tx.send(record); } catch (e) { await tx.abort().catch(console.warn); throw e; } await tx.commit();';
const WRONG =
  'try { await tx.send(record); await tx.commit(); } catch (e) { await tx.abort().catch(console.warn); throw e; }';

describe('a producer that a constructor keeps', () => {
  const program = (work: string) => (keep: string, read: string) => `import { Kafka } from 'kafkajs';
const kProducer = Symbol('producer');
export const kShared = Symbol.for('app.producer');
export class Outbox {
  constructor(kafka: Kafka, options) { const producer = ${MADE}; ${keep} }
  async publish(record) { const tx = await ${read}.transaction(); ${work} }
}`;
  const ways = [
    ['this[kProducer] = producer;', 'this[kProducer]'],
    ['this[kShared] = producer;', 'this[kShared]'],
    ['Object.assign(this, { producer, options });', 'this.producer'],
    ['Object.assign(this, { [kProducer]: producer });', 'this[kProducer]'],
  ];

  itLeavesAlone(program(RIGHT), ways);
  itReports('no-abort-after-commit', program(WRONG), ways);
  // These are not the producer.
  itLeavesAlone(program(WRONG), [
    ['this[kProducer] = producer; this[kShared] = options.database;', 'this[kShared]'],
    ['this[kProducer] = producer; this.kProducer = options.database;', 'this.kProducer'],
    ['Object.assign(options, { producer });', 'this.producer'],
  ]);
});

describe('a variable that has the name of a symbol', () => {
  itLeavesAlone(
    (parameter, declaration) => `${KAFKAJS}
const key = Symbol('key');
export async function run(${parameter}) {
  ${declaration}
  const tx = await producer.transaction();
  const ends = { commit: () => tx.commit(), abort: () => tx.abort() };
  await ends[key]();
}`,
    [
      ['key', ''],
      ['keys', 'const [key] = keys;'],
    ],
  );
});

describe('what an error has under a symbol', () => {
  itLeavesAlone(
    (test) => `${KAFKAJS}
const kFatal = Symbol.for('app.fatal');
export async function run(record) {
  const tx = await producer.transaction();
  try { await tx.send(record); } catch (e) { if (${test}) await producer.disconnect(); else await undo(tx); throw e; }
  await tx.commit();
}`,
    [['e[kFatal]'], ["e.cause?.[kFatal] === 'yes'"]],
  );
});

it('names a method under a symbol in the map as it is written', () => {
  const code = `${KAFKAJS}
const kPublish = Symbol('publish');
export class Outbox { async [kPublish](record) { const tx = await producer.transaction(); ${RIGHT} } }`;

  expect(JSON.stringify(mapOf(code, 'program.ts'))).toContain('Outbox.[kPublish]');
});

describe('a client that is given, with the type of its module', () => {
  const program = (work: string) => (head: string, cls: string) =>
    `${head} { const kafka = new ${cls}({ brokers: [] }); const tx = await ${MADE}.transaction(); ${work} }`;
  const ways = [
    ["export async function run(client: typeof import('kafkajs'), record)", 'client.Kafka'],
    ["export async function run(Client: typeof import('kafkajs').Kafka, record)", 'Client'],
    [
      "/** @param {typeof import('kafkajs')} client */\nexport async function run(client, record)",
      'client.Kafka',
    ],
  ];

  itLeavesAlone(program(RIGHT), ways);
  itReports('no-abort-after-commit', program(WRONG), ways);
  itLeavesAlone(program(WRONG), [
    ["/* not kafkajs */ export async function run(client: typeof import('other'), record)", 'client.Kafka'],
  ]);
});

describe('producers that one call has made for a collection', () => {
  const program = (collection: string, first: string, second: string) => `${KAFKAJS}
${collection}
export async function run(record, entry) {
  const one = ${first};
  const other = ${second};
  const tx = await one.transaction();
  try { await tx.send(record); await other.send(entry); } catch (e) { await undo(tx); throw e; }
  await tx.commit();
}`;
  const BY_NAME = "const all = Object.fromEntries(['orders', 'audit'].map((name) => [name, make()]));";
  const FILLED = 'const pool = Array.from({ length: 4 }, () => make());';
  const PUSHED = 'const pool = []; for (let i = 0; i < 4; i++) pool.push(make());';

  itLeavesAlone(program, [
    [BY_NAME, 'all.orders', 'all.audit'],
    [FILLED, 'pool.pop()', 'pool.pop()'],
    [PUSHED, 'pool.shift()', 'pool.shift()'],
    [`${FILLED} const acquire = () => pool.pop();`, 'acquire()', 'acquire()'],
  ]);
  itReports('no-operation-outside-transaction', program, [
    [BY_NAME, 'all.orders', 'all.orders'],
    [FILLED, 'pool.pop()', 'one'],
    [PUSHED, 'pool.shift()', 'one'],
  ]);
});

describe('a producer with which a Fastify instance is decorated', () => {
  const program = (decoration: string, read: string): string => `${KAFKAJS}
    export default async function (app, other) {
      ${decoration};
      app.post('/orders', async (request) => {
        const tx = await ${read}.transaction();
        try { await tx.send(request.body); await tx.commit(); } catch (e) { await undo(tx); throw e; }
      });
    }`;

  itReports('no-abort-after-commit', program, [
    ["app.decorate('producer', make())", 'app.producer'],
    ["app.decorate('kafka', { producer: make() })", 'app.kafka.producer'],
  ]);
  itLeavesAlone(program, [
    ["app.decorate('producer', make())", 'other.producer'],
    ["app.decorate('producer', make())", 'app.database'],
    ["app.decorate('producer', library.connect())", 'app.producer'],
  ]);
});

describe('a transaction that a chain of promises puts into a field', () => {
  const program = (begun: string): string => `${KAFKAJS}
    export class Sink {
      open() { return producer.connect().then(() => ${begun}).then((tx) => { this.tx = tx; }); }
      async close() { try { await this.tx.commit(); } catch (e) { await undo(this.tx); throw e; } }
    }`;

  itReports('no-abort-after-commit', program, [['producer.transaction()']]);
  itLeavesAlone(program, [['library.transaction()']]);
});
