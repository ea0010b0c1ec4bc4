/* A function with a logger's name is judged by its body, wherever it is. */
import { describe, expect, it } from 'vitest';
import { TestProject } from '../../../../harness/linted-project.ts';
import { KAFKAJS, transaction } from '../../../../harness/twins.ts';

const SWALLOWED = ['require-application-recoverable-path'];

const projectWith = (log: string, setUp: string, inHandler: string) =>
  new TestProject({
    'log.ts': `import pino from 'pino'; import { ship } from 'shipper'; ${log}`,
    'main.ts': `${KAFKAJS}
import { EventEmitter } from 'node:events';
${setUp}
const producer = make();
await producer.connect();
export async function publish(messages) {
  try { ${transaction()} } catch (error) { ${inHandler} }
}`,
  });

const FUNCTION = 'export function reportError(error) { ship(error); ACTION }';
const IMPORT = "import { reportError } from './log.js';";
const CLASS = `export class AppLogger {
  constructor(private readonly sink) {}
  child() { return new AppLogger(this.sink); }
  fatal(error) { this.sink.write(error); this.finish(); }
  finish() { ACTION }
}`;
const USES_CLASS = "import { AppLogger } from './log.js'; import { sink } from 'shipper';";
const FATAL = 'logger.fatal(error);';
const EVENTS = 'const events = new EventEmitter();';
const EMIT = "events.emit('failed', error);";

describe.each([
  ['an imported function', FUNCTION, IMPORT, 'reportError(error);'],
  ['a function of a namespace', FUNCTION, "import * as all from './log.js';", 'all.reportError(error);'],
  ['a function in the same file', '', `import { ship } from 'shipper'; ${FUNCTION}`, 'reportError(error);'],
  [
    'an imported instance',
    `${CLASS} export default new AppLogger(pino());`,
    "import logger from './log.js';",
    FATAL,
  ],
  ['a new instance', CLASS, `${USES_CLASS} const logger = new AppLogger(sink);`, FATAL],
  ['a child logger', CLASS, `${USES_CLASS} const logger = new AppLogger(sink).child();`, FATAL],
  ['a logger that is known by its type', CLASS, `${USES_CLASS} declare const logger: AppLogger;`, FATAL],
  [
    'a logger from a factory',
    'export const named = (name) => ({ fatal(error) { ship(name, error); ACTION } });',
    "import { named } from './log.js'; const logger = named('orders');",
    FATAL,
  ],
  [
    'a logger with a hook',
    'const create = (options) => ({ fatal(error) { ship(error); options.hook(); } }); export const logger = create({ hook() { ACTION } });',
    "import { logger } from './log.js';",
    FATAL,
  ],
  [
    'a logger that checks its level',
    "export const logger = { fatal(error) { write('fatal', error); ACTION } }; function write(level, error) { if (!level) throw new Error('no level'); ship(error); }",
    "import { logger } from './log.js';",
    FATAL,
  ],
  [
    'a logger that drops repeated lines',
    'let last; export function reportError({ message }) { if (message !== last) ship(message); last = message; ACTION }',
    IMPORT,
    'reportError(error);',
  ],
  [
    'a logger in a listener',
    FUNCTION,
    `${IMPORT} ${EVENTS} events.on('failed', (error) => reportError(error));`,
    EMIT,
  ],
  [
    'the callback of a flush',
    '',
    "import pino from 'pino'; const logger = pino();",
    'logger.flush(() => { ACTION });',
  ],
  [
    'the callback of a flush in a listener',
    '',
    `import pino from 'pino'; const logger = pino(); function done() { ACTION } ${EVENTS} events.on('failed', () => logger.flush(done));`,
    EMIT,
  ],
])('%s', (_, log, setUp, inHandler) => {
  const lint = (action: string) => {
    const fill = (code: string) => code.replace('ACTION', action);
    return projectWith(fill(log), fill(setUp), fill(inHandler)).lint('main.ts');
  };

  it('swallows the error if it only logs', () => {
    expect(lint('')).toEqual(SWALLOWED);
  });

  it('does not if it exits', () => {
    expect(lint('process.exit(1);')).toEqual([]);
  });
});

it.each([
  ['rethrows', 'throw error;', 'reportError(error);'],
  ['rejects', 'return Promise.reject(error);', 'await reportError(error);'],
  ['returns the error', 'return { error };', 'return reportError(error);'],
  ['sets the exit code', 'process.exitCode = 1;', 'reportError(error);'],
  ['fails a health check', 'isHealthy = false;', 'reportError(error);'],
  ['stores the error', 'health.failure = error;', 'reportError(error);'],
])('accepts a reporter that %s', (_, action, inHandler) => {
  const log = `export let isHealthy = true; export const health = {}; ${FUNCTION.replace('ACTION', action)}`;

  expect(projectWith(log, IMPORT, inHandler).lint('main.ts')).toEqual([]);
});

it('lets the `log` setting override the body', () => {
  const project = projectWith(FUNCTION.replace('ACTION', 'throw error;'), IMPORT, 'reportError(error);');

  expect(project.lint('main.ts', { log: ['reportError'] })).toEqual(SWALLOWED);
});

it.each([
  [
    'uses it only as a type',
    "import type { Bus } from './bus.js'; export const watch = (bus: Bus) => bus.on('failed', () => process.exit(1));",
  ],
  ['imports something else', "import { TOPIC } from './bus.js'; console.log(TOPIC);"],
])('does not know the listeners of an exported emitter class if its importer %s', (_, importer) => {
  const bus = `${KAFKAJS}
import { EventEmitter } from 'node:events';
const producer = make();
await producer.connect();
export const TOPIC = 't';
export class Bus extends EventEmitter {
  async publish(messages) { try { ${transaction()} } catch (error) { this.emit('failed', error); } }
}`;

  expect(new TestProject({ 'bus.ts': bus, 'watch.ts': importer }).lint('bus.ts')).toEqual([]);
});

it.each([
  'const state = {}; export function reportError(error) { (state.sink ??= pino()).error(error); }',
  'export function reportError(error) { ship.emit({ body: error.message }); }',
  'export function reportError(error) { ship(error, (failure) => { if (failure) throw failure; }); }',
  'export function reportError(error) { const request = new AbortController(); setTimeout(() => request.abort(), 9); ship(error.message, request.signal); }',
  'export async function reportError(error) { try { await fetch(url, { body: error.message }); } catch {} finally { console.log(1); } }',
  'let lines = []; export function reportError(error) { lines = [...lines, error]; setTimeout(() => ship(lines)); }',
])("does not take a logger's housekeeping for a recovery: %s", (log) => {
  expect(projectWith(log, IMPORT, 'reportError(error);').lint('main.ts')).toEqual(SWALLOWED);
});
