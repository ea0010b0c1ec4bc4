import { enclosingFunction, enclosingTry } from '../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.js';
import { alwaysLeaves, exitsOf } from '../../support/syntax/exits.js';
import { hasType, type FunctionNode } from '../../support/syntax/node-kinds.js';
import { hasOwnThis } from '../../support/syntax/own-this.js';
import { discardOf } from '../../support/syntax/promise-chain.js';
import { isAwaited } from '../../support/syntax/usage.js';
import type { Source } from '../candidate.js';
import { isKept, replaced, type Change, type Edit } from './change.js';
import { hoisted } from './removal.js';
import { awaitingStatement, onlyExpression, ownerEndedBy } from './statements.js';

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
  const owner = enclosingFunction(call);
  const statement = discardOf(call) ?? awaitingStatement(call);
  const isResultUsed = !statement || statement.type === T.ReturnStatement;
  const only = onlyExpression(fn);
  const returns =
    fn.body === only ||
    exitsOf([fn.body]).some((exit) => exit.type === T.ReturnStatement && isKept(exit, edits));
  const isWaitedFor = isAwaited(call) || (statement?.type === T.ReturnStatement && owner?.async === true);

  if (only && (returns || !isResultUsed || (statement && !fn.async))) {
    const value = only.type === T.AwaitExpression ? only.argument : only;
    // Where the result is not awaited, it must still be a promise. That holds for a single call that contains
    // no `await`.
    const isPromise =
      value.type === T.CallExpression && !source.getTokens(value).some((one) => one.value === 'await');
    if (fn.async && !isWaitedFor && !isPromise) return undefined;
    const edit = hoisted(source, call, value, edits);
    // In `await a ? b : c` and `await a as T`, only `a` is awaited.
    const needsParentheses =
      hasType(call.parent, [T.AwaitExpression, T.MemberExpression]) &&
      !hasType(value, [T.CallExpression, T.NewExpression]);
    return needsParentheses ? replaced(edit.range, '(', ...edit.pieces, ')') : edit;
  }
  if (fn.async && !isWaitedFor) return undefined;
  if (!statement) return undefined;
  if (!returns && !isResultUsed) return hoisted(source, statement, fn.body, edits);
  // `return send()` without an `await` would escape a `try` around the call.
  if ((returns && enclosingTry(statement)) || fn.body.type !== T.BlockStatement) return undefined;
  const isLast = ownerEndedBy(statement) === owner;
  const endsAlike = isResultUsed ? isLast || alwaysLeaves(fn.body) : isLast && !isAwaited(call);
  return endsAlike ? hoisted(source, statement, fn.body, edits) : undefined;
}
