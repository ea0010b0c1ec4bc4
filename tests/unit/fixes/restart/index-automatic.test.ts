// "Restart the transaction" is an autofix only if the file shows all the code that can reach the producer.

import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { invoked } from '../../../harness/invoked.js';
import { project } from '../../../harness/temporary-project.js';
import { EXPORTED_RESEND, offersOf, RESTARTS } from '../../../harness/offered.js';

type Files = Readonly<Record<string, string>>;

const MANIFEST = '{ "private": true, "dependencies": { "java-kafka": "1.0.0" } }';
const IMPORTER = { 'main.js': "import './publish.js';" };
const IMPORT = "import { Kafka, KafkaProducer, createProducer, getProducer } from 'java-kafka';";
const NEW = "new KafkaProducer({ 'transactional.id': 'orders' })";

const retry = (producer = 'producer', record = "{ topic: 'orders', value }"): string => `
  await ${producer}.beginTransaction();
  try { await ${producer}.send(${record}); } catch (error) {
    if (error.name !== 'TimeoutException') throw error;
    await ${producer}.send(${record});
  }
  await ${producer}.commitTransaction();`;

const PUBLISH = `export async function publish(value) { ${retry()} }`;
const KEPT = `${IMPORT} const producer = ${NEW}; ${PUBLISH}`;
const GIVEN = `${IMPORT} export async function publish(producer, record) { ${retry('producer', 'record')} }`;

function summariesOf(code: string, files: Files): string[] {
  const cwd = project({ 'package.json': MANIFEST, 'publish.js': code, ...files });
  return offersOf(code, path.join(cwd, 'publish.js'), /send-retry/, cwd).map(({ summary }) => summary);
}

/** The first offer for a file that another imports. */
const offerFor = (code: string, files: Files = IMPORTER): string | undefined => summariesOf(code, files)[0];

