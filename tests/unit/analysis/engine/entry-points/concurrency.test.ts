import { describe, expect, it } from 'vitest';
import { lint, rulesIn } from '../../../../harness/lint.ts';
import { TestProject } from '../../../../harness/linted-project.ts';
import { KAFKAJS, transaction } from '../../../../harness/twins.ts';

const RULE = 'no-concurrent-transactions';

const PUBLISHER = `${KAFKAJS}
const producer = make();
await producer.connect();
export async function publish(messages) {
  try { ${transaction()} } catch { process.exit(1); }
}`;

const messagesOn = (code: string) =>
  lint(`${PUBLISHER}\n${code}`, 'program.ts').map(({ message }) => message);

const QUEUE =
  'share this producer, which allows one open transaction at a time. Run the transactions one at a time, through one queue that all callers of this producer share. A failed call must not stop the queue.';
const JOBS = `Concurrent jobs ${QUEUE}`;
const REQUESTS = `Concurrent requests ${QUEUE}`;

const CHANNEL = `import amqp from 'amqplib';
const channel = await (await amqp.connect('amqp://broker')).createChannel();`;
const CONSUME =
  "await channel.consume('q', async (message) => { await publish(message); channel.ack(message); });";

/** A worker of each queue, in which LIMIT stands for its concurrency. */
const WORKERS = [
  [
    'BullMQ with a listener that exits',
    `import { Worker } from 'bullmq';
new Worker('q', publish, { concurrency: LIMIT }).on('failed', () => process.exit(1));`,
  ],
  ['Bull', "import Queue from 'bull'; new Queue('q').process(LIMIT, publish);"],
  [
    'BullMQ under NestJS',
    `import { Processor, WorkerHost } from '@nestjs/bullmq';
@Processor('q', { concurrency: LIMIT })
export class Orders extends WorkerHost { async process(job) { await publish(job.data); } }`,
  ],
  [
    'Bull under NestJS',
    `import { Process, Processor } from '@nestjs/bull';
@Processor('q')
export class Orders { @Process({ name: 'n', concurrency: LIMIT }) async run(job) { await publish(job.data); } }`,
  ],
  [
    'pg-boss',
    "import { PgBoss } from 'pg-boss'; await new PgBoss('db').work('q', { localConcurrency: LIMIT }, publish);",
  ],
  [
    'sqs-consumer',
    "import { Consumer } from 'sqs-consumer'; Consumer.create({ batchSize: LIMIT, handleMessage: publish }).start();",
  ],
] as const;

describe.each(WORKERS)('%s', (_name, worker) => {
  it('overlaps above one', () => {
    expect(messagesOn(worker.replace('LIMIT', '5'))).toEqual([JOBS]);
  });

  it.each(['1', 'Number(process.env.LIMIT)'])('does not overlap with %s', (limit) => {
    expect(messagesOn(worker.replace('LIMIT', limit))).toEqual([]);
  });
});

it("passes a whole batch to sqs-consumer's handleMessageBatch", () => {
  const worker =
    "import { Consumer } from 'sqs-consumer'; Consumer.create({ batchSize: 9, handleMessageBatch: publish });";

  expect(messagesOn(worker)).toEqual([]);
});

it.each([
  ['9.0.3', 'teamSize: 5, teamConcurrency: 5', [RULE]],
  ['9.0.3', 'teamSize: 5', []],
  ['9.0.3', 'teamSize: 5, teamRefill: true', []], // knownMiss: `teamRefill` is not read
  ['9.0.3', 'teamConcurrency: 5', []],
  ['10.4.2', 'teamSize: 5, teamConcurrency: 5', []],
])('reads the teams of pg-boss %s with %s', (version, options, expected) => {
  const project = new TestProject({
    'package.json': JSON.stringify({ dependencies: { kafkajs: '2', 'pg-boss': version } }),
    'worker.js': `${PUBLISHER}\nimport PgBoss from 'pg-boss'; await new PgBoss('db').work('q', { ${options} }, publish);`,
  });

  expect(project.lint('worker.js')).toEqual(expected);
});

