/* Each project has one mistake. Below a limit it is reported, and beyond the limit a note fails the run. */
import { describe, expect, it } from 'vitest';
import {
  MAX_CALL_DEPTH,
  MAX_DEPENDENCY_SETS,
  MAX_EXECUTED_ROUTERS,
  MAX_FILES_FOR_ANY_DISTANCE,
  MAX_FILES_WITH_NAME,
  MAX_IMPLEMENTATIONS,
  MAX_INJECTION_DISTANCE,
  MAX_INSTALLED_FILES,
  MAX_SEARCHED_PARTS,
  MAX_SECOND_CALLS,
  MAX_SMALL_FILES,
} from '../../../../../src/analysis/coverage-limits.ts';
import { checked, placesIn } from '../../../../harness/checked.ts';
import { project } from '../../../../harness/temporary-project.ts';

type Files = Record<string, string>;

interface Outcome {
  code: number;
  reports: string[];
  notes: string[];
}

const times = <T>(length: number, make: (n: number) => T): T[] => Array.from({ length }, (_, n) => make(n));
const lines = (length: number, make: (n: number) => string): string => times(length, make).join('\n');
const filesOf = (length: number, make: (n: number) => [string, string]): Files =>
  Object.fromEntries(times(length, make));
const retried = (call: string): string => `try { await ${call}; } catch { await ${call}; }`;

const CLIENT = "import { Kafka } from 'kafkajs'; const kafka = new Kafka({ brokers: ['b'] });";
const SETTINGS = "{ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 }";
const TRANSACT =
  "const tx = await producer.transaction(); await tx.send({ topic: 't', messages }); await tx.commit();";

/** It has a producer for each call, so its callers only must not repeat it. */
const publisherWith = (settings: string): string => `${CLIENT}
  export async function publish(messages) {
    const producer = kafka.producer(${settings});
    try { await producer.connect(); ${TRANSACT} } finally { await producer.disconnect(); }
  }`;

const PUBLISHER = publisherWith(SETTINGS);

/** It keeps its producer, so its callers must exit. */
const SHARED = `${CLIENT}
  const producer = kafka.producer(${SETTINGS});
  let tail = producer.connect();
  async function run(messages) {
    const tx = await producer.transaction();
    try { await tx.send({ topic: 't', messages }); } catch (error) { await tx.abort().catch(() => {}); throw error; }
    await tx.commit();
  }
  export function publish(messages) {
    const result = tail.then(() => run(messages));
    tail = result.catch(() => {});
    return result;
  }`;

const busWith = (method: string): string => `import { publish } from './kafka.js';
  export class Bus { ${method}(rows) { return publish(rows); } }`;

/** These files reach the transaction, so they make the package large and `create` common. */
const padding = (count: number): Files =>
  filesOf(count, (n) => [`other${n}.js`, "import './kafka.js'; export const add = (row) => row.create();"]);

/** Constructors that take about 100 times 2 to the power of `depth` steps. */
const costlyParts = (depth: number): string =>
  times(depth, (n) => `class Part${n} { constructor(x) { new Part${n + 1}(x); new Part${n + 1}(x); } }`).join(
    ' ',
  ) + ` class Part${depth} { constructor(x) { ${'x.size + 1;'.repeat(100)} } }`;

const MANIFEST = JSON.stringify({ type: 'module', dependencies: { kafkajs: '2', express: '4', bus: '1' } });

async function outcomeOf(files: Files): Promise<Outcome> {
  const folder = project({ 'package.json': MANIFEST, 'kafka.js': PUBLISHER, ...files });
  const result = await checked(folder, '--error-on-unchecked');
  const notes = result.notes.map(
    ({ file, line, reason, message }) => `${file}:${line} ${reason}: ${message}`,
  );
  // Some of these programs drop their failures, which has nothing to do with a limit.
  const reports = placesIn(result).filter((place) => !place.endsWith('no-ignored-failure'));
  return { code: result.code, reports, notes };
}

const reported = (report: string): Outcome => ({ code: 1, reports: [report], notes: [] });
const noted = (note: string): Outcome => ({ code: 1, reports: [], notes: [note] });
const CLEAN: Outcome = { code: 0, reports: [], notes: [] };

