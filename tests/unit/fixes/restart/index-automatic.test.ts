// "Restart the transaction" is an autofix only if nothing calls its function.

import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { invoked } from '../../../harness/invoked.ts';
import { project } from '../../../harness/temporary-project.ts';
import { SEND_ONCE, offersOf, EDITOR_RESTART, UNSAFE_RESTART } from '../../../harness/offered.ts';

type Files = Readonly<Record<string, string>>;

const MANIFEST = '{ "private": true, "dependencies": { "java-kafka": "1.0.0" } }';
const NO_DEPENDENCIES = { 'package.json': '{ "private": true }' };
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
    ['getProducer()', ''],
    ['create()', "import { getProducer as create } from 'java-kafka';"],
    ['new KafkaProducer({ inner })', "import { inner } from './kafka.js';"],
    ['new KafkaProducer({ onReady(self) { globalThis.shared = self; } })', ''],
    ['kafka.producer()', 'export const kafka = new Kafka();'],
    ["new KafkaProducer({ 'interceptor.classes': [Audit] })", "import { Audit } from './kafka.js';"],
    [
      'new KafkaProducer(settings)',
      'const settings = {}; settings.onReady = (self) => (globalThis.shared = self);',
    ],
  ])('gets an unsafe fix if another file imports the function: %s', (value, head) => {
    expect(offerFor(created(value, head), { ...IMPORTER, 'kafka.js': '' })).toBe(UNSAFE_RESTART);
  });

  it.each([
    ["the project's factory", 'create()', "import { create } from './kafka.js';"],
    ["the project's class", 'new Bus()', "import { Bus } from './kafka.js';"],
    ["a bundler's alias", 'new Bus()', "import { Bus } from '@app/kafka';"],
    ['a factory of this file', 'create()', `const create = () => (globalThis.shared = ${NEW});`],
    ['a global', 'new Producer()', ''],
    ['a cache', `(globalThis.shared ??= ${NEW})`, ''],
  ])('may be shared if it comes from %s', (_name, value, head) => {
    expect(offerFor(created(value, head), { ...IMPORTER, 'kafka.js': '' })).toBe(EDITOR_RESTART);
  });

  it.each([
    'export const createProducer = () => new KafkaProducer();',
    'exports.createProducer = () => { const made = new KafkaProducer(); return made; };',
    'let one; export function createProducer() { return (one ??= new KafkaProducer()); }',
    "export { createProducer } from './pool.js';",
    'const one = new KafkaProducer(); export const createProducer = () => one;',
  ])("gets an unsafe fix whatever the installed factory's code: %s", (factory) => {
    const installed = {
      'node_modules/java-kafka/package.json': '{}',
      'node_modules/java-kafka/index.js': factory,
    };

    expect(offerFor(created('createProducer()'), { ...IMPORTER, ...installed })).toBe(UNSAFE_RESTART);
  });

  it.each([
    ["import { getProducer } from 'java-kafka'; await getProducer().send(record);", ''],
    ["new (require('java-kafka/pool').Producer)().abortTransaction();", ''],
    ["export { shared } from 'java-kafka';", "import { shared } from './a.js'; shared.send(record);"],
    ["import { state } from 'java-kafka'; state.failNext('send'); console.log(state.sent);", ''],
    ['', 'export const route = (request, response) => response.send();'],
  ])('gets an unsafe fix whatever other files do with its package: %s %s', (a, b) => {
    expect(offerFor(KEPT, { ...IMPORTER, 'a.js': a, 'b.js': b })).toBe(UNSAFE_RESTART);
  });

  it("may be shared if its package is the project's own", () => {
    const files = {
      'package.json': '{ "private": true, "dependencies": { "java-kafka": "file:./bus" } }',
      'bus/package.json': '{ "name": "java-kafka" }',
      'bus/index.js': "export * from '@acme/kafka';",
    };

    expect(offerFor(KEPT, { ...IMPORTER, ...files })).toBe(EDITOR_RESTART);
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
    expect(offerFor(`${KEPT}\n${escape}`)).toBe(EDITOR_RESTART);
  });

  it('is restarted automatically in an unused function, unless a framework may call that', () => {
    expect(offerFor(KEPT.replace('export ', ''), {})).toBe('autofix');
    expect(offerFor(KEPT.replace('publish', 'POST'), {})).toBe(UNSAFE_RESTART);
  });

  it('may be shared if it is declared as an export', () => {
    expect(offerFor(KEPT.replace('const producer', 'export const producer'))).toBe(EDITOR_RESTART);
  });

  it.each([
    ['this.#producer', `#producer = ${NEW};`, UNSAFE_RESTART],
    ['this.#producer', `#producer; constructor() { this.#producer = ${NEW}; }`, UNSAFE_RESTART],
    ['this.#producer', '#producer; constructor(given) { this.#producer = given; }', EDITOR_RESTART],
    [
      'this.#producer',
      `#producer; constructor() { globalThis.shared = this.#producer = ${NEW}; }`,
      EDITOR_RESTART,
    ],
    ['this.#producer', `#producer = ${NEW}; get client() { return this.#producer; }`, EDITOR_RESTART],
    ['this.producer', `producer = ${NEW};`, EDITOR_RESTART],
    ['this.producer', `private readonly producer = ${NEW};`, UNSAFE_RESTART],
    ['this.producer', 'constructor(private producer) {}', EDITOR_RESTART],
  ])('is kept only by a private field: %s with `%s`', (field, members, offer) => {
    expect(
      offerFor(`${IMPORT} export class Bus { ${members} async publish(value) { ${retry(field)} } }`),
    ).toBe(offer);
  });

  it('may be passed to a function that is not exported', () => {
    const code = `${IMPORT} const orders = ${NEW};
      async function write(producer, record) { ${retry('producer', 'record')} }
      export const publish = (value) => write(orders, { topic: 'orders', value });`;

    expect(offerFor(code)).toBe(UNSAFE_RESTART);
    expect(offerFor(`${code} export { write };`)).toBe(EDITOR_RESTART);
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
    'await producer.abortTransaction();',
    COMMIT,
    `${BEGIN} ${COMMIT} await ${SEND};`,
    `${BEGIN} try { ${COMMIT} } finally { console.log('done'); } await ${SEND};`,
    `${BEGIN} setTimeout(() => ${SEND}, 1000); ${COMMIT}`,
    `producer.beginTransaction(); await ${SEND}; ${COMMIT}`,
  ])('leave an unsafe fix: `%s`', (body) => {
    expect(offerFor(audit(body))).toBe(UNSAFE_RESTART);
  });

  it.each(['', 'export { tryAbort };', 'export const rollBack = () => tryAbort();'])(
    'leave an unsafe fix if they are in a helper: %s',
    (rest) => {
      const code = `${audit(`${BEGIN} await tryAbort();`)}
        async function tryAbort() { await producer.abortTransaction().catch(() => producer.close()); }`;

      expect(offerFor(`${code} ${rest}`)).toBe(UNSAFE_RESTART);
    },
  );
});

