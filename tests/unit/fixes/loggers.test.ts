/* A call that only has a logger's name does not raise the tier of a fix. */
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { EDITOR_RESTART, offersOf } from '../../harness/offered.ts';

const cwd = realpathSync(mkdtempSync(join(tmpdir(), 'guessed-loggers-')));
for (const [name, text] of Object.entries({
  'package.json': '{}',
  'named.js': "import pino from 'pino'; export const logger = pino();",
  'default.js': "import pino from 'pino'; const logger = pino(); export default logger;",
  'common.cjs': "module.exports = require('winston').createLogger();",
  'factory.js': "import pino from 'pino'; export const loggerFor = (name) => pino({ name });",
  'index.js': "export * from './named.js';",
  'metrics.js': "import { Counter } from 'prom-client'; export const failures = new Counter({});",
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

describe('a call after the send of a retry, which a restart must not repeat', () => {
  const restartWith = (call: string, imports = '', members = '', log: string[] = []): string | undefined => {
    const code = `${imports}
    export class Publisher {
      ${members}
      async publish(producer, record, batch) {
        await producer.beginTransaction();
        for (let attempt = 1; ; attempt++) {
          try {
            await producer.send(record);
            ${call};
            break;
          } catch (error) {
            if (error.name !== 'TimeoutException' || attempt === 3) throw error;
          }
        }
        await producer.commitTransaction();
      }
    }`;
    return summariesIn(code, /send-retry/, log)[0];
  };

  it.each(GUESSED)('makes it an editor fix if only its name is known: %s %s', (...parts) => {
    expect(restartWith(...parts)).toBe(EDITOR_RESTART);
  });

  it.each<(typeof KNOWN)[number]>([
    ...KNOWN,
    ["logger.error('failed')", "import { logger } from './index.js';"],
    ["logger.error('failed')", "import { loggerFor } from './factory.js'; const logger = loggerFor('a');"],
  ])('leaves it automatic if it is a known logger: %s %s', (...parts) => {
    expect(restartWith(...parts)).toBe('autofix');
  });

  it('leaves it automatic if the setting `log` lists it', () => {
    expect(restartWith('auditLog.append(batch)', '', '', ['auditLog.append'])).toBe('autofix');
  });
});

describe('a private field that the fix leaves unused', () => {
  const RULE = /no-abortable-handling-around-abort/;
  const FIX = 'editor: Remove the check and its branch.';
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

  it('prevents the fix under a neutral name', () => {
    expect(summariesIn(program(UNTYPED, 'notify'), RULE)).toEqual([
      'none: The fix would leave a declaration unused, which can break the build.',
    ]);
  });

  it.each([
    [UNTYPED, []],
    ['private users = new Logger();', []],
    ['constructor(private users: pino.Logger) {}', []],
    [UNTYPED, ['users.warn']],
  ])('allows the fix if it seems to be a logger: %s %j', (field, log) => {
    expect(summariesIn(program(field), RULE, log)).toEqual([FIX]);
  });
});
