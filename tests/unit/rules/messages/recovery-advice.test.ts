import { describe, expect, it } from 'vitest';
import { confluent, kafkajs, platformatic, rdkafka } from '../../../harness/client-preludes.ts';
import { invoked } from '../../../harness/invoked.ts';
import { replacementAdvice } from '../../../harness/main-rules.ts';
import { JAVA_SWALLOWS, swallowingPublisher } from '../../../harness/programs/java-api.ts';
import { CONFLUENT_WORKER, HEARTBEAT_HANDLERS } from '../../../harness/programs/heartbeats.ts';
import { messageTextsFrom, messageTextsOf } from '../../../harness/reports.ts';
import { project } from '../../../harness/temporary-project.ts';

const THIRD_RULE = 'require-application-recoverable-path';

const java = (code: string): string =>
  `import { KafkaProducer, TimeoutException, TransactionAbortableException } from 'acme-kafka'; const producer = new KafkaProducer(settings);${code}`;
const SWALLOWS = swallowingPublisher('const tx = await producer.transaction();', 'await tx.commit();');
const PLATFORMATIC_SWALLOWS = SWALLOWS.replace('transaction()', 'beginTransaction()');

describe('the verb for closing a producer', () => {
  it.each([
    ['kafkajs', 'disconnect', kafkajs(SWALLOWS)],
    ['Confluent', 'disconnect', confluent(SWALLOWS)],
    ['node-rdkafka', 'disconnect', rdkafka(swallowingPublisher('await begin();', 'await commit();'))],
    ['Platformatic', 'close', platformatic(PLATFORMATIC_SWALLOWS)],
    ['the Java API', 'close', java(JAVA_SWALLOWS)],
  ] as const)('with %s is "%s", also in the closing advice of check', async (_, close, code) => {
    const { out } = await invoked(['check'], project({ 'a.js': code }), { columns: 400 });

    expect(messageTextsFrom(THIRD_RULE, code)).toEqual([expect.stringContaining(replacementAdvice(close))]);
    expect(out).toContain(`To replace a producer, ${close} it in a \`catch\``);
  });

  it('is both in the closing advice for two clients that differ', async () => {
    const folder = project({ 'a.js': kafkajs(SWALLOWS), 'b.js': platformatic(PLATFORMATIC_SWALLOWS) });
    const { out } = await invoked(['check'], folder, { columns: 400 });

    expect(out).toContain('To replace a producer, close or disconnect it in a `catch`');
  });
});

describe('with the Java API', () => {
  it('a resend becomes a repeat of the transaction', () => {
    const code = java(`
      export async function publish(record) {
        producer.beginTransaction();
        try { await producer.send(record); } catch (error) {
          if (!(error instanceof TimeoutException)) throw error;
          await producer.send(record);
        }
        await producer.commitTransaction();
      }`);

    expect(messageTextsFrom('no-transactional-send-retry', code)).toEqual([
      `This resends the records of \`send()\` in the same transaction after TimeoutException, which can duplicate them. After TransactionAbortableException or a send's timeout, abort and repeat the whole transaction a few times. After any other error, do not resend, but ${replacementAdvice('close')}`,
    ]);
  });

  it('a failed abort needs a new producer, and an abortable error does not', () => {
    const code = java(`
      export async function cancel() {
        try { await producer.abortTransaction(); } catch (error) {
          if (error instanceof TransactionAbortableException) return;
          throw error;
        }
      }`);

    expect(messageTextsFrom('no-abortable-handling-around-abort', code)).toEqual([
      `This checks the error from \`abortTransaction()\` (line 3) for \`TransactionAbortableException\`, but a failed abort must not be treated as abortable (KIP-1050). Remove the branch. After a failed abort, and after any error that is not abortable, ${replacementAdvice('close')}`,
    ]);
  });

  it('an abort that may be repeated needs a new producer only if it still fails', () => {
    const code = java(`
      export async function cancel() {
        try { await producer.abortTransaction(); } catch { await producer.abortTransaction(); }
      }`);

    expect(messageTextsFrom('no-abortable-handling-around-abort', code)).toEqual([
      `This repeats \`abortTransaction()\` (line 3) even after an application-recoverable error. Abort again only if \`error.name === 'TimeoutException'\`. If the abort still fails, and after any error that is not abortable, ${replacementAdvice('close')}`,
    ]);
  });

  it('a transaction that an error has left open may also end with its producer', () => {
    const code = java(`
      export async function publish(orders) {
        for (const order of orders) {
          producer.beginTransaction();
          try { await producer.send(toRecord(order)); } catch (error) {
            if (error instanceof SyntaxError) continue;
            process.exit(1);
          }
          await producer.commitTransaction();
        }
      }
      function toRecord(order) {
        if (!order.id) throw new SyntaxError('No id');
        return order;
      }`);

    expect(messageTextsFrom('require-transaction-end', code)).toEqual([
      'After an error, this transaction is still open when the next one begins on line 4. It may have only some of its records, so abort it or replace the producer.',
    ]);
  });
});

