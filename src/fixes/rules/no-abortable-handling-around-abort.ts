import { AST_NODE_TYPES as T, type TSESTree } from '../../syntax/estree.js';
import type { ErrorTest } from '../../analysis/result.js';
import { profileOf, type ClientId } from '../../clients/index.js';
import { alwaysLeaves, exitsOf } from '../../syntax/exits.js';
import { isLoop } from '../../syntax/node-kinds.js';
import { unwrapped, wrapped } from '../../syntax/unwrapped.js';
import type { Candidate, FixContext } from '../candidate.js';
import { maySeeOtherErrors, withoutTest } from '../editing/dead-branch.js';
import { errorNameOf } from '../editing/names.js';
import { appended } from '../editing/statements.js';
import { isInert, localCallee, NO_OPERATIONS } from '../preconditions/effects.js';

type MessageIds = 'removeBranch' | 'throwInLoop';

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
      raisesAt: node,
      messageId: 'throwInLoop',
      data: { name },
    },
  ];
}

function withoutAbortableTest(context: FixContext): Candidate<MessageIds>[] {
  const { finding, analysis } = context;
  const { node, offender = node, client } = finding;
  const test = analysis.errorTests.get(offender);
  if (!test || !analysis.complete) return [];
  const isDirect = offender === node;
  if (isDirect ? test.canBeTrue : !isDecidedBy(context, node, offender)) return [];
  const removal = withoutTest(context, node);
  if (!removal) return [];
  const mayRun = mayBeTrueWithLibrdkafka(client, test) && !guardsOnlyLogging(context, node);
  return [
    {
      change: removal.change,
      isSafe: isDirect && !mayRun && !maySeeOtherErrors(context),
      messageId: 'removeBranch',
    },
  ];
}

/** Whether a call runs a predicate of one expression that is false whenever a test in it is. */
function isDecidedBy(context: FixContext, call: TSESTree.Node, test: TSESTree.Node): boolean {
  const predicate = call.type === T.CallExpression ? localCallee(context, call) : undefined;
  if (!predicate || predicate.async) return false;
  const { body } = predicate;
  const [first] = body.type === T.BlockStatement ? body.body : [];
  const requires = (expression: TSESTree.Node): boolean => {
    const node = unwrapped(expression);
    if (node === unwrapped(test)) return true;
    if (node.type === T.LogicalExpression)
      return node.operator === '&&' && (requires(node.left) || requires(node.right));
    // `error.findBy('apiId', id) !== null`
    return (
      node.type === T.BinaryExpression &&
      node.operator.startsWith('!=') &&
      context.sourceCode.getText(node.right) === 'null' &&
      unwrapped(node.left).type === T.CallExpression &&
      requires(node.left)
    );
  };
  return requires((first?.type === T.ReturnStatement ? first.argument : undefined) ?? body);
}

/**
 * Contrary to KIP-1050, librdkafka can mark a refused abort as abortable, and a second abort then recovers the producer. Only injected
 * errors are known to cause that, so the removal is suggested but not applied.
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
