/* The calls that a transaction's state refuses, and failures that look like a success. */
import { describe, expect, it } from 'vitest';
import { TestProject } from '../../../../harness/linted-project.js';
import { checked } from '../../../../harness/checked.js';
import { project } from '../../../../harness/temporary-project.js';
import { lint, messagesOf } from '../../../../harness/lint.js';
import { confluent, kafkajs, rdkafka } from '../../../../harness/client-preludes.js';

const textsOf = (code: string): string[] =>
  lint(code, 'orders.js').map(({ rule, line, message }) => `${line} ${rule}: ${message}`);

/** A transaction in the Java client's API, with a handler for one error of one call. */
function handling(call: 'send' | 'commit', error: string, reaction: string, after = ''): string {
  const step = (name: string, code: string): string =>
    name === call
      ? `try { ${code} }\n  catch (error) { if (error.name !== '${error}') throw error; ${reaction} }`
      : code;
  return `export async function publish(producer, record) {
  await producer.beginTransaction();
  ${step('send', 'await producer.send(record);')}
  ${step('commit', 'await producer.commitTransaction();')}
  ${after}
}`;
}

const ABORTABLE = 'TransactionAbortableException';
const TIMEOUT = 'TimeoutException';
const ABORT =
  'Abort, and rethrow the error. After a failed abort, and after any error that is not abortable, exit the process, or replace the producer in the code that creates it.';
const START_AGAIN =
  "After TransactionAbortableException or a send's timeout, abort and repeat the whole transaction a few times. After any other error, do not resend, but exit the process, or replace the producer in the code that creates it.";

describe('a transaction that must be aborted', () => {
  it.each([
    [ABORTABLE, 'a producer-abortable', START_AGAIN],
    ['TopicAuthorizationException', 'an invalid-configuration', ABORT],
  ])('gets no resend after %s', (error, category, help) => {
    expect(textsOf(handling('send', error, 'await producer.send(record);'))).toEqual([
      `4 no-transactional-send-retry: This sends again after ${category} error such as ${error} from \`send()\` (line 3), although the transaction can no longer be committed. ${help}`,
    ]);
  });

  it('is restarted by the autofix', () => {
    const [report] = messagesOf(handling('send', ABORTABLE, 'await producer.send(record);'), 'orders.js');

    expect(report?.fix?.text).toContain(
      'await producer.abortTransaction(); await producer.beginTransaction(); await producer.send(record);',
    );
  });

  it('gets a suggestion that does not speak of a timeout, if a restart cannot help', () => {
    const code = handling('send', 'TopicAuthorizationException', 'await producer.send(record);');
    const [report] = messagesOf(code, 'orders.js');

    expect(report?.fix).toBeUndefined();
    expect(report?.suggestions?.map(({ desc }) => desc)).toEqual([
      'Remove the retry, which cannot succeed. The first error will now fail the call.',
    ]);
  });

  it('is not told to repeat its commit instead of its send', () => {
    const resend = 'await producer.send(record); await producer.commitTransaction();';

    expect(textsOf(handling('commit', ABORTABLE, resend))).toEqual([
      `5 no-transactional-send-retry: This sends again after a producer-abortable error such as ${ABORTABLE} from \`commitTransaction()\` (line 4), although the transaction can no longer be committed. ${START_AGAIN}`,
    ]);
  });

  it('is not committed again', () => {
    expect(textsOf(handling('commit', ABORTABLE, 'await producer.commitTransaction();'))).toEqual([
      `5 no-futile-retry: This retry cannot succeed: after a producer-abortable error such as ${ABORTABLE} from \`commitTransaction()\` (line 4), the transaction must be aborted. ${ABORT}`,
    ]);
  });
});

