import type { Finding } from '../analysis/result.js';
import { liveTest } from '../fixes/rules/no-dead-error-check.js';
import { createRule, type Message } from './create-rule.js';
import { flagAdvice, tableAdvice, valueAdvice } from './dead-check-advice.js';
import { wordsOf } from './wording.js';

function messageOf(
  finding: Finding,
): Message<'runnerError' | 'deadClass' | 'deadFlag' | 'deadValue' | 'missingConstant' | 'throws'> {
  const { property = '', spelling = '', missing } = finding.quoted ?? {};
  const words = wordsOf(finding);
  if (finding.detail === 'runner') return { messageId: 'runnerError', data: {} };
  if (property === 'throws')
    return { messageId: 'throws', data: { ...words, advice: tableAdvice(finding, spelling) } };
  if (spelling === 'true' || spelling === property)
    return { messageId: 'deadFlag', data: { ...words, advice: flagAdvice(finding, property) } };
  const isNumber = /^-?\d+$/.test(spelling);
  return {
    messageId:
      missing !== undefined ? 'missingConstant' : property === 'instanceof' ? 'deadClass' : 'deadValue',
    data: {
      ...words,
      literal: isNumber || spelling === 'false' ? spelling : `'${spelling}'`,
      advice: valueAdvice(finding, property, isNumber ? Number(spelling) : spelling),
    },
  };
}

export const noDeadErrorCheck = createRule({
  name: 'no-dead-error-check',
  meta: {
    type: 'problem',
    docs: {
      description: 'disallow error checks that can never be true with the client in use',
      preset: 'recommended',
    },
    fixable: 'code',
    hasSuggestions: true,
    schema: [],
    messages: {
      throws: '{{client}} exports no such table of codes, so `{{spelling}}` throws a TypeError. {{advice}}',
      missingConstant:
        '{{client}} has no constant `{{spelling}}`, so this compares with `undefined`. {{advice}}',
      deadClass: '{{client}} never throws `{{spelling}}` here. {{advice}}',
      deadFlag: '{{client}} does not set `{{property}}` here. {{advice}}',
      deadValue: '{{client}} never sets `{{property}}` to {{literal}} here. {{advice}}',
      runnerError:
        "`run()` rejects with a TransactionError, so this check is never true. Check its `outcome` or `category`, or the client's error in its `cause`.",
      spell: 'Replace with {{spelling}}.',
      askCause: 'Check `cause.{{property}}` instead.',
      find: 'Search the nested errors with `findBy()`.',
      table: 'Use `{{name}}`, then review the branch that becomes reachable.',
      removeTest: 'Remove the check and the code that only it guards.',
    },
  },
  kinds: ['dead-test'],
  message: messageOf,
  candidates: (context) => (context.finding.detail === 'runner' ? [] : liveTest(context)),
});
