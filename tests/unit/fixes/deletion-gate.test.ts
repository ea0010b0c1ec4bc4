/*
 * The four autofixes that delete code. Each table starts from a program that `--fix` changes, and each twin
 * fails one condition.
 */
import { describe, expect, it } from 'vitest';
import { analyse } from '../../../src/analysis/index.ts';
import type { FixContext } from '../../../src/fixes/candidate.ts';
import { isSafeDeletion } from '../../../src/fixes/deletion-gate.ts';
import { removed } from '../../../src/fixes/editing/change.ts';
import { messagesOf } from '../../harness/lint.ts';
import { sourceOf } from '../../harness/source-of.ts';
import { confluent, kafkajs, rdkafka } from '../../harness/client-preludes.ts';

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
    ['the branch calls an unknown function', 'await abort();\n        throw', 'session.restart();\nthrow'],
    [
      'the branch calls a function of the project',
      /await abort\(\);(\s+throw[^]*)/,
      'await undo();$1\nexport const undo = () => abort();',
    ],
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

// The commit's argument rules out a restart, so that the fix removes the resend.
const RESEND = `
  async function publish(producer, record) {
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
      await producer.commitTransaction(5000);
    } catch (error) {
      await producer.close();
      throw error;
    }
  }`;

describe('removing a resend', () => {
  itFixes(RETRY_RULE, RESEND.replace('BETWEEN', ''), [
    ['the function is exported', 'async function', 'export $&'],
    ['the caller began the transaction', 'await producer.beginTransaction();', ''],
    ['another call is retried too', 'await producer.send', 'await record.sign(); await producer.send'],
    ['two sends are retried', 'break;', 'await producer.send(record.audit); break;'],
    ['every error is retried', "error.name !== 'TimeoutException' || ", ''],
    ['the test is undecided', "error.name !== 'TimeoutException'", '!record.mayRetry(error)'],
    ['the last failure does not reject', /close\(\);\s+throw error;/, 'close();'],
  ]);
});

describe('removing a resend whose last failure neither closes nor aborts', () => {
  const code = RESEND.replace('BETWEEN', '').replace('await producer.close();', '');
  const PARAMETERS = /async function publish.*/;

  itFixes(RETRY_RULE, code, [
    [
      'the module has the producer',
      PARAMETERS,
      'const producer = create(); async function publish(record) {',
    ],
    ['the parameter has a default', 'producer, record', 'record, producer = create()'],
    ['the producer is part of a context', 'producer, record', '{ producer }, record'],
    ['the parameter is reassigned', PARAMETERS, '$& producer ??= create();'],
  ]);
});

const DEFAULT_RULE = 'require-application-recoverable-path';

describe.each([
  ['rethrows', ''],
  ['closes', "else if (error.name === 'ProducerFencedException') { await producer.close(); throw error; }"],
])('adding a default that %s', (kind, closing) => {
  const code = `
    async function finish(${kind === 'closes' ? 'order' : 'producer, order'}) {
      ${kind === 'closes' ? "const producer = new KafkaProducer({ 'transactional.id': order.id });" : ''}
      try {
        await producer.beginTransaction();
        await producer.send({ topic: 'orders', value: JSON.stringify(order) });
        await producer.commitTransaction();
      } catch (error) {
        if (error.name === 'TransactionAbortableException') await producer.abortTransaction();
        ${closing}
        else console.error(error);
      } // end
    }`;
  const ownTwins: Twin[] =
    kind === 'closes'
      ? [
          ['no branch handles abortable errors', /if .*\n +else /, ''],
          ['another call may be using the producer', /order\) \{\n.*/, 'producer, order) {'],
          ['the module has the producer', /(async .*\n)(.*)/, '$2\n$1'],
          ['the closing branch does more', 'await producer.close();', 'order.cancel(); $&'],
          ['the closing branch does not rethrow', ' throw error;', ''],
        ]
      : [
          ['the module has the producer', /(async .*)producer, /, 'const producer = create(); $1'],
          ['the function cannot reject yet', 'abortTransaction()', '$&.catch(console.warn)'],
          [
            'a branch may recover',
            'else',
            "else if (error.name === 'ProducerFencedException') order.restart(); else",
          ],
        ];

  itFixes(DEFAULT_RULE, code, [
    ...ownTwins,
    ['the try holds another call', 'await producer.send', 'await order.save(); $&'],
    ['the try throws an error of its own', 'await producer.send', "if (!order) throw new Error('Empty'); $&"],
    ['an argument is built before the begin', 'try {', 'try { const key = order.id;'],
    [
      'a log line after the commit can fail',
      'commitTransaction();',
      '$& console.log(JSON.stringify(order));',
    ],
    ['another try is around it', /try [^]* \/\/ end/, 'try { $&\n} catch { process.exit(1); }'],
    ['the try has a finally', '// end', "finally { console.log('Done'); }"],
    ['a result follows the try', '// end', 'return false;'],
    ['a branch tests more than the error', "'TransactionAbortableException'", '$& || order.isDraft'],
    ['the old default does more than log', 'console.error(error)', 'order.failures++'],
    ['the function is exported', 'async function', 'export $&'],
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
