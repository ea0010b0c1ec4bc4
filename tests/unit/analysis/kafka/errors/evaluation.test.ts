import { describe, expect, it } from 'vitest';
import { messagesOf } from '../../../../harness/lint.ts';
import { javaTransaction, mainRulesIn, SECOND_ABORT, SWALLOWED } from '../../../../harness/main-rules.ts';

const IMPORTS = "import { producer, Errors, isAbortable, isNotAbortable, isFatal, classify } from 'port';";
const aborting = (test: string, action: string): string => `${IMPORTS} export async function drop(record) {
  await producer.beginTransaction(); await producer.send(record);
  try { await producer.abortTransaction(); } catch (e) { if (${test}) ${action}; else throw e; }
}`;

describe.each([
  'e.code === Errors.TransactionAbortable',
  "e.name.includes('Abortable')",
  '/abortable/i.test(e.message)',
  'isAbortable(e)',
  'e.isAbortable()',
  "classify(e) === 'abortable'",
  "e.name === 'TransactionAbortableError'",
])('`%s`', (test) => {
  it('is a test for abortable errors, without an autofix', () => {
    const messages = messagesOf(aborting(test, 'console.warn(e)'), 'program.js');

    expect(messages.map(({ ruleId, fix }) => [ruleId, fix])).toEqual([
      [`kafka-transactions/${SECOND_ABORT}`, undefined],
    ]);
  });

  it.each([
    ['console.error(e);', [SWALLOWED]],
    ['throw e;', []],
  ])('leaves the unknown error to `else %s`', (otherwise, rules) => {
    expect(
      mainRulesIn(
        IMPORTS + javaTransaction(`if (${test}) await producer.abortTransaction(); else ${otherwise}`),
      ),
    ).toEqual(rules);
  });
});

it.each(['isNotAbortable(e)', 'isFatal(e)'])('trusts `%s`, which names no error', (test) => {
  expect(
    mainRulesIn(IMPORTS + javaTransaction(`if (${test}) throw e; await producer.abortTransaction();`)),
  ).toEqual([]);
});

it.each([
  ['TransactionAbortableException', true],
  ['TransactionAbortableError', false],
])('removes a second abort behind `%s` with an autofix: %s', (name, hasFix) => {
  // An imported producer, which unknown code has configured, would get only a suggestion.
  const code = aborting(`e.name === '${name}'`, 'await producer.abortTransaction()')
    .replace('{ producer, ', '{ ')
    .replace('drop(record)', 'drop(producer, record)');

  expect(messagesOf(code, 'program.js').map(({ messageId, fix }) => [messageId, fix !== undefined])).toEqual([
    ['abortableTest', hasFix],
  ]);
});