describe('a call that is not traced to its publisher', () => {
  const noteOn = (place: string, method: string, target: string, cause: string): string =>
    `${place} step-limit: This call may lead to the transaction of \`${method}()\` at ${target}. It is not checked, because ${cause}. Make sure that a call is not repeated after a failed commit. To have that checked, import the publisher's class there, and annotate the receiver with it.`;

  const subclasses = (
    method: string,
    depth: number,
    others: number,
    body = retried(`this.events.${method}(rows)`),
  ): Files => ({
    ...padding(others),
    'bus.js': busWith(method),
    'layer0.js':
      "import { Bus } from './bus.js'; export class Layer { constructor() { this.events = new Bus(); } }",
    ...filesOf(depth, (n) => [
      `layer${n + 1}.js`,
      `import { Layer as Base } from './layer${n}.js'; export class Layer extends Base { step${n}() {} }`,
    ]),
    'caller.js': `import { Layer } from './layer${depth}.js';
      export class Job extends Layer { async run(rows) { ${body} } }`,
  });

  it.each([
    ['a common name', 'create', 3, MAX_FILES_WITH_NAME],
    ['any name in a very large package', 'announceOrder', 5, MAX_FILES_FOR_ANY_DISTANCE],
  ])('has a note if it is far away and has %s', async (_, method, depth, others) => {
    expect(await outcomeOf(subclasses(method, depth, 0))).toEqual(
      reported('caller.js:2 no-replay-after-commit'),
    );
    expect(await outcomeOf(subclasses(method, depth, others + 1))).toEqual(
      noted(noteOn('caller.js:2', method, 'bus.js:2', 'the publisher is too many imports away')),
    );
  });

  it.each([
    ['can do no harm', 'await this.events.create(rows);'],
    ['only shares a common name', retried('this.table.create(rows)')],
  ])('has no note if it %s', async (_, body) => {
    expect(await outcomeOf(subclasses('create', 3, MAX_FILES_WITH_NAME + 1, body))).toEqual(CLEAN);
  });

  it('has one note for several calls', async () => {
    const files = subclasses('create', 3, MAX_FILES_WITH_NAME + 1);

    expect(await outcomeOf({ ...files, 'second.js': files['caller.js'] ?? '' })).toEqual(
      noted(
        "bus.js:2 step-limit: 2 calls may lead to the transaction of `create()` at bus.js:2: caller.js:2 and second.js:2. They are not checked, because the publisher is too many imports away. Make sure that a call is not repeated after a failed commit. To have that checked, import the publisher's class there, and annotate the receiver with it.",
      ),
    );
  });

  const withOthers = (count: number): Files => ({
    'sink.ts': 'export interface Sink { deliver(rows: unknown): Promise<void> }',
    'bus.ts': `import type { Sink } from './sink.js'; ${busWith('deliver').replace('Bus', 'Bus implements Sink')}`,
    ...filesOf(count, (n) => [
      `store${n}.ts`,
      "import type { Sink } from './sink.js'; export class Store implements Sink { async deliver() {} }",
    ]),
    'caller.ts': `import type { Sink } from './sink.js';
        export async function run(sink: Sink, rows) { ${retried('sink.deliver(rows)')} }`,
  });

  it('has no note if its receiver is another implementation', async () => {
    const caller = `import { Store } from './store0.js'; import type { Sink } from './sink.js';
      export async function run(archive: Store, rows) { ${retried('archive.deliver(rows)')} }`;

    expect(await outcomeOf({ ...withOthers(MAX_IMPLEMENTATIONS), 'caller.ts': caller })).toEqual(CLEAN);
  });

  it('has a note if its interface has too many implementations', async () => {
    expect(await outcomeOf(withOthers(MAX_IMPLEMENTATIONS - 1))).toEqual(
      reported('caller.ts:2 no-replay-after-commit'),
    );
    expect(await outcomeOf(withOthers(MAX_IMPLEMENTATIONS))).toEqual(
      noted(
        noteOn(
          'caller.ts:2',
          'deliver',
          'bus.ts:2',
          "the publisher's interface or base class has too many implementations",
        ),
      ),
    );
  });

  const passedOn = (depth: number, method = 'announceOrder', annotation = ''): Files => ({
    'bus.js': busWith(method),
    'layer0.js': `${annotation} export async function start(sink, rows) { ${retried(`sink.${method}(rows)`)} }`,
    ...filesOf(depth, (n) => [
      `layer${n + 1}.js`,
      `import * as below from './layer${n}.js'; export const start = (sink, rows) => below.start(sink, rows);`,
    ]),
    'main.js': `import { Bus } from './bus.js'; import { start } from './layer${depth}.js';
      export const main = (rows) => start(new Bus(), rows);`,
  });

  it('has a note if the publisher is injected through too many files', async () => {
    expect(await outcomeOf(passedOn(MAX_INJECTION_DISTANCE - 1))).toEqual(
      reported('layer0.js:1 no-replay-after-commit'),
    );
    expect(await outcomeOf(passedOn(MAX_INJECTION_DISTANCE))).toEqual(
      noted(
        noteOn(
          'layer0.js:1',
          'announceOrder',
          'bus.js:2',
          'the publisher would be injected through too many files',
        ),
      ),
    );
  });

  it('is reported once its receiver is annotated, as the note advises', async () => {
    const files = passedOn(
      MAX_INJECTION_DISTANCE,
      'announceOrder',
      "/** @param {import('./bus.js').Bus} sink */",
    );

    expect(await outcomeOf(files)).toEqual(reported('layer0.js:1 no-replay-after-commit'));
  });

  it("has no note if it is another client's `publish()`", async () => {
    const layer = `export async function start({ redis }, rows) { ${retried('redis.publish(rows)')} }`;

    expect(await outcomeOf({ ...passedOn(MAX_INJECTION_DISTANCE, 'publish'), 'layer0.js': layer })).toEqual(
      CLEAN,
    );
  });

  // knownMiss: nothing but the name `create`, which many libraries have, connects `sink` with `Bus`.
  it('has no note if neither its name nor its receiver points to the publisher', async () => {
    expect(await outcomeOf(passedOn(MAX_INJECTION_DISTANCE, 'create'))).toEqual(CLEAN);
  });

  const injectedAfter = (setUp: string, fields = ''): Files => ({
    'bus.js': busWith('announceOrder'),
    'caller.js': `export async function start(context, rows) { ${retried('context.sink.announceOrder(rows)')} }`,
    'main.js': `import { Bus } from './bus.js'; import { start } from './caller.js';
      export function main(rows) { ${setUp} return start({ ${fields} sink: new Bus() }, rows); }`,
  });

  it.each([
    [
      'takes too many steps',
      (depth: number) => injectedAfter(`${costlyParts(depth)} new Part0(rows);`),
      2,
      9,
    ],
    [
      'passes too large a context',
      (count: number) =>
        injectedAfter(
          '',
          lines(count, (n) => `a${n}: {},`),
        ),
      50,
      MAX_SEARCHED_PARTS,
    ],
  ])('has a note if the file that injects it %s', async (_, filesWith, few, many) => {
    expect(await outcomeOf(filesWith(few))).toEqual(reported('caller.js:1 no-replay-after-commit'));
    expect(await outcomeOf(filesWith(many))).toEqual(
      noted(
        noteOn(
          'caller.js:1',
          'announceOrder',
          'bus.js:2',
          'a file that may inject the publisher was read only in part',
        ),
      ),
    );
  });
});

