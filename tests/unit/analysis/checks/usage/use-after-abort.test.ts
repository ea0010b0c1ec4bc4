/* Unknown code that may throw, restart the transaction or close the producer before a later call. */
import { describe, expect, it } from 'vitest';
import { lint } from '../../../../harness/lint.js';
import { rdkafka } from '../../../../harness/client-preludes.js';
import { HERE, itTellsApart, KAFKAJS, transaction, twins } from '../../../../harness/twins.js';

const IMPORTS = `import { TimeoutException, TransactionAbortableException, open, withProducer } from '@acme/kafka';
import assert from 'node:assert';
import { fail, notify } from '@acme/operations';
import { notFound as missing, redirect } from 'next/navigation';
import { program } from 'commander';`;

const commitAfterAbort = (call: string): string => `${IMPORTS}
export async function add(producer, record, res, orders) {
  await producer.beginTransaction();
  try { await producer.send(record); }
  catch (error) {
    if (!(error instanceof TransactionAbortableException)) throw error;
    await producer.abortTransaction();
    ${call};
  }
  await producer.commitTransaction(); ${HERE}
}`;

describe('a later call', () => {
  it.each(["throw new Error('not sent')", "assert.fail('not sent')"])(
    'is not reached after `%s`',
    (statement) => {
      const reports = lint(commitAfterAbort(statement), 'program.ts');

      expect(reports.map(({ line, rule }) => `${line} ${rule}`)).toEqual([]);
    },
  );

  itTellsApart('valid-operation-order', [
    ...[
      "redirect('/failed')",
      "orders.raise('NOT_SENT')",
      "orders.errors.raiseError('not sent')",
      "orders.logAndRaise('not sent')",
      "orders.response.abort('not sent', 503)",
      "program.error('not sent')",
      'missing()',
      'orders.throwIfClosed()',
      "fail('not sent')",
      'orders.reject(error)',
    ].map((call) =>
      twins(
        `a commit after an abort, without \`${call}\``,
        commitAfterAbort,
        "console.warn('not sent')",
        call,
      ),
    ),
    ...[
      "res.status(500).send('failed')",
      'await orders.markFailed(record)',
      'orders.push(record)',
      'orders.fail(record)',
      'notify(record)',
      'await notify(record)',
    ].map((call) =>
      twins(
        `a commit after an abort and \`${call}\``,
        commitAfterAbort,
        call,
        `return ${call.replace('await ', '')}`,
      ),
    ),
    ...['sendAlert', 'raiseAlert'].map((method) =>
      twins(
        `a commit after an abort and \`${method}()\``,
        commitAfterAbort,
        `await orders.pager.${method}()`,
        'orders.errors.raiseError()',
      ),
    ),
    twins(
      'a commit that is retried after an abort, in a loop over batches',
      (exit) =>
        rdkafka(`export async function relay(values) {
          for (const value of values) {
            await begin();
            producer.produce('t', null, value);
            for (let attempt = 0; attempt < 3; attempt++) {
              try { await commit(); break; } ${HERE}
              catch (error) { if (!error.isTxnRequiresAbort) throw error; await abort(); ${exit} }
            }
          }
        }`),
      '',
      'process.exit(1);',
    ),
    ...["console.warn('late')", 'link.delay(50)'].map((other) =>
      twins(
        `a begin after a commit in doubt and \`${other}\``,
        (call) => `${IMPORTS}
      export async function relay(link, records) {
        for (const record of records) {
          await link.producer.beginTransaction(); ${HERE}
          await link.producer.send(record);
          try { await link.producer.commitTransaction(); }
          catch (error) { if (!(error instanceof TimeoutException)) throw error; await ${call}; }
        }
      }`,
        other,
        'link.heal()',
      ),
    ),
  ]);
});

const resending = (exception: string) => (call: string) => `${IMPORTS}
export async function add(link, record) {
  await link.producer.beginTransaction();
  try { await link.producer.send(record); }
  catch (error) {
    if (!(error instanceof ${exception})) throw error;
    await ${call};
    await link.producer.send(record); ${HERE}
  }
  await link.producer.commitTransaction();
}`;

describe('a resend', () => {
  itTellsApart('no-transactional-send-retry', [
    twins('after a timeout', resending('TimeoutException'), 'link.pause(50)', 'link.restartTransaction()'),
    twins(
      "after a call of the producer's own method",
      resending('TransactionAbortableException'),
      'link.markFailed(record)',
      'link.producer.resetTransaction()',
    ),
    twins(
      'after a timeout and a reset of something else',
      resending('TimeoutException'),
      'link.producer.resetBackoff()',
      'link.producer.reset()',
    ),
    twins(
      'after an abortable error and a reload',
      resending('TransactionAbortableException'),
      'null',
      'link.reload()',
    ),
    twins('after an abortable error', resending('TransactionAbortableException'), 'null', 'link.heal()'),
    twins(
      'after an abortable error and a wait',
      resending('TransactionAbortableException'),
      'link.sleep(200)',
      'link.heal()',
    ),
  ]);
});

const BEST_EFFORT = `await producer.beginTransaction();
  await producer.send(record);
  try { await producer.commitTransaction(); }
  catch (error) { if (!(error instanceof TimeoutException)) throw error; } ${HERE}`;

describe('a commit in doubt', () => {
  const adding = (body: string): string => `${IMPORTS}\nexport async function add(record) { ${body}\n}`;

  itTellsApart('require-transaction-end', [
    twins(
      'on a producer that is not disposed of',
      (keyword) => adding(`${keyword} producer = await open(); ${BEST_EFFORT}`),
      'const',
      'await using',
    ),
    twins(
      'on the producer of a lease that is not disposed of',
      (keyword) => adding(`${keyword} lease = await open(); const { producer } = lease; ${BEST_EFFORT}`),
      'const',
      'await using',
    ),
    [
      'on a producer that no callback has got',
      adding(`const producer = await open(); ${BEST_EFFORT}`),
      adding(`await withProducer(async (producer) => { ${BEST_EFFORT}\n});`),
    ],
  ]);
});

describe('a name with two verbs', () => {
  const calling = (call: string): string => `${KAFKAJS}
    import * as ops from '@acme/ops';
    const { killTimerAndSpan, shutdownTracing, shutdownTracingAndExit, killTimerThenRestartApp, analytics } = ops;
    const producer = make();
    export async function add(record) {
      try { ${transaction('await tx.send(record);')} }
      catch (error) { console.error(error); ${call}; } ${HERE}
    }`;

  itTellsApart('require-application-recoverable-path', [
    twins('that does not exit', calling, 'shutdownTracing()', 'shutdownTracingAndExit(1)'),
    twins('that ends other things', calling, 'killTimerAndSpan()', 'killTimerThenRestartApp()'),
    twins('on a monitor', calling, 'analytics.flushAndShutdown()', 'analytics.shutdownAndExit()'),
  ]);
});
