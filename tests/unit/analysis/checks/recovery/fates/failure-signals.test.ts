/* Code that recovers in a way that is easy to miss, each beside a twin that only seems to. */
import { describe, expect, it } from 'vitest';
import plugin from '../../../../../../src/index.js';
import { SWALLOWED } from '../../../../../harness/main-rules.js';
import { TestProject, type Files } from '../../../../../harness/linted-project.js';
import { KAFKAJS, transaction } from '../../../../../harness/twins.js';

const KEPT = 'no-unrecovered-producer';
const OPEN = 'require-transaction-end';

/** The rules that report in any file of a project, warnings included. */
function rulesIn(files: Files | string): string[] {
  const all = typeof files === 'string' ? { 'main.ts': files } : files;
  const project = new TestProject(all, plugin.configs.strict);
  return Object.keys(all)
    .flatMap((file) => (file.endsWith('.json') ? [] : project.lint(file)))
    .filter((rule) => rule !== 'no-concurrent-transactions');
}

const SHARED = `${KAFKAJS} const producer = make(); await producer.connect();`;

const publisher = (imports: string, handler: string): string => `${imports} ${SHARED}
  export async function publish(messages) { try { ${transaction()} } catch (error) { ${handler} } }`;

describe('a status of a client with the Java API', () => {
  const bus = (handler: string): string => `import { KafkaProducer } from '@acme/kafka';
    const producer = new KafkaProducer({ 'transactional.id': 't' });
    export async function publish(record) {
      try {
        await producer.beginTransaction();
        try { await producer.send(record); }
        catch (error) { await producer.abortTransaction().catch(console.warn); throw error; }
        await producer.commitTransaction();
        return true;
      } catch (error) { ${handler} return false; }
    }`;
  const withCaller = (handler: string, caller: string): Files => ({
    'package.json': JSON.stringify({ dependencies: { '@acme/kafka': '1', express: '5', koa: '2' } }),
    'bus.js': bus(handler),
    'app.js': `import express from 'express'; import Koa from 'koa'; import { publish } from './bus.js'; ${caller}`,
  });
  const LISTING = 'if (error instanceof ProducerFencedException) throw error;';
  const inRoute = (answer: string): string =>
    `express().post('/', async (req, res) => { if (!(await publish(req.body))) { ${answer} } res.end(); });`;

  const REUSED = 'no-defunct-producer-reuse';

  it.each([
    [inRoute('return res.sendStatus(503);'), REUSED],
    [inRoute("throw new Error('unavailable');"), REUSED],
    [
      'export async function create(req, res) { res.sendStatus((await publish(req.body)) ? 201 : 503); }',
      KEPT,
    ],
    [
      'export async function POST(request) { return new Response(null, { status: (await publish(request)) ? 201 : 503 }); }',
      REUSED,
    ],
  ])('is no recovery in `%s`', (caller, rule) => {
    expect(rulesIn(withCaller('', caller))).toEqual([rule]);
    // Express also goes on after the error that the handler rethrows.
    expect(rulesIn(withCaller(LISTING, caller))).toEqual(
      caller.startsWith('express') ? [SWALLOWED, REUSED] : [SWALLOWED],
    );
  });

  it.each(['', LISTING])('is no recovery if a route stores it in its context, after `%s`', (handler) => {
    const route =
      'new Koa().use(async (ctx) => { ctx.status = (await publish(ctx.request.body)) ? 201 : 503; });';

    expect(rulesIn(withCaller(handler, route))).toEqual([REUSED]);
  });

  it('is one if the route exits because of it', () => {
    expect(rulesIn(withCaller('', inRoute('res.sendStatus(503); process.exit(1);')))).toEqual([]);
  });
});