describe('amqplib', () => {
  it.each(['', 'await channel.prefetch(10);', 'const COUNT = 10; await channel.prefetch(COUNT);'])(
    'overlaps after `%s`',
    (prefetch) => {
      expect(messagesOn(`${CHANNEL} ${prefetch} ${CONSUME}`)).toEqual([JOBS]);
    },
  );

  it.each(['1', 'Number(process.env.COUNT)'])('does not overlap after prefetch(%s)', (count) => {
    expect(messagesOn(`${CHANNEL} await channel.prefetch(${count}); ${CONSUME}`)).toEqual([]);
  });

  it('overlaps after `prefetch(1)` if `noAck` turns that limit off', () => {
    const consume = "await channel.consume('q', publish, { noAck: true });";

    expect(messagesOn(`${CHANNEL} ${consume}`)).toHaveLength(1);
    expect(messagesOn(`${CHANNEL} await channel.prefetch(1); ${consume}`)).toHaveLength(1);
  });

  it('does not know the count of a channel that it receives', () => {
    const code = `import type { Channel } from 'amqplib'; export async function start(channel: Channel) { ${CONSUME} }`;

    expect(messagesOn(code)).toEqual([]);
  });

  it('finds a prefetch in another file', () => {
    const project = new TestProject({
      'set-up.js': 'export const setUp = (channel) => channel.prefetch(1);',
      'worker.js': `${PUBLISHER}\nimport { setUp } from './set-up.js'; ${CHANNEL} await setUp(channel); ${CONSUME}`,
    });

    expect(project.lint('worker.js')).toEqual([]);
  });
});

const GRPC = "import * as grpc from '@grpc/grpc-js'; const server = new grpc.Server();";
const SOCKET_IO = "import { Server } from 'socket.io'; const io = new Server(3000);";

it.each([
  ['amqplib', `${CHANNEL} await channel.prefetch(1); ${CONSUME}`],
  [
    'gRPC',
    `${GRPC} server.addService(definition, { place: async (call) => { await publish(call.request); } });`,
  ],
])('accepts a handler of %s whose rejection ends the process', (_name, server) => {
  const rejecting = PUBLISHER.replace('catch { process.exit(1); }', 'finally { metrics.count(); }');

  expect(rulesIn(`${rejecting}\n${server}`).filter((rule) => rule !== RULE)).toEqual([]);
});

it("knownMiss: a listener that logs unhandled rejections keeps amqplib's consumer running", () => {
  const rejecting = PUBLISHER.replace('catch { process.exit(1); }', 'finally { metrics.count(); }');
  const survives = "process.on('unhandledRejection', (error) => console.error(error));";

  expect(rulesIn(`${rejecting}\n${CHANNEL} await channel.prefetch(1); ${survives} ${CONSUME}`)).toEqual([]);
});

/** Servers whose handlers always overlap. */
const SERVERS = {
  gRPC: `${GRPC} server.addService(definition, { place: async (call, done) => { await publish(call.request); done(null, {}); } });`,
  'a gRPC class': `${GRPC}
class Orders { async place(call, done) { await publish(call.request); done(null, {}); } }
server.addService(definition, new Orders());`,
  'Socket.IO': `${SOCKET_IO} io.of('/bids').on('connection', (socket) => { socket.on('bid', (bid) => publish(bid)); });`,
  'a typed socket': `import type { Socket } from 'socket.io';
export function listen(socket: Socket) { socket.on('bid', (bid) => publish(bid)); }`,
  ws: `import { WebSocketServer } from 'ws';
new WebSocketServer({ port: 1 }).on('connection', (socket) => { socket.on('message', (data) => publish(data)); });`,
  'hono/tiny': "import { Hono } from 'hono/tiny'; new Hono().post('/', (c) => publish(c.req));",
  'hono/quick': "import { Hono } from 'hono/quick'; new Hono().post('/', (c) => publish(c.req));",
  "Hono's factory": `import { createFactory } from 'hono/factory';
const factory = createFactory();
factory.createApp().post('/', ...factory.createHandlers((c) => publish(c.req)));`,
  "Hono's query()": "import { Hono } from 'hono'; new Hono().query('/', (c) => publish(c.req));",
  'a Fastify plugin': `import Fastify from 'fastify';
Fastify().register(async (scope) => { scope.post('/', (request) => publish(request.body)); });`,
  "Fastify's decorate()": `import Fastify from 'fastify'; import fp from 'fastify-plugin';
const app = Fastify();
await app.register(fp(async (scope) => { scope.decorate('publish', publish); }));
app.post('/', (request) => app.publish(request.body));`,
};