describe('an aborted transaction', () => {
  it('is not committed', () => {
    expect(textsOf(handling('send', ABORTABLE, 'await producer.abortTransaction();'))).toEqual([
      '5 valid-operation-order: `commitTransaction()` can run after the abort on line 4, when no transaction is open. Rethrow the error after the abort, or begin a new transaction and send all of the aborted records again.',
    ]);
  });

  it.each([
    ['a test of a signal', 'if (signal.aborted) return;'],
    ['unknown code that may throw', 'program.error(error);'],
  ])('may be kept from its commit by %s', (_name, guard) => {
    expect(textsOf(handling('send', ABORTABLE, `await producer.abortTransaction(); ${guard}`))).toEqual([]);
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

  expect(textsOf(code).filter((text) => text.includes('valid-operation-order'))).toEqual([]);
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

describe('an abort that has failed', () => {
  const discarding = (handler: string): string => `
await producer.connect();
async function discard(record) {
  const tx = await producer.transaction();
  await tx.send(record).catch(() => process.exit(1));
  try { await tx.abort(); } catch (error) { ${handler} }
}`;
  const ON_TIMEOUT = 'if (error.code !== KafkaJS.ErrorCodes.ERR__TIMED_OUT) process.exit(1);';
  const LOOP =
    'export async function dryRun(records) { for (const record of records) await discard(record); }';
  const HELP =
    'After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.';

  it('refuses the next begin while it is pending', () => {
    expect(textsOf(confluent(discarding(ON_TIMEOUT) + LOOP))).toEqual([
      `4 valid-operation-order: \`transaction()\` is refused after the abort on line 6 has timed out, because that abort is still pending. ${HELP}`,
    ]);
  });

  it('refuses the begin of the next call', () => {
    const job =
      "import cron from 'node-cron'; cron.schedule('* * * * *', async () => discard(await load()));";

    expect(textsOf(confluent(discarding(ON_TIMEOUT) + job))).toEqual([
      `4 no-defunct-producer-reuse: If \`abort()\` (line 6) times out, that abort stays pending, and no later transaction can begin. ${HELP} Skip timer ticks during a run.`,
    ]);
  });

  it('may be resumed', () => {
    const resumed = `${ON_TIMEOUT} await tx.abort().catch(() => process.exit(1));`;

    expect(textsOf(confluent(discarding(resumed) + LOOP))).toEqual([]);
  });

  it('leaves a kafkajs producer unusable after a timeout too', () => {
    const handler = "if (error.type !== 'REQUEST_TIMED_OUT') process.exit(1);";

    expect(textsOf(kafkajs(discarding(handler) + LOOP))).toEqual([
      '4 no-defunct-producer-reuse: This reuses a producer left unusable by a producer-retriable error such as REQUEST_TIMED_OUT from `abort()` (line 6). After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
    ]);
  });
});

describe('a failure that looks like a success', () => {
  const LOG = 'console.warn(error);';

  it('is reported for a refused commit', () => {
    expect(textsOf(handling('commit', ABORTABLE, LOG))).toEqual([
      `5 require-transaction-end: This handler drops a producer-abortable error such as ${ABORTABLE} from \`commitTransaction()\` (line 4), so the function returns as if it had committed. ${ABORT}`,
    ]);
  });

  it('is not told to abort a commit in doubt', () => {
    expect(textsOf(handling('commit', TIMEOUT, LOG))).toEqual([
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

    expect(textsOf(code)).toEqual([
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

    expect(textsOf(code)).toEqual([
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
    const code = `export const health = {};\n${handling('commit', TIMEOUT, reaction, after)}`;

    expect(textsOf(code)).toEqual([]);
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

// knownMiss: it cannot be told whether an unknown `poll()` replaces the aborted records, or adds to them.
it("accepts KIP-1050's poll loop only with a rewind", () => {
  const loop = (rewind: string): string => `export async function copy(consumer, producer) {
  while (true) {
    const records = await consumer.poll(500);
    try {
      await producer.beginTransaction();
      for (const record of records) await producer.send(transformed(record));
      await producer.sendOffsetsToTransaction(nextOffsets(records), consumer.groupMetadata());
      await producer.commitTransaction();
    } catch (error) {
      if (!(error instanceof ${ABORTABLE})) throw error;
      await producer.abortTransaction();
      ${rewind}
    }
  }
}`;

  expect(lint(loop(''), 'copy.js')).toMatchObject([{ rule: 'require-rewind-after-abort' }]);
  expect(lint(`import { reset } from '@acme/kafka';\n${loop('await reset(consumer);')}`, 'copy.js')).toEqual(
    [],
  );
  const keepingBatch = loop('pending = records;')
    .replace('while (true) {', 'let pending; while (true) {')
    .replace('await consumer.poll(500);', 'pending ?? (await consumer.poll(500)); pending = undefined;');
  expect(lint(keepingBatch, 'copy.js')).toEqual([]);
  expect(
    lint(
      loop('for (const [at, offset] of await consumer.committed()) consumer.seek(at, offset);'),
      'copy.js',
    ),
  ).toEqual([]);
});

it.each([
  [
    handling('send', ABORTABLE, 'await producer.abortTransaction();'),
    'this is refused, because no transaction is open',
  ],
  [
    handling('commit', ABORTABLE, 'await producer.commitTransaction();'),
    'this is tried again, without an abort',
  ],
  [
    handling('commit', TIMEOUT, 'console.warn(error);'),
    'this test chooses the branch, and the handler neither passes the error on nor ends the transaction',
  ],
])('ends the trace with the wrong action (%#)', async (code, lastStep) => {
  const { reports } = await checked(project({ 'orders.js': code }), '--preset', 'strict');

  expect(reports.map(({ trace }) => trace.at(-1)?.message)).toEqual([lastStep]);
});
