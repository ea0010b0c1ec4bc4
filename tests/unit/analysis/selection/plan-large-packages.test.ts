/* A large package costs little beyond its transactions and their callers. Work is counted, not timed. */
import { readFileSync } from 'node:fs';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { Wiring } from '../../../../src/analysis/engine/entry-points/wiring.ts';
import { analysisOf, skipReasonOf } from '../../../../src/analysis/index.ts';
import { asOneRun } from '../../../../src/analysis/project/snapshot.ts';
import { checked } from '../../../harness/checked.ts';
import { sourceOf } from '../../../harness/source-of.ts';
import { ATOMICALLY, KAFKA_MODULE, TestProject } from '../../../harness/linted-project.ts';
import { KAFKAJS, transaction } from '../../../harness/twins.ts';

type Files = Record<string, string>;

const PUBLISHER = `${KAFKA_MODULE}
  let tail = producer.connect();
  async function run(messages) { ${transaction()} }
  export function publish(messages) {
    const result = tail.then(() => run(messages));
    tail = result.catch(() => {});
    return result;
  }`;

const times = <T>(length: number, make: (n: number) => T): T[] => Array.from({ length }, (_, n) => make(n));

const filesOf = (count: number, name: string, make: (n: number) => string): Files =>
  Object.fromEntries(times(count, (n) => [`${name}${n}.js`, make(n)]));

const retried = (call: string): string => `try { await ${call}; } catch { await ${call}; }`;

/** The steps and the findings of each file that is selected. */
function analysed(
  files: Files,
  names = Object.keys(files),
): Promise<Record<string, { steps: number; kinds: string[] }>> {
  const project = new TestProject(files);
  return asOneRun(() =>
    Object.fromEntries(
      names.flatMap((name) => {
        const context = { filename: project.path(name), cwd: project.root, settings: {} };
        const text = readFileSync(context.filename, 'utf8');
        // Only the text decides whether a file is skipped.
        // eslint-disable-next-line @typescript-eslint/no-unsafe-class-instance-assignment
        if (skipReasonOf({ text } as ReturnType<typeof sourceOf>, context)) return [];
        const { budget, findings = [], limits = [] } = analysisOf(sourceOf(text), context) ?? {};
        return [
          [name, { steps: budget?.spent ?? NaN, kinds: [...findings, ...limits].map(({ kind }) => kind) }],
        ];
      }),
    ),
  );
}

/**
 * All routes are in one import cycle with the publisher. The first three use it, and one of those retries.
 */
const service = (count: number): Files => ({
  'kafka.js': `import './routes.js'; ${PUBLISHER}`,
  'routes.js': times(count, (n) => `import './route${n}.js';`).join('\n'),
  'app.js': `import express from 'express';
    const app = express();
    ${times(count, (n) => `import r${n} from './route${n}.js'; app.use('/${n}', r${n});`).join('\n')}
    app.use((error, request, response, next) => process.exit(1));`,
  ...filesOf(
    count,
    'route',
    (n) => `import { Router } from 'express';
      import * as bus from '${n < 3 ? './kafka.js' : 'redis'}';
      import './routes.js';
      const router = Router();
      router.post('/', async ({ body, socket }, response, next) => {
        try {
          ${n === 0 ? retried('bus.publish(body)') : 'await bus.publish(body);'}
          response.send({ message: 'sent' });
        } catch (error) {
          console.error(error.message);
          next(error);
        }
      });
      export default router;`,
  ),
});

describe('a service with an import cycle and many routes', () => {
  it.each([100, 1_000])('analyses only the publisher and its callers, of %i files', async (count) => {
    const results = await analysed(service(count));

    expect(Object.keys(results)).toEqual(['kafka.js', 'route0.js', 'route1.js', 'route2.js']);
    expect(results['route0.js']?.kinds).toContain('futile-retry');
    expect(results['route1.js']?.kinds).toEqual([]);
    // The search for the error handler executes the line that mounts each router, and not the router.
    expect(results['route1.js']?.steps).toBeLessThan(3_000 + 10 * count);
  });

  it('does not execute the other routers for each route if their text leaves a handler possible', async () => {
    const files = Object.entries(service(100)).map(([name, text]): [string, string] => [
      name,
      text.replace(
        "router.post('/', ",
        "router.use((request, response, next) => next()); router.route('/').post(",
      ),
    ]);
    const runs = vi.spyOn(Wiring.prototype, 'entered');
    onTestFinished(() => {
      runs.mockRestore();
    });

    const results = await analysed(Object.fromEntries(files));

    expect(results['route0.js']?.kinds).toContain('futile-retry');
    expect(results['route1.js']?.kinds).toEqual([]);
    expect(
      runs.mock.calls.filter(([{ at, depth }]) => depth === 0 && at.file.endsWith('route50.js')),
    ).toHaveLength(1);
  });

  it('gets the same results in the opposite order of the files', async () => {
    const files = service(100);

    expect(await analysed(files, Object.keys(files).reverse())).toEqual(await analysed(files));
  });
});

