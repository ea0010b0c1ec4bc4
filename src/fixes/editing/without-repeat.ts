import { enclosingCatch } from '../../syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../syntax/estree.js';
import { alwaysLeaves, exitsOf } from '../../syntax/exits.js';
import { safeIf } from '../applicability.js';
import type { FixContext, Unnamed } from '../candidate.js';
import {
  directOperationsAt,
  isBackoff,
  isInert,
  NO_OPERATIONS,
  suitsEveryError,
  testsOnlyError,
} from '../preconditions/effects.js';
import { replaced, spanOf, type Change } from './change.js';
import { withoutIf } from './dead-branch.js';
import { layoutOf } from './layout.js';
import { errorNameOf } from './names.js';
import { appended, awaitingStatement, bodyOf, siblingsAfter, type StatementList } from './statements.js';
import { isRethrow, unwrappedTry } from './unwrapped-try.js';

/** Replaces the second call of an operation, or a recursive call, in a `catch` with a rethrow. */
export function withoutRepeat(context: FixContext, node: TSESTree.Node): Unnamed[] {
  const { sourceCode } = context;
  const handler = enclosingCatch(node);
  const statement = awaitingStatement(node);
  const named = handler && errorNameOf(sourceCode, handler);
  if (!named || !statement) return [];
  const { name, binding } = named;
  const cleaned = (statement.parent === handler.body ? withoutRest : withoutGuard)(
    context,
    handler,
    statement,
    name,
  );
  if (!cleaned) return [];
  // A second call that fails throws already. A recursion without a bound does not.
  const isBounded =
    directOperationsAt(context, node).size > 0 ||
    exitsOf(handler.body.body).some(({ type }) => type === T.ThrowStatement);
  const raisesAt = isBounded ? undefined : handler.parent;
  const bare = cleaned.isRethrow ? unwrappedTry(sourceCode, handler.parent) : undefined;
  const isSafe =
    cleaned.dropped.every((other) => exitsOf([other])[0] === other || isBackoff(context, other)) &&
    cleaned.keepsErrorPaths &&
    sourceCode.getCommentsBefore(statement).length === 0 &&
    (bare !== undefined || !cleaned.isRethrow);
  const change = bare ?? [...binding, ...cleaned.edits];
  return [{ change, applicability: safeIf(isSafe), raisesAt, data: { name } }];
}

/** A handler without its retry. */
interface Cleaned {
  readonly edits: Change;
  /** Only a rethrow remains. */
  readonly isRethrow: boolean;
  /** The other statements that are removed. */
  readonly dropped: StatementList;
  /** What ran after the last attempt still runs, and no error reaches a branch meant for other errors. */
  readonly keepsErrorPaths: boolean;
}

/** Replaces a statement of the handler, and those after it, with a rethrow. */
function withoutRest(
  context: FixContext,
  handler: TSESTree.CatchClause,
  statement: TSESTree.Statement,
  name: string,
): Cleaned {
  const { sourceCode } = context;
  const { body } = handler.body;
  const before = body.slice(0, body.indexOf(statement));
  // The wait before the retry goes too, and so does a log that only the retried errors reach.
  const isFiltered = before.some((other) => exitsOf([other]).length > 0);
  const isForRetry = (other: TSESTree.Statement): boolean =>
    other.type === T.ExpressionStatement &&
    isBackoff(context, other) &&
    (isFiltered || other.expression.type === T.AwaitExpression);
  const index = before.findLastIndex((other) => !isForRetry(other)) + 1;
  const dropped = body.slice(index);
  const range: TSESTree.Range = spanOf(dropped);
  return {
    edits: [replaced(range, `throw ${name}${layoutOf(sourceCode).semicolon}`)],
    isRethrow: body
      .slice(0, index)
      .every(
        (other) =>
          other.type === T.IfStatement &&
          !other.alternate &&
          isRethrow(bodyOf(other.consequent), handler.param) &&
          isInert(context, other.test, NO_OPERATIONS),
      ),
    dropped: dropped.filter((other) => other !== statement),
    keepsErrorPaths: body
      .slice(0, index)
      .every(
        (other) =>
          other.type !== T.IfStatement ||
          testsOnlyError(context, other.test, name) ||
          suitsEveryError(context, [other], name),
      ),
  };
}

/** Removes the `if` that decides to retry. Its `else` branch becomes unconditional. */
function withoutGuard(
  context: FixContext,
  handler: TSESTree.CatchClause,
  statement: TSESTree.Statement,
  name: string,
): Cleaned | undefined {
  const { sourceCode } = context;
  const { body } = handler;
  const branch = statement.parent.type === T.BlockStatement ? statement.parent : statement;
  const guard = branch.parent;
  if (guard.type !== T.IfStatement || guard.parent !== body || guard.consequent !== branch) return undefined;
  const edit = withoutIf(sourceCode, guard, guard.alternate);
  if (!edit) return undefined;
  const kept = guard.alternate ? bodyOf(guard.alternate) : [];
  const left = [...body.body.filter((other) => other !== guard), ...kept];
  const leaves = left.some(alwaysLeaves);
  const forOthers = [...kept, ...(alwaysLeaves(branch) ? siblingsAfter(guard) : [])];
  return {
    edits: [edit, ...(leaves ? [] : [appended(sourceCode, body, `throw ${name}`)])],
    isRethrow: leaves ? isRethrow(left, handler.param) : left.length === 0,
    dropped: bodyOf(branch).filter((other) => other !== statement),
    keepsErrorPaths: !testsOnlyError(context, guard.test, name) || suitsEveryError(context, forOthers, name),
  };
}
