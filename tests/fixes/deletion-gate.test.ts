/*
 * The four autofixes. Each table starts from a program that `--fix` changes, and each twin fails one
 * condition.
 */
import { describe, expect, it } from 'vitest';
import { analyse } from '../../src/analysis/index.js';
import type { FixContext } from '../../src/fixes/candidate.js';
import { isSafeDeletion } from '../../src/fixes/deletion-gate.js';
import { removed } from '../../src/fixes/editing/change.js';
import { messagesOf } from '../harness/lint.js';
import { sourceOf } from '../harness/source-of.js';
import { confluent, kafkajs, rdkafka } from '../rules/clients.js';

/** A name, a part of the program, and what takes its place. */
type Twin = readonly [string, string | RegExp, string];

function hasAutofix(rule: string, code: string): boolean {
  const reports = messagesOf(code, 'program.js').filter(({ ruleId }) => ruleId?.endsWith(`/${rule}`));
  expect(reports).not.toEqual([]);
  return reports.some(({ fix }) => fix);
}

function itFixes(rule: string, code: string, twins: readonly Twin[]): void {
  it('is an autofix', () => {
    expect(hasAutofix(rule, code)).toBe(true);
  });

  it.for(twins)('is no autofix where %s', ([, part, replacement]) => {
    expect(hasAutofix(rule, code.replace(part, replacement))).toBe(false);
  });
}

const ABORT_RULE = 'no-abortable-handling-around-abort';
const RETRY_RULE = 'no-transactional-send-retry';

describe('removing a branch', () => {
  const code = rdkafka(`
    export async function cancel(session) {
      try {
        await abort();
      } catch (error) {
        if (error.name === 'TransactionAbortableException') await abort();
        throw error;
      }
    }`);

  itFixes(ABORT_RULE, code, [
    ['other code can throw into the handler', 'try {', 'try { await session.save();'],
    [
      'librdkafka can ask for the second abort',
      "error.name === 'TransactionAbortableException'",
      'error.isTxnRequiresAbort',
    ],
  ]);
});

describe('removing a second abort', () => {
  const code = kafkajs(`
    export async function discard(record) {
      const tx = await producer.transaction();
      await tx.send(record);
      try {
        try { await tx.abort(); } catch { await tx.abort(); }
      } catch (error) { process.exit(1); }
    }`);

  itFixes(ABORT_RULE, code, [
    ['the caller gets the error of the second abort', 'process.exit(1)', 'throw error'],
    [
      'the caller began the transaction',
      /\(record\) \{\n.*/,
      "(/** @type {import('kafkajs').Transaction} */ tx, record) {",
    ],
    ['the client can resume an abort', kafkajs(''), confluent('')],
    ['other work is retried too', 'try { await', 'try { await record.unlock(); await'],
  ]);
});

const RESEND = `
  export async function publish(producer, record) {
    await producer.beginTransaction();
    try {
      for (let attempt = 1; ; attempt++) {
        try {
          await producer.send(record);
          break;
        } catch (error) {
          if (error.name !== 'TimeoutException' || attempt === 3) throw error;
          BETWEEN
        }
      }
      await producer.commitTransaction();
    } catch (error) {
      await producer.close();
      throw error;
    }
  }`;

describe('removing a resend', () => {
  itFixes(RETRY_RULE, RESEND.replace('BETWEEN', ''), [
    ['the caller began the transaction', 'await producer.beginTransaction();', ''],
    ['another call is retried too', 'await producer.send', 'await record.sign(); await producer.send'],
    ['two sends are retried', 'break;', 'await producer.send(record.audit); break;'],
    ['every error is retried', "error.name !== 'TimeoutException' || ", ''],
    ['the test is undecided', "error.name !== 'TimeoutException'", '!record.mayRetry(error)'],
    ['the last failure neither closes nor aborts', 'await producer.close();', ''],
    ['the last failure does not reject', /close\(\);\s+throw error;/, 'close();'],
  ]);
});

describe('making a branch the default', () => {
  const code = `
    export async function finish(producer, order) {
      try {
        await producer.commitTransaction();
      } catch (error) {
        if (error.name === 'TransactionAbortableException') await producer.abortTransaction();
        else if (error.name === 'ProducerFencedException') { console.error(error); await producer.close(); throw error; }
      }
    }`;

  itFixes('require-application-recoverable-path', code, [
    ['the try holds another call', 'try {', 'try { await order.save();'],
    ['the try begins the transaction', 'try {', 'try { await producer.beginTransaction();'],
    ['no branch handles abortable errors', /if .*\n +else /, ''],
    ['the last branch does more', 'console.error(error);', 'order.cancel();'],
    ['the last branch does not rethrow', ' throw error;', ''],
    ['the project calls the function', /$/, '\nexport const run = (producer) => finish(producer);'],
  ]);
});

/** Asks the gate directly, because other conditions of an autofix would hide a gate that allows too much. */
function mayDelete(code: string, statement: string): boolean {
  const sourceCode = sourceOf(code);
  const analysis = analyse(sourceCode);
  const [finding] = analysis.findings;
  if (!finding) throw new Error('The program has no mistake');
  const context: Partial<FixContext> = {
    sourceCode,
    analysis,
    finding,
    parse: sourceOf,
    mayGuess: () => true,
  };
  const start = code.indexOf(statement);
  return isSafeDeletion(context as FixContext, [removed([start, start + statement.length])]);
}

describe('the gate', () => {
  it.each([
    ['a log line on the console', '', "console.warn('Timed out', attempt);", true],
    [
      'a log line of pino',
      "import pino from 'pino'; export const logger = pino();",
      "logger.warn('Timed out');",
      true,
    ],
    ['a sleep', '', 'await new Promise((resolve) => setTimeout(resolve, 50 * attempt));', true],
    [
      'a logger of unknown origin',
      "import { logger } from './logger.js';",
      "logger.warn('Timed out');",
      false,
    ],
    ['a metric', "import { metrics } from './metrics.js';", "metrics.increment('timeouts');", false],
    [
      'an error reporter',
      "import * as Sentry from '@sentry/node';",
      'Sentry.captureException(error);',
      false,
    ],
    ['a call in a log line', '', 'console.warn(record.next());', false],
    ['a construction', "import { Alarm } from './alarm.js';", 'console.warn(new Alarm(error));', false],
    ['an assignment', 'export let timeouts = 0;', 'timeouts += 1;', false],
    [
      'the last use of a declaration with effects',
      'const pause = process.argv.pop();',
      'console.warn(pause);',
      false,
    ],
  ])('judges the deletion of %s', (_, head, between, isAllowed) => {
    expect(hasAutofix(RETRY_RULE, head + RESEND.replace('BETWEEN', between))).toBe(isAllowed);
  });

  it.each([
    ['a log line', "console.warn('Timed out');", true],
    ['a metric', "metrics.increment('timeouts');", false],
    ['a write', 'record.attempts += 1;', false],
  ])('judges the deletion of %s by itself', (_, statement, isAllowed) => {
    expect(mayDelete(RESEND.replace('BETWEEN', statement), statement)).toBe(isAllowed);
  });
});