/** These files can reach the transaction, so they make the package large and their names common. */
const PADDING = filesOf(
  45,
  'other',
  () => "import './kafka.js'; export const update = (row) => row.create(row.message, row.error);",
);

it.each([
  ['a field of its result', 'export const show = (outcome) => render(outcome.message);'],
  ['a logger', 'export const warn = (logger) => logger.error(LIMIT);'],
  ['a member of a package', "import redis from 'redis'; export const notify = () => redis.publish(LIMIT);"],
  ['a method of its own', 'export class Cache { update() {} clear() { this.update(); } }'],
])('does not select a file because a caller shares a name with %s', async (_, code) => {
  const results = await analysed({
    ...PADDING,
    'kafka.js': PUBLISHER,
    'orders.js': `import { publish } from './kafka.js';
      export const LIMIT = 1;
      const traced = (order) => withSpan(() => publish([order]));
      export const orders = {
        async update(order) { const result = await traced(order); return { message: result.message }; },
        error: (text) => publish([text]),
      };`,
    'unrelated.js': `import { LIMIT } from './orders.js'; ${code}`,
  });

  expect(Object.keys(results)).toEqual(['kafka.js', 'orders.js']);
});

it('finds a retry at the end of a long chain of callers', async () => {
  const results = await analysed(
    {
      ...PADDING,
      'layer0.js': `${PUBLISHER} export const update = publish;`,
      ...Object.fromEntries(
        times(13, (n) => [
          `layer${n + 1}.js`,
          `import * as below from './layer${n}.js';
          export async function update(rows) { ${n < 12 ? 'await below.update(rows);' : retried('below.update(rows)')} }`,
        ]),
      ),
    },
    ['layer13.js'],
  );

  expect(results['layer13.js']?.kinds).toContain('futile-retry');
});

it.each([
  [
    'imported from a container',
    `import { orders } from './main.js'; export async function handle(rows) { ${retried('orders.create(rows)')} }`,
  ],
  ['injected', `export async function handle(orders, rows) { ${retried('orders.create(rows)')} }`],
])('finds a retry of a method with a common name that is %s', async (_, code) => {
  const results = await analysed({
    ...PADDING,
    'kafka.js': PUBLISHER,
    'orders.js':
      "import { publish } from './kafka.js'; export class Orders { create(rows) { return publish(rows); } }",
    'main.js': `import { Orders } from './orders.js'; import { handle } from './handler.js';
      export const orders = new Orders();
      export function start(rows) { return handle(orders, rows); }`,
    'handler.js': code,
  });

  expect(results['handler.js']?.kinds).toContain('futile-retry');
});

it.each([
  ['schemas', `export const schema = {}; ${times(1_500, (n) => `schema.a${n} = field(${n});`).join('\n')}`],
  [
    'configuration',
    `import './types.js'; export const schema = {}; ${times(500, (n) => `schema.a${n} = field(${n});`).join('\n')}`,
  ],
])('does not execute the %s for a caller', async (name, code) => {
  const results = await analysed({
    ...PADDING,
    'kafka.js': PUBLISHER,
    'types.js': "import 'kafkajs';",
    'schema.js': code,
    'caller.js': `import { publish } from './kafka.js'; import { schema } from './schema.js';
      export const run = (rows) => publish(${name === 'schemas' ? 'rows.map(schema.a0)' : 'check(schema, rows)'});`,
  });

  expect(results['caller.js']?.steps).toBeLessThan(1_500);
});

