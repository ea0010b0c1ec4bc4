/* A producer with the Java client's API is followed from its creation, however that is written. */
import { describe, expect, it } from 'vitest';
import { TestProject } from '../../../../harness/linted-project.ts';

const MANIFEST = JSON.stringify({ dependencies: { '@shop/bus': '^1.0.0', express: '^5.0.0' } });
const SETTINGS = "{ 'transactional.id': 'orders-0' }";

const OWN_CLASS = `import { driver } from '@shop/bus';
class OrderProducer {
  async initTransactions() { await driver.call('init'); }
  async beginTransaction() { await driver.call('begin'); }
  async send(record) { await driver.call('send', record); }
  async commitTransaction() { await driver.call('commit'); }
  async abortTransaction() { await driver.call('abort'); }
  async close() { await driver.call('close'); }
  async connect() { await driver.call('connect'); }
}`;

/** The imports, and the expression that creates a producer. */
const CREATIONS = [
  ['a class', "import { KafkaProducer } from '@shop/bus';", `new KafkaProducer(${SETTINGS})`],
  ['a factory', "import { createProducer } from '@shop/bus';", `createProducer(${SETTINGS})`],
  ['an awaited factory', "import { kafka } from '@shop/bus';", `await kafka.producer(${SETTINGS})`],
  ["the project's own class", OWN_CLASS, `new OrderProducer(${SETTINGS})`],
];

const TRANSACTION = `await producer.beginTransaction();
    await producer.send({ topic: 'orders', value: 'x' });
    await producer.commitTransaction();`;

const rulesIn = (files: Record<string, string>, file = 'main.js'): string[] =>
  new TestProject({ 'package.json': MANIFEST, ...files }).lint(file);

describe.each(CREATIONS)('a producer from %s', (_name, imports, creation) => {
  const timer = (handler: string, before = ''): string => `${imports}
let producer = ${creation};
await producer.initTransactions();
let isBusy = false;
setInterval(async () => {
  if (isBusy) return;
  isBusy = true;
  try {
    ${before}
    ${TRANSACTION}
  } catch (error) {
    console.error(error);
    ${handler}
  } finally {
    isBusy = false;
  }
}, 1000);`;
  const replace = `await producer.close(); producer = ${creation};`;
  const messagesAfter = (handler: string): string[] =>
    new TestProject({ 'package.json': MANIFEST, 'main.js': timer(handler) })
      .messages('main.js')
      .map(({ message }) => message);

  it('is reported if a timer closes it and goes on', () => {
    expect(messagesAfter('await producer.close();')).toEqual([expect.stringContaining('closed')]);
  });

  it('is reported if its replacement is not initialised', () => {
    expect(messagesAfter(replace)).toEqual([
      expect.stringMatching(
        /gets a new producer that was never initialised\. Wait for `initTransactions\(\)` on each new producer before its first transaction\.$/,
      ),
    ]);
  });

  it('is reported if the handler only creates another one, for dead letters', () => {
    const code = timer(`const deadLetters = ${creation}; await deadLetters.initTransactions();`);

    expect(rulesIn({ 'main.js': code })).toEqual(['require-application-recoverable-path']);
  });

  it.each([
    ['is replaced and initialised', `${replace} await producer.initTransactions();`, ''],
    ["is replaced, and set up by a wrapper's method", `${replace} await producer.connect();`, ''],
    [
      "is closed, and opened again by a wrapper's method",
      'await producer.close();',
      'await producer.connect();',
    ],
    ['is closed and initialised again', 'await producer.close(); await producer.initTransactions();', ''],
  ])('is accepted if it %s', (_situation, handler, before) => {
    expect(rulesIn({ 'main.js': timer(handler, before) })).toEqual([]);
  });

  it('needs no init after a replacement if the first one had none', () => {
    const code = timer(replace).replace('await producer.initTransactions();', '');

    expect(rulesIn({ 'main.js': code })).toEqual([]);
  });

  it('is new in each iteration that creates it', () => {
    const loop = (before: string, inside: string): string => `${imports}
      ${before}
      for (;;) {
        ${inside}
        try { ${TRANSACTION} } catch (error) { console.error(error); } finally { await producer.close(); }
      }`;
    const setUp = `const producer = ${creation}; await producer.initTransactions();`;

    expect(rulesIn({ 'main.js': loop('', setUp) })).toEqual([]);
    expect(rulesIn({ 'main.js': loop(setUp, '') })).toContain('no-defunct-producer-reuse');
  });

  describe('in another file', () => {
    const client = `${imports}
      export const producer = ${creation};
      await producer.initTransactions();
      export async function current() { return producer; }`;
    const route = (names: string, before: string, handler: string): string => `import express from 'express';
      import { ${names} } from './client.js';
      express().post('/orders', async (request, response) => {
        ${before}
        try { ${TRANSACTION} } catch (error) { ${handler} }
        response.end();
      });`;

    it.each([
      ['an export', 'producer', ''],
      ['an async getter', 'current', 'const producer = await current();'],
    ])('is followed through %s', (_way, names, before) => {
      const rulesAfter = (handler: string): string[] =>
        rulesIn({ 'client.js': client, 'main.js': route(names, before, handler) });

      expect(rulesAfter('process.exit(1);')).toEqual(['no-concurrent-transactions']);
      expect(rulesAfter('console.error(error);')).toContain('require-application-recoverable-path');
    });
  });
});

