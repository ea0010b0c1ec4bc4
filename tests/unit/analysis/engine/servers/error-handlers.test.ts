/* A server's error handler may exit or replace the producer, wherever it is registered. */
import { expect, it } from 'vitest';
import { fingerprint } from '../../../../../src/analysis/selection/fingerprint.ts';
import { lint } from '../../../../harness/lint.ts';
import { TestProject } from '../../../../harness/linted-project.ts';
import { KAFKAJS, transaction } from '../../../../harness/twins.ts';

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

const REUSE = ['no-defunct-producer-reuse'];
const rulesFor = (routes: string, other = ''): unknown =>
  projectOf(routes, other, 'process.exit(1);').lint('routes.ts');

it('accepts tests for the errors of other routes in a handler, but not in the route', () => {
  const body =
    "if (error.type === 'entity.too.large' || error.code === 'TIMED_OUT') return; process.exit(1);";

  expect(rulesFor(`${EXPRESS} router.${ROUTE} router.use((error, req, res, next) => { ${body} });`)).toEqual(
    [],
  );
  expect(
    rulesFor(
      `${EXPRESS} router.post('/', async (req) => { try { await send(req.body); } catch (error) { ${body} } });`,
    ),
  ).toContain('no-dead-error-check');
  // knownMiss: outside a `try`, `send()` is assumed to have errors of its own, under any name but Kafka's.
  expect(
    rulesFor(`${EXPRESS} router.post('/', (req) => send(req.body).catch((error) => { ${body} }));`),
  ).toEqual([]);
});

const filterFor = (classes: string): string => `${FAIL}
import { Catch, HttpException } from '@nestjs/common'; import { KafkaJSError, KafkaJSProtocolError } from 'kafkajs';
export class Outage extends Error {}
@Catch(${classes}) export class Fatal { catch(error) { fail(error); } }
@Catch() export class Answer { catch(error, host) { host.switchToHttp().getResponse().sendStatus(503); } }`;

it.each([
  ['Outage, HttpException', 'error', REUSE],
  ['Outage, Error', 'error', []],
  ['KafkaJSError', 'error', []],
  ['KafkaJSProtocolError', 'error', REUSE],
  ['Outage', 'new Outage()', []],
  ['Outage', 'new BadGatewayException()', REUSE],
  ['HttpException', 'new BadGatewayException(error)', []],
])('runs a filter for %s only if it can catch %s', (classes, thrown, rules) => {
  const routes = `import { BadGatewayException } from '@nestjs/common'; import { Outage } from './other.js';
${CONTROLLER.replace('send(body)', `send(body).catch((error) => { throw ${thrown}; })`)}`;

  expect(rulesFor(routes, filterFor(classes))).toEqual(rules);
});

it.each([
  ['@Post() @UseFilters(new Answer())', REUSE],
  ['@Post() @UseFilters(Answer, Fatal)', []],
  ["@Cron('* * * * *')", REUSE],
  ["@EventPattern('orders')", []],
])('finds the filter for %s', (decorators, rules) => {
  const routes = `import { UseFilters } from '@nestjs/common'; import { Cron } from '@nestjs/schedule';
import { EventPattern } from '@nestjs/microservices'; import { Answer, Fatal } from './other.js';
${CONTROLLER.replace('@Post()', decorators)}`;

  expect(rulesFor(routes, filterFor(''))).toEqual(rules);
});

it.each([
  ['return reply.code(503).send({ error });', REUSE],
  ['reply.code(503).send(error);', []],
  ["return new Error('failed');", []],
  ['throw error;', []],
])("runs Fastify's outer handler only if the nearer one passes the error on: %s", (body, rules) => {
  const routes = `${FASTIFY} app.setErrorHandler(fail);
app.register(async (api) => {
  api.setErrorHandler((error, request, reply) => { ${body} });
  api.register(async (orders) => { orders.${ROUTE} });
});`;

  expect(rulesFor(routes)).toEqual(rules);
});

it.each([
  ['plugin', REUSE],
  ['fp(plugin)', []],
])('applies the handler of another plugin only if that has no scope: %s', (exported, rules) => {
  const other = `${FAIL} import fp from 'fastify-plugin';
const plugin = async (scope) => { scope.setErrorHandler(fail); }; export default ${exported};`;

  expect(
    rulesFor(`${FASTIFY} import other from './other.js'; app.register(other); app.${ROUTE}`, other),
  ).toEqual(rules);
});

