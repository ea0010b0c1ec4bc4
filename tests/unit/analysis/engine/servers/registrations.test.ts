import { describe, expect, it } from 'vitest';
import { KAFKA_MODULE } from '../../../../harness/linted-project.ts';
import { projectRulesIn } from '../../../../harness/reports.ts';
import { HERE, itTellsApart, KAFKAJS, transaction, twins } from '../../../../harness/twins.ts';

const PRELUDE = `${KAFKAJS}
let producer = make();
await producer.connect();
async function write(messages) { ${HERE} ${transaction()} }`;

describe('a route on an application of unknown origin', () => {
  const plugin = (body: string): string => `${PRELUDE}
    const handler = async (request) => { await write(request?.body); };
    export default function plugin(app, options) { ${body} }`;

  itTellsApart(
    'no-defunct-producer-reuse',
    [
      twins('a path and a handler', plugin, "app.get('/a', handler);", "app.get('key', handler);"),
      twins(
        'a path with a prefix',
        plugin,
        'app.delete(`${options.prefix}/a`, {}, handler);',
        'app.delete(options.key, {}, handler);',
      ),
      twins(
        'a callback that gets no error',
        plugin,
        "app.post('/a', async (first) => { if (first.body) await write(first.body); });",
        "app.post('/a', async (first, second) => { if (!first) await write(second); });",
      ),
      twins('a chained route', plugin, "app.route('/a').put(handler);", "app.file('/a').put(handler);"),
      twins(
        'a handler among the options',
        plugin,
        "app.post('/a', { schema: {}, handler });",
        "app.watch('/a', { handler });",
      ),
      twins(
        'a full declaration',
        plugin,
        "app.route({ method: 'POST', url: '/a', handler });",
        'app.route({ handler });',
      ),
      twins(
        'a nested plugin',
        plugin,
        "app.register(async (inner) => { inner.post('/a', handler); });",
        'app.register(handler);',
      ),
      twins(
        'a wrapped plugin',
        (method) => `import wrap from 'fastify-plugin';
      ${PRELUDE}
      export default wrap(async (app) => { app.${method}('/a', (request) => write(request.body)); });`,
        'post',
        'ready',
      ),
      twins(
        'a typed plugin',
        (method) => `import type { FastifyInstance } from 'fastify';
      ${PRELUDE}
      export default async (app: FastifyInstance) => { app.withTypeProvider().${method}({ url: '/a', handler: (request) => write(request.body) }); };`,
        'route',
        'inject',
      ),
    ],
    ['no-concurrent-transactions'],
  );
});

describe('the worker of a queue', () => {
  const queued = (body: string): string => `import { queue } from 'async';
    ${PRELUDE}
    const tasks = queue(write, 1);
    const renew = () => { producer = make(); };
    const enqueue = (task) => new Promise((resolve, reject) => tasks.push(task, (error) => (error ? reject(error) : resolve())));
    process.once('SIGTERM', () => producer.disconnect());
    export async function add(task) { ${body} }`;

  itTellsApart('no-defunct-producer-reuse', [
    twins(
      'a callback that logs',
      (action) => queued(`tasks.push(task, (error) => { if (error) ${action}; });`),
      'console.error(error)',
      'process.exit(1)',
    ),
    twins(
      'a listener that logs',
      (action) => queued(`tasks.error((error) => ${action});`),
      'console.error(error)',
      'renew()',
    ),
    twins(
      'a rejection handler that logs',
      (action) => queued(`return tasks.pushAsync(task).catch((error) => ${action});`),
      'console.error(error)',
      'renew()',
    ),
    twins(
      'a caller that rethrows',
      (action) => queued(`try { await enqueue(task); } catch (error) { ${action} throw error; }`),
      '',
      'renew();',
    ),
  ]);
});

describe('a consumer from an unknown factory', () => {
  const prelude = `import type { Consumer, Producer } from 'kafkajs';\nimport { bus } from 'company-bus';`;
  const start = (owner: string): string => `${owner}input = bus.reader(); ${owner}output = await bus.writer();
    await ${owner}input.run({ eachBatch: async ({ batch: { messages } }) => { ${HERE} ${transaction(undefined, `${owner}output`)} } });`;

  itTellsApart(
    'no-defunct-producer-reuse',
    [
      twins(
        'typed fields',
        (type) => `${prelude}
      export class Copier { input?: ${type}; output?: Producer; async start() { ${start('this.')} } }`,
        'Consumer',
        'unknown',
      ),
      twins(
        'typed variables',
        (type) => `${prelude}
      let input: ${type}, output: Producer;
      export async function start() { ${start('')} }`,
        'Consumer',
        'unknown',
      ),
    ],
    ['require-matching-offsets'],
  );
});

describe('a route', () => {
  const server = (router: string, setUp: string): string => `import createRouter from '${router}';
    ${KAFKA_MODULE.replace('export ', '')} ${setUp}
    createRouter().post('/', async ({ body }) => {
      try { const tx = await producer.transaction(); await tx.send(body); await tx.commit(); } catch { process.exit(1); }
    });`;

  it('of express-promise-router overlaps with itself', () => {
    expect(projectRulesIn(server('express-promise-router', 'await producer.connect();'))).toEqual([
      'no-concurrent-transactions',
    ]);
  });

  it('is reported if nothing connects its producer', () => {
    expect(projectRulesIn(server('express', ''))).toContain('valid-operation-order');
  });
});
