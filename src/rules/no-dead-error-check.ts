/*
 * The checks behind this rule, in src/analysis:
 *
 * - checks/error-tests/dead-tests.ts
 */
import type { Finding } from '../analysis/result.ts';
import { liveTest } from '../fixes/rules/no-dead-error-check.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../support/syntax/estree.ts';
import { createRule } from './create-rule.ts';
import type { Message } from './messages/full-message.ts';
import { branchAdvice, flagAdvice, tableAdvice, valueAdvice } from './messages/dead-check-advice.ts';

function comparisonMessageId(
  property: string,
  isMissing: boolean,
): 'missingConstant' | 'deadClass' | 'deadValue' {
  if (isMissing) return 'missingConstant';
  return property === 'instanceof' ? 'deadClass' : 'deadValue';
}

function messageOf(
  finding: Finding,
): Message<
  'runnerError' | 'shadowed' | 'deadClass' | 'deadFlag' | 'deadValue' | 'missingConstant' | 'throws'
> {
  const { property = '', spelling = '', missing, path, shadowed } = finding.quoted ?? {};
  const field = path ? `${path}.${property}` : property;
  if (finding.detail === 'runner') return { messageId: 'runnerError' };
  const advice = branchAdvice(finding);
  // `throws` is no field: the test itself throws, because it reads a table of codes that does not exist.
  if (property === 'throws') {
    return { messageId: 'throws', data: { advice: advice ?? tableAdvice(finding, spelling) } };
  }
  // Some errors match the test, but an earlier test has taken them all.
  if (shadowed && missing === undefined) {
    return {
      messageId: 'shadowed',
      data: { advice: advice ?? 'Move this check before that one, or remove it.' },
    };
  }
  // `error.fatal === true` or `error.fatal`.
  const isFlagTest = spelling === 'true' || spelling === property;
  if (isFlagTest) {
    return { messageId: 'deadFlag', data: { field, advice: advice ?? flagAdvice(finding, property) } };
  }
  const isNumber = /^-?\d+$/.test(spelling);
  return {
    messageId: comparisonMessageId(property, missing !== undefined),
    data: {
      field,
      literal: isNumber || spelling === 'false' ? spelling : `'${spelling}'`,
      advice: advice ?? valueAdvice(finding, property, isNumber ? Number(spelling) : spelling),
    },
  };
}

/** Whether a dead test keeps its `if` branch from running. With `!==`, the branch always runs instead. */
function blocksBranch(test: TSESTree.Node): boolean {
  const isNegated = test.type === T.BinaryExpression && test.operator.startsWith('!');
  return test.parent?.type === T.IfStatement && !isNegated;
}

/** The end of the problem's sentence, if the dead check keeps a recovery from running. */
const consequenceOf = ({ detail, node }: Finding): string =>
  detail === 'recovers' && blocksBranch(node) ? ', so this branch never runs' : '';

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
      problem: '{{client}} never throws `{{spelling}}` here{{consequence}}.',
      help: '{{advice}}',
    },
    deadFlag: {
      problem: '{{client}} does not set `{{field}}` here{{consequence}}.',
      help: '{{advice}}',
    },
    deadValue: {
      problem: '{{client}} never sets `{{field}}` to {{literal}} here{{consequence}}.',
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
  fixes: ['spell', 'askCause', 'find', 'table', 'removeTest'],
  kinds: ['dead-test'],
  message(finding) {
    const { messageId, data } = messageOf(finding);
    return { messageId, data: { ...data, consequence: consequenceOf(finding) } };
  },
  candidates: (context) => (context.finding.detail === 'runner' ? [] : liveTest(context)),
});
