import { describe, expect, it } from 'vitest';
import { confluent, kafkajs, rdkafka } from '../../../../harness/client-preludes.ts';
import { TestProject } from '../../../../harness/linted-project.ts';
import { ABORTABLE, handlingErrorOf } from '../../../../harness/programs/java-api.ts';
import { reportLinesOf } from '../../../../harness/reports.ts';
import { HERE, itTellsApart, twins } from '../../../../harness/twins.ts';

const TIMEOUT = 'TimeoutException';
const ABORT_ADVICE =
  'Abort, and rethrow the error. After a failed abort, and after any error that is not abortable, exit the process, or replace the producer in the code that creates it.';

describe('a failure that looks like a success', () => {
  const LOG = 'console.warn(error);';

  it('is reported for a refused commit', () => {
    expect(reportLinesOf(handlingErrorOf('commit', ABORTABLE, LOG))).toEqual([
      `5 require-transaction-end: This handler drops a producer-abortable error such as ${ABORTABLE} from \`commitTransaction()\` (line 4), so the function returns as if it had committed. ${ABORT_ADVICE}`,
    ]);
  });

  it('is not told to abort a commit in doubt', () => {
    expect(reportLinesOf(handlingErrorOf('commit', TIMEOUT, LOG))).toEqual([
      `5 require-transaction-end: This handler drops a producer-retriable error such as ${TIMEOUT} from \`commitTransaction()\` (line 4), so the function returns as if it had committed. The commit may have succeeded, so do not resend the records, and rethrow. After a failed abort, and after any error that is not abortable, exit the process, or replace the producer in the code that creates it.`,
    ]);
  });

  it("is not told to return from a timer's helper, whose caller would mark the row as sent", () => {
    const code = confluent(`
await producer.connect();
async function publish(record) {
  await producer.transaction().catch(() => process.exit(1));
  await producer.send(record).catch(() => process.exit(1));
  try { await producer.commit(); } catch (error) { if (error.code !== 120) process.exit(1); }
}
setTimeout(async () => { const row = await db.next(); await publish(row); await db.markSent(row.id); }, 1000);`);

    expect(reportLinesOf(code)).toEqual([
      expect.stringMatching(/Abort, and end the whole run without marking its records as sent\./),
    ]);
  });

  it('is not told to throw from an error-first callback', () => {
    const code = rdkafka(`export function publish(value, done) {
  producer.beginTransaction((beginError) => {
    if (beginError) process.exit(1);
    try { producer.produce('orders', null, value); } catch { process.exit(1); }
    producer.commitTransaction((error) => {
      if (error && !error.isTxnRequiresAbort) process.exit(1);
      done();
    });
  });
}`);

    expect(reportLinesOf(code)).toEqual([
      expect.stringMatching(
        /require-transaction-end: .* producer-abortable error from .* Abort, and pass the error to your caller\./,
      ),
    ]);
  });

  it.each([
    ['a status', 'return false;', ''],
    ['the lack of a result', 'return;', 'return true;'],
    ['a flag', 'health.isDegraded = true;', ''],
    ['a callback', 'onFailure(record);', ''],
    ['a close', 'await producer.close();', ''],
  ])('is excused by %s', (_name, reaction, after) => {
    const code = `export const health = {};\n${handlingErrorOf('commit', TIMEOUT, reaction, after)}`;

    expect(reportLinesOf(code)).toEqual([]);
  });
});

describe('a caller in another file', () => {
  /** It exits after the errors that break its producer, and leaves the others to its caller. */
  const PUBLISHER = confluent(`
await producer.connect();
const SURVIVED = [120, KafkaJS.ErrorCodes.ERR__TIMED_OUT];
export async function publish(record) {
  await producer.transaction().catch(() => process.exit(1));
  await producer.send(record).catch(() => process.exit(1));
  await producer.commit().catch((error) => {
    if (!SURVIVED.includes(error.code)) process.exit(1);
    throw error;
  });
}`);
  const STATUS = kafkajs(`
await producer.connect();
export async function publish(record) {
  let tx;
  try { tx = await producer.transaction(); await tx.send(record); await tx.commit(); return true; }
  catch (error) { console.error(error); if (tx?.isActive()) await tx.abort().catch(console.error); return false; }
}`);

  it.each([
    [
      'drops the failure',
      PUBLISHER,
      'try { await publish(record); } catch (error) { console.warn(error); }',
      ['require-transaction-end'],
    ],
    ['passes the failure on', PUBLISHER, 'await publish(record);', []],
    // knownMiss: an unseen caller may act on one status for all errors, so `check` only notes it.
    ['ignores the status', STATUS, 'await publish(record);', []],
    ['exits because of the status', STATUS, 'if (!(await publish(record))) process.exit(1);', []],
  ])('is judged if it %s', (_name, publisher, call, rules) => {
    const files = new TestProject({
      'bus.js': publisher,
      'app.js': `import { publish } from './bus.js';\nexport async function handle(record) { ${call} }`,
    });

    expect(files.lint('bus.js')).toEqual([]);
    expect(files.lint('app.js')).toEqual(rules);
  });
});

itTellsApart('require-transaction-end', [
  twins(
    "a refused commit after which the producer's holder only waits",
    (method) => `import { KafkaJS } from '@confluentinc/kafka-javascript';
export async function publish(kafka: { producer: KafkaJS.Producer }, batches) {
  for (const messages of batches) {
    await kafka.producer.transaction();
    await kafka.producer.send({ topic: 't', messages });
    try { await kafka.producer.commit(); } catch (error) { ${HERE}
      if (error.code !== KafkaJS.ErrorCodes.ERR_TOPIC_AUTHORIZATION_FAILED) throw error;
      await kafka.${method}();
    }
  }
}`,
    'waitWithBackoff',
    'rollbackWithBackoff',
  ),
]);
