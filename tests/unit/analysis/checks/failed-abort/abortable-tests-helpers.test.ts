// Helpers that only abort, and the Java client's API with callbacks.

import { expect, it } from 'vitest';
import { lint, messagesOf } from '../../../../harness/lint.ts';
import { RESEND, SECOND_ABORT, SWALLOWED } from '../../../../harness/main-rules.ts';
import { HERE, itTellsApart, twins } from '../../../../harness/twins.ts';

itTellsApart(SECOND_ABORT, [
  twins(
    'a test for abortable errors after a promisified abort',
    (test) => `import { promisify } from 'node:util';
    export async function giveUp(client) {
      const abort = promisify(client.abortTransaction.bind(client));
      try { await abort(); } catch (e) {
        if (${test}) return abort(); ${HERE}
        throw e;
      }
    }`,
    'e.isTxnRequiresAbort',
    'e.isRetriable && !e.isFatal',
  ),
  twins(
    'a test of the flag `abortable` after transaction.abort()',
    (action) => `export async function giveUp(transaction) {
      try { await transaction.abort(); } catch (e) {
        ${action} ${HERE}
        throw e;
      }
    }`,
    'if (e.abortable) return transaction.abort();',
    'console.error(e);',
  ),
  twins(
    'a curried handler, where it is installed',
    (name) => `const unless = (name) => (e) => { if (e.name !== name) throw e; };
    export const giveUp = (producer) => producer.abortTransaction().catch(unless('${name}')); ${HERE}`,
    'TransactionAbortableException',
    'NothingToAbort',
  ),
]);

it('reports the test in a callback that a helper installs, and not the helper', () => {
  const code = `const abortOr = (producer, handle) => producer.abortTransaction().catch(handle);
  export async function giveUp(producer, record) {
    await producer.beginTransaction(); await producer.send(record);
    await abortOr(producer, (e) => { if (e.name !== 'TransactionAbortableException') throw e; });
  }`;

  expect(lint(code, 'program.js').map(({ rule, line }) => [rule, line])).toEqual([[SECOND_ABORT, 4]]);
});

const withCallbacks = (onFailedSend: string, commit = 'producer.commitTransaction(done);'): string =>
  `export function publish(producer, record, done) {
    producer.beginTransaction((refusal) => {
      if (refusal) return done(refusal);
      producer.send(record, (error) => {
        if (error) { ${onFailedSend} return; }
        ${commit}
      });
    });
  }`;

const CLOSE = 'producer.close(() => done(error));';

it.each([
  [[], withCallbacks(CLOSE)],
  [
    [RESEND],
    withCallbacks(`if (error.name === 'TimeoutException') producer.send(record, done); else ${CLOSE}`),
  ],
  [[SWALLOWED], withCallbacks(CLOSE, 'producer.commitTransaction((e) => { if (e) console.error(e); });')],
])('reports %j in the Java API with callbacks, without an autofix', (rules, code) => {
  expect(messagesOf(code, 'program.js').map(({ ruleId, fix }) => [ruleId, fix])).toEqual(
    rules.map((rule) => [`kafka-transactions/${rule}`, undefined]),
  );
});
