import { describe, expect, it } from 'vitest';
import { confluent, rdkafka } from '../../../../harness/client-preludes.ts';
import { lint } from '../../../../harness/lint.ts';
import { ABORTABLE, handlingErrorOf, JAVA_IMPORTS } from '../../../../harness/programs/java-api.ts';
import { disconnectingPublisher } from '../../../../harness/programs/kafkajs.ts';
import { messageTextsOf, reportLinesOf } from '../../../../harness/reports.ts';
import { ABORT, HERE, itTellsApart, twins } from '../../../../harness/twins.ts';

const commitAfterAbort = (call: string): string => `${JAVA_IMPORTS}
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
        (call) => `${JAVA_IMPORTS}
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

const UNGUARDED = ['no-unguarded-abort'];

describe('a send after an abort', () => {
  const ticking = (afterAbort: string, beforeSend = ''): string =>
    confluent(`
    export async function run(records, isOpen) {
      await producer.transaction();
      for (const record of records) {
        ${beforeSend}
        try { await producer.send(record); } catch (error) { ${HERE}
          if (error.code !== KafkaJS.ErrorCodes.ERR__MSG_TIMED_OUT) process.exit(1);
          await producer.abort().catch(() => process.exit(1));
          ${afterAbort}
          continue;
        }
        await producer.commit();
        await producer.transaction();
      }
      await producer.disconnect();
    }`);

  itTellsApart(
    'valid-operation-order',
    [
      twins('a loop that begins only after a commit', ticking, '', 'await producer.transaction();'),
      twins(
        'a test that cannot detect the abort',
        (test) => ticking('', `if (${test}) break;`),
        '!record.topic',
        '!isOpen()',
      ),
      twins(
        'an aborted handle',
        (exit) =>
          disconnectingPublisher(`for (const record of queue) {
      try { await work(record); } catch (error) { ${ABORT} ${exit} }
      await tx.send(record); ${HERE}
    }`),
        'continue;',
        'throw error;',
      ),
      twins(
        'a produce after an aborted commit',
        (next) =>
          rdkafka(`export async function publish(order) {
      await begin();
      for (let attempt = 1; ; attempt++) {
        producer.produce('orders', null, order); ${HERE}
        try { return await commit(); } catch (error) {
          if (!error.isTxnRequiresAbort) throw error;
          await abort();
          if (attempt === 3) throw error;
          ${next}
        }
      }
    }`),
        '',
        'await begin();',
      ),
    ],
    [...UNGUARDED, 'require-transaction-end'],
  );

  it('accepts sends that all start before one of them aborts', () => {
    const code = confluent(`export async function run(records) {
      await producer.transaction();
      await Promise.all(records.map(async (record) => {
        try { await producer.send(record); } catch (error) { await producer.abort().catch(console.warn); throw error; }
      }));
      await producer.commit();
    }`);

    expect(lint(code, 'program.ts').map(({ rule }) => rule)).not.toContain('valid-operation-order');
  });

  it('says that the aborted records are gone', () => {
    expect(messageTextsOf(ticking(''))).toMatchInlineSnapshot(`
      [
        "\`send()\` can run after the abort on line 8, when no transaction is open. Rethrow after the abort. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.",
      ]
    `);
  });
});

describe('an aborted transaction', () => {
  it('is not committed', () => {
    expect(reportLinesOf(handlingErrorOf('send', ABORTABLE, 'await producer.abortTransaction();'))).toEqual([
      '5 valid-operation-order: `commitTransaction()` can run after the abort on line 4, when no transaction is open. Rethrow the error after the abort, or begin a new transaction and send all of the aborted records again.',
    ]);
  });

  it.each([
    ['a test of a signal', 'if (signal.aborted) return;'],
    ['unknown code that may throw', 'program.error(error);'],
  ])('may be kept from its commit by %s', (_name, guard) => {
    expect(
      reportLinesOf(handlingErrorOf('send', ABORTABLE, `await producer.abortTransaction(); ${guard}`)),
    ).toEqual([]);
  });
});

it('reports a commit that is repeated after the abort, whatever limits the attempts', () => {
  const code = rdkafka(`export async function finish(options) {
  for (let attempt = 1; ; attempt++) {
    try { return await commit(); }
    catch (error) {
      if (!error.isTxnRequiresAbort) throw error;
      await abort().catch(() => process.exit(1));
      if (attempt >= options.attempts) throw error;
    }
  }
}`);

  expect(lint(code, 'orders.js')).toMatchObject([{ rule: 'valid-operation-order', line: 3 }]);
});

it('accepts a retry of the commit that an unknown test of the error keeps from following the abort', () => {
  const code = confluent(`export async function finish() {
  for (let attempt = 1; ; attempt++) {
    try { return await producer.commit(); }
    catch (error) {
      if (error.code === 120) await producer.abort().catch(console.error);
      if (!/timed out/i.test(error.message) || attempt > 3) throw error;
    }
  }
}`);

  expect(reportLinesOf(code).filter((text) => text.includes('valid-operation-order'))).toEqual([]);
});

it('knownFalse: a state machine that ends the retries of a commit after the abort', () => {
  const code = `export async function finish(producer, machine) {
  await producer.beginTransaction();
  while (machine.isRunning()) {
    try { return await producer.commitTransaction(); }
    catch (error) {
      if (error.name !== '${ABORTABLE}') throw error;
      await producer.abortTransaction().catch(() => process.exit(1));
      machine.stop();
    }
  }
}`;

  expect(lint(code, 'orders.js')).toMatchObject([{ rule: 'valid-operation-order', line: 4 }]);
});
