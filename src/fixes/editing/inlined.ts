import { enclosingFunction, enclosingTry } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { alwaysLeaves, exitsOf } from '../../support/syntax/exits.ts';
import { hasType, type FunctionNode } from '../../support/syntax/node-kinds.ts';
import { hasOwnThis } from '../../support/syntax/own-this.ts';
import { discardOf } from '../../support/syntax/promise-chain.ts';
import { isAwaited } from '../../support/syntax/usage.ts';
import type { Source } from '../candidate.ts';
import { isKept, replaced, type Change, type Edit } from './change.ts';
import { hoisted } from './removal.ts';
import { awaitingStatement, onlyExpression, ownerEndedBy } from './statements.ts';

/** A call that runs a callback, and what the code around it does with the result. */
interface CallContext {
  readonly call: TSESTree.Node;
  /** The statement, or `void` expression, that only makes, awaits or returns the call. */
  readonly statement: TSESTree.Node | undefined;
  readonly isResultUsed: boolean;
  readonly isWaitedFor: boolean;
}

function contextOf(call: TSESTree.Node): CallContext {
  const statement = discardOf(call) ?? awaitingStatement(call);
  const isReturned = statement?.type === T.ReturnStatement;
  return {
    call,
    statement,
    isResultUsed: !statement || isReturned,
    isWaitedFor: isAwaited(call) || (isReturned && enclosingFunction(call)?.async === true),
  };
}

/** Replaces the call with the one expression of the callback: `retry(() => send())` becomes `send()`. */
function inlinedExpression(
  source: Source,
  { call, isWaitedFor }: CallContext,
  fn: FunctionNode,
  expression: TSESTree.Node,
  edits: Change,
): Edit | undefined {
  const value = expression.type === T.AwaitExpression ? expression.argument : expression;
  // Where the result is not awaited, it must still be a promise. That holds for a single call that contains
  // no `await`.
  const isPromise =
    value.type === T.CallExpression && !source.getTokens(value).some((token) => token.value === 'await');
  if (fn.async && !isWaitedFor && !isPromise) return undefined;
  const edit = hoisted(source, call, value, edits);
  // In `await a ? b : c` and `await a as T`, only `a` is awaited.
  const needsParentheses =
    hasType(call.parent, [T.AwaitExpression, T.MemberExpression]) &&
    !hasType(value, [T.CallExpression, T.NewExpression]);
  return needsParentheses ? replaced(edit.range, '(', ...edit.pieces, ')') : edit;
}

/**
 * Whether the callback's statements would do the same in the place of the call's statement.
 *
 * @param returns - The callback has a `return`, which would then leave the function around the call.
 */
function canReplaceStatement(
  { call, statement, isResultUsed, isWaitedFor }: CallContext,
  fn: FunctionNode,
  returns: boolean,
): boolean {
  if (!statement || (fn.async && !isWaitedFor)) return false;
  if (!returns && !isResultUsed) return true;
  // `return send()` without an `await` would escape a `try` around the call.
  if ((returns && enclosingTry(statement)) || fn.body.type !== T.BlockStatement) return false;
  const isLast = ownerEndedBy(statement) === enclosingFunction(call);
  // No code of the outer function may be skipped by a `return`, or be reached in place of one.
  return isResultUsed ? isLast || alwaysLeaves(fn.body) : isLast && !isAwaited(call);
}

/**
 * Puts the body of a callback in the place of the call that runs it, with some edits inside.
 * Undefined if `await`, `return` or `this` would mean something else there, or if the result would change.
 */
export function inlined(
  source: Source,
  call: TSESTree.Node,
  fn: FunctionNode,
  edits: Change,
): Edit | undefined {
  if (hasOwnThis(source, fn)) return undefined;
  const context = contextOf(call);
  const { statement, isResultUsed } = context;
  const only = onlyExpression(fn);
  const returns =
    fn.body === only ||
    exitsOf([fn.body]).some((exit) => exit.type === T.ReturnStatement && isKept(exit, edits));
  const isSynchronousStatement = statement !== undefined && !fn.async;
  // `return retry(async () => { await send(); })` has no result, whereas `return send()` would have one.
  const fitsAsExpression = returns || !isResultUsed || isSynchronousStatement;
  if (only && fitsAsExpression) return inlinedExpression(source, context, fn, only, edits);
  return statement && canReplaceStatement(context, fn, returns)
    ? hoisted(source, statement, fn.body, edits)
    : undefined;
}
