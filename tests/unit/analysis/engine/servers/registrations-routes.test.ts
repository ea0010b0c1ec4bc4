/* The ways to register a route, and the helpers that do not keep requests apart. */
import { expect, it } from 'vitest';
import { TestProject } from '../../../../harness/linted-project.ts';
import { KAFKAJS, transaction } from '../../../../harness/twins.ts';

const PUBLISHER = `${KAFKAJS}
import pLimit from 'p-limit';
const producer = make(), limit = pLimit(1);
await producer.connect();
export async function transact(messages) { ${transaction()} }
export const send = (messages) => limit(() => transact(messages));`;
const IMPORTS = `import express from 'express'; import asyncHandler from 'express-async-handler';
import Fastify from 'fastify'; import fp from 'fastify-plugin'; import Router from '@koa/router';
import { Hono } from 'hono'; import { createMiddleware } from 'hono/factory';
import { send, transact } from './publisher.js'; import * as other from './other.js';`;

const rulesFor = (app: string, other = '', express = '5'): unknown =>
  new TestProject({
    'package.json': JSON.stringify({ dependencies: { kafkajs: '2', express, fastify: '5' } }),
    'publisher.js': PUBLISHER,
    'other.js': other,
    'app.js': `${IMPORTS}\n${app}`,
  }).lint('app.js');

const ROUTE = 'async (request, response, next) => { await send(request.body); }';
const ON_ERROR = '(error, request, response, next) => { FAIL }';
const CONTROLLER = `import asyncHandler from 'express-async-handler'; import { send } from './publisher.js';
export const create = asyncHandler(${ROUTE});`;
const OWN_WRAPPER =
  'export const wrap = (route) => (req, res, next) => Promise.resolve(route(req, res, next)).catch(next);';

it.each([
  ['a wrapper in a controller', `express().post('/', other.create).use(${ON_ERROR});`, CONTROLLER],
  [
    "the project's own wrapper",
    `express().post('/', other.wrap(${ROUTE}), (q, r) => r.send('ok')).use(${ON_ERROR});`,
    OWN_WRAPPER,
    '4',
  ],
  [
    'an array of functions',
    `express().route('/').post([express.json(), ${ROUTE}, (q, r) => r.send('ok')], ${ON_ERROR});`,
  ],
  ['use()', `express().use('/audit', ${ROUTE}).use(${ON_ERROR});`],
  [
    'a long chain',
    `express()${'.use(express.json())'.repeat(16)}.engine('a', other.render).post('/', ${ROUTE}).use(${ON_ERROR});`,
  ],
  [
    "Hono's on()",
    `new Hono().notFound(other.missing).on('PUT', ['/a', '/b'], ${ROUTE}).onError(() => { FAIL });`,
  ],
  [
    "Hono's middleware",
    `new Hono().post('/', createMiddleware(async (c, next) => { await next(); if (c.error) { FAIL } }), ${ROUTE});`,
  ],
  [
    "Koa's middleware",
    `new Router().prefix('/v1').post('/', (ctx, next) => next().catch((error) => { FAIL throw error; }), ${ROUTE});`,
  ],
  [
    'a returned error',
    `Fastify().setErrorHandler(() => { FAIL }).post('/', (request) => send(request.body).catch((error) => error));`,
  ],
  [
    'a sent error',
    `Fastify().setErrorHandler(() => { FAIL }).post('/', (request, reply) => { send(request.body).catch((error) => reply.code(503).send(error)); });`,
  ],
  [
    'a plugin without a scope',
    `export async function build() { const app = Fastify(); await app.register(fp(async (root) => { root.setErrorHandler(() => { FAIL }); })); app.post('/', ${ROUTE}); }`,
  ],
])('finds the route and its error handler with %s', (_name, app, other?: string, express?: string) => {
  expect.soft(rulesFor(app.replace('FAIL', ''), other, express)).toEqual(['no-defunct-producer-reuse']);
  expect.soft(rulesFor(app.replace('FAIL', 'process.exit(1);'), other, express)).toEqual([]);
});

it("does not pass the error in Express's send() to the handler", () => {
  const app = `express().post('/', (request, response) => send(request.body).catch((error) => response.send(error))).use(${ON_ERROR});`;

  expect(rulesFor(app.replace('FAIL', 'process.exit(1);'))).toEqual(['no-defunct-producer-reuse']);
});

it('does not take imported middleware in the first argument of use() for a path', () => {
  const app = `express().post('/', ${ROUTE}).use(other.notFound, other.answer).use(${ON_ERROR});`;
  const other = `export function notFound(request, response) { response.sendStatus(404); }
    export function answer(error, request, response, next) { response.sendStatus(500); }`;

  expect(rulesFor(app.replace('FAIL', 'process.exit(1);'), other)).toEqual(['no-defunct-producer-reuse']);
});

const OVERLAP = ['no-concurrent-transactions'];

it.each([
  ["return JSON.parse(await readFile('package-lock.json', 'utf8'));", OVERLAP],
  [
    "const { rows } = await query('SELECT * FROM outbox WHERE id > $1', [id]); return rows.map((row) => row.body);",
    OVERLAP,
  ],
  [
    "const all = []; for (const name of await query('SELECT name')) all.push(await readFile(name)); if (all.length > 9) console.log('many'); return all;",
    OVERLAP,
  ],
  [
    "const client = await pool.connect(); try { return await client.query('SELECT 1'); } finally { client.release(); }",
    OVERLAP,
  ],
  ["await query('SELECT pg_advisory_lock(1)');", []],
  ['await new Promise((resolve) => waiting.push(resolve));', []],
  ['await gate.acquire();', []],
  ["if (isBusy) throw new Error('busy'); isBusy = true;", []],
])('counts a helper as a lock only if it may be one: %s', (body, rules) => {
  const helper = `import { readFile } from 'node:fs/promises'; import pg from 'pg'; import { Sema } from 'async-sema';
const pool = new pg.Pool(), gate = new Sema(1), waiting = []; let isBusy = false;
async function query(text, values) { return pool.query(text, values); }
export const store = { async prepare(id) { ${body} } };`;
  const app = `express().post('/', asyncHandler(async ({ id }) => { await transact(await other.store.prepare(id)).catch(() => process.exit(1)); }));`;

  expect(rulesFor(app, helper)).toEqual(rules);
});

it.each([
  [2, OVERLAP],
  [1, []],
])('sees %i partitions at once when a batch resolves its own offsets', (count, rules) => {
  expect(
    rulesFor(`import { Kafka } from 'kafkajs';
await new Kafka({}).consumer({ groupId: 'g' }).run({ eachBatchAutoResolve: false, partitionsConsumedConcurrently: ${count},
  eachBatch: ({ batch }) => transact(batch.messages).catch(() => process.exit(1)) });`),
  ).toEqual([...rules, 'require-matching-offsets']);
});
