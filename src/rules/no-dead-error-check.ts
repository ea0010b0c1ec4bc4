/*
 * The checks behind this rule, in src/analysis:
 *
 * - checks/errors/error-checks.ts
 */
import type { Finding } from '../analysis/result.js';
import { liveTest, type Advised } from '../fixes/rules/no-dead-error-check.js';
import { createRule, type Message } from './create-rule.js';
import { branchAdvice, flagAdvice, tableAdvice, valueAdvice } from './messages/dead-check-advice.js';
import { adviceText } from './messages/remedies.js';

function messageOf(
  finding: Finding,
): Message<
  'runnerError' | 'shadowed' | 'deadClass' | 'deadFlag' | 'deadValue' | 'missingConstant' | 'throws'
> {
  const { property = '', spelling = '', missing, path, shadowed } = finding.quoted ?? {};
  const field = path ? `${path}.${property}` : property;
  if (finding.detail === 'runner') return { messageId: 'runnerError' };
  const advice = branchAdvice(finding);
  if (property === 'throws') {
    return { messageId: 'throws', data: { advice: advice ?? tableAdvice(finding, spelling) } };
  }
  if (shadowed && missing === undefined) {
    return {
      messageId: 'shadowed',
      data: { advice: advice ?? 'Move this check before that one, or remove it.' },
    };
  }
  if (spelling === 'true' || spelling === property) {
    return { messageId: 'deadFlag', data: { field, advice: advice ?? flagAdvice(finding, property) } };
  }
  const isNumber = /^-?\d+$/.test(spelling);
  return {
    messageId:
      missing !== undefined ? 'missingConstant' : property === 'instanceof' ? 'deadClass' : 'deadValue',
    data: {
      field,
      literal: isNumber || spelling === 'false' ? spelling : `'${spelling}'`,
      advice: advice ?? valueAdvice(finding, property, isNumber ? Number(spelling) : spelling),
    },
  };
}

function advisedFor(finding: Finding): Advised {
  const help = adviceText(messageOf(finding).data?.['advice'] ?? '');
  if (help.startsWith('Remove')) return 'removal';
  return help.includes('or remove') ? 'either' : 'correction';
}

export const noDeadErrorCheck = createRule({
  name: 'no-dead-error-check',
  meta: {
    docs: {
      description: 'disallow error checks that can never be true with the client in use',
      preset: 'recommended',
    },
  },
  messages: {
    throws: {
      problem: '{{client}} exports no such table of codes, so `{{spelling}}` throws a TypeError.',
      help: '{{advice}}',
    },
    missingConstant: {
      problem: '{{client}} has no constant `{{spelling}}`, so this compares with `undefined`.',
      help: '{{advice}}',
    },
    deadClass: {
      problem: '{{client}} never throws `{{spelling}}` here.',
      help: '{{advice}}',
    },
    deadFlag: {
      problem: '{{client}} does not set `{{field}}` here.',
      help: '{{advice}}',
    },
    deadValue: {
      problem: '{{client}} never sets `{{field}}` to {{literal}} here.',
      help: '{{advice}}',
    },
    shadowed: {
      problem:
        'This check is never true, because an earlier check has already taken the errors that match it.',
      help: '{{advice}}',
    },
    runnerError: {
      problem: '`run()` rejects with a TransactionError, so this check is never true.',
      help: "Check its `outcome` or `category`, or the client's error in its `cause`.",
    },
  },
  fixes: {
    spell: 'Replace with {{spelling}}.{{remaining}}',
    askCause: 'Check `cause.{{property}}` instead.{{remaining}}',
    find: 'Search the nested errors with `findBy()`.{{remaining}}',
    table: 'Use `{{name}}`, then review the branch that becomes reachable.{{remaining}}',
    removeTest: 'Remove the check and the code that only it guards.{{remaining}}',
  },
  kinds: ['dead-test'],
  message: messageOf,
  candidates: (context) =>
    context.finding.detail === 'runner' ? [] : liveTest(context, advisedFor(context.finding)),
});