describe('in a consumer that calls heartbeat()', () => {
  const { swallowing, rethrowing, followingTheHelp } = HEARTBEAT_HANDLERS;
  const REJOIN = 'If `error.type` is REBALANCE_IN_PROGRESS, abort if `isActive()`, and rethrow.';
  const EXIT =
    'even from the begin or the abort, call `process.exit(1)`, and have a supervisor restart the process.';

  it.each([
    ['swallows errors', swallowing],
    ['rethrows them', rethrowing],
    ['passes the function on', swallowing.replace('heartbeat()', 'enrich(value, heartbeat)')],
  ])('a rebalance is no reason to exit if the handler %s', (_, code) => {
    expect(messageTextsOf(code)).toEqual([
      expect.stringContaining(`${REJOIN} After any other error, ${EXIT}`),
    ]);
  });

  it('bad records come first', () => {
    const code = swallowing.replace('{ key, value }]', '{ key, value: JSON.parse(value).text }]');

    expect(messageTextsOf(code)).toEqual([
      expect.stringContaining(`set those records aside. ${REJOIN} After`),
    ]);
  });

  it('any error is a reason to exit once that call is gone', () => {
    const code = swallowing.replace(', heartbeat', '').replace('await heartbeat();', '');

    expect(messageTextsOf(code)).toEqual([expect.stringContaining(`unusable. After any error, ${EXIT}`)]);
  });

  it("any error is a reason to exit with Confluent's client, whose heartbeat() does nothing", () => {
    const code = CONFLUENT_WORKER.replace('process.exit(1);', '');

    expect(messageTextsFrom(THIRD_RULE, code)).toEqual([
      expect.stringContaining(`. After any error, ${EXIT}`),
    ]);
  });

  it('a handler that follows the help passes, but not one that leaves out the exit', () => {
    expect(messageTextsOf(followingTheHelp)).toEqual([]);
    expect(messageTextsFrom(THIRD_RULE, followingTheHelp.replace('    process.exit(1);', ''))).toHaveLength(
      1,
    );
  });
});

describe('with librdkafka, whose abort can lose the next record', () => {
  const REPLACE = `After any error, even from the begin or the abort, ${replacementAdvice('disconnect')}`;

  it('a send that has lost a race is not repeated on the same producer', () => {
    const code = confluent(`
      export async function publish(record) {
        const tx = await producer.transaction();
        const timer = new Promise((_, reject) => setTimeout(reject, 1000, new Error('Too slow')));
        try { await Promise.race([tx.send(record), timer]); } catch { await tx.send(record); }
        await tx.commit();
      }`);

    expect(messageTextsFrom('no-transactional-send-retry', code)).toEqual([
      expect.stringContaining(`Rethrow instead of resending. ${REPLACE}`),
    ]);
  });

  it('a transaction that an error has left open needs a new producer too', () => {
    const code = rdkafka(`
      export async function publish(orders) {
        await begin();
        for (const order of orders) {
          if (!order.id) throw new Error('No id');
          producer.produce('orders', null, Buffer.from(order.id));
        }
        await commit();
      }`);

    expect(messageTextsFrom('require-transaction-end', code)).toEqual([
      `This transaction is still open when the function throws. Abort it before the error propagates. ${REPLACE}`,
    ]);
  });
});