describe('a producer that its file creates', () => {
  const created = (value: string, head = ''): string =>
    `${IMPORT} ${head} const producer = ${value}; ${PUBLISH}`;

  it.each([
    [NEW, ''],
    ['await createProducer({ transactionalId: settings.id })', "import settings from './settings.js';"],
    ['kafka.producer({ acks: -1 })', "const kafka = new Kafka({ brokers: ['b'] });"],
    [
      'new java.KafkaProducer(SETTINGS)',
      "import * as java from 'java-kafka'; const SETTINGS = { id: process.env.ID ?? 'a' };",
    ],
    ['new Producer()', "const { Producer } = require('java-kafka');"],
  ])('is restarted automatically: %s', (value, head) => {
    expect(offerFor(created(value, head))).toBe('autofix');
  });

  it.each([
    ['a getter of the package', 'getProducer()', ''],
    [
      'a getter under the name of a factory',
      'create()',
      "import { getProducer as create } from 'java-kafka';",
    ],
    ["the project's factory", 'create()', "import { create } from './kafka.js';"],
    ["the project's class", 'new Bus()', "import { Bus } from './kafka.js';"],
    ["a bundler's alias", 'new Bus()', "import { Bus } from '@app/kafka';"],
    ['a factory of this file', 'create()', `const create = () => (globalThis.shared = ${NEW});`],
    ['a global', 'new Producer()', ''],
    ['a wrapper around another', 'new KafkaProducer({ inner })', "import { inner } from './kafka.js';"],
    [
      'a constructor with a callback',
      'new KafkaProducer({ onReady(self) { globalThis.shared = self; } })',
      '',
    ],
    ['an exported client', 'kafka.producer()', 'export const kafka = new Kafka();'],
    [
      'a constructor with a plug-in',
      "new KafkaProducer({ 'interceptor.classes': [Audit] })",
      "import { Audit } from './kafka.js';",
    ],
    [
      'settings that get a callback later',
      'new KafkaProducer(settings)',
      'const settings = {}; settings.onReady = (self) => (globalThis.shared = self);',
    ],
    ['a cache', `(globalThis.shared ??= ${NEW})`, ''],
  ])('may be shared if it comes from %s', (_name, value, head) => {
    expect(offerFor(created(value, head), { ...IMPORTER, 'kafka.js': '' })).toBe(RESTARTS.shared);
  });

  it.each([
    ['export const createProducer = () => new KafkaProducer();', 'autofix'],
    ['exports.createProducer = () => { const made = new KafkaProducer(); return made; };', 'autofix'],
    ['let one; export function createProducer() { return (one ??= new KafkaProducer()); }', RESTARTS.shared],
    ["export { createProducer } from './pool.js';", RESTARTS.shared],
    ['const one = new KafkaProducer(); export const createProducer = () => one;', RESTARTS.shared],
  ])("is judged by the installed factory's code: %s", (factory, offer) => {
    const installed = {
      'node_modules/java-kafka/package.json': '{}',
      'node_modules/java-kafka/index.js': factory,
    };

    expect(offerFor(created('createProducer()'), { ...IMPORTER, ...installed })).toBe(offer);
  });

  it.each([
    ["import { getProducer } from 'java-kafka'; await getProducer().send(record);", '', RESTARTS.shared],
    ["new (require('java-kafka/pool').Producer)().abortTransaction();", '', RESTARTS.shared],
    [
      "export { shared } from 'java-kafka';",
      "import { shared } from './a.js'; shared.send(record);",
      RESTARTS.shared,
    ],
    ["import { state } from 'java-kafka'; state.failNext('send'); console.log(state.sent);", '', 'autofix'],
    ['', 'export const route = (request, response) => response.send();', 'autofix'],
  ])('may be shared by its package if other files import that and send: %s %s', (a, b, offer) => {
    expect(offerFor(KEPT, { ...IMPORTER, 'a.js': a, 'b.js': b })).toBe(offer);
  });

  it("may be shared if its package is the project's own", () => {
    const files = {
      'package.json': '{ "private": true, "dependencies": { "java-kafka": "file:./bus" } }',
      'bus/package.json': '{ "name": "java-kafka" }',
      'bus/index.js': "export * from '@acme/kafka';",
    };

    expect(offerFor(KEPT, { ...IMPORTER, ...files })).toBe(RESTARTS.shared);
  });

  it.each([
    'export { producer };',
    'export default producer;',
    'module.exports = { producer };',
    'globalThis.shared = producer;',
    'export const get = () => producer;',
    'export const bus = { get client() { return producer; } };',
    'export const audit = producer.send.bind(producer);',
    'export const { send } = producer;',
    'const alias = producer; export { alias };',
    'function keep(given) { globalThis.shared = given; } keep(producer);',
    'function keep() { globalThis.shared = arguments[0]; } keep(producer);',
    'function keep(given) { globalThis.shared = arguments[0]; } keep(producer);',
    'function keep(...all) { globalThis.shared = all[0]; } keep(producer);',
    "import { register } from 'kafka-logger'; export const wire = () => register(() => producer);",
  ])('may be shared after `%s`', (escape) => {
    expect(offerFor(`${KEPT}\n${escape}`)).toBe(RESTARTS.shared);
  });

  it('may be shared if it is declared as an export', () => {
    expect(offerFor(KEPT.replace('const producer', 'export const producer'))).toBe(RESTARTS.shared);
  });

  it.each([
    ['this.#producer', `#producer = ${NEW};`, 'autofix'],
    ['this.#producer', `#producer; constructor() { this.#producer = ${NEW}; }`, 'autofix'],
    ['this.#producer', '#producer; constructor(given) { this.#producer = given; }', RESTARTS.shared],
    [
      'this.#producer',
      `#producer; constructor() { globalThis.shared = this.#producer = ${NEW}; }`,
      RESTARTS.shared,
    ],
    ['this.#producer', `#producer = ${NEW}; get client() { return this.#producer; }`, RESTARTS.shared],
    ['this.producer', `producer = ${NEW};`, RESTARTS.shared],
  ])('is kept only by a private field: %s with `%s`', (field, members, offer) => {
    expect(
      offerFor(`${IMPORT} export class Bus { ${members} async publish(value) { ${retry(field)} } }`),
    ).toBe(offer);
  });

  it('may be passed to a function that is not exported', () => {
    const code = `${IMPORT} const orders = ${NEW};
      async function write(producer, record) { ${retry('producer', 'record')} }
      export const publish = (value) => write(orders, { topic: 'orders', value });`;

    expect(offerFor(code)).toBe('autofix');
    expect(offerFor(`${code} export { write };`)).toBe(`${RESTARTS.shared} ${RESTARTS.iterator}`);
  });
});

