import { describe, expect, it } from 'vitest';
import { HERE, itTellsApart, KAFKAJS, transaction, twins } from '../../../harness/twins.ts';
import { MANIFEST, TestProject } from '../../../harness/linted-project.ts';

const SERVICE = `${KAFKAJS}
import express from 'express';
import Fastify from 'fastify';
import Koa from 'koa';
import Router from '@koa/router';
import morgan from 'morgan';
import { Hono } from 'hono';
import { Mutex } from 'async-mutex';
import { Sema } from 'async-sema';
let producer = make();
await producer.connect();
async function write(messages) { ${HERE} ${transaction()} }
const save = async (request) => { await write(request.body); };`;

const inService = (code: string): string => `${SERVICE}\n${code}`;
const EXIT = 'process.exit(1);';
const LOG = 'console.error(error);';

describe('the error handler of a framework', () => {
  const inExpress = (body: string): string =>
    inService(`express().put('/a', save).use((error, request, response, next) => { ${body} });`);

  itTellsApart(
    'no-defunct-producer-reuse',
    [
      twins('an Express handler that only logs', inExpress, LOG, EXIT),
      twins(
        'an Express handler that keeps the producer',
        inExpress,
        LOG,
        'producer = make(); producer.connect();',
      ),
      twins(
        'an Express handler that gets the error from next()',
        (body) =>
          inService(`const app = express();
          app.put('/a', (request, response, next) => save(request).catch(next));
          app.use((error, request, response, next) => { ${body} });`),
        LOG,
        EXIT,
      ),
      twins(
        'an Express handler that is registered before the route',
        (code) => inService(`const stop = (error, request, response, next) => { ${EXIT} }; ${code}`),
        "express().use(stop).put('/a', save);",
        "express().put('/a', save).use(stop);",
      ),
      twins(
        'a handler for another path than that of the router',
        (path) =>
          inService(`const [app, router] = [express(), express.Router()];
          router.put('/a', save);
          app.use('/api', router);
          app.use('${path}', (error, request, response, next) => { ${EXIT} });`),
        '/admin',
        '/api',
      ),
      twins(
        "Fastify's handler",
        (body) =>
          inService(
            `const app = Fastify(); app.setErrorHandler(async (error) => { ${body} }); app.put('/a', save);`,
          ),
        LOG,
        EXIT,
      ),
      twins(
        "Hono's handler",
        (body) =>
          inService(`const app = new Hono(); app.put('/a', save); app.onError((error) => { ${body} });`),
        LOG,
        EXIT,
      ),
      twins(
        "Koa's middleware",
        (body) =>
          inService(`const [app, router] = [new Koa(), new Router()];
          router.put('/a', save);
          app.use(async (context, next) => { try { await next(); } catch (error) { ${body} } });
          app.use(router.routes());`),
        `${LOG} throw error;`,
        EXIT,
      ),
    ],
    ['no-concurrent-transactions'],
  );
});

describe('what precedes a route', () => {
  const withLock = (code: string): string =>
    inService(`const [app, router, sema] = [express(), express.Router(), new Sema(1)];
    const lock = async (request, response, next) => { await sema.acquire(); response.on('close', () => sema.release()); next(); };
    ${code}`);

  itTellsApart(
    'no-concurrent-transactions',
    [
      twins(
        'a lock after the route',
        withLock,
        "app.put('/a', save); app.use(lock);",
        "app.use(lock); app.put('/a', save);",
      ),
      twins(
        'a lock on another path',
        (path) => withLock(`app.use('${path}', lock); app.put('/a/b', save);`),
        '/c',
        '/a',
      ),
      twins(
        'a lock on another router',
        (owner) =>
          withLock(
            `const other = express.Router(); router.put('/a', save); ${owner}.use(lock); app.use(other, router);`,
          ),
        'other',
        'app',
      ),
      twins(
        'middleware that holds no request back',
        (middleware) => withLock(`app.use(express.json(), ${middleware}); app.put('/a', save);`),
        "morgan('tiny'), (request, response, next) => next()",
        'globalLimiter()',
      ),
      twins(
        'middleware that calls next() outside of its mutex',
        (body) =>
          inService(`const [app, mutex] = [new Hono(), new Mutex()];
          app.use((c, next) => ${body});
          app.put('/a', save);`),
        'next()',
        'mutex.runExclusive(next)',
      ),
      twins(
        'a handler that reads its body',
        (wait) => inService(`new Hono().put('/a', async (c) => { await write(await ${wait}); });`),
        'c.req.formData()',
        'c.env.acquire()',
      ),
      twins(
        'a handler that waits for the end of its stream',
        (emitter) =>
          inService(`express().put('/a', async (request) => {
            await new Promise((resolve) => ${emitter}.on('end', resolve));
            await save(request);
          });`),
        'request',
        'previousRequest',
      ),
      twins(
        'a handler that iterates over its stream',
        (source) =>
          inService(`express().put('/a', async (request) => {
            for await (const chunk of ${source}) console.log(chunk);
            await save(request);
          });`),
        'request',
        'earlierRequests',
      ),
    ],
    ['no-defunct-producer-reuse'],
  );
});

describe('whether Express survives the rejection of a route', () => {
  const installed = (version: string) => ({
    'node_modules/express/package.json': JSON.stringify({ version }),
  });

  it.each([
    ['version 4', { express: '^4.18.0' }, {}, false],
    ['version 4 with express-async-errors', { express: '^4.18.0', 'express-async-errors': '3' }, {}, true],
    ['a catalog, with version 4 installed', { express: 'catalog:' }, installed('4.21.2'), false],
    ['a catalog, with version 5 installed', { express: 'catalog:' }, installed('5.1.0'), true],
  ])('is known for %s', (_, dependencies, files, survives) => {
    const project = new TestProject({
      'package.json': JSON.stringify({ dependencies: { ...MANIFEST.dependencies, ...dependencies } }),
      'app.js': inService("express().put('/a', save);"),
      ...files,
    });

    expect(project.lint('app.js').includes('no-defunct-producer-reuse')).toBe(survives);
  });
});
