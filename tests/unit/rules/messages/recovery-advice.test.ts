import { describe, expect, it } from 'vitest';
import { confluent, kafkajs, platformatic, rdkafka } from '../../../harness/client-preludes.js';
import { invoked } from '../../../harness/invoked.js';
import { replacementAdvice } from '../../../harness/main-rules.js';
import { JAVA_SWALLOWS, swallowingPublisher } from '../../../harness/programs/java-api.js';
import { messageTextsFrom } from '../../../harness/reports.js';
import { project } from '../../../harness/temporary-project.js';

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
