/* A handler that ends an unknown error before the next transaction is an error if it does no more. */
import type { Linter } from 'eslint';
import { describe, expect, it } from 'vitest';
import plugin from '../../../../../src/index.ts';
import { MAIN_RULES, SWALLOWED } from '../../../../harness/main-rules.ts';
import { TestProject } from '../../../../harness/linted-project.ts';
import { KAFKAJS, transaction } from '../../../../harness/twins.ts';
import { messagesOf } from '../../../../harness/lint.ts';

const REUSE = 'no-defunct-producer-reuse';

const MAIN: Linter.Config = {
  plugins: { 'kafka-transactions': plugin },
  rules: Object.fromEntries(MAIN_RULES.map((rule) => [`kafka-transactions/${rule}`, 'error'])),
};

const SERVER = `import express from 'express'; ${KAFKAJS}
let producer = make(); await producer.connect(); const app = express();`;

const route = (handler: string, path = '/a'): string => `
app.post('${path}', async (req, res, next) => {
  try { ${transaction()} res.sendStatus(201); }
  catch (error) { ${handler} }
});`;

const reportsIn = (code: string, preset: Parameters<typeof messagesOf>[2]): string[] =>
  messagesOf(code, 'program.js', preset)
    .map(({ line, ruleId }) => `${line} ${ruleId?.split('/')[1]}`)
    .filter((report) => !report.endsWith('no-concurrent-transactions'));

describe('a route that answers 500', () => {
  const code = SERVER + route('console.error(error); res.sendStatus(500);');

  it('gets one report at its handler, with the whole remedy and no fix', () => {
    expect(messagesOf(code, 'program.js', MAIN)).toEqual([
      expect.objectContaining({
        line: 9,
        message:
          'An unknown error from `commit()` (line 8) leaves the producer unusable. This handler does not replace it, so the next transaction fails too. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
      }),
    ]);
    expect(messagesOf(code, 'program.js', MAIN)[0]).not.toHaveProperty('suggestions');
  });

  it.each(['recommended', 'all'] as const)('is reported at the reuse in the preset %s', (preset) => {
    expect(reportsIn(code, preset)).toEqual([`6 ${REUSE}`]);
  });

  it("gets ESLint's own error for an option", () => {
    const rules: Linter.RulesRecord = {
      [`kafka-transactions/${REUSE}`]: ['error', { takePrecedence: true }],
    };

    expect(() => reportsIn(code, { ...plugin.configs.recommended, rules })).toThrow(
      /should NOT have more than 0 items/,
    );
  });

  it.each([
    ['let state = true;', 'state = false;'],
    ['let state;', "state = 'kafka';"],
    ['let state;', 'state = error;'],
    ['let state = 1;', 'state = 0;'],
    ['let state;', "state = 'down'; res.statusCode = 500;"],
    ['let state;', 'state = error; res.statusCode = 500;'],
    ['let state = 200;', 'state = 503;'],
    ['let state;', 'state = Date.now();'],
    ['let state = 0;', 'state++;'],
  ])('is left to the report of the reuse if it also sets a flag: `%s %s`', (declaration, write) => {
    const probe = `${declaration} app.get('/live', (req, res) => res.sendStatus(state ? 200 : 503));`;

    expect(reportsIn(SERVER + probe + route(`${write} res.sendStatus(500);`), 'recommended')).toEqual([
      `6 ${REUSE}`,
    ]);
  });

  const IMPORTS =
    `import { rmSync } from 'node:fs'; import { rm } from 'node:fs/promises'; import { inspect } from 'node:util';
    import { health } from '@acme/kit'; import { failures } from '@acme/metrics';`.replace('\n', '');

  it.each([
    "process.send('restart');",
    "process.send?.('restart');",
    "rmSync('/tmp/healthy');",
    "await rm('/tmp/healthy');",
    "rm('/tmp/healthy').catch(console.warn);",
    "void rm('/tmp/healthy');",
    "health.markUnhealthy('kafka', error);",
    'return health.markUnhealthy();',
    'health && health.markUnhealthy();',
    'setImmediate(health.markUnhealthy);',
    "if (process.env.NODE_ENV === 'production') process.exit(1);",
  ])('is left to the report of the reuse if it also runs `%s`', (statement) => {
    const program = IMPORTS + SERVER + route(`res.sendStatus(500); ${statement}`);

    expect([reportsIn(program, 'recommended'), reportsIn(program, MAIN)]).toEqual([[`6 ${REUSE}`], []]);
  });

  it.each([
    'failures.inc(); res.sendStatus(500);',
    'console.error(inspect(error)); return res.status(500).json({ reason: inspect(error) });',
    "res.statusCode = 500; res.end('failed');",
  ])('is reported at its handler if it only runs `%s`', (handler) => {
    expect(reportsIn(IMPORTS + SERVER + route(handler), MAIN)).toEqual([`9 ${SWALLOWED}`]);
  });

  it('is left to the report of the reuse if the setting `surface` lists its logger', () => {
    const settings = { 'kafka-transactions': { surface: ['console.error'] } };

    expect(reportsIn(code, { ...MAIN, settings })).not.toContain(`9 ${SWALLOWED}`);
  });

  it('knownFalse: is reported if a probe reads its metric', () => {
    const probe = "app.get('/live', async (req, res) => res.sendStatus((await failures.get()) ? 503 : 200));";

    expect(reportsIn(IMPORTS + SERVER + probe + route('failures.inc(); res.sendStatus(500);'), MAIN)).toEqual(
      [`9 ${SWALLOWED}`],
    );
  });

  it('is reported in a handler of `node:http`', () => {
    const server = `import http from 'node:http'; ${KAFKAJS} const producer = make(); await producer.connect();
      http.createServer(async (req, res) => { try { ${transaction()} } catch { res.statusCode = 500; } res.end(); });`;

    expect(reportsIn(server, MAIN)).toEqual([`6 ${SWALLOWED}`]);
  });

  it('is reported in Koa, which stores its answer', () => {
    const koa = `import Koa from 'koa'; ${KAFKAJS} const producer = make(); await producer.connect();
      new Koa().use(async (ctx) => { try { ${transaction()} } catch { ctx.status = 500; ctx.body = 'failed'; } });`;

    expect(reportsIn(koa, MAIN)).toEqual([`6 ${SWALLOWED}`]);
  });

  it.each(['true', "'true'"])(
    'keeps the warning in Koa if it sets a flag to %s for a middleware',
    (value) => {
      const koa = `import Koa from 'koa'; ${KAFKAJS} const producer = make(); await producer.connect();
      new Koa().use(async (ctx) => { try { ${transaction()} } catch { ctx.status = 500; ctx.state.isBroken = ${value}; } });`;

      expect(reportsIn(koa, MAIN)).toEqual([]);
    },
  );

  it('gets the report of the reuse if the other rule is off', () => {
    const { recommended } = plugin.configs;
    const rules = { ...recommended.rules, [`kafka-transactions/${SWALLOWED}`]: 'off' as const };

    expect(reportsIn(code, { ...recommended, rules })).toEqual([`6 ${REUSE}`]);
  });

  it('is reported beside another route of the same producer', () => {
    const routes = route('throw error;') + route('res.sendStatus(500);', '/b') + route('res.end();', '/c');

    expect(reportsIn(SERVER + routes, MAIN)).toEqual([`15 ${SWALLOWED}`, `21 ${SWALLOWED}`]);
  });

  it('is reported in the route if another file runs the transaction', () => {
    const project = new TestProject(
      {
        'bus.js': `${KAFKAJS} const producer = make(); await producer.connect();
          export async function publish(messages) { ${transaction()} }`,
        'app.js': `import express from 'express'; import { publish } from './bus.js';
          express().post('/', async (req, res) => {
            try { await publish(req.body); res.end(); } catch { res.sendStatus(500); }
          });`,
      },
      MAIN,
    );

    expect([project.lint('bus.js'), project.lint('app.js')]).toEqual([[], [SWALLOWED]]);
  });
});