it.each(Object.entries(SERVERS))('reports the handlers of %s', (_name, server) => {
  expect(messagesOn(server)).toEqual([REQUESTS]);
});

it('takes a method that a gRPC handler calls for no handler', () => {
  const server = `${GRPC} import { Mutex } from 'async-mutex';
class Orders {
  mutex = new Mutex();
  async place(call, done) { await this.mutex.runExclusive(() => this.write(call.request)); done(null, {}); }
  async write(order) { await publish(order); }
}
server.addService(definition, new Orders());`;

  expect(messagesOn(server)).toEqual([]);
});

it("accepts a lock in a socket's middleware", () => {
  const server = `${SOCKET_IO} import { Mutex } from 'async-mutex';
const mutex = new Mutex();
io.on('connection', (socket) => {
  socket.use((packet, next) => mutex.runExclusive(next));
  socket.on('bid', (bid) => publish(bid));
});`;

  expect(messagesOn(server)).toEqual([]);
});

describe('a limiter', () => {
  const LIMIT_TO_ONE =
    "share this producer, which allows one open transaction at a time. Set the concurrency of the limiter or queue to 1, and run all of this producer's transactions through that one.";

  it.each([
    'limit.map(batches, publish)',
    'Promise.all(batches.map((batch) => limit(() => publish(batch))))',
  ])('overlaps above one in %s', (work) => {
    const program = (limit: number) =>
      `import pLimit from 'p-limit'; const limit = pLimit(${limit}); export const all = (batches) => ${work};`;

    expect(messagesOn(program(5))).toEqual([`Concurrent calls ${LIMIT_TO_ONE}`]);
    expect(messagesOn(program(1))).toEqual([]);
  });

  it('is no lock without a limit', () => {
    const program = `import PQueue from 'p-queue'; import express from 'express'; const queue = new PQueue();
express().post('/', (request) => queue.add(() => publish(request.body)));`;

    expect(messagesOn(program)).toEqual([`Concurrent requests ${LIMIT_TO_ONE}`]);
  });
});

it("finds a route that calls what another file's Fastify plugin has attached", () => {
  const project = new TestProject({
    'plugin.js': `${PUBLISHER}
import fp from 'fastify-plugin';
export default fp(async (app) => { app.decorate('publishOrder', (messages) => publish(messages)); });`,
    'server.js': `import Fastify from 'fastify'; import plugin from './plugin.js';
const app = Fastify();
await app.register(plugin);
app.post('/', async (request) => { await app.publishOrder(request.body); });`,
  });

  expect(project.lint('server.js')).toEqual([RULE]);
});

it('reports a call beside one that never returns', () => {
  const program = `import { next } from 'source';
async function relay() { while (true) await publish(await next()); }
await Promise.all([relay(), publish([])]);`;

  expect(messagesOn(program)).toEqual([
    'Concurrent calls share this producer, which allows one open transaction at a time. Await each transaction before you begin the next.',
  ]);
});

it("takes a database's query and its final end() for no lock", () => {
  const program = `import pg from 'pg'; const db = new pg.Pool();
export async function backfill(stores) {
  await Promise.all(stores.map(async (store) => publish(await db.query('SELECT 1', [store]))));
  await db.end();
}`;

  expect(messagesOn(program)).toHaveLength(1);
});