describe("a stream's error", () => {
  const WRITE = `(chunk, encoding, done) { try { ${transaction()} done(); } catch (error) { done(error); } }`;
  const IMPORTS = `import { Writable } from 'node:stream'; import { pipeline } from 'node:stream/promises';
    import express from 'express';`;
  const inRoute = (body: string): string =>
    `express().post('/', async (req, res) => { ${body} res.end(); });`;

  describe.each([
    ['options', '', `new Writable({ async write${WRITE} })`],
    ['a factory', `const sink = () => new Writable({ async write${WRITE} });`, 'sink()'],
    ['a class', `class Sink extends Writable { async _write${WRITE} }`, 'new Sink()'],
  ])('with %s', (_, declaration, sink) => {
    it('ends only the stream of one request', () => {
      const route = inRoute(`await pipeline(req, ${sink}); await producer.send({ topic: 'log', messages });`);

      expect(rulesIn(`${IMPORTS} ${SHARED} ${declaration} ${route}`)).toEqual([KEPT]);
    });

    it('stops the calls if the stream is the only one', () => {
      expect(rulesIn(`${IMPORTS} ${SHARED} ${declaration} await pipeline(process.stdin, ${sink});`)).toEqual(
        [],
      );
    });
  });

  it('knownMiss: is taken to stop the calls if the route only creates a class, because that route is skipped', () => {
    const route = inRoute('await pipeline(req, new Sink());');

    expect(
      rulesIn(`${IMPORTS} ${SHARED} class Sink extends Writable { async _write${WRITE} } ${route}`),
    ).toEqual([]);
  });

  it('needs no recovery if the request has its own producer', () => {
    const route = inRoute(`const producer = make(); await producer.connect();
      try { await pipeline(req, new Writable({ async write${WRITE} })); } finally { await producer.disconnect(); }`);

    expect(rulesIn(`${IMPORTS} ${KAFKAJS} ${route}`)).toEqual([]);
  });

  it.each([
    ['await load().catch(() => process.exit(1));', []],
    ['export const reload = load;', [KEPT]],
  ])('reaches the caller from the last function of a pipeline, before `%s`', (caller, rules) => {
    const load = `async function load() {
      await pipeline(source(), async (rows) => { for await (const messages of rows) { ${transaction()} } });
    }`;

    expect(rulesIn(`${IMPORTS} ${SHARED} ${load} ${caller}`)).toEqual(rules);
  });
});

it.each([
  ["export async function watch() { console.error(await once(events, 'failed')); }", [KEPT]],
  ["async function watch() { console.error(await once(events, 'failed')); } void watch();", [KEPT]],
  ["once(events, 'failed').then(([error]) => console.error(error));", [KEPT]],
  ["async function watch() { await once(events, 'failed'); process.exit(1); } void watch();", []],
  ["async function watch() { throw (await once(events, 'failed'))[0]; } void watch();", []],
  ["async function watch() { await once(events, 'failed'); } await watch(); process.exit(1);", []],
  ["once(events, 'failed').then(() => process.exit(1));", []],
  ["const stop = () => process.exit(1); once(events, 'failed').then(stop);", []],
  ["await once(events, 'failed'); process.exit(1);", []],
])('judges the code after `events.once` in `%s`', (waiter, rules) => {
  const imports = "import { EventEmitter, once } from 'node:events'; const events = new EventEmitter();";

  expect(rulesIn(`${publisher(imports, "events.emit('failed', error);")} ${waiter}`)).toEqual(rules);
});

describe('a shutdown library', () => {
  const GRACE =
    "import closeWithGrace from 'close-with-grace'; const closer = closeWithGrace(async () => {});";
  const SHIP = "import { createLightship } from 'lightship'; const ship = await createLightship();";

  it.each([
    [GRACE, 'await closer.close();', 'closer.uninstall();'],
    [SHIP, 'await ship.shutdown();', 'ship.isServerReady();'],
    [
      "import gracefully from 'http-graceful-shutdown'; const stop = gracefully(server);",
      'await stop();',
      '',
    ],
    ["import { gracefulExit as leave } from 'exit-hook';", 'leave(1);', ''],
  ])('ends the process after `%s`', (imports, shutdown, other) => {
    expect(rulesIn(publisher(imports, shutdown))).toEqual([]);
    expect(rulesIn(publisher(imports, other))).toEqual([SWALLOWED]);
  });

  it.each([
    [GRACE, 'closer.close();'],
    [SHIP, 'ship.shutdown();'],
    ["import { gracefulExit } from 'exit-hook';", 'gracefulExit(1);'],
  ])('returns to the code that follows, after `%s`', (imports, shutdown) => {
    const code = `${imports} ${SHARED} export async function publish(record) {
      const tx = await producer.transaction();
      try { await tx.send(record); } catch { ${shutdown} }
      await tx.commit();
    }`;

    expect(rulesIn(code)).toContain('no-commit-after-failed-send');
  });

  it('gives no error in `recommended` if its hook stops a loop', () => {
    const code = `import exitHook, { gracefulExit } from 'exit-hook'; ${SHARED}
      let isRunning = true; exitHook(() => { isRunning = false; });
      while (isRunning) { try { ${transaction()} } catch { gracefulExit(1); } }`;

    expect(new TestProject({ 'main.js': code }, plugin.configs.recommended).lint('main.js')).not.toContain(
      SWALLOWED,
    );
  });
});