it.each(['schema.js', 'types.js'])(
  'does not execute the schemas that a small package takes from %s',
  async (file) => {
    const results = await analysed({
      'kafka.js': PUBLISHER,
      'types.js': "export * from './schema.js';",
      'schema.js': times(1_500, (n) => `export const a${n} = field(${n});`).join('\n'),
      'caller.js': `import { publish } from './kafka.js'; import { a0 } from './${file}';
      export const run = (rows) => publish(rows.map(a0));`,
    });

    expect(results['caller.js']?.steps).toBeLessThan(1_500);
  },
);

it('analyses nothing and gives no note in a package where no transaction can begin', async () => {
  const files = {
    'consumer.js': `import Kafka from 'node-rdkafka';
      const consumer = new Kafka.KafkaConsumer({});
      export const done = (offset) => consumer.commit(offset);`,
    ...filesOf(
      20,
      'task',
      () =>
        "import { done } from './consumer.js'; export const run = async (offset) => { await done(offset); };",
    ),
  };

  expect(await analysed(files)).toEqual({});
  expect((await checked(new TestProject(files).root)).notes).toEqual([]);
});

const BUS =
  "import { publish } from './kafka.js'; export class Bus { create(rows) { return publish(rows); } }";

const HANDLER = `import { Kafka } from 'kafkajs'; import { publish } from './kafka.js';
  export const consumer = new Kafka({ brokers: [] }).consumer({ groupId: 'a' });
  export async function eachMessage({ message }) { await publish([message]); }`;

