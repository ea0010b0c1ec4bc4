// A built-in gets the verdict of the plain code that does the same.
import { describe, expect, it } from 'vitest';
import { rulesIn } from '../../../harness/lint.ts';
import { KAFKA_MODULE, TestProject } from '../../../harness/linted-project.ts';
import { EXITING_PUBLISHER, itReports } from '../../../harness/programs/publishing.ts';
import { KAFKAJS, transaction } from '../../../harness/twins.ts';

const SWALLOWED = 'require-application-recoverable-path';
const RESEND = 'no-transactional-send-retry';

const IMPORTS = `import util, { types } from 'node:util';
  import { isNativeError } from 'node:util/types';
  import { EventEmitter, once } from 'node:events';
  import { scheduler } from 'node:timers/promises';
  import http from 'node:http';`;

const handling = (handler: string, table = ''): string => `${IMPORTS} ${KAFKAJS}
  const producer = make(); await producer.connect(); ${table}
  export async function publish(messages) { try { ${transaction()} } catch (error) { ${handler} } }`;

describe.each(['Error.isError', 'types.isNativeError', 'util.types.isNativeError', 'isNativeError'])(
  '%s',
  (test) => {
    itReports(handling, [
      [`console.error(${test}(error) ? error.message : String(error));`, SWALLOWED],
      [`if (!${test}(error)) throw error; console.error(error);`, SWALLOWED],
      [`if (${test}(error)) process.exit(1);`],
    ]);
  },
);

describe('a table of fatal errors', () => {
  const fenced = "new Set(['INVALID_PRODUCER_EPOCH', 'INVALID_TXN_STATE'])";
  const other = "new Set(['INVALID_TXN_STATE', 'PRODUCER_FENCED'])";

  it.each([
    `${fenced}.union(new Set(['INVALID_PRODUCER_ID_MAPPING'])).has(error.type)`,
    `${fenced}.intersection(${other}).has(error.type)`,
    `${fenced}.difference(${other}).has(error.type)`,
    `${fenced}.symmetricDifference(new Set(['INVALID_TXN_STATE'])).has(error.type)`,
    "new RegExp(RegExp.escape('INVALID_PRODUCER_EPOCH')).test(error.type)",
    "new RegExp(['INVALID_PRODUCER_EPOCH', 'INVALID_TXN_STATE'].map(RegExp.escape).join('|')).test(error.type)",
    '/(?i:invalid_producer)_EPOCH/.test(error.type)',
  ])('leaves out unknown errors in %s', (test) => {
    const [, table = '', question = ''] = /^(.*)(\.\w+\(error\.type\))$/.exec(test) ?? [];
    const handler = `console.error(error); if (FATAL${question}) process.exit(1);`;

    expect(rulesIn(handling(handler, `const FATAL = ${table};`))).toEqual([SWALLOWED]);
  });
});

describe('in a transaction', () => {
  const race = (timer: string): string => `await Promise.race([tx.send(record), ${timer}]);`;

  itReports(
    (code) =>
      `${IMPORTS} ${EXITING_PUBLISHER} export const run = (record, records) => transact(async (tx) => { ${code} });`,
    [
      ['await Promise.try(() => tx.send(record));'],
      ['await Promise.try((one) => tx.send(one), record).catch(() => tx.send(record));', RESEND],
      ['Promise.try(() => tx.send(record));', 'no-floating-transaction-call'],
      [
        'await Array.fromAsync(records, (one) => tx.send(one)).catch(console.error);',
        'no-commit-after-failed-send',
      ],
      [race('scheduler.wait(500)'), 'no-floating-transaction-call'],
      [race("once(AbortSignal.timeout(500), 'abort')"), 'no-floating-transaction-call'],
      [race('util.aborted(AbortSignal.timeout(500), tx)'), 'no-floating-transaction-call'],
      ['await tx.send(record); await scheduler.yield();'],
    ],
  );
});

