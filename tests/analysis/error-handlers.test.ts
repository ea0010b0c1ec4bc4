/* A server's error handler may exit or replace the producer, wherever it is registered. */
import { expect, it } from 'vitest';
import { fingerprint } from '../../src/analysis/selection/fingerprint.js';
import { lint } from '../harness/lint.js';
import { TestProject } from './project/project.js';
import { KAFKAJS, transaction } from './twins.js';

const PUBLISHER = `${KAFKAJS}
import pLimit from 'p-limit';
const producer = make(), limit = pLimit(1);
await producer.connect();
const send = (messages) => limit(async () => { ${transaction()} });`;
const FAIL = "import { fail } from './fail.js';";
const FASTIFY = `${FAIL} import Fastify from 'fastify'; const app = Fastify();`;
const ROUTE = "post('/', (request) => send(request.body));";
const EXPRESS = "import express from 'express'; export const router = express.Router();";
const MOUNT = `${FAIL} import express from 'express'; import { router } from './routes.js'; const app = express().use(router);`;
const EXPRESS_HANDLER = `${MOUNT} app.use((err: Error, req, res, next) => { res.status(500).send(); fail(err); });`;
const CONTROLLER = `import { Controller, Post } from '@nestjs/common';
@Controller() export class Orders { @Post() async add(body) { await send(body); } }`;
const KOA = `import Router from '@koa/router'; export const router = new Router(); router.${ROUTE}`;
const KOA_APP = `${FAIL} import Koa from 'koa'; const app = new Koa();`;

const projectOf = (routes: string, other: string, action: string): TestProject =>
  new TestProject({
    'package.json': '{ "dependencies": { "kafkajs": "2" } }',
    'routes.ts': `${PUBLISHER}\n${routes}`,
    'other.ts': other,
    'fail.ts': `export function fail(error) { console.error(error); ${action} }\nexport const stop = () => process.exit(0);`,
  });

it.each([
  [
    "Fastify's onError hook",
    `${FASTIFY} app.addHook('onError', async (_q, _r, error) => fail(error)); app.${ROUTE}`,
    '',
  ],
  [
    'the handler of a Fastify route',
    `${FASTIFY} app.post('/', { errorHandler(error) { fail(error); } }, (request) => send(request.body));`,
    '',
  ],
  [
    'a named handler of a Fastify route',
    `${FASTIFY} app.post('/', { errorHandler: fail }, (request) => send(request.body));`,
    '',
  ],
  [
    'a handler that a Fastify plugin inherits',
    `${FASTIFY} app.setErrorHandler(fail); app.register(async (api) => { api.${ROUTE} });`,
    '',
  ],
  [
    'a Fastify handler in another file',
    `export default async (api) => { api.${ROUTE} };`,
    `${FASTIFY} app.setErrorHandler(fail);`,
  ],
  ['an Express handler in the file that mounts the router', `${EXPRESS} router.${ROUTE}`, EXPRESS_HANDLER],
  [
    'that handler after next(error)',
    `${EXPRESS} router.post('/', (req, res, next) => { send(req.body).catch(next); });`,
    EXPRESS_HANDLER,
  ],
  [
    'a NestJS filter',
    CONTROLLER,
    `${FAIL} import { Catch } from '@nestjs/common'; @Catch() export class All { catch(error) { fail(error); } }`,
  ],
  ["Koa's error listener", KOA, `${KOA_APP} app.on('error', fail);`],
  [
    'Koa middleware',
    KOA,
    `${KOA_APP} app.use(async (ctx, next) => { try { await next(); } catch (error) { fail(error); } });`,
  ],
  [
    "Hono's handler",
    `import { Hono } from 'hono'; export const orders = new Hono(); orders.${ROUTE}`,
    `${FAIL} import { Hono } from 'hono'; new Hono().onError((error) => fail(error));`,
  ],
])('accepts a kept producer only if %s exits', (_name, routes, other) => {
  expect(projectOf(routes, other, '').lint('routes.ts')).toEqual(['no-defunct-producer-reuse']);
  expect(projectOf(routes, other, 'process.exit(1);').lint('routes.ts')).toEqual([]);
});

it.each([
  ['', ['no-defunct-producer-reuse']],
  ['client = make();', []],
])('judges a handler by what it does, whatever its names: %s', (action, rules) => {
  const routes = `${EXPRESS} let client; export function renew() { ${action} } router.${ROUTE}`;
  const other = `${MOUNT} import { renew } from './routes.js'; const build = () => (a, b, c, d) => renew(); app.use(build());`;

  expect(projectOf(routes, other, '').lint('routes.ts')).toEqual(rules);
});

it('reports a route that keeps its error from the handler', () => {
  const routes = `${EXPRESS} router.post('/', async (req, res) => { try { await send(req.body); } catch { res.sendStatus(503); } });`;

  expect(projectOf(routes, EXPRESS_HANDLER, 'process.exit(1);').lint('routes.ts')).toEqual([
    'no-defunct-producer-reuse',
  ]);
});

it('ignores the handler of another service in the package', () => {
  const other = `${PUBLISHER}\n${FASTIFY} app.setErrorHandler(fail); app.${ROUTE}`;

  expect(projectOf(CONTROLLER, other, 'process.exit(1);').lint('routes.ts')).toEqual([
    'no-defunct-producer-reuse',
  ]);
});

it('changes the fingerprint with a filter that the routes do not import', () => {
  const project = projectOf(CONTROLLER, '@Catch() export class All { catch() { process.exit(1); } }', '');
  const before = fingerprint(project.root);
  project.write({ 'other.ts': '@Catch() export class All { catch() {} }' });

  expect(fingerprint(project.root)).not.toBe(before);
});

it.each([
  ['preHandler', []],
  ['onReady', ['no-concurrent-transactions']],
])("counts a lock in Fastify's %s hook only if that runs before each route", (hook, rules) => {
  const code = `${KAFKAJS}
import Fastify from 'fastify'; import { Mutex } from 'async-mutex';
const producer = make(), mutex = new Mutex(), app = Fastify();
await producer.connect();
app.addHook('${hook}', async () => { await mutex.acquire(); });
app.addHook('onResponse', async () => mutex.release());
app.setErrorHandler(() => process.exit(1));
app.post('/', async ({ body: messages }) => { ${transaction()} });`;

  expect(lint(code, 'app.js').map(({ rule }) => rule)).toEqual(rules);
});