it.each([
  ['options.onFatal(error);', []],
  ['options.onError(error);', [KEPT]],
])("judges a plugin's option by its name in `%s`", (call, rules) => {
  const plugin = `${SHARED} export default async function orders(app, options) {
    app.post('/', async (request) => { try { ${transaction()} } catch (error) { ${call} throw error; } });
  }`;

  expect(rulesIn(plugin)).toEqual(rules);
});

it.each([
  ["import { program } from 'commander'; program.command('a').action(RUN);", []],
  ["import yargs from 'yargs'; yargs().command('a', 'text', {}, RUN).parse();", []],
  ["import { Bot } from 'grammy'; new Bot().command('a', RUN);", [KEPT]],
])('knows whether the action in `%s` runs once', (registration, rules) => {
  expect(rulesIn(SHARED + registration.replace('RUN', `async (messages) => { ${transaction()} }`))).toEqual(
    rules,
  );
});

it.each([
  ['const producer = make(); stack.defer(() => producer.disconnect());', []],
  ['const producer = stack.adopt(make(), (made) => made.disconnect());', []],
  ['const producer = make(); stack.use({ [Symbol.asyncDispose]: () => producer.disconnect() });', []],
  ["const producer = shared; stack.defer(() => console.info('done'));", [KEPT]],
])('runs the disposers of a stack after `%s`', (setUp, rules) => {
  const code = `${KAFKAJS} const shared = make(); export async function publish(messages) {
    await using stack = new AsyncDisposableStack(); ${setUp} await producer.connect(); ${transaction()}
  }`;

  expect(rulesIn(code)).toEqual(rules);
});

describe('a transaction that an error of `produce()` leaves open', () => {
  const withCaller = (caller: string): Files => ({
    'package.json': JSON.stringify({ dependencies: { 'node-rdkafka': '3' } }),
    'bus.js': `import { promisify } from 'node:util'; import Kafka from 'node-rdkafka';
      const producer = new Kafka.Producer({ 'transactional.id': 't' });
      await promisify(producer.connect).call(producer, {});
      await promisify(producer.initTransactions).call(producer, 1000);
      export async function publish(value) {
        await promisify(producer.beginTransaction).call(producer);
        producer.produce('t', null, value);
        await promisify(producer.commitTransaction).call(producer, 1000);
      }`,
    'main.js': `import { publish } from './bus.js'; ${caller}`,
  });

  it.each(['publish(value).catch(() => process.exit(1));', 'await publish(value);'])(
    'ends with `%s`',
    (caller) => {
      expect(rulesIn(withCaller(caller))).toEqual([]);
    },
  );

  it.each([
    'export const save = (value) => publish(value);',
    'publish(value).catch(() => { process.exitCode = 1; });',
    "await publish(first); subscribe('orders', publish);",
    'await publish(first); export const save = (value) => publish(value);',
    'setInterval(() => publish(next()).catch(console.error), 1000);',
    "process.on('unhandledRejection', console.error); setInterval(() => { void publish(next()); }, 1000);",
    'setInterval(() => publish(next()).catch((error) => { if (!error.isTxnRequiresAbort && error.code !== -184) process.exit(1); }), 1000);',
  ])('stays open with `%s`', (caller) => {
    expect(rulesIn(withCaller(caller))).toContain(OPEN);
  });

  it('stays open if a service passes the error on, and only one of its users exits', () => {
    const files = {
      ...withCaller('export async function save(value) { await publish(value); }'),
      'cli.js': "import { save } from './main.js'; save(value).catch(() => process.exit(1));",
      'server.js': "import { save } from './main.js'; subscribe('orders', save);",
    };

    expect(rulesIn(files)).toContain(OPEN);
  });
});
