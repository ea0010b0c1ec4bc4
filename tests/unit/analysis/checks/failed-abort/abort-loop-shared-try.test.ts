import { expect, it } from 'vitest';
import { SECOND_ABORT } from '../../../../harness/main-rules.ts';
import { HERE, itTellsApart, twins } from '../../../../harness/twins.ts';
import { messagesOf } from '../../../../harness/lint.ts';

const SKIP = 'if (!record.isValid) { await producer.abortTransaction(); return; }';
const WORK = 'await producer.send(record); await producer.commitTransaction();';
const CLOSE = 'await producer.close(); throw e;';
const ABORT_OR_CLOSE = `if (e instanceof TransactionAbortableException) ${HERE} await producer.abortTransaction();
    else { ${CLOSE} }`;

const publish = (body: string): string => `export async function publish(producer, record) {
  await producer.beginTransaction();
  ${body}
}`;

const inTry = (handler: string): string => publish(`try { ${SKIP} ${WORK} }\n catch (e) { ${handler} }`);

const rdkafka = (body: string): string => `import { promisify } from 'node:util';
import Kafka from 'node-rdkafka';
export async function publish(record, shouldSkip) {
  const producer = new Kafka.Producer({ 'transactional.id': 't' });
  const call = (name) => promisify(producer[name]).call(producer, 1000);
  await promisify(producer.connect).call(producer, {});
  await call('initTransactions');
  try {
    await promisify(producer.beginTransaction).call(producer);
    producer.produce('t', null, record);
    ${body}
  } finally { producer.disconnect(); }
}`;
const ABORT_IF_ASKED = `catch (e) { if (e.isTxnRequiresAbort) await ${HERE} call('abortTransaction').catch(console.warn); throw e; }`;

itTellsApart(
  SECOND_ABORT,
  [
    [
      'a deliberate abort in a `try` whose handler aborts after an abortable error',
      inTry(ABORT_OR_CLOSE),
      publish(`${SKIP} try { ${WORK} } catch (e) { ${ABORT_OR_CLOSE} }`),
    ],
    twins(
      'a guarded clean-up abort that a test for abortable errors selects',
      (test) => inTry(`${test} await ${HERE} producer.abortTransaction().catch(console.warn); ${CLOSE}`),
      'if (e instanceof TransactionAbortableException)',
      '',
    ),
    twins(
      "a handler's abort inside an outer `try` with the same test",
      (outer) =>
        publish(`try {
          try { ${WORK} } catch (e) { if (!(e instanceof TransactionAbortableException)) throw e; await producer.abortTransaction(); }
        } catch (e) { ${outer} }`),
      ABORT_OR_CLOSE,
      CLOSE,
    ),
    twins(
      'a second abort that no flag prevents',
      (test) =>
        publish(`let isAborting = false;
        try { if (!record.isValid) { isAborting = true; await producer.abortTransaction(); return; } ${WORK} }
        catch (e) { ${ABORT_OR_CLOSE.replace('if (', `if (${test}`)} }`),
      '',
      '!isAborting && ',
    ),
    [
      'the same with node-rdkafka',
      rdkafka(`try { await call(shouldSkip ? 'abortTransaction' : 'commitTransaction'); } ${ABORT_IF_ASKED}`),
      rdkafka(
        `if (shouldSkip) return await call('abortTransaction'); try { await call('commitTransaction'); } ${ABORT_IF_ASKED}`,
      ),
    ],
  ],
  ['no-abort-after-commit', 'no-unguarded-abort'],
);

it('asks to move the first abort, and offers no fix', () => {
  const [report, ...others] = messagesOf(inTry(ABORT_OR_CLOSE), 'program.js', 'recommended');

  expect(others).toEqual([]);
  expect(report?.message).toBe(
    'This aborts again if `abortTransaction()` (line 3) fails with an abortable error, but a second abort cannot repair a failed one (KIP-1050). Move the first abort out of this `try`. After a failed abort, and after any error that is not abortable, exit the process, or replace the producer in the code that creates it.',
  );
  expect([report?.fix, report?.suggestions]).toEqual([undefined, undefined]);
});