describe('a queue in a map', () => {
  itReports(
    (code) => `${IMPORTS} ${EXITING_PUBLISHER} const tails = new Map();
      http.createServer(async (request, response) => { ${code} await next; response.end(); });`,
    [
      [
        "const next = tails.getOrInsert('a', Promise.resolve()).then(() => publish(request)); tails.set('a', next);",
      ],
      [
        "const next = tails.getOrInsertComputed('a', () => Promise.resolve()).then(() => publish(request)); tails.set('a', next);",
      ],
      [
        "const next = publish({ topic: tails.getOrInsert('a', 'orders'), messages: [] });",
        'no-concurrent-transactions',
      ],
    ],
  );
});

describe('a transactional id', () => {
  itReports(
    (id) => EXITING_PUBLISHER.replace("'t'", `\`orders-\${${id}}\``),
    [
      ['Temporal.Now.instant().epochMilliseconds', 'valid-transactional-producer'],
      ['Temporal.Now.plainDateTimeISO().toString()', 'valid-transactional-producer'],
      ['crypto.randomUUIDv7()', 'valid-transactional-producer'],
      ['Temporal.Now.timeZoneId()'],
    ],
  );
});

describe('a listener that rejects', () => {
  itReports(
    (code) => `${IMPORTS} ${KAFKAJS} const producer = make(); await producer.connect(); ${code}
      events.on('error', () => process.exit(1));
      events.on('order', async (messages) => { ${transaction()} });`,
    [
      ['const events = new EventEmitter({ captureRejections: true });'],
      ['EventEmitter.captureRejections = true; const events = new EventEmitter();'],
      [
        'class Bus extends EventEmitter { constructor() { super({ captureRejections: true }); } } const events = new Bus();',
      ],
      ['const events = new EventEmitter({ captureRejections: false });', 'no-floating-transaction-call'],
      ['const events = new EventEmitter();', 'no-floating-transaction-call'],
      [
        'EventEmitter.captureRejections = false; const events = new EventEmitter();',
        'no-floating-transaction-call',
      ],
      [
        'class Bus extends EventEmitter { constructor() { super({ captureRejections: false }); } } const events = new Bus();',
        'no-floating-transaction-call',
      ],
    ],
  );
});

describe('a rejection that an emitter captures', () => {
  itReports(
    (code) => `${IMPORTS} ${KAFKAJS} const producer = make(); await producer.connect();
      export const events = new EventEmitter({ captureRejections: true }); ${code}
      events.on('order', async (messages) => { ${transaction()} });`,
    [
      ["events.on('error', (error) => console.error(error));", 'no-floating-transaction-call'],
      [
        "events.on('error', console.error); new EventEmitter().on('error', () => process.exit(1));",
        'no-floating-transaction-call',
      ],
      [
        "let lastError; events.on('error', (error) => { lastError = error; });",
        'no-floating-transaction-call',
      ],
      ["events.on('error', () => { process.exitCode = 1; });", 'no-floating-transaction-call'],
      [
        "events.on('error', (error) => { if (error.isFatal) process.exit(1); });",
        'no-floating-transaction-call',
      ],
      ["function stop(error) { console.error(error); process.exit(1); } events.on('error', stop);"],
      ["events.on('error', console.error); events.once('error', () => process.exit(1));"],
    ],
  );
});

it.each([
  ["const retry = require('./retry.mjs');", 'retry'],
  ["const { retry } = require('./retry.mjs');", '{ retry }'],
])("follows an export named 'module.exports' in %s", (loading, exported) => {
  const project = new TestProject({
    'kafka.js': KAFKA_MODULE,
    'retry.mjs': `async function retry(task) { try { return await task(); } catch { return await task(); } }
      const exported = ${exported};
      export { exported as 'module.exports' };`,
    'app.cjs': `${loading}
      const { producer } = require('./kafka.js');
      exports.publish = async (record) => { ${transaction('await retry(() => tx.send(record));')} };`,
  });

  expect(project.lint('app.cjs')).toEqual([RESEND]);
});