describe('a class that gets different publishers', () => {
  const FILES = {
    'bus.js': busWith('announceOrder'),
    'job.js': `export class Job {
      constructor({ bus, audit }) { this.bus = bus; this.audit = audit; }
      async run(rows) { await this.bus.announceOrder(rows); }
      async record(rows) { if (this.audit) { ${retried('this.audit.announceOrder(rows)')} } }
    }`,
  };
  const creating = (
    ...options: string[]
  ): string => `import { Bus } from './bus.js'; import { Job } from './job.js';
    ${options.map((fields, n) => `export const job${n} = new Job({ ${fields} });`).join('\n')}`;
  const PLAIN = 'bus: new Bus()';
  const AUDITED = 'bus: new Bus(), audit: new Bus()';
  const noteOn = (call: string): string =>
    `job.js:2 step-limit: This function is checked with the publishers of only some of its callers, and not with those at ${call}. Declare the class of each publisher that it gets, in TypeScript or JSDoc.`;

  it('has a note on a further call that passes another one', async () => {
    const after = (count: number): Files => ({
      ...FILES,
      'main.js': creating(...times(count, () => PLAIN), AUDITED),
    });

    expect(await outcomeOf(after(MAX_DEPENDENCY_SETS - 1))).toEqual(
      reported('job.js:4 no-replay-after-commit'),
    );
    expect(await outcomeOf(after(MAX_DEPENDENCY_SETS))).toEqual(noted(noteOn('main.js:4')));
  });

  it('has a note on a second file that passes another one in a large package', async () => {
    const files = { ...FILES, 'a.js': creating(AUDITED), 'z.js': creating(PLAIN) };

    expect(await outcomeOf(files)).toEqual(reported('job.js:4 no-replay-after-commit'));
    expect(await outcomeOf({ ...files, ...padding(MAX_SMALL_FILES) })).toEqual(noted(noteOn('a.js:2')));
  });

  it.each([
    ['the same', PLAIN],
    ['one that it does not use', `${PLAIN}, mailer: new Bus()`],
  ])('has no note on further calls that pass %s', async (_, last) => {
    expect(await outcomeOf({ ...FILES, 'main.js': creating(PLAIN, PLAIN, PLAIN, last) })).toEqual(CLEAN);
  });

  it("has no note on a caller's own function, whose repetition that caller reports", async () => {
    const files = {
      ...FILES,
      'job.js': `export async function run({ bus, onDone }, rows) {
        await bus.announceOrder(rows.first);
        if (onDone) { ${retried('onDone(rows.last)')} }
      }`,
      'main.js': `import { Bus } from './bus.js'; import { run } from './job.js'; import { publish } from './kafka.js';
        export const first = (rows) => run({ bus: new Bus() }, rows);
        export const second = (rows) => run({ bus: new Bus() }, rows);
        export const third = (rows) => run({ bus: new Bus(), onDone: (last) => publish(last) }, rows);`,
    };

    expect(await outcomeOf(files)).toEqual(reported('main.js:4 no-replay-after-commit'));
  });

  it('has only the note on an untraced call if the first callers pass their own functions', async () => {
    const own = 'bus: { announceOrder: (rows) => new Bus().announceOrder(rows) }';

    expect(await outcomeOf({ ...FILES, 'main.js': creating(own, own, AUDITED) })).toEqual(
      noted(
        'job.js:4 unfollowed-call: This `announceOrder()` seems to run the transaction at main.js:2, but was not traced there, so its callback and its error handling are not checked. Make sure that a call is not repeated after a failed commit.',
      ),
    );
  });

  it('names a caller that is not checked itself by its relative path', async () => {
    const folder = project({
      'package.json': MANIFEST,
      'kafka.js': PUBLISHER,
      ...FILES,
      'main.js': creating(PLAIN, PLAIN, AUDITED),
    });

    expect((await checked(folder, 'job.js')).notes[0]?.message).toContain('those at main.js:4.');
  });

  it('is reported once its publishers are declared, as the note advises', async () => {
    const type = "import('./bus.js').Bus";
    const job = FILES['job.js'].replace(
      'constructor',
      `/** @param {{ bus: ${type}, audit?: ${type} }} options */ constructor`,
    );

    expect(await outcomeOf({ ...FILES, 'job.js': job, 'main.js': creating(PLAIN, PLAIN, AUDITED) })).toEqual(
      reported('job.js:4 no-replay-after-commit'),
    );
  });
});