describe('a caller in a large package', () => {
  const kindsIn = async (caller: string, files: Files = {}): Promise<string[] | undefined> =>
    (
      await analysed({ ...PADDING, 'kafka.js': PUBLISHER, 'bus.js': BUS, 'caller.js': caller, ...files }, [
        'caller.js',
      ])
    )['caller.js']?.kinds;

  it('is checked if it passes a method with a common name by reference', async () => {
    const kinds = await kindsIn(`import express from 'express'; import { Bus } from './bus.js';
      const bus = new Bus();
      express().post('/', bus.create.bind(bus));`);

    expect(kinds).toContain('defunct-reuse');
  });

  it.each([
    ['an imported consumer', 'await consumer.run({ eachMessage });'],
    [
      'its own wrapper',
      'async function consume(options) { await consumer.run(options); } await consume({ eachMessage });',
    ],
    [
      'its own wrapper, in a variable',
      'const consume = (options) => consumer.run(options); const all = { eachMessage }; await consume(all);',
    ],
  ])('is checked if it gives an imported handler to %s', async (_, code) => {
    const kinds = await kindsIn(`import { consumer, eachMessage } from './handler.js'; ${code}`, {
      'handler.js': HANDLER,
    });

    expect(kinds).toContain('defunct-reuse');
  });

  it('is checked if it passes on a handler that it gets under a common name', async () => {
    const kinds = await kindsIn(
      `import { Kafka } from 'kafkajs';
      const consumer = new Kafka({ brokers: [] }).consumer({ groupId: 'b' });
      export async function consume({ update }) { await consumer.run({ eachMessage: update }); }`,
      {
        'handler.js': HANDLER,
        'main.js': `import { eachMessage } from './handler.js'; import { consume } from './caller.js';
          await consume({ update: eachMessage });`,
      },
    );

    expect(kinds).toContain('defunct-reuse');
  });

  it('is checked if a stub has a method of the same name', async () => {
    const kinds = await kindsIn(
      `import { bus } from './choice.js'; export async function run(rows) { ${retried('bus.create(rows)')} }`,
      {
        'choice.js': `import { Bus } from './bus.js';
        class NullBus { async create() {} }
        export const bus = process.env.KAFKA ? new Bus() : new NullBus();`,
      },
    );

    expect(kinds).toContain('futile-retry');
  });

  it('is checked at a later call of its own helper', async () => {
    const kinds = await kindsIn(`import { publish } from './kafka.js';
      async function emit(event) { await publish([event]); }
      export async function run(order) { await emit(order.a); await emit(order.b); await emit(order.c); ${retried('emit(order.d)')} }`);

    expect(kinds).toContain('futile-retry');
  });

  it('is checked if a costly helper builds the records again for a retry', async () => {
    const kinds = await kindsIn(
      `import { publish } from './kafka.js';
      const encode = (rows) => rows.map((row) => { ${times(12, (n) => `if (row.a${n}) console.log(${n});`).join(' ')} return { value: row.id }; });
      export async function run(rows) {
        for (let attempt = 0; attempt < 3; attempt++) {
          try { return await publish(encode(rows)); } catch (error) { if (attempt === 2) throw error; }
        }
      }`,
      {
        'kafka.js': `${KAFKAJS} let producer;
        export async function publish(messages) {
          try {
            if (!producer) { producer = make(); await producer.connect(); }
            ${transaction()}
          } catch (error) { producer = undefined; throw error; }
        }`,
      },
    );

    expect(kinds).toContain('replay');
  });

  it('may exit in a long helper that also runs after a success', async () => {
    const kinds = await kindsIn(`import { publish } from './kafka.js';
      function finish(rows, status) {
        ${times(14, (n) => `if (rows.a${n}) console.log(rows.a${n});`).join('\n')}
        if (status === 'failed') process.exit(1);
      }
      export async function run(batches) {
        for (const rows of batches) {
          let status = 'sent';
          try { await publish(rows); } catch { status = 'failed'; }
          finish(rows, status);
        }
      }`);

    expect(kinds).toEqual([]);
  });

  it('may rely on an error handler that a parent router imports', async () => {
    const kinds = await kindsIn(
      `import { Router } from 'express'; import { publish } from './kafka.js';
      export const orders = Router();
      orders.post('/', (request, response, next) => publish(request.body).catch(next));`,
      {
        'errors.js': 'export function onError(error, request, response, next) { process.exit(1); }',
        'api.js': `import { Router } from 'express'; import { onError } from './errors.js';
          export function createApi(orders) { const api = Router(); api.use(orders); api.use(onError); return api; }`,
        'app.js': `import express from 'express'; import { orders } from './caller.js'; import { createApi } from './api.js';
          express().use(createApi(orders));`,
      },
    );

    expect(kinds).toEqual([]);
  });

  it.each(['api.use(after[0])', 'api.use(...after)'])(
    'may rely on an error handler that is injected into `%s`',
    async (use) => {
      const kinds = await kindsIn(
        `import { Router } from 'express'; import { publish } from './kafka.js';
      export const orders = Router();
      orders.post('/', (request, response, next) => publish(request.body).catch(next));`,
        {
          'list.js': "import { orders } from './caller.js'; export const routers = [orders];",
          'api.js': `import { Router } from 'express'; import { routers } from './list.js';
          export function createApi(after) { const api = Router(); for (const one of routers) api.use(one); ${use}; return api; }`,
          'app.js': `import express from 'express'; import { createApi } from './api.js';
          express().use(createApi([(error, request, response, next) => process.exit(1)]));`,
        },
      );

      expect(kinds).toEqual([]);
    },
  );

  describe('with an error handler that is added before its route, and so never runs', () => {
    const kindsIfMountedFrom = (file: string): Promise<string[] | undefined> =>
      kindsIn(
        `import { Router } from 'express'; import { publish } from './kafka.js';
        const orders = Router();
        orders.post('/', (request, response, next) => publish(request.body).catch(next));
        export const routes = [{ path: '/orders', router: orders }];`,
        {
          'table.js': "import { routes as orders } from './caller.js'; export const routes = [...orders];",
          'api.js': `import { Router } from 'express'; import { routes } from './${file}';
            export const api = Router();
            for (const { path, router } of routes) api.use(path, router);`,
          'app.js': `import express from 'express'; import { api } from './api.js';
            const app = express();
            app.use((error, request, response, next) => process.exit(1));
            app.use(api);`,
        },
      );

    it('is reported if the parent router imports the route', async () => {
      expect(await kindsIfMountedFrom('caller.js')).toContain('defunct-reuse');
    });

    // knownMiss: the parent counts as an unrelated router, so the order of route and handler is unknown.
    it('is not reported if the parent router gets the route from a table in another file', async () => {
      expect(await kindsIfMountedFrom('table.js')).toEqual([]);
    });
  });

  // knownMiss: one call stands for all that inject into the constructor, and that one has no `audit`.
  it('is not checked with a publisher that only one of its creators supplies', async () => {
    const creator = (options: string): string =>
      `import { Bus } from './bus.js'; import { Job } from './caller.js'; export const job = new Job({ ${options} });`;
    const kinds = await kindsIn(
      `export class Job {
        constructor({ bus, audit }) { this.bus = bus; this.audit = audit; }
        async run(rows) { await this.bus.create(rows); }
        async record(rows) { if (this.audit) { ${retried('this.audit.create(rows)')} } }
      }`,
      { 'a.js': creator('bus: new Bus(), audit: new Bus()'), 'z.js': creator('bus: new Bus()') },
    );

    expect(kinds).toEqual([]);
  });

  it('is checked for a method with a common name that is three imports away', async () => {
    const kinds = await kindsIn(
      `import { bus } from './outer.js'; export async function run(rows) { ${retried('bus().create(rows)')} }`,
      {
        'inner.js': "import { Bus } from './bus.js'; export const make = () => new Bus();",
        'outer.js': "import { make } from './inner.js'; export const bus = () => make();",
      },
    );

    expect(kinds).toContain('futile-retry');
  });
});

