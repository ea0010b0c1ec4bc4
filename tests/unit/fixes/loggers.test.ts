/* A call that only has a logger's name does not raise the tier of a fix. */
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { offersOf } from '../../harness/offered.js';

const CONDITION = ' Check that the calls which look like logging or metrics do nothing else.';

const cwd = realpathSync(mkdtempSync(join(tmpdir(), 'guessed-loggers-')));
for (const [name, text] of Object.entries({
  'package.json': '{}',
  'named.js': "import pino from 'pino'; export const logger = pino();",
  'default.js': "import pino from 'pino'; const logger = pino(); export default logger;",
  'common.cjs': "module.exports = require('winston').createLogger();",
  'factory.js': "import pino from 'pino'; export const loggerFor = (name) => pino({ name });",
  'index.js': "export * from './named.js';",
  'metrics.js': "import { Counter } from 'prom-client'; export const failures = new Counter({});",
  'functions.js': 'export function logError(text) { console.error(text); }',
  'store.js': "import { open } from 'store'; export const logger = open(); export default open();",
})) {
  writeFileSync(join(cwd, name), text);
}
afterAll(() => {
  rmSync(cwd, { recursive: true });
});

const offersIn = (code: string, rule: RegExp, log: string[] = []): ReturnType<typeof offersOf> =>
  offersOf(code, join(cwd, 'publisher.ts'), rule, cwd, { log });

const summariesIn = (...given: Parameters<typeof offersIn>): string[] =>
  offersIn(...given).map(({ summary }) => summary);

const publisher = (body: string, imports = '', members = ''): string => `
  import { Kafka } from 'kafkajs';
  ${imports}
  export class Publisher {
    ${members}
    async publish(batch, { auditLog, stock, job, store }) {
      const producer = new Kafka({ brokers: [] }).producer({ transactionalId: 'a', idempotent: true });
      const tx = await producer.transaction();
      ${body}
    }
  }`;

const GUESSED: [call: string, imports?: string, members?: string][] = [
  ['auditLog.append(batch)'],
  ['stock.increment(batch)'],
  ["job.setStatus('failed')"],
  ['job.child(batch).start()'],
  ["logger.error('failed')", "import { logger } from './missing.js';"],
  ["logger.error('failed')", "import { logger } from './store.js';"],
  ["logger.error('failed')", "import logger from './store.js';"],
  ["this.logger.error('failed')", '', 'constructor(private logger: any) {}'],
  // The analysis does not trace a client's own logger.
  ["logger.error('failed')", 'const logger = new Kafka({ brokers: [] }).logger();'],
];

const KNOWN: typeof GUESSED = [
  ["console.error('failed')"],
  ["process.stderr.write('failed')"],
  ["Sentry.captureMessage('failed')", "import * as Sentry from '@sentry/node';"],
  ["logger.error('failed')", "import { logger } from './named.js';"],
  ["logger.child({}).error('failed')", "import { logger } from './named.js';"],
  ["logger.error('failed')", "import logger from './default.js';"],
  ["logger.error('failed')", "const logger = require('./common.cjs');"],
  ["failures.labels('a').inc()", "import { failures } from './metrics.js';"],
  ["logError('failed')", "import { logError } from './functions.js';"],
  [
    "this.logger.error('failed')",
    "import { Logger } from '@nestjs/common';",
    'constructor() { this.logger = new Logger(); }',
  ],
  [
    "this.logger.error('failed')",
    "import type { Logger } from 'pino';",
    'constructor(private logger: Logger) {}',
  ],
];