it('has no note on a wrapper that gets many handlers', async () => {
  const files = {
    'kafka.js': SHARED,
    'catch-async.js':
      'export const catchAsync = (handler) => (request, response, next) => handler(request).catch(() => process.exit(1));',
    'handlers.js': `import { publish } from './kafka.js';
      ${lines(3, (n) => `export async function create${n}({ body }) { await publish(body); }`)}`,
    'app.js': `import express from 'express'; import { catchAsync } from './catch-async.js';
      import { create0, create1, create2 } from './handlers.js';
      const app = express(); ${lines(3, (n) => `app.post('/${n}', catchAsync(create${n}));`)}`,
  };

  expect(await outcomeOf(files)).toEqual(CLEAN);
});

describe('a route whose error handler is added too early', () => {
  const NOTE =
    'caller.js:3 step-limit: It is not checked which error handlers get the errors of this function, because a router that may mount it, or the code that sets up its server, was not read in full. Check that an error handler exits or replaces the broken producer. Otherwise replace it in the function that publishes, and rethrow the error.';
  const service = (routers: number, setUp = ''): Files => ({
    'kafka.js': SHARED,
    ...filesOf(routers, (n) => [
      `router${n}.js`,
      "import { Router } from 'express'; export const router = Router(); router.get('/', show);",
    ]),
    'caller.js': `import { Router } from 'express'; import { publish } from './kafka.js';
      const orders = Router();
      orders.post('/', (request, response, next) => publish(request.body).catch(next));
      export const routes = [{ path: '/orders', router: orders }];`,
    'table.js': "import { routes as orders } from './caller.js'; export const routes = [...orders];",
    'api.js': `import { Router } from 'express'; import { routes } from './table.js';
      export const api = Router();
      for (const { path, router } of routes) api.use(path, router);`,
    'app.js': `import express from 'express'; import { api } from './api.js';
      const app = express();
      app.use((error, request, response, next) => process.exit(1));
      ${setUp}
      app.use(api);`,
  });

  it('is reported if all is read', async () => {
    expect(await outcomeOf(service(1))).toEqual(reported('caller.js:3 no-defunct-producer-reuse'));
  });

  it('has a note if the router that mounts it is skipped', async () => {
    expect(await outcomeOf(service(MAX_EXECUTED_ROUTERS))).toEqual(noted(NOTE));
  });

  it('has no note if it is reported anyway', async () => {
    const files = service(MAX_EXECUTED_ROUTERS);
    const app = files['app.js']?.replace('process.exit(1)', 'response.sendStatus(500)') ?? '';

    expect(await outcomeOf({ ...files, 'app.js': app })).toEqual(
      reported('caller.js:3 no-defunct-producer-reuse'),
    );
  });

  it('has a note if its application takes too many steps', async () => {
    expect(await outcomeOf(service(1, `${costlyParts(9)} new Part0(app);`))).toEqual(noted(NOTE));
  });
});