it.each([
  ['app.onError(fail);', REUSE],
  ['app.use(async (c, next) => { await next(); if (c.error) fail(c.error); });', []],
])('hides only the outer handler behind that of a Hono router: %s', (outer, rules) => {
  const routes = `${FAIL} import { Hono } from 'hono'; const app = new Hono(), orders = new Hono(); ${outer}
orders.onError((error, c) => c.text('failed', 503)); orders.${ROUTE} app.route('/orders', orders);`;

  expect(rulesFor(routes)).toEqual(rules);
});

it.each([
  ["ctx.throw(503, 'failed');", []],
  ["ctx.app.emit('error', error, ctx);", []],
  ['ctx.status = 503;', REUSE],
])("calls Koa's listener only if the error is raised again: %s", (action, rules) => {
  const routes = `${KOA_APP} app.on('error', fail);
app.use(async (ctx, next) => { try { await next(); } catch (error) { ${action} } });
app.use(async (ctx) => { try { await send(ctx.query); } catch (error) { ctx.throw(503, error); } });`;

  expect(rulesFor(routes)).toEqual(rules);
});

const APP = "import express from 'express'; const app = express();";
const EXITS = '(error, req, res, next) => process.exit(1)';
const ANSWERS = '(error, req, res, next) => res.sendStatus(400)';
const STORES =
  'async (req, res, next: express.NextFunction) => { try { await send(req.body); } catch (error) { res.locals.error = error; } next(); }';
const EXIT_HOOK = "addHook('onError', async () => process.exit(1));";

it.each([
  [
    'the wrapper of an error handler',
    `${APP} import wrap from 'PIECE'; app.${ROUTE} app.use(wrap(${EXITS}));`,
    'express-async-handler',
    '@acme/tracing',
  ],
  ...["'/orders'", "'/:tenant/admin'", "['/a', '/b']", '/admin/'].map((path) => [
    `the path ${path} of a handler that answers`,
    `${APP} app.post('/orders-import', (req) => send(req.body)); app.use(PIECE, ${ANSWERS}); app.use(${EXITS});`,
    "'/orders-import'",
    path,
  ]),
  [
    'an optional segment',
    `${APP} app.post('/orders{/:id}', (req) => send(req.body)); app.use(PIECE, ${EXITS});`,
    "'/order'",
    "'/orders'",
  ],
  ...["'/t/:id'", "['/a', '/t']", 'tracing()'].map((first) => [
    `the argument ${first} before a handler that answers`,
    `${APP} import tracing from 'morgan'; app.post('/t/:id/orders', (req) => send(req.body)); app.use(PIECE, ${ANSWERS}); app.use(${EXITS});`,
    first,
    "'/admin'",
  ]),
  [
    'the next function of the route',
    `${APP} app.post('/', ${STORES}, (req, res, next) => next(), (req, res) => { if (res.locals.error) PIECE; res.end(); });`,
    'res.status(503)',
    'process.exit(1)',
  ],
  [
    'the next middleware of the application',
    `${APP} app.post('/', ${STORES}); app.use((req, res, next) => { PIECE; }); app.use(${EXITS});`,
    'res.end()',
    'next(res.locals.error)',
  ],
  [
    'the next middleware of Koa',
    `import Router from '@koa/router';
    new Router().post('/', async (ctx, next) => { try { await send(ctx.body); } catch (error) { ctx.state.error = error; } await next(); },
      (ctx) => { if (ctx.state.error) PIECE; });`,
    'ctx.status = 503',
    'process.exit(1)',
  ],
  [
    'whether a later route may get the stored error',
    `${APP} app.use(${STORES}PIECE);`,
    ', (req, res) => res.end()',
    '',
  ],
  [
    'the function in @UseAfter()',
    `import { Post, UseAfter } from 'routing-controllers'; const after = PIECE;
    export class Orders { @Post() @UseAfter(after) add(body) { return send(body); } }`,
    ANSWERS,
    EXITS,
  ],
  [
    'the scope of a Fastify hook',
    `${FASTIFY} import fp from 'fastify-plugin'; app.register(PIECE(async (scope) => { scope.${EXIT_HOOK} })); app.${ROUTE}`,
    '',
    'fp',
  ],
  [
    'the parent of a Fastify scope',
    `${FASTIFY} app.register(async (scope) => { scope.${EXIT_HOOK} PIECE.register(async (api) => { api.${ROUTE} }); });`,
    'app',
    'scope',
  ],
])('depends on %s', (_name, routes, keeps, recovers) => {
  const rulesWith = (piece: string): string[] =>
    lint(`${PUBLISHER}\n${routes.replace('PIECE', piece)}`, 'app.ts').map(({ rule }) => rule);

  expect.soft(rulesWith(keeps)).toEqual(['no-defunct-producer-reuse']);
  expect.soft(rulesWith(recovers)).toEqual([]);
});