describe('a producer that is a parameter', () => {
  it('is restarted automatically if no other file may load this one', () => {
    expect(offerFor(GIVEN, NO_DEPENDENCIES)).toBe('autofix');
    expect(offerFor(GIVEN.replace('function publish', 'function send'), NO_DEPENDENCIES)).toBe('autofix');
    expect(offerFor(GIVEN, IMPORTER)).toBe(EDITOR_RESTART);
    expect(offerFor(GIVEN, { 'load.js': 'await import(process.argv[2]);' })).toBe(EDITOR_RESTART);
    expect(offerFor(GIVEN, { 'package.json': '{ "exports": "./publish.js" }' })).toBe(EDITOR_RESTART);
  });

  it.each<Files>([
    { 'main.js': "const { publish } = require('@lib/publish');" },
    { 'main.js': "require('auto-load')('lib').orders.publish(producer, record);" },
  ])('may come from a file whose import is not resolved: %o', (files) => {
    expect(offerFor(GIVEN, files)).toBe(EDITOR_RESTART);
  });

  it.each([
    "const { audit, publish: send } = require('@lib/orders');",
    "const publish = require('@lib/orders'); publish(producer, record);",
    'export function start({ publish }) { publish(producer, record); }',
    'async function publish() {} await publish();',
    // Nuxt imports the function by itself, and a container loads its file by a pattern.
    'export default defineEventHandler(() => publish(producer, record));',
    "const { orders } = await loadModules('*.js'); await orders.publish(producer, record);",
  ])("may come from a file that has only the function's name: %s", (main) => {
    expect(offerFor(GIVEN, { ...NO_DEPENDENCIES, 'main.js': main })).toBe(UNSAFE_RESTART);
  });

  it.each([
    'export default publish;',
    'export { publish as write };',
    'module.exports = { write: publish };',
  ])('may come from any other file after `%s`', (line) => {
    const code = `${GIVEN.replace('export ', '')} ${line}`;

    expect(offerFor(code, { ...NO_DEPENDENCIES, 'eslint.config.mjs': '' })).toBe('autofix');
    expect(offerFor(code, { ...NO_DEPENDENCIES, 'main.js': '' })).toBe(UNSAFE_RESTART);
  });

  it.each<Files>([
    { 'jobs.js': "await container.resolve('orders')[job.name](producer, job.data);" },
    { 'e2e/load.test.js': "import { publish } from '../publish.js';" },
    { '.gitignore': 'scratch.js', 'scratch.js': "import { publish } from './publish.js';" },
  ])('may come from a file that neither imports nor names it, or that is not searched: %o', (files) => {
    expect(offerFor(GIVEN, { ...NO_DEPENDENCIES, ...files })).toBe(UNSAFE_RESTART);
  });

  it.each([
    [{ dependencies: { 'java-kafka': '1.0.0', 'job-runtime': '1.0.0' } }, UNSAFE_RESTART],
    [{ dependencies: { 'job-runtime': '1.0.0' } }, UNSAFE_RESTART],
    [{ dependencies: { eslint: '9.0.0', 'eslint-plugin-kafka-transactions': '1.5.0' } }, 'autofix'],
    [{ devDependencies: { prettier: '3.0.0' } }, 'autofix'],
  ])('may come from a run-time dependency that loads the file: %o', (manifest, offer) => {
    expect(offerFor(GIVEN, { 'package.json': JSON.stringify(manifest) })).toBe(offer);
  });

  it('knownMiss: is not looked for in a file that is named like a configuration', () => {
    const tasks = 'export default { run: (context) => context.publish(context.producer, {}) };';

    expect(offerFor(GIVEN, { ...NO_DEPENDENCIES, 'tasks.config.js': tasks })).toBe('autofix');
  });

  it("may come from a container if it is the constructor's", () => {
    const code = `export class Orders {
      #producer;
      constructor(producer) { this.#producer = producer; }
      async publish(value) { ${retry('this.#producer')} }
    }`;

    expect(offerFor(code, {})).toBe(EDITOR_RESTART);
  });

  it('may come from its own file through an import', () => {
    expect(
      offerFor(`import * as commands from './publish.js'; ${GIVEN} run(commands);`, NO_DEPENDENCIES),
    ).toBe(UNSAFE_RESTART);
  });

  it.each<[Files, string]>([
    [{ 'package.json': '{ "main": "index.js" }' }, 'autofix'],
    [{ 'package.json': '{ "main": "publish.js" }' }, UNSAFE_RESTART],
    [{ 'package.json': '{ "main": "./publish" }' }, UNSAFE_RESTART],
    [{ 'package.json': '{}', 'index.js': '' }, UNSAFE_RESTART],
    [{ 'package.json': '{ "main": "dist/api.js" }', 'src/api.ts': '' }, UNSAFE_RESTART],
    [{ 'index.js': '' }, UNSAFE_RESTART],
    [
      { 'package.json': '{ "private": true, "exports": { "./a": { "import": "./publish.js" } } }' },
      UNSAFE_RESTART,
    ],
    [{ 'package.json': '{ "private": true, "exports": { "./*": "./*.js" } }' }, UNSAFE_RESTART],
    [{ 'main.js': "new Worker('publish.js');" }, UNSAFE_RESTART],
  ])('may come through an entry file, or a file that names this one: %o', (files, offer) => {
    expect(offerFor(GIVEN, { ...NO_DEPENDENCIES, ...files })).toBe(offer);
  });

  it("may come from a file that has the name of an anonymous function's file", () => {
    const code = GIVEN.replace('async function publish', 'default async function');

    expect(offerFor(code, { 'main.js': "require('@lib/publisher');" })).toBe(UNSAFE_RESTART);
    expect(offerFor(code, { 'main.js': "require('@lib/publish');" })).toBe(EDITOR_RESTART);
  });

  it.each([
    [`await publish(${NEW}, { topic: 'orders', value: 'a' });`, UNSAFE_RESTART],
    [
      "import { shared } from './kafka.js'; await publish(shared, { topic: 'orders', value: 'a' });",
      EDITOR_RESTART,
    ],
    [`await publish(${NEW}, { topic: 'orders', messages: globalThis.pending });`, UNSAFE_RESTART],
    ["import { onOrder } from './kafka.js'; onOrder(publish);", EDITOR_RESTART],
    ['await publish(...globalThis.job);', EDITOR_RESTART],
    ['module.exports = { publish };', UNSAFE_RESTART],
    ['exports.publish = publish; exports.start = () => globalThis.register(exports);', EDITOR_RESTART],
    ["module.exports = { publish }; require('./kafka.js').register(module.exports);", EDITOR_RESTART],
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

  expect(offerFor(code)).toBe(UNSAFE_RESTART);
});

describe('a program of one file', () => {
  const script = (calls: string, head = `const producer = ${NEW};`, body = retry()): string =>
    `${IMPORT} ${head} await producer.initTransactions();
    async function publish(value) { ${body} }
    ${calls}`;
  const CALL = "await publish('a');";

  it.each([
    CALL,
    `${CALL} await publish(\`order-\${process.argv[2]}\`); await producer.close();`,
    `async function main() { try { ${CALL} } finally { await producer.close(); } } await main();`,
    `await (async () => { ${CALL} })();`,
  ])('gets an unsafe fix with `%s`', (calls) => {
    expect(offerFor(script(calls))).toBe(UNSAFE_RESTART);
  });

  it('gets an unsafe fix at its top level, and in a `.catch()`', () => {
    const send = "producer.send({ topic: 'orders', value })";
    const chained = `await producer.beginTransaction();
      await ${send}.catch((error) => { if (error.name !== 'TimeoutException') throw error; return ${send}; });
      await producer.commitTransaction();`;

    expect(offerFor(`${IMPORT} const producer = ${NEW}; const value = 'a'; ${retry()}`)).toBe(UNSAFE_RESTART);
    expect(offerFor(script(CALL, undefined, chained))).toBe(UNSAFE_RESTART);
  });

  it.each([
    "publish('a');",
    "const sent = publish('a'); await sent;",
    "await Promise.race([publish('a'), new Promise((resolve) => setTimeout(resolve, 50))]);",
    `process.on('warning', async () => { await publish('alert'); }); ${CALL}`,
    `async function main() { ${CALL} } main();`,
    `async function* steps() { ${CALL} } (await steps()).next();`,
    `const main = async function again() { setTimeout(again, 5); ${CALL} }; await main();`,
    `setTimeout(() => producer.abortTransaction(), 50); ${CALL}`,
    `process.on('SIGTERM', () => producer.close()); ${CALL}`,
  ])('gets an unsafe fix with `%s`', (calls) => {
    expect(offerFor(script(calls))).toBe(UNSAFE_RESTART);
  });

  it('gets an unsafe fix if another file can call one of its functions', () => {
    const code = script(`export async function stop() { await producer.close(); } ${CALL} await stop();`);

    expect(offerFor(code, {})).toBe(UNSAFE_RESTART);
    expect(offerFor(code, { 'package.json': MANIFEST.replace('{', '{ "main": "publish.js",') })).toBe(
      UNSAFE_RESTART,
    );
  });

  it.each([
    'const producer = getProducer();',
    'const producer = await createProducer({});',
    "import { inner } from './kafka.js'; const producer = new KafkaProducer({ inner });",
    'const producer = new KafkaProducer({ onReady(self) { globalThis.shared = self; } });',
    "import { Audit } from './kafka.js'; const producer = new KafkaProducer({ 'interceptor.classes': [Audit] });",
    'const settings = {}; settings.onReady = console.log; const producer = new KafkaProducer(settings);',
  ])('gets an unsafe fix after `%s`', (head) => {
    expect(offerFor(script(CALL, head), { 'kafka.js': '' })).toBe(UNSAFE_RESTART);
  });

  it('gets an unsafe fix if it has another begin', () => {
    const code = script(`${CALL} await producer.beginTransaction(); await producer.commitTransaction();`);

    expect(offerFor(code)).toBe(UNSAFE_RESTART);
  });

  it.each([
    `${IMPORT} const producer = ${NEW}; const value = { id: 1 };
      try { ${retry()} } catch (error) { await producer.close(); throw error; }`,
    `${IMPORT} async function publish(producer, record) { ${retry('producer', 'record')} }
      export async function save(record) { await publish(${NEW}, record); }`,
  ])('is restarted, and does not lose its retry, with the setting `unsafeFixes`: %#', (code) => {
    const cwd = project({ 'package.json': MANIFEST, 'publish.js': code });
    const [fix] = offersOf(code, path.join(cwd, 'publish.js'), /send-retry/, cwd, { unsafeFixes: true });

    expect(fix?.output).toContain('abortTransaction()');
  });
});

describe('a record that each attempt evaluates', () => {
  const STATE = {
    'state.js':
      "export const TOPIC = 'orders'; export let current; export const set = (next) => (current = next);",
  };
  const CALL = 'const order = { id: 1 }; await publish(order);';
  const sending = (record: string, before = '', call = CALL): string =>
    `${IMPORT} import { current } from './state.js';
    const TOPIC = 'orders';
    const producer = ${NEW};
    export async function publish(order) { ${before} ${retry('producer', record)} }
    ${call}`;

  it.each([
    ["{ topic: TOPIC, key: `a`, value: order, headers: { source: 'shop' } }", '', "await publish('a');"],
    ['{ topic: TOPIC, value }', 'const value = JSON.stringify(order);', CALL],
    ['record', 'const record = { topic: TOPIC, value: JSON.stringify(order) };', CALL],
    ['order', '', "await publish({ topic: TOPIC, value: 'a' });"],
  ])('may be %s', (record, before, call) => {
    expect(offerFor(sending(record, before, call), STATE)).toBe(UNSAFE_RESTART);
    expect(offerFor(sending(record, before, call), { ...IMPORTER, ...STATE })).toBe(UNSAFE_RESTART);
  });

  it.each([
    'order',
    'JSON.stringify(order)',
    'order.next',
    '`${order}`',
    'new Set(order)',
    '{ ...order }',
    'current',
  ])('may change if its value is %s', (value) => {
    expect(offerFor(sending(`{ topic: TOPIC, value: ${value} }`), STATE)).toBe(UNSAFE_RESTART);
  });

  it.each([
    ['', UNSAFE_RESTART],
    ['await publish({ id: 1 });', UNSAFE_RESTART],
    ['const order = { id: 1 }; const sent = publish(order); await 0; order.id = 2;', UNSAFE_RESTART],
  ])("is judged by its file's calls if no other file has one: %s", (call, offer) => {
    const code = sending("{ topic: 'orders', value: JSON.stringify(order) }", '', call);

    expect(offerFor(code, STATE)).toBe(offer);
  });

  it.each([
    ['{ topic: TOPIC, value }', '', "let value = 'a'; value += 'b'; await publish();"],
    ["{ topic: 'orders', value: 'a', ...order }", '', CALL],
    ['{ topic: TOPIC, value }', "const value = Buffer.from('a');", CALL],
    [
      'order',
      '',
      "const record = { topic: TOPIC, value: 'a' }; globalThis.last = record; await publish(record);",
    ],
  ])('may change if it is %s after `%s` with `%s`', (record, before, call) => {
    expect(offerFor(sending(record, before, call), STATE)).toBe(UNSAFE_RESTART);
  });

  it.each([
    ['const value = order;', "'a'", UNSAFE_RESTART],
    ['const value = JSON.stringify(order);', 'globalThis.order', UNSAFE_RESTART],
    ['const { value } = order;', 'globalThis.order', UNSAFE_RESTART],
  ])('is judged by `%s` inside the loop', (declaration, argument, offer) => {
    const code = `${IMPORT} const producer = ${NEW};
      async function publish(order) {
        await producer.beginTransaction();
        for (let attempt = 1; ; attempt++) {
          ${declaration}
          try { await producer.send({ topic: 'orders', value }); break; } catch (error) {
            if (error.name !== 'TimeoutException' || attempt === 3) throw error;
          }
        }
        await producer.commitTransaction();
      }
      await publish(${argument});`;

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
    expect(offerFor(loop("console.log('sent', JSON.stringify(record));"), NO_DEPENDENCIES)).toBe('autofix');
  });

  it('makes the restart a suggestion if only its name shows a logger', () => {
    expect(offerFor(loop("logger.info('sent');"), {})).toBe(EDITOR_RESTART);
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
    expect(summariesOf(code, {})).toEqual([EDITOR_RESTART, SEND_ONCE]);
  });

  it('is printed by check, before the removal', async () => {
    const { out } = await invoked(['check'], project({ 'package.json': MANIFEST, 'publish.js': code }));

    expect(out).toMatch(
      /editor fix: Abort the transaction and begin[^]*editor fix: Remove the retry, and send once/,
    );
  });
});