it('does not report a handler again in the file that calls it repeatedly', () => {
  const project = new TestProject(
    {
      'bus.js': `${KAFKAJS} export const producer = make();
        export async function publish(messages) { try { ${transaction()} } catch (error) { console.error(error); } }`,
      'app.js': `import { producer, publish } from './bus.js';
        async function tick() { await producer.connect(); await publish(next()); await producer.disconnect(); }
        setInterval(tick, 60_000);`,
    },
    MAIN,
  );

  expect([project.lint('bus.js'), project.lint('app.js')]).toEqual([[SWALLOWED], []]);
});

it.each([
  'res.sendStatus(500); process.exit(1);',
  'res.sendStatus(500); await producer.disconnect(); producer = make(); await producer.connect();',
  'next(error);',
  'throw error;',
])('does not blame a handler with `%s`', (handler) => {
  expect(reportsIn(SERVER + route(handler), MAIN)).toEqual([]);
});

describe('an exported function', () => {
  const exported = (parameters: string): string => `${KAFKAJS} const producer = make();
    export async function order(${parameters}) { try { ${transaction('await tx.send(record);').replace('throw failure;', 'return res.sendStatus(500);')} } catch { res.sendStatus(500); } }`;

  it.each([
    ['req, res, next', 'next(error);'],
    ['req, res', 'throw error;'],
  ])('may have error middleware behind it if it takes `%s` and runs `%s`', (parameters, handler) => {
    const code = exported(parameters).replace(
      'catch { res.sendStatus(500); }',
      `catch (error) { ${handler} }`,
    );

    expect(reportsIn(code, 'strict')).toEqual([]);
  });

  it('may be called only once otherwise', () => {
    expect(reportsIn(exported('job, res'), MAIN)).toEqual([]);
  });
});

it.each([
  ['consumer.seek({ topic, partition, offset: message.offset });', [`5 ${SWALLOWED}`]],
  ['consumer.seek({ topic, partition, offset: message.offset }); supervisor.notify();', []],
])('does not take the rewind in `%s` for a recovery', (handler, reports) => {
  const code = `export async function relay(consumer, producer, supervisor) {
    await consumer.run({ eachMessage: async ({ topic, partition, message }) => { try { ${transaction()}
    } catch { ${handler} } } });
  }`;

  expect(reportsIn(code, MAIN)).toEqual(reports);
});

it.each([
  ["return new Response('later', { status: 503 });", [SWALLOWED]],
  ["setImmediate(() => process.exit(1)); return new Response('later', { status: 503 });", []],
])('judges `%s` in the route of an unknown server', (handler, rules) => {
  const code = `${KAFKAJS} const producer = make(); await producer.connect();
    Bun.serve({ async fetch(request) { try { ${transaction()} return new Response(); } catch { ${handler} } } });`;

  expect(reportsIn(code, 'all')).toEqual(rules.map((rule) => `6 ${rule}`));
});
