/* The other ways in which the error of an abort misses the recovery, and the programs that recover anyway. */
import { describe, expect, it } from 'vitest';
import { lint } from '../../../../harness/lint.ts';
import { messageTextsOf, strictRulesIn } from '../../../../harness/reports.ts';
import { apart, reportsOn } from '../../../../harness/split-service.ts';
import { HERE, itTellsApart, KAFKAJS, twins } from '../../../../harness/twins.ts';

const RULE = 'require-application-recoverable-path';

const JAVA = `import { KafkaProducer, TransactionAbortableException } from '@example/kafka';
async function create() { const created = new KafkaProducer({ 'transactional.id': 't' }); await created.initTransactions(); return created; }
const isAbortable = (error) => error instanceof TransactionAbortableException;`;
const BEGIN = 'await producer.beginTransaction();';
const WORK = 'await producer.send(record); await producer.commitTransaction();';
const REPLACE = 'await producer.close(); producer = await create();';
const LOGGED_ABORT = 'await producer.abortTransaction().catch((abortError) => console.warn(abortError));';

const job = (abort: string, beforeTry = BEGIN, inTry = ''): string => `${JAVA}
import { Worker } from 'bullmq';
const producer = await create();
new Worker('orders', async ({ data: record }) => {
  ${beforeTry}
  try { ${inTry} ${WORK} } catch (error) {
    if (!isAbortable(error)) process.exit(1);
    ${abort}
    throw error;
  }
});`;

const validating = (abort: string): string => `${JAVA}
class Invalid extends Error {}
let producer = await create();
export async function publish(record) {
  ${BEGIN}
  try { if (!record.key) throw new Invalid(); ${WORK} } catch (error) {
    if (error instanceof Invalid) {
      ${abort}
    } else { ${REPLACE} }
    throw error;
  }
}`;

const withCallbacks = (reaction: string): string => `import Kafka from 'node-rdkafka';
const producer = new Kafka.Producer({ 'transactional.id': 't' });
export function commit(done) {
  producer.commitTransaction((error) => {
    if (!error) return done();
    if (!error.isTxnRequiresAbort) process.exit(1);
    producer.abortTransaction((abortError) => { ${reaction}
      done(error);
    });
  });
}`;

const flagged = (abort: string): string => `${JAVA}
let producer, isOpen = false;
export async function publish(record) {
  if (!producer || isOpen) { await producer?.close(); producer = await create(); }
  isOpen = true;
  try { ${BEGIN} ${WORK} isOpen = false; } catch (error) {
    if (isAbortable(error)) { ${abort} }
    throw error;
  }
}`;

const beginning = (begin: string): string => `${JAVA}
let producer = await create();
export async function publish(record) {
  ${begin}
  try { ${WORK} } catch (error) {
    if (isAbortable(error)) { ${LOGGED_ABORT} ${begin === BEGIN ? HERE : ''}
    } else { ${REPLACE} }
    throw error;
  }
}`;

const tryingFor = (caller: string): string => `${JAVA}
export async function tryPublish(producer, record) {
  try { ${BEGIN} ${WORK} return true; } catch (error) {
    if (!isAbortable(error)) throw error;
    ${LOGGED_ABORT} ${caller ? '' : HERE}
    return false;
  }
}
${caller}`;