describe('a relay or a job', () => {
  const FIRST_STEP =
    'Try a timed-out commit 3 times, then throw. On any error, even from the begin or the abort,';
  const relayWith = (handler: string, caller: string): string => `
    async function relay() {
      const rows = await outbox.pending();
      const tx = await producer.transaction();
      try {
        await tx.send({ topic: 'orders', messages: rows });
        await tx.commit();
      } catch (error) { ${handler} }
      await outbox.markSent(rows);
    }
    ${caller}`;
  const SWALLOW = 'console.error(error); return;';
  const LOOP = 'await producer.connect(); for (;;) await relay();';
  const TIMER = 'setInterval(relay, 1000);';

  it.each([LOOP, TIMER, "import { Worker } from 'bullmq'; new Worker('outbox', relay);"])(
    'is told to repeat a commit that has timed out, if its client can: %s',
    (caller) => {
      const code = relayWith(SWALLOW, caller);

      expect(messageTextsFrom(THIRD_RULE, confluent(code))).toEqual([
        expect.stringContaining(`${FIRST_STEP} ${replacementAdvice('disconnect')}`),
      ]);
      expect(messageTextsFrom(THIRD_RULE, kafkajs(code))).toEqual([
        expect.stringContaining('. After any error, even from the begin or the abort,'),
      ]);
    },
  );

  it('is told so if its only report is for the abort before an exit', () => {
    expect(messageTextsOf(confluent(relayWith('await tx.abort(); throw error;', LOOP)))).toEqual([
      "If this abort fails, its error replaces the original error from line 6. Try a timed-out commit 3 times before you abort, or the next run can duplicate its records. Catch and log the abort's error and keep handling the original one, or throw both in an AggregateError.",
    ]);
  });

  it('is not also told to leave a commit in doubt to the next run', () => {
    const code = confluent(`
      export async function relay() {
        const tx = await producer.transaction().catch(() => process.exit(1));
        await tx.send({ topic: 'orders', messages }).catch(() => process.exit(1));
        try { await tx.commit(); } catch (error) {
          if (error.code !== KafkaJS.ErrorCodes.ERR__TIMED_OUT) process.exit(1);
        }
      }
      await producer.connect();
      await relay();`);

    expect(messageTextsFrom('require-transaction-end', code)).toEqual([
      `This handler drops a producer-retriable error such as ERR__TIMED_OUT from \`commit()\` (line 5), so the function returns as if it had committed. Rethrow the error. ${FIRST_STEP} ${replacementAdvice('disconnect')}`,
    ]);
  });

  const closingAdviceFor = async (code: string): Promise<string | undefined> => {
    const { out } = await invoked(['check'], project({ 'a.js': code }), { columns: 400 });
    return /^A relay or a job.*\n((?: {2}- .*\n)+)/m.exec(out)?.[1];
  };
  const OVERSIZED =
    '  - Check the size of each record, and set an oversized one aside. It would fail again in every run.\n';

  it.each([LOOP, TIMER])(
    'gets the test for that, and a warning of oversized records, from check: %s',
    async (caller) => {
      expect(await closingAdviceFor(confluent(relayWith(SWALLOW, caller)))).toBe(
        `  - With @confluentinc/kafka-javascript, repeat a failed commit a few times if \`error.code === KafkaJS.ErrorCodes.ERR__TIMED_OUT\`, before you abort or give up. It may have succeeded.\n${OVERSIZED}`,
      );
      expect(await closingAdviceFor(kafkajs(relayWith(SWALLOW, caller)))).toBe(OVERSIZED);
    },
  );

  it.each([
    'while (isRunning()) for (const shop of shops) await relay();',
    'await relay(); setInterval(relay, 1000);',
    "import { Worker } from 'bullmq'; new Worker('outbox', relay);",
  ])('hears of its next run from check: %s', async (caller) => {
    const code = confluent(relayWith(SWALLOW, `await producer.connect(); ${caller}`));

    expect(await closingAdviceFor(code)).toContain(OVERSIZED);
  });

  it.each([
    'await relay();',
    'for (const shop of shops) await relay();',
    'for (let n = 0; n < count; n++) await relay();',
  ])('hears of no next run if it is a script that runs once: %s', async (caller) => {
    const code = confluent(relayWith(SWALLOW, `await producer.connect(); ${caller}`));

    expect(messageTextsFrom(THIRD_RULE, code)).toHaveLength(1);
    expect(await closingAdviceFor(code)).toBeUndefined();
  });

  it('is not taken for one if a route runs it', async () => {
    const code = confluent(relayWith(SWALLOW, "import express from 'express'; express().post('/', relay);"));

    expect(messageTextsFrom(THIRD_RULE, code)).toEqual([expect.stringContaining('. After any error,')]);
    expect(await closingAdviceFor(code)).toBeUndefined();
  });
});