describe("the file's other calls on the producer", () => {
  const audit = (body: string): string => `${KEPT}\nexport async function audit(value) { ${body} }`;
  const [BEGIN, COMMIT] = ['await producer.beginTransaction();', 'await producer.commitTransaction();'];
  const SEND = "producer.send({ topic: 'audit', value })";

  it.each([
    `${BEGIN} await ${SEND}; ${COMMIT}`,
    'await producer.initTransactions();',
    'await producer.close();',
    `try { ${BEGIN} await ${SEND}; ${COMMIT} } catch (error) {
      if (error.name === 'TransactionAbortableException') await producer.abortTransaction();
      throw error;
    }`,
  ])('may be `%s`', (body) => {
    expect(offerFor(audit(body))).toBe('autofix');
  });

  it.each([
    'await producer.abortTransaction();',
    COMMIT,
    `${BEGIN} ${COMMIT} await ${SEND};`,
    `${BEGIN} try { ${COMMIT} } finally { console.log('done'); } await ${SEND};`,
    `${BEGIN} setTimeout(() => ${SEND}, 1000); ${COMMIT}`,
    `producer.beginTransaction(); await ${SEND}; ${COMMIT}`,
  ])('may not be `%s`', (body) => {
    expect(offerFor(audit(body))).toBe(RESTARTS.stray);
  });

  it('may be in a helper that only a transaction calls', () => {
    const code = `${audit(`${BEGIN} await tryAbort();`)}
      async function tryAbort() { await producer.abortTransaction().catch(() => producer.close()); }`;

    expect(offerFor(code)).toBe('autofix');
    expect(offerFor(`${code} export { tryAbort };`)).toBe(RESTARTS.stray);
    expect(offerFor(`${code} export const rollBack = () => tryAbort();`)).toBe(RESTARTS.stray);
  });
});

describe('a producer that is a parameter', () => {
  const SHARED = `${RESTARTS.shared} ${RESTARTS.iterator}`;

  it('is restarted automatically if no other file may load this one', () => {
    expect(offerFor(GIVEN, {})).toBe('autofix');
    expect(offerFor(GIVEN.replace('function publish', 'function send'), {})).toBe('autofix');
    expect(offerFor(GIVEN, IMPORTER)).toBe(SHARED);
    expect(offerFor(GIVEN, { 'load.js': 'await import(process.argv[2]);' })).toBe(SHARED);
    expect(offerFor(GIVEN, { 'package.json': '{ "exports": "./publish.js" }' })).toBe(SHARED);
  });

  it.each<Files>([
    { 'main.js': "const { publish } = require('@lib/publish');" },
    { 'main.js': "const { audit, publish: send } = require('@lib/orders');" },
    { 'main.js': "const publish = require('@lib/orders'); publish(producer, record);" },
    { 'main.js': 'export function start({ publish }) { publish(producer, record); }' },
    // A function of its own cannot be told from those by its text.
    { 'main.js': 'async function publish() {} await publish();' },
    { 'main.js': "require('auto-load')('lib').orders.publish(producer, record);" },
    { 'package.json': '{ "main": "publish.js" }' },
    { 'package.json': '{ "main": "./publish" }' },
  ])('may come from a file whose import is not resolved: %o', (files) => {
    expect(offerFor(GIVEN, files)).toBe(SHARED);
  });

  it("may come from a file that has the name of an anonymous function's file", () => {
    const code = GIVEN.replace('async function publish', 'default async function');

    expect(offerFor(code, { 'main.js': "require('@lib/publisher');" })).toBe('autofix');
    expect(offerFor(code, { 'main.js': "require('@lib/publish');" })).toBe(SHARED);
  });

  it.each([
    [`await publish(${NEW}, { topic: 'orders', value: 'a' });`, 'autofix'],
    [
      "import { shared } from './kafka.js'; await publish(shared, { topic: 'orders', value: 'a' });",
      RESTARTS.shared,
    ],
    [`await publish(${NEW}, { topic: 'orders', messages: globalThis.pending });`, RESTARTS.onlyIterator],
    ["import { onOrder } from './kafka.js'; onOrder(publish);", SHARED],
    ['await publish(...globalThis.job);', SHARED],
    ['module.exports = { publish };', 'autofix'],
    ['exports.publish = publish; exports.start = () => globalThis.register(exports);', SHARED],
    ["module.exports = { publish }; require('./kafka.js').register(module.exports);", SHARED],
  ])('is judged by what its file passes: %s', (call, offer) => {
    expect(offerFor(`${GIVEN}\n${call}`, { 'kafka.js': '' })).toBe(offer);
  });
});

it.each([
  'value',
  "{ topic: 'orders', messages: value }",
  "{ topic: 'orders', value: 'a', messages: value }",
])('only suggests the restart if another file may put an iterator into %s', (record) => {
  const code = `${IMPORT} const producer = ${NEW}; export async function publish(value) { ${retry('producer', record)} }`;

  expect(offerFor(code)).toBe(RESTARTS.onlyIterator);
});