describe('a call that the fix runs after a failed commit', () => {
  const RULE = /no-abort-after-commit/;
  const FIX = 'Abort only if `tx.isActive()`. A failure of the abort is then only logged.';
  const program = (call: string, ...rest: (string | undefined)[]): string =>
    publisher(
      `try { await tx.send(batch); await tx.commit(); } catch (error) { await tx.abort(); ${call}; throw error; }`,
      ...rest,
    );

  it.each(GUESSED)('is left to the editor if only its name is known: %s %s', (...parts) => {
    expect(summariesIn(program(...parts), RULE)).toEqual([`editor: ${FIX}${CONDITION}`]);
  });

  it('is left to the editor under a neutral name', () => {
    expect(summariesIn(program('store.append(batch)'), RULE)).toEqual([
      'editor: Abort only if `tx.isActive()`. The rest of the handler now also runs after a failed commit, which may have succeeded: check that nothing then resends the records or undoes their work. A failure of the abort is then only logged.',
    ]);
  });

  it.each<(typeof KNOWN)[number]>([
    ...KNOWN,
    ["logger.error('failed')", "import { logger } from './index.js';"],
    ["logger.error('failed')", "import { loggerFor } from './factory.js'; const logger = loggerFor('a');"],
    ['console.error(serialize(error))', "import { serialize } from 'errors';"],
  ])('keeps the tier if it is a known logger: %s %s', (...parts) => {
    expect(summariesIn(program(...parts), RULE)).toEqual([`unsafe: ${FIX}`]);
  });

  it('keeps the tier, with the same edit, if the setting `log` lists it', () => {
    const code = program('auditLog.append(batch)');
    expect(offersIn(code, RULE, ['auditLog.append'])).toEqual([
      { summary: `unsafe: ${FIX}`, output: offersIn(code, RULE)[0]?.output },
    ]);
  });

  it('keeps the tier if the call already ran after a failed commit', () => {
    const code = program('').replace('await tx.abort();', 'auditLog.append(batch); $&');
    expect(summariesIn(code, RULE)).toEqual([`unsafe: ${FIX}`]);
  });
});

describe('a logger that the fix calls', () => {
  const RULE = /no-unguarded-abort/;
  const FIX = "Log the abort's error, and go on with the original one.";
  const program = (call: string, ...rest: (string | undefined)[]): string =>
    publisher(
      `${call}; try { await tx.send(batch); } catch (error) { await tx.abort(); throw error; } await tx.commit();`,
      ...rest,
    );

  it('is left to the editor if only its name is known', () => {
    expect(summariesIn(program("job.warn('late')"), RULE)).toEqual([`editor: ${FIX}${CONDITION}`]);
  });

  it.each(KNOWN)('keeps the tier if it is known: %s %s', (...parts) => {
    expect(summariesIn(program(...parts), RULE)).toEqual([`unsafe: ${FIX}`]);
  });
});

describe('a private field that the fix leaves unused', () => {
  const RULE = /no-abortable-handling-around-abort/;
  const FIX = 'Remove the check and its branch. The logger of the class is then unused.';
  const program = (field: string, method = 'warn'): string =>
    publisher(
      `try { await tx.abort(); } catch (error) {
        if (error.type === 'TRANSACTION_ABORTABLE') this.users.${method}('failed');
        console.error(error);
        throw error;
      }`,
      "import { Logger } from '@nestjs/common'; import type pino from 'pino';",
      field,
    );
  const UNTYPED = 'constructor(private users: any) {}';

  it('is left to the editor if only the name of its method suggests a logger', () => {
    expect(summariesIn(program(UNTYPED), RULE)).toEqual([`editor: ${FIX}${CONDITION}`]);
  });

  it('prevents the fix under a neutral name', () => {
    expect(summariesIn(program(UNTYPED, 'notify'), RULE)).toEqual([
      'none: The fix would leave a declaration unused, which can break the build.',
    ]);
  });

  it.each([
    ['private users = new Logger();', []],
    ['constructor(private users: pino.Logger) {}', []],
    [UNTYPED, ['users.warn']],
  ])('keeps the tier if it is a known logger: %s %j', (field, log) => {
    expect(summariesIn(program(field), RULE, log)).toEqual([`unsafe: ${FIX}`]);
  });
});