describe('a handler whose failures leave many states', () => {
  const NOTE =
    'main.js:3 step-limit: The next call of this function is checked after only some of its failures, because they leave too many different states. Check that none of them leaves a broken producer in use. To have that checked, record all failures in one variable.';
  /** The next call replaces the producer if a flag is set, but it does not test the last flag. */
  const service = (count: number, register: (handler: string) => string): Files => ({
    'main.js': `import express from 'express'; ${CLIENT} let producer = kafka.producer(${SETTINGS});
      await producer.connect(); export const health = { ${times(count + 1, (n) => `failed${n}: false`).join()} };
      ${register(`({ body: { kind, messages } }) => mutex.runExclusive(async () => {
        if (${times(count, (n) => `health.failed${n}`).join(' || ')}) {
          producer = kafka.producer(${SETTINGS});
          await producer.connect().catch(() => process.exit(1));
        }
        const tx = await producer.transaction().catch(() => process.exit(1));
        await tx.send({ topic: 't', messages }).catch(() => process.exit(1));
        try { await tx.commit(); } catch {
          ${times(count, (n) => `if (kind === ${n}) { health.failed${n} = true; return; }`).join(' ')}
          health.failed${count} = true;
        }
      })`)}`,
  });

  it.each([
    [
      'is certain to run again',
      (handler: string) => `express().post('/', ${handler});`,
      reported('main.js:8 no-defunct-producer-reuse'),
    ],
    // A second call that may never happen only looks for a recovery, and causes no report itself.
    ['may run again', (handler: string) => `export const handle = ${handler};`, CLEAN],
  ])('has a note if it %s', async (_, register, belowLimit) => {
    expect(await outcomeOf(service(2, register))).toEqual(belowLimit);
    expect(await outcomeOf(service(MAX_SECOND_CALLS, register))).toEqual(noted(NOTE));
  });

  it('has no note if only its `initTransactions()` fails in many ways', async () => {
    const count = 2 * MAX_SECOND_CALLS;
    const main = `import { KafkaProducer } from 'kafka-java-bridge'; let cached; export const health = { ${times(count, (n) => `failed${n}: false`).join()} };
      export async function handle({ kind, messages }) {
        if (!cached || health.failed0) {
          const created = new KafkaProducer({ 'transactional.id': 't' });
          try { await created.initTransactions(); } catch (error) {
            ${times(count, (n) => `if (kind === ${n}) { health.failed${n} = true; throw error; }`).join(' ')}
            throw error;
          }
          cached = created;
        }
        try { cached.beginTransaction(); await cached.send(messages); await cached.commitTransaction(); } catch { process.exit(1); }
      }`;

    expect(await outcomeOf({ 'main.js': main })).toEqual(CLEAN);
  });

  it('has no note if each of them has already replaced the producer', async () => {
    const route =
      service(2 * MAX_SECOND_CALLS, (handler) => `express().post('/', ${handler});`)['main.js'] ?? '';
    const replacing = route.replace(
      'catch {',
      `catch { producer = kafka.producer(${SETTINGS}); await producer.connect().catch(() => process.exit(1));`,
    );

    expect(await outcomeOf({ 'main.js': replacing })).toEqual(CLEAN);
  });
});