itTellsApart(RULE, [
  twins(
    'a bare abort whose error skips the exit',
    job,
    `await producer.abortTransaction(); ${HERE}`,
    'await producer.abortTransaction().catch(() => process.exit(1));',
  ),
  [
    'a bare abort, unless the next begin leads to the exit',
    job(`await producer.abortTransaction(); ${HERE}`),
    job('await producer.abortTransaction();', '', BEGIN),
  ],
  twins(
    'an abort whose error goes only to an alert',
    (reaction) => job(`await producer.abortTransaction().catch(async (abortError) => { ${reaction} });`),
    `await alertOps(abortError); ${HERE}`,
    'await alertOps(abortError); process.exit(1);',
  ),
  twins(
    "a logged abort after the program's own error",
    validating,
    `${LOGGED_ABORT} ${HERE}`,
    `await producer.abortTransaction().catch(async () => { ${REPLACE} });`,
  ),
  twins(
    "a logged abort in node-rdkafka's callback",
    withCallbacks,
    `if (abortError) console.warn(abortError); ${HERE}`,
    'if (abortError) process.exit(1);',
  ),
  twins(
    'a logged abort that clears the flag of a broken producer',
    flagged,
    `${LOGGED_ABORT} isOpen = false; ${HERE}\n`,
    'await producer.abortTransaction().then(() => { isOpen = false; }, console.warn);',
  ),
  twins(
    'a logged abort before a begin that is not repeated on a new producer',
    beginning,
    BEGIN,
    `try { ${BEGIN} } catch { ${REPLACE} ${BEGIN} }`,
  ),
  twins(
    'a logged abort in a helper whose caller does not close the producer',
    tryingFor,
    '',
    'export async function publish(record) { const producer = await create(); try { return await tryPublish(producer, record); } finally { await producer.close(); } }',
  ),
]);

it("accepts a bare abort in a consumer's handler, whose error stops the consumer", () => {
  const code = `${KAFKAJS}
    const producer = make();
    await kafka.consumer({ groupId: 'g' }).run({ eachBatch: async ({ batch, heartbeat }) => {
      const tx = await producer.transaction();
      try { await tx.send({ topic: 'out', messages: batch.messages }); await heartbeat(); await tx.commit(); }
      catch (error) {
        if (error.type !== 'REBALANCE_IN_PROGRESS') process.exit(1);
        if (tx.isActive()) await tx.abort();
        throw error;
      }
    } });`;

  expect(strictRulesIn(code)).not.toContain(RULE);
});

it("accepts a logged abort after the program's own error, if Kafka's errors are only rethrown", () => {
  const code = validating(`${LOGGED_ABORT} return false;`).replace(REPLACE, LOGGED_ABORT);

  expect(strictRulesIn(code)).not.toContain(RULE);
});

it('only warns if unknown code gets the error', () => {
  const code = job('await producer.abortTransaction().catch((abortError) => tracker.submit(abortError));');

  expect(strictRulesIn(code)).toEqual(['no-unrecovered-producer']);
});

it("reports a caller in another file that goes on after the abort's error", () => {
  const reportsWith = (handler: string): string[] =>
    reportsOn(
      apart({
        'pages.js': `export const isTransient = (error) => (error.cause ?? error).name === 'KafkaJSRequestTimeoutError';
export async function write(producer, page) {
  const tx = await producer.transaction();
  try { await tx.send({ topic: 'pages', messages: page }); } catch (error) {
    if (!isTransient(error)) throw error;
    await tx.abort();
    return;
  }
  await tx.commit();
}`,
        'main.js': `${KAFKAJS}
const producer = make();
await producer.connect();
for (const page of await load()) try { await write(producer, page); } catch (error) { ${handler} }`,
      }),
    );

  expect(reportsWith('if (!isTransient(error)) process.exit(1);')).toContain(`main.js ${RULE}`);
  expect(reportsWith('process.exit(1);')).not.toContain(`main.js ${RULE}`);
});

describe('the help', () => {
  it('asks to catch the error of a bare abort', () => {
    expect(messageTextsOf(job('await producer.abortTransaction();'))).toEqual([
      "An error from `abortTransaction()` (line 10) leaves the producer unusable, but skips the recovery that unknown errors get, so no later transaction can begin. Catch the abort's error, and run only the producer's recovery that an unknown error gets, which starts on line 9.",
    ]);
  });

  it("names the line of the recovery, and not that of the library's call around it", () => {
    const [report] = lint(
      `${JAVA}
      import pRetry from 'p-retry';
      const producer = await create();
      export const publish = (record) => pRetry(async () => { ${BEGIN} ${WORK} }, {
        async onFailedAttempt({ error }) {
          if (!isAbortable(error)) process.exit(1);
          ${LOGGED_ABORT}
        },
      });`,
      'program.js',
    ).filter(({ rule }) => rule === RULE);

    expect(report?.message).toMatch(/which starts on line 8\.$/);
  });
});