describe('a record that each attempt evaluates', () => {
  const STATE = {
    'state.js':
      "export const TOPIC = 'orders'; export let current; export const set = (next) => (current = next);",
  };
  const sending = (
    record: string,
    before = '',
  ): string => `${IMPORT} import { TOPIC, current } from './state.js';
    const producer = ${NEW};
    export async function publish(order) { ${before} ${retry('producer', record)} }`;

  it.each([
    ["{ topic: TOPIC, key: `a`, value: order, headers: { source: 'shop' } }", ''],
    ['{ topic: TOPIC, value }', 'const value = JSON.stringify(order);'],
    ['record', 'const record = { topic: TOPIC, value: JSON.stringify(order) };'],
  ])('may be %s', (record, before) => {
    expect(offerFor(sending(record, before), { ...IMPORTER, ...STATE })).toBe('autofix');
  });

  it.each(['JSON.stringify(order)', 'order.next', '`${order}`', 'new Set(order)', '{ ...order }', 'current'])(
    'may change if its value is %s',
    (value) => {
      expect(offerFor(sending(`{ topic: TOPIC, value: ${value} }`), { ...IMPORTER, ...STATE })).toBe(
        RESTARTS.changing,
      );
    },
  );

  it.each([
    ['', 'autofix'],
    ['await publish({ id: 1 });', 'autofix'],
    ['const order = { id: 1 }; const sent = publish(order); await 0; order.id = 2;', RESTARTS.changing],
  ])("is judged by its file's calls if no other file has one: %s", (call, offer) => {
    const code = `${sending("{ topic: 'orders', value: JSON.stringify(order) }")} ${call}`;

    expect(offerFor(code, STATE)).toBe(offer);
  });

  it('may change if the top level assigns its variable', () => {
    const code = `${sending('{ topic: TOPIC, value }')} let value = 'a'; const first = publish(); await 0; value = 'b';`;

    expect(offerFor(code, STATE)).toBe(RESTARTS.changing);
  });

  it('may both change and hold an iterator if it has a spread', () => {
    expect(offerFor(sending("{ topic: 'orders', value: 'a', ...order }"))).toBe(
      `${RESTARTS.onlyIterator} ${RESTARTS.changing.replace(/^.*?again. /, '')}`,
    );
  });

  it.each([
    ['const value = order;', 'autofix'],
    ['const value = JSON.stringify(order);', RESTARTS.changing],
    ['const { value } = order;', RESTARTS.changing],
  ])('is judged by `%s` inside the loop', (declaration, offer) => {
    const code = `${IMPORT} const producer = ${NEW};
      export async function publish(order) {
        await producer.beginTransaction();
        for (let attempt = 1; ; attempt++) {
          ${declaration}
          try { await producer.send({ topic: 'orders', value }); break; } catch (error) {
            if (error.name !== 'TimeoutException' || attempt === 3) throw error;
          }
        }
        await producer.commitTransaction();
      }`;

    expect(offerFor(code)).toBe(offer);
  });
});

describe('code after the send in its try', () => {
  const loop = (rest: string, sent = 'await producer.send(record)'): string => `
    import { checkpoint, logger } from '@shop/platform';
    function verify() { if (globalThis.isLate) throw globalThis.timeout; }
    export async function publish(producer, record) {
      await producer.beginTransaction();
      let isSent = false;
      let retries = 0;
      while (!isSent) {
        try { ${sent}; isSent = true; ${rest} } catch (error) {
          if (error.name === 'TimeoutException' && retries < 3) retries++;
          else throw error;
        }
      }
      await producer.commitTransaction();
    }`;

  it('may log', () => {
    expect(offerFor(loop("console.log('sent', JSON.stringify(record));"), {})).toBe('autofix');
  });

  it('makes the restart a suggestion if only its name shows a logger', () => {
    expect(offerFor(loop("logger.info('sent');"), {})).toMatch(/^editor: Abort the .* look like logging/);
  });

  it.each([
    loop('checkpoint();'),
    loop('verify();'),
    loop('const offset = checkpoint.offset;'),
    loop('checkpoint.offset = 1;'),
    loop('const all = [...checkpoint];'),
    loop('new checkpoint();'),
    loop('checkpoint`sent`;'),
    loop('console.log(checkpoint());'),
    loop('if (globalThis.isLate) throw globalThis.timeout;'),
    loop('', 'checkpoint(await producer.send(record), (isSent = true))'),
  ])('withholds the restart: %#', (code) => {
    const summaries = summariesOf(code, {});

    expect(summaries).toHaveLength(1);
    expect(summaries[0]).not.toMatch(/^autofix|begin a new one/);
  });
});

describe('a suggested restart', () => {
  const code = GIVEN.replace('await producer.begin', 'producer.begin');

  it('comes before a removal', () => {
    expect(summariesOf(code, {})).toEqual([RESTARTS.delayed, EXPORTED_RESEND]);
  });

  it('is printed by check with its cause, and with the removal', async () => {
    const { out } = await invoked(['check'], project({ 'package.json': MANIFEST, 'publish.js': code }));

    expect(out.replaceAll(/\s+/g, ' ')).toContain(
      `${RESTARTS.delayed.replace('editor', 'editor fix')} ${EXPORTED_RESEND.replace('unsafe', 'unsafe fix')}`,
    );
  });
});