describe('a costly file that is not run again with its injected producer', () => {
  const withParts = (depth: number, use = ''): Files => ({
    'kafka.js': `export const createBus = (producer) => async (messages) => {
        try { ${TRANSACT} } catch (error) {
          if (error.name === 'KafkaJSTimeout1') console.warn('slow');
          process.exit(1);
        }
      };
      ${costlyParts(depth)} new Part0(process.env);`,
    'main.js': `${CLIENT} import { createBus } from './kafka.js';
      const producer = kafka.producer(${SETTINGS}); await producer.connect();
      export const publish = createBus(producer); ${use}`,
  });

  it('has a note', async () => {
    expect(await outcomeOf(withParts(1))).toEqual(reported('kafka.js:3 no-dead-error-check'));
    expect(await outcomeOf(withParts(5))).toEqual(
      noted(
        "kafka.js:1 step-limit: This function is not checked with what main.js:3 passes to it, because its file takes too many steps. The rules that need the exact client are off here. Give the producer the client's type, in TypeScript or JSDoc.",
      ),
    );
  });

  it('has no note if its importer runs the transaction, and so has the report', async () => {
    expect(await outcomeOf(withParts(5, "await publish([{ value: 'a' }]);"))).toEqual(
      reported('main.js:3 no-dead-error-check'),
    );
  });
});

describe.each([
  ['many calls', 0],
  ['many instructions, in a large package', MAX_SMALL_FILES],
])('an import whose top level has %s', (_, others) => {
  const NOTE =
    'long.js:1 step-limit: The settings of a client or a worker, or a function that gets a publisher, come from this file. They are not checked, because its top level is too long. Move them to a shorter file.';
  const withSchemas = (count: number, code: string, files: Files): Files => ({
    ...padding(others),
    'long.js': `${lines(count, (n) => `export const a${n} = field(${n});`)}\n${code}`,
    'index.js': "export * from './long.js';",
    ...files,
  });
  const callerOf = (file: string): Files => ({
    'caller.js': `import { publish } from './kafka.js'; import { twice } from './${file}';
      export const run = (rows) => twice(() => publish(rows));`,
  });
  const TWICE = `export async function twice(task) { ${retried('task()')} }`;

  it.each<[string, string, Files, string]>([
    ['a function that gets a publisher', TWICE, callerOf('long.js'), 'caller.js:2 no-replay-after-commit'],
    [
      'such a function that is exported again',
      TWICE,
      callerOf('index.js'),
      'caller.js:2 no-replay-after-commit',
    ],
    [
      "a producer's settings",
      `export const settings = { transactionalId: undefined };`,
      { 'kafka.js': `import { settings } from './long.js'; ${publisherWith('settings')}` },
      'kafka.js:3 valid-transactional-producer',
    ],
    [
      "a worker's concurrency",
      'export const WORKERS = 5;',
      {
        'kafka.js': `${CLIENT} const producer = kafka.producer(${SETTINGS}); await producer.connect();
          export async function publish(messages) { try { ${TRANSACT} } catch { process.exit(1); } }`,
        'caller.js': `import { Worker } from 'bullmq'; import { publish } from './kafka.js'; import { WORKERS } from './long.js';
          new Worker('orders', (job) => publish(job.data), { concurrency: WORKERS });`,
      },
      'caller.js:2 no-concurrent-transactions',
    ],
    [
      "a concurrency in a worker's first argument",
      'export const BATCH = 5;',
      {
        'kafka.js': `${CLIENT} const producer = kafka.producer(${SETTINGS}); await producer.connect();
          export async function publish(messages) { try { ${TRANSACT} } catch { process.exit(1); } }`,
        'caller.js': `import { Consumer } from 'sqs-consumer'; import { publish } from './kafka.js'; import { BATCH } from './long.js';
          Consumer.create({ batchSize: BATCH, handleMessage: (message) => publish(message.Body) }).start();`,
      },
      'caller.js:2 no-concurrent-transactions',
    ],
  ])('has a note if it has %s', async (_, code, files, report) => {
    expect(await outcomeOf(withSchemas(1, code, files))).toEqual(reported(report));
    expect(await outcomeOf(withSchemas(1_500, code, files))).toEqual(noted(NOTE));
  });

  it('has no note if only its schemas are used', async () => {
    const caller = `import { publish } from './kafka.js'; import { a0 } from './long.js';
      export const run = (rows) => publish(a0.parse(rows)).catch(() => process.exit(1));`;

    expect(await outcomeOf(withSchemas(1_500, '', { 'caller.js': caller }))).toEqual(CLEAN);
  });
});

