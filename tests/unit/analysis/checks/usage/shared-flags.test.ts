import { describe, expect, it } from 'vitest';
import { rulesIn } from '../../../../harness/lint.ts';

const RULE = 'no-concurrent-transactions';

const CLIENTS = {
  kafkajs: {
    setUp: `import { Kafka } from 'kafkajs';
const create = () => new Kafka({ brokers: ['b'] }).producer({ transactionalId: 't' });`,
    connect: 'connect',
    transact: `const tx = await producer.transaction();
await tx.send({ topic: 't', messages: [{ value }] });
await tx.commit();`,
  },
  "the Java client's API": {
    setUp: `import { KafkaProducer } from 'acme-kafka';
const create = () => new KafkaProducer({ 'transactional.id': 't' });`,
    connect: 'initTransactions',
    transact: `await producer.beginTransaction();
await producer.send({ topic: 't', value });
await producer.commitTransaction();`,
  },
};

/** What a module declares, and how `publish` gets `producer`. CONNECT stands for the client's method. */
const FIRST_USES = {
  'a test of the variable': [
    'let producer;',
    'if (!producer) { producer = create(); await producer.CONNECT(); }',
  ],
  '`??=`': ['let producer;', 'producer ??= await connected();'],
  'a cached promise': ['let ready;', 'const producer = await (ready ??= connected());'],
  'a cached connect': ['const producer = create(); let ready;', 'ready ||= producer.CONNECT(); await ready;'],
  'a cached promise that a failure clears': [
    'let ready;',
    'ready ??= connected().catch((error) => { ready = undefined; throw error; }); const producer = await ready;',
  ],
  'a flag': [
    'const producer = create(); let isConnected = false;',
    'if (!isConnected) { await producer.CONNECT(); isConnected = true; }',
  ],
  'a flag with an early return': [
    `const producer = create(); const state = { isConnected: false };
async function connectOnce() { if (state.isConnected) return; await producer.CONNECT(); state.isConnected = true; }`,
    'await connectOnce();',
  ],
  'a flag behind a test for a shutdown': [
    `const producer = create(); let isConnected = false; let isClosing = false;
process.on('SIGTERM', () => { isClosing = true; });`,
    'if (isClosing) return; if (!isConnected) { await producer.CONNECT(); isConnected = true; }',
  ],
  'a promise that clears itself': [
    'let producer; let connecting;',
    `if (!producer) {
  connecting ??= connected().finally(() => { connecting = undefined; });
  producer = await connecting;
}`,
  ],
} satisfies Record<string, [string, string]>;

const ROUTE = "app.post('/', (request) => publish(request.body));";

/** Code that lets one call of `publish` through at a time. */
const LOCKS = {
  'a busy flag': `let isBusy = false;
app.post('/', async (request) => {
  if (isBusy) return;
  isBusy = true;
  try { await publish(request.body); } finally { isBusy = false; }
});`,
  'a one-time flag': `let hasStarted = false;
app.post('/', async (request) => {
  if (hasStarted) return;
  hasStarted = true;
  await publish(request.body);
});`,
  'a one-time flag on the application': `app.post('/', async (request) => {
  if (app.locals.hasStarted) return;
  app.locals.hasStarted = true;
  await publish(request.body);
});`,
  'a one-time flag in a helper': `let hasStarted = false;
function claim() { if (hasStarted) return false; hasStarted = true; return true; }
app.post('/', async (request) => { if (claim()) await publish(request.body); });`,
  'a one-time promise': `let run;
app.post('/', (request) => (run ??= publish(request.body)));`,
  'a promise queue': `let tail = Promise.resolve();
app.post('/', (request) => {
  const result = tail.then(() => publish(request.body));
  tail = result.catch(() => {});
  return result;
});`,
  'a one-time flag in middleware': `let hasStarted = false;
app.use((request, response, next) => {
  if (hasStarted) return response.sendStatus(409);
  hasStarted = true;
  next();
});
${ROUTE}`,
  'a promise queue in middleware': `let tail = Promise.resolve();
app.use((context, next) => (tail = tail.then(next, next)));
${ROUTE}`,
};

describe.each(Object.entries(CLIENTS))('with %s', (_client, { setUp, connect, transact }) => {
  const overlapsIn = ([declarations, firstUse]: [string, string], routes: string) =>
    rulesIn(
      `import express from 'express';
${setUp}
const app = express();
async function connected() { const created = create(); await created.CONNECT(); return created; }
${declarations}
async function publish(value) {
  try {
    ${firstUse}
    ${transact}
  } catch { process.exit(1); }
}
${routes}`.replaceAll('CONNECT', connect),
    ).filter((rule) => rule === RULE);

  describe.each(Object.entries(FIRST_USES))('a set-up on first use by %s', (_name, firstUse) => {
    it('is no lock', () => {
      expect(overlapsIn(firstUse, ROUTE)).toEqual([RULE]);
    });

    it('does not hide a lock', () => {
      const reported = Object.entries(LOCKS).filter(([, routes]) => overlapsIn(firstUse, routes).length > 0);

      expect(reported.map(([name]) => name)).toEqual([]);
    });
  });

  it('takes no middleware for a lock that only connects on first use', () => {
    const routes = `app.use(async (request, response, next) => {
  if (!isConnected) { await producer.CONNECT(); isConnected = true; }
  next();
});
${ROUTE}`;

    expect(overlapsIn(['const producer = create(); let isConnected = false;', ''], routes)).toEqual([RULE]);
  });

  it('takes neither a count nor a time for a release', () => {
    const routes = `let count = 0; let last = 0;
app.post('/', async (request) => { await publish(request.body); count++; last = Date.now(); });`;

    expect(overlapsIn(FIRST_USES['a flag'], routes)).toEqual([RULE]);
  });
});

it("takes a cached wait for node-rdkafka's 'ready' event for no lock", () => {
  const program = `import express from 'express';
import kafka from 'node-rdkafka';
import { promisify } from 'node:util';
const producer = new kafka.Producer({ 'transactional.id': 't' });
let ready;
const connect = () => new Promise((resolve, reject) => {
  producer.once('ready', () => producer.initTransactions((error) => (error ? reject(error) : resolve())));
  producer.connect();
});
express().post('/', async (request) => {
  try {
    await (ready ??= connect());
    await promisify(producer.beginTransaction.bind(producer))();
    producer.produce('t', null, request.body);
    await promisify(producer.commitTransaction.bind(producer))();
  } catch { process.exit(1); }
});`;

  expect(rulesIn(program)).toEqual([RULE]);
});

it("takes the wait for a consumer's poll for no lock", () => {
  const program = `import { KafkaProducer } from 'acme-kafka';
const producer = new KafkaProducer({ 'transactional.id': 't' });
async function publish(value) {
  try {
    ${CLIENTS["the Java client's API"].transact}
  } catch { process.exit(1); }
}
async function relay(consumer) { while (true) await publish(await consumer.poll(1000)); }
export const run = (consumer) => Promise.all([relay(consumer), publish('started')]);`;

  expect(rulesIn(program)).toContain(RULE);
});
