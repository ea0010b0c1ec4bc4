import { describe, expect, it } from 'vitest';
import { messagesOf, rulesIn } from '../../../../harness/lint.ts';
import { ABORTABLE, handlingErrorOf, JAVA_IMPORTS } from '../../../../harness/programs/java-api.ts';
import { reportLinesOf } from '../../../../harness/reports.ts';
import { HERE, itTellsApart, twins } from '../../../../harness/twins.ts';

const RESEND = ['no-transactional-send-retry'];
const LOST = ['no-commit-after-failed-send'];
const UP = 'let i = 0; i < rows.length; i++';
const DOWN = 'let i = rows.length - 1; i >= 0; i--';
const PAGES = 'let i = 0; i < rows.length; i += size';
const COPY = 'const rest = [...rows]; rest.length; ';
const RESTART = 'await producer.abortTransaction(); await producer.beginTransaction();';

it.each([
  [UP, 'rows[i]', 'i--;', RESEND],
  [UP, 'rows[i]', 'if (--size < 0) throw error; i -= 1;', RESEND],
  [DOWN, 'rows[i]', 'i++;', RESEND],
  [PAGES, 'rows.slice(i, i + size)', 'i -= size;', RESEND],
  [COPY, 'rest.splice(0, size)', 'rest.unshift(...messages);', RESEND],
  [COPY, 'rest.splice(0, 50)', 'rest.push(...messages);', RESEND],
  ['; rows.length; ', 'rows.splice(0, 50)', 'rows.unshift(...messages);', RESEND],
  ['; rows.length; ', 'rows.shift()', 'rows.unshift(messages);', RESEND],
  [DOWN, 'rows[i]', '', LOST],
  [UP, 'rows[i]', 'size--;', LOST],
  [COPY, 'rest.splice(0, 50)', "rest.push({ value: 'gap' });", LOST],
  [DOWN, 'rows[i]', 'throw error;', []],
  [UP, 'rows[i]', `${RESTART} i--;`, []],
  [COPY, 'rest.splice(0, 50)', `${RESTART} rest.unshift(...messages);`, []],
  [COPY, 'rest.splice(0, 50)', 'rest.unshift(...messages); throw error;', []],
])('judges for (%s), which sends %s and runs %s after a timeout', (head, messages, handler, rules) => {
  expect(
    rulesIn(`export async function publish(producer, rows, size) {
  try {
    await producer.beginTransaction();
    for (${head}) {
      const messages = ${messages};
      try { await producer.send({ topic: 't', messages }); }
      catch (error) { if (error.name !== 'TimeoutException') throw error; ${handler} }
    }
    await producer.commitTransaction();
  } catch { process.exit(1); }
}`),
  ).toEqual(rules);
});

const resending = (exception: string) => (call: string) => `${JAVA_IMPORTS}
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

describe('an error that a package converts for async.retry', () => {
  const program = (conversion: string) => `import async from 'async';
import { internalError, onlyIfQueueFull } from 'toolbox';
import type { Producer } from 'node-rdkafka';
export function publish(producer: Producer, value, done) {
  const send = (next) => { try { producer.produce('t', null, value); } catch (error) { return next(${conversion}); } next(); };
  // The report belongs on the retry, but the callback of this call is taken for a general helper.
  producer.beginTransaction((failure) => { ${HERE}
    if (failure) process.exit(1);
    async.retry(3, send, (error) => (error ? process.exit(1) : producer.commitTransaction(5000, done)));
  });
}`;
  itTellsApart('no-transactional-send-retry', [
    twins('a new error with its message', program, 'internalError(error.message)', 'onlyIfQueueFull(error)'),
  ]);
});

const ABORT_ADVICE =
  'Abort, and rethrow the error. After a failed abort, and after any error that is not abortable, exit the process, or replace the producer in the code that creates it.';
const START_AGAIN =
  "After TransactionAbortableException or a send's timeout, abort and repeat the whole transaction a few times. After any other error, do not resend, but exit the process, or replace the producer in the code that creates it.";

describe('a transaction that must be aborted', () => {
  it.each([
    [ABORTABLE, 'a producer-abortable', START_AGAIN],
    ['TopicAuthorizationException', 'an invalid-configuration', ABORT_ADVICE],
  ])('gets no resend after %s', (error, category, help) => {
    expect(reportLinesOf(handlingErrorOf('send', error, 'await producer.send(record);'))).toEqual([
      `4 no-transactional-send-retry: This sends again after ${category} error such as ${error} from \`send()\` (line 3), although the transaction can no longer be committed. ${help}`,
    ]);
  });

  it('is restarted by the autofix', () => {
    const [report] = messagesOf(
      handlingErrorOf('send', ABORTABLE, 'await producer.send(record);'),
      'orders.js',
    );

    expect(report?.fix?.text).toContain(
      'await producer.abortTransaction(); await producer.beginTransaction(); await producer.send(record);',
    );
  });

  it('gets a suggestion that does not speak of a timeout, if a restart cannot help', () => {
    const code = handlingErrorOf('send', 'TopicAuthorizationException', 'await producer.send(record);');
    const [report] = messagesOf(code, 'orders.js');

    expect(report?.fix).toBeUndefined();
    expect(report?.suggestions?.map(({ desc }) => desc)).toEqual([
      'Remove the retry, and send once. Records are lost unless each caller keeps those of a failed send, and recovers the producer before it sends them again.',
    ]);
  });

  it('is not told to repeat its commit instead of its send', () => {
    const resend = 'await producer.send(record); await producer.commitTransaction();';

    expect(reportLinesOf(handlingErrorOf('commit', ABORTABLE, resend))).toEqual([
      `5 no-transactional-send-retry: This sends again after a producer-abortable error such as ${ABORTABLE} from \`commitTransaction()\` (line 4), although the transaction can no longer be committed. ${START_AGAIN}`,
    ]);
  });

  it('is not committed again', () => {
    expect(
      reportLinesOf(handlingErrorOf('commit', ABORTABLE, 'await producer.commitTransaction();')),
    ).toEqual([
      `5 no-futile-retry: This retry cannot succeed: after a producer-abortable error such as ${ABORTABLE} from \`commitTransaction()\` (line 4), the transaction must be aborted. ${ABORT_ADVICE}`,
    ]);
  });
});