describe.each([
  ['an optional client', { optionalDependencies: { kafkajs: '2' } }, MAX_INSTALLED_FILES.wrapper],
  ["NestJS's transport", { dependencies: { '@nestjs/microservices': '11' } }, MAX_INSTALLED_FILES.other],
])('an installed package with %s', (_, manifest, limit) => {
  const installed = (count: number, specifier = 'bus', last = PUBLISHER): Files => ({
    'node_modules/bus/package.json': JSON.stringify({ name: 'bus', type: 'module', ...manifest }),
    'node_modules/bus/index.js': `${lines(count, (n) => `import './part${n}.js';`)}\nexport * from './last.js';`,
    ...filesOf(count, (n) => [`node_modules/bus/part${n}.js`, 'export const size = 1;']),
    'node_modules/bus/last.js': last,
    'caller.js': `import { publish } from '${specifier}';
      export async function run(rows) { ${retried('publish(rows)')} }`,
  });

  it('has a note if its transaction is beyond the files that are searched', async () => {
    expect(await outcomeOf(installed(limit - 2))).toEqual(reported('caller.js:2 no-replay-after-commit'));
    expect(await outcomeOf(installed(limit - 1))).toEqual(
      noted(
        "caller.js:1 unreadable-package: Transactions through 'bus' are not checked, because bus/last.js is beyond the files that are searched from its entry. Import that file directly if the package exports it, or describe it in the setting `modules`.",
      ),
    );
  });

  it('is reported once that file is imported, as the note advises', async () => {
    expect(await outcomeOf(installed(limit, 'bus/last.js'))).toEqual(
      reported('caller.js:2 no-replay-after-commit'),
    );
  });

  it('has no note if it has no transaction', async () => {
    expect(await outcomeOf(installed(limit, 'bus', 'export const publish = () => {};'))).toEqual(CLEAN);
  });
});

it('fails --error-on-unchecked on a limit of which `recommended` only warns', async () => {
  const folder = project({
    'main.js': `${CLIENT} const producer = kafka.producer(${SETTINGS}); await producer.connect();
      ${lines(MAX_CALL_DEPTH, (n) => `const step${n} = (tx) => step${n + 1}(tx);`)}
      const step${MAX_CALL_DEPTH} = (work) => work.send({ topic: 't', messages });
      try { const tx = await producer.transaction(); if (isUrgent) await step0(tx); await tx.commit(); } catch { process.exit(1); }`,
  });

  expect(await checked(folder, '--preset', 'recommended')).toMatchObject({
    code: 0,
    reports: [{ rule: 'require-complete-analysis' }],
    notes: [],
  });
  expect((await checked(folder, '--preset', 'recommended', '--error-on-unchecked', '--quiet')).code).toBe(1);
});