it('reports a helper that many callers pass a transaction in its own file', async () => {
  const results = await analysed(
    {
      'kafka.js': KAFKA_MODULE,
      'bus.js': `import { producer } from './kafka.js'; export ${ATOMICALLY}`,
      'deliver.js': `export async function deliver(tx, record) { ${retried('tx.send(record)')} }`,
      ...filesOf(
        6,
        'caller',
        () => `import { atomically } from './bus.js'; import { deliver } from './deliver.js';
        export async function run(record) { await atomically((tx) => deliver(tx, record)); }`,
      ),
    },
    ['deliver.js'],
  );

  expect(results['deliver.js']?.kinds).toContain('resend');
});

it('finds the one file among many importers that injects a publisher into a function', async () => {
  const starter = (
    name: string,
  ): string => `import { publish } from './kafka.js'; import { ${name} } from './jobs.js';
    export const start = (rows) => ${name}(publish, rows);`;
  const results = await analysed(
    {
      ...PADDING,
      'kafka.js': PUBLISHER,
      'jobs.js': `export async function once(publish, rows) { await publish(rows); }
        export async function twice(publish, rows) { ${retried('publish(rows)')} }`,
      ...filesOf(9, 'starter', (n) => starter(n === 4 ? 'twice' : 'once')),
    },
    ['jobs.js'],
  );

  expect(results['jobs.js']?.kinds).toContain('futile-retry');
});

describe('a module that only loads a publisher on demand', () => {
  const files = {
    ...PADDING,
    'kafka.js': PUBLISHER,
    'jobs.js': "import './kafka.js'; export const LIMIT = 1;",
  };

  it('does not make a caller execute the models that import it', async () => {
    const results = await analysed({
      ...files,
      'database.cjs': "exports.connect = async () => { await import('./jobs.js'); };",
      'model.cjs': `const database = require('./database.cjs'); ${times(900, (n) => `exports.a${n} = field(${n});`).join('\n')}`,
      'caller.cjs': `const { publish } = require('./kafka.js'); const model = require('./model.cjs');
        exports.run = (rows) => publish(check(model, rows));`,
    });

    expect(results['caller.cjs']?.steps).toBeLessThan(1_500);
  });

  it('gets no note on its costly route, unlike a route that publishes', async () => {
    const { root } = new TestProject({
      ...files,
      'controller.js': `import { publish } from './kafka.js';
        export async function list(request, response) { await import('./jobs.js'); response.send(new Part0(request)); }
        export async function store(request, response) { new Part0(request); await publish(request.body); }
        ${times(10, (n) => `class Part${n} { constructor(value) { new Part${n + 1}(value); new Part${n + 1}(value); } }`).join('\n')}
        class Part10 { constructor(value) { ${'value.size + 1;'.repeat(100)} } }`,
      'routes.js': `import express from 'express'; import { list, store } from './controller.js';
        express().get('/', list);
        express().post('/', store);`,
    });
    const { notes } = await checked(root);

    expect(notes.filter(({ reason }) => reason === 'step-limit')).toMatchObject([
      { file: 'controller.js', line: 3 },
    ]);
  });
});

it('counts a transaction once if another file registers its caller as a route', async () => {
  const { root } = new TestProject({
    'kafka.js': PUBLISHER,
    'controller.js':
      "import { publish } from './kafka.js'; export const controller = { async store({ body }) { await publish(body); } };",
    'routes.js': `import express from 'express'; import { controller } from './controller.js';
      express().post('/', controller.store);`,
  });
  const { coverage } = await checked(root);

  expect(coverage.filter(({ transactions }) => transactions > 0)).toMatchObject([{ file: 'kafka.js' }]);
});