it('does not take the sends of a plain producer from the same line for transactional', () => {
  const code = `import { KafkaProducer } from '@shop/bus';
    const create = (settings) => new KafkaProducer(settings);
    const producer = create(${SETTINGS});
    const audit = create({});
    export async function place() { ${TRANSACTION} }
    export async function note(record) {
      try { await audit.send(record); } catch { await audit.send(record); }
    }`;

  expect(rulesIn({ 'main.js': code })).toEqual([]);
});

it('reports requests that each create a producer with the same id', () => {
  const route = (id: string): string => `import express from 'express';
    import { KafkaProducer } from '@shop/bus';
    express().post('/orders', async (request) => {
      const producer = new KafkaProducer({ 'transactional.id': ${id} });
      try { await producer.initTransactions(); ${TRANSACTION} } finally { await producer.close(); }
    });`;

  expect(rulesIn({ 'main.js': route("'orders'") })).toEqual(['no-concurrent-transactions']);
  expect(rulesIn({ 'main.js': route('request.params.id') })).toEqual([]);
});

it.each([
  ['a listener exits', "producer.on('close', () => process.exit(1));", 'true', []],
  ['the loop tests it', '', '!producer.isClosed', []],
  [
    'nothing notices',
    "producer.on('close', () => console.log('closed'));",
    'true',
    ['no-defunct-producer-reuse'],
  ],
])('judges a loop that closes its producer if %s', (_name, listener, test, rules) => {
  const loop = `${listener}
    while (${test}) {
      try { ${TRANSACTION} } catch (error) { console.error(error); await producer.close(); }
    }`;
  const created = `import { KafkaProducer } from '@shop/bus'; const producer = new KafkaProducer(${SETTINGS}); ${loop}`;

  expect(rulesIn({ 'main.js': created })).toEqual(rules);
  expect(rulesIn({ 'main.js': `export async function run(producer) { ${loop} }` })).toEqual(rules);
});

it("reports a replacement without its init with node-rdkafka's client", () => {
  const code = (init: string): string => `import { promisify } from 'node:util';
    import Kafka from 'node-rdkafka';
    const call = (producer, method, ...args) => promisify(producer[method]).call(producer, ...args);
    const create = () => new Kafka.Producer({ 'transactional.id': 'orders-0' });
    let producer = create();
    await call(producer, 'connect', {});
    await call(producer, 'initTransactions', 5000);
    for (;;) {
      try {
        await call(producer, 'beginTransaction');
        producer.produce('orders', null, Buffer.from('x'));
        await call(producer, 'commitTransaction', 5000);
      } catch (error) {
        console.error(error);
        producer.disconnect();
        producer = create();
        await call(producer, 'connect', {});
        ${init}
      }
    }`;

  expect(rulesIn({ 'main.js': code('') })).toContain('no-defunct-producer-reuse');
  expect(rulesIn({ 'main.js': code("await call(producer, 'initTransactions', 5000);") })).not.toContain(
    'no-defunct-producer-reuse',
  );
});

it("does not judge the calls of a creation that is only assumed to have the Java client's API", () => {
  const project = new TestProject({
    'client.mjs': `import { createRequire } from 'node:module';
      export const rdkafka = createRequire(import.meta.url)('node-rdkafka');
      export const call = (target, method, ...args) =>
        new Promise((resolve, reject) => target[method](...args, (error) => (error ? reject(error) : resolve())));`,
    'main.mjs': `import { call, rdkafka } from './client.mjs';
      export async function open() {
        const producer = new rdkafka.Producer({ 'transactional.id': 'alarms' });
        await call(producer, 'connect', {});
        await call(producer, 'initTransactions', 10000);
        return producer;
      }
      export function publish(producer, alarm) {
        producer.beginTransaction((error) => {
          if (error) process.exit(1);
          producer.produce('alarms', null, alarm);
          producer.commitTransaction((commitError) => commitError && process.exit(1));
        });
      }`,
  });

  expect(project.lint('main.mjs')).toEqual([]);
});
