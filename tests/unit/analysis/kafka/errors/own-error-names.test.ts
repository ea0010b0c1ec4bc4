// A client with the Java client's methods may have its own names for its errors, and for its abort.

import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { project } from '../../../../harness/temporary-project.ts';
import { offersOf, UNSAFE_RESTART } from '../../../../harness/offered.ts';
import { messagesOf, rulesIn } from '../../../../harness/lint.ts';
import { RESEND, SECOND_ABORT } from '../../../../harness/main-rules.ts';

const IMPORTS = `import { LateError, ProtocolError, RequestTimeoutError, SocketError } from '@example/kafka';
import { TimeoutError } from 'got';`;

const retrying = (test: string, before = ''): string => `${IMPORTS}
export async function publish(producer, record) {
  await producer.beginTransaction();
  try { await producer.send(record); } catch (e) {
    if (!(${test})) throw e;
    ${before}
    await producer.send(record);
  }
  await producer.commitTransaction();
}`;

const RESTART = 'await producer.abortTransaction(); await producer.beginTransaction();';

function summaryOf(code: string, rule: string, field = 'dependencies'): string | undefined {
  const manifest = JSON.stringify({ private: true, [field]: { '@example/kafka': '1.0.0' } });
  const cwd = project({ 'package.json': manifest, 'publish.js': code });
  return offersOf(code, path.join(cwd, 'publish.js'), new RegExp(rule), cwd)[0]?.summary;
}

const reportsOn = (code: string): unknown[] =>
  messagesOf(code, 'program.js').map(({ messageId, fix }) => [messageId, fix !== undefined]);

describe.each([
  'e instanceof RequestTimeoutError',
  'e instanceof SocketError',
  "e.name === 'KafkaTimeoutError'",
  "e.code === 'ETIMEDOUT'",
  'e instanceof ProtocolError && e.errorCode === 7',
  "e.name === 'TimeoutException' || e.name === 'Hiccup'",
])('a retry after `%s`', (test) => {
  it('is a resend that runs, with the restart as its suggestion', () => {
    expect(reportsOn(retrying(test))).toEqual([['handler', false]]);
    expect(summaryOf(retrying(test), RESEND)).toBe(
      'editor: Abort the transaction and begin a new one before sending again.',
    );
  });

  it('is accepted in a new transaction', () => {
    expect(rulesIn(retrying(test, RESTART))).toEqual([]);
  });
});

it("lets any error pass a test for a class of the client's that says nothing", () => {
  expect(reportsOn(retrying('e instanceof LateError'))).toEqual([['handler', false]]);
});

it('names no Java exception in the message', () => {
  expect(messagesOf(retrying('e instanceof SocketError'), 'program.js')[0]?.message).toContain(
    'after a producer-retriable error such as a timeout,',
  );
});

it('reads a search in the name of the error', () => {
  expect(reportsOn(retrying("e.name.endsWith('TimeoutError')"))).toEqual([['handler', false]]);
});

it.each(['e instanceof TimeoutError', "e.name === 'DatabaseTimeoutError'", "e.name === 'ValidationError'"])(
  "takes `%s` for another library's error, and does not call it dead",
  (test) => {
    expect(rulesIn(retrying(test))).toEqual([]);
  },
);

it('keeps the autofix where the name that decides is the Java one', () => {
  const code = retrying("e instanceof Error && e.name === 'TimeoutException'");

  expect(summaryOf(code, RESEND, 'devDependencies')).toBe('autofix');
  expect(summaryOf(code, RESEND)).toBe(UNSAFE_RESTART);
});

it.each(['e.abortable', 'e.requiresAbort', 'e.errorCode === 120', "e.name === 'AbortRequiredError'"])(
  'reports a second abort behind `%s`, without an autofix',
  (test) => {
    const code = `export const discard = (producer) =>
      producer.abortTransaction().catch((e) => (${test} ? producer.abortTransaction() : process.exit(1)));`;

    expect(summaryOf(code, SECOND_ABORT)).toMatch(/^editor: Remove the check and its branch\./);
  },
);

it.each(['rollbackTransaction()', 'cancelTransaction()', 'abort()', 'endTransaction(false)'])(
  'accepts a restart with %s',
  (call) => {
    const restart = `await producer.${call}; await producer.beginTransaction();`;

    expect(rulesIn(retrying("e.name === 'TimeoutException'", restart))).toEqual([]);
  },
);

it('still reports a second begin after a call that ends nothing', () => {
  const restart = 'await producer.flush(); await producer.beginTransaction();';

  expect(rulesIn(retrying("e.name === 'TimeoutException'", restart))).toEqual(['require-transaction-end']);
});

it('reports a second rollback as a second abort, without an autofix', () => {
  const code = `export async function publish(producer, record) {
    await producer.beginTransaction();
    try { await producer.send(record); } catch (failure) {
      try { await producer.rollbackTransaction(); } catch (e) {
        if (e.name === 'TransactionAbortableException') await producer.rollbackTransaction();
        await producer.close();
      }
      throw failure;
    }
    await producer.commitTransaction();
  }`;

  expect(reportsOn(code)).toEqual([['abortableTest', false]]);
});

it.each(['KafkaQueueFullError', 'KafkaSerializationError'])('accepts a second send after a %s', (name) => {
  expect(rulesIn(retrying(`e.name === '${name}'`))).not.toContain(RESEND);
});

it("does not take a device with a class of its own, called AbortableError, for Kafka's", () => {
  const code = `class AbortableError extends Error {}
  const scanner = { beginTransaction() { usb.write(1); }, send(x) { usb.write(x); },
    commitTransaction() { usb.write(2); }, abortTransaction() { if (!usb.write(3)) throw new AbortableError(); } };
  export function cancel() {
    try { scanner.abortTransaction(); } catch (e) { if (e instanceof AbortableError) scanner.abortTransaction(); }
  }`;

  expect(rulesIn(code)).toEqual([]);
});
