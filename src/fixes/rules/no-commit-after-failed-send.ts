import { contains, enclosingFunction, enclosingTry } from '../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.js';
import { alwaysLeaves } from '../../support/syntax/exits.js';
import { unwrapped } from '../../support/syntax/unwrapped.js';
import { globalPathOf } from '../../support/syntax/variables.js';
import { SAFE, STILL_OPEN } from '../applicability.js';
import { limited, type Candidate, type FixContext } from '../candidate.js';
import { guardOf, hasAbortMethod } from '../editing/abort-guard.js';
import { replaced } from '../editing/change.js';
import { allowsParallelSends, inTurn } from '../editing/in-turn.js';
import { layoutOf } from '../editing/layout.js';
import { errorNameOf } from '../editing/names.js';
import { rethrown } from '../editing/rethrow.js';
import { appended, awaitingStatement, declaresNames, innerIndent } from '../editing/statements.js';
import { safetyOfLeaving } from '../preconditions/handlers.js';

type MessageIds = 'rethrow' | 'removeCatch' | 'all' | 'inTurn' | 'abortAndThrow';

/**
 * Propagates a swallowed send error to the code that aborts. The statements that the throw skips belong to the aborted
 * transaction.
 */
export function surfacedSend(context: FixContext): Candidate<MessageIds>[] {
  const { node } = context.finding;
  const propagating: Candidate<MessageIds>[] =
    node.type === T.CallExpression ? allOf(context, node) : rethrown(context, node, true);
  if (isAbortedAround(context)) return propagating;
  const aborted = node.type === T.CatchClause ? abortedSend(context, node) : [];
  return aborted.length > 0 ? aborted : limited(propagating, STILL_OPEN);
}

/** Aborts and rethrows in the handler that swallows a send error. */
function abortedSend(context: FixContext, handler: TSESTree.CatchClause): Candidate<MessageIds>[] {
  const { finding, sourceCode } = context;
  const { call, client } = finding;
  const named = errorNameOf(sourceCode, handler);
  if (!named || call.type !== T.CallExpression || !hasAbortMethod(client) || alwaysLeaves(handler.body))
    return [];
  if (safetyOfLeaving(context, handler) !== SAFE) return [];
  const fn = enclosingFunction(handler);
  const callee = unwrapped(call.callee);
  if (!fn?.async || enclosingFunction(call) !== fn || callee.type !== T.MemberExpression) return [];
  // The receiver may be declared inside the `try`, out of the handler's scope.
  if (declaresNames(handler.parent.block.body)) return [];
  const { name, binding } = named;
  const { newline, semicolon } = layoutOf(sourceCode);
  const inner = innerIndent(sourceCode, handler.body);
  const guard = guardOf(context, handler.body);
  if (guard === undefined) return [];
  const abort = `await ${sourceCode.getText(callee.object)}.abort()${guard}${semicolon}`;
  return [
    {
      change: [...binding, appended(sourceCode, handler.body, `${abort}${newline}${inner}throw ${name}`)],
      raisesAt: handler.parent,
      messageId: 'abortAndThrow',
      data: { name },
    },
  ];
}

/** Whether an outer `catch` receives the error, or the transaction belongs to the caller. */
function isAbortedAround(context: FixContext): boolean {
  const { node } = context.finding;
  const from = node.parent;
  if (!from) return false;
  for (let at = enclosingTry(from); at; at = enclosingTry(at)) if (at.handler) return true;
  const fn = enclosingFunction(from);
  return (
    fn !== undefined &&
    !context.analysis.sources.some((source) => source.operation === 'begin' && contains(fn, source.node))
  );
}

/** Replaces a `Promise.allSettled` whose result is unused with `Promise.all`, or with sends in turn where the client needs that. */
function allOf(context: FixContext, call: TSESTree.CallExpression): Candidate<MessageIds>[] {
  const { sourceCode } = context;
  const { callee } = call;
  if (globalPathOf(sourceCode, callee) !== 'Promise.allSettled' || callee.type !== T.MemberExpression)
    return [];
  const [sends] = call.arguments;
  const statement = awaitingStatement(call);
  if (!sends || statement?.type !== T.ExpressionStatement) return [];
  const isParallel = allowsParallelSends(context.finding);
  const change = isParallel ? [replaced(callee.property.range, 'all')] : inTurn(sourceCode, sends, statement);
  return change ? [{ change, raisesAt: statement, messageId: isParallel ? 'all' : 'inTurn' }] : [];
}
