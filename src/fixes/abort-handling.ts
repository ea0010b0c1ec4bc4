import { AST_NODE_TYPES as T, type TSESTree } from '@typescript-eslint/utils';
import type { ErrorTest } from '../analysis/result.js';
import { profileOf, type ClientId } from '../clients/index.js';
import { alwaysLeaves, exitsOf } from '../syntax/exits.js';
import { isLoop } from '../syntax/node-kinds.js';
import { wrapped } from '../syntax/unwrapped.js';
import type { Candidate, FixContext } from './candidate.js';
import { maySeeOtherErrors, withoutTest } from './dead-branch.js';
import { isInert, NO_OPERATIONS } from './effects.js';
import { errorNameOf } from './names.js';
import { appended } from './statements.js';

type MessageIds = 'removeBranch' | 'throwInLoop' | 'throwThenGuard';

/** Removes a test for abortable errors from the handler of an abort, or ends a loop around an abort. */
export const abortHandling = (context: FixContext): Candidate<MessageIds>[] =>
  context.finding.kind === 'abortable-test' ? withoutAbortableTest(context) : withoutRetry(context);

/** Ends a loop around an abort at the first failure, for clients with which a second abort cannot succeed. */
function withoutRetry({ finding, sourceCode }: FixContext): Candidate<MessageIds>[] {
  const { handler, node, client } = finding;
  if (profileOf(client).behaviour.resumesAbort) return [];
  if (handler?.type !== T.CatchClause || !isLoop(node) || alwaysLeaves(handler.body)) return [];
  const named = errorNameOf(sourceCode, handler);
  if (!named) return [];
  const { name, binding } = named;
  return [
    {
      change: [...binding, appended(sourceCode, handler.body, `throw ${name}`)],
      isSafe: false,
      messageId: 'throwInLoop',
      data: { name },
      followUps: { 'unguarded-abort': 'throwThenGuard' },
    },
  ];
}

function withoutAbortableTest(context: FixContext): Candidate<MessageIds>[] {
  const { finding, analysis } = context;
  const { node, client } = finding;
  const test = analysis.errorTests.get(node);
  if (!test || test.canBeTrue || !analysis.complete) return [];
  if (mayBeTrueWithLibrdkafka(client, test) && !guardsOnlyLogging(context, node)) return [];
  const removal = withoutTest(context, node);
  if (!removal) return [];
  return [
    {
      change: removal.change,
      isSafe: !removal.losesComment && !maySeeOtherErrors(context),
      messageId: 'removeBranch',
    },
  ];
}

/**
 * Contrary to KIP-1050, librdkafka marks a refused abort as abortable, and a second abort then recovers the producer. What such a test
 * guards does run.
 */
const mayBeTrueWithLibrdkafka = (client: ClientId, { property }: ErrorTest): boolean =>
  (client === 'rdkafka' || client === 'confluent') &&
  !profileOf(client).behaviour.alwaysFalse.includes(property);

/** Whether a test is, or is a conjunct of, the condition of an `if` that has no `else` and only logs. */
function guardsOnlyLogging(context: FixContext, test: TSESTree.Node): boolean {
  const { parent } = wrapped(test);
  if (parent?.type === T.IfStatement)
    return (
      !parent.alternate &&
      !alwaysLeaves(parent.consequent) &&
      exitsOf([parent.consequent]).length === 0 &&
      isInert(context, parent.consequent, NO_OPERATIONS)
    );
  const isConjunct =
    (parent?.type === T.LogicalExpression && parent.operator === '&&') ||
    (parent?.type === T.BinaryExpression && /^===?$/.test(parent.operator));
  return isConjunct && guardsOnlyLogging(context, parent);
}
