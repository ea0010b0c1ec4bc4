import { AST_NODE_TYPES as T, type TSESLint, type TSESTree } from '@typescript-eslint/utils';
import { removed, replaced, type Change } from './change.js';
import {
  declaresNames,
  hasComment,
  hasCommentOutside,
  listOf,
  separatorBefore,
  trimmed,
  unblocked,
  type StatementList,
} from './statements.js';

/** Whether some statements only rethrow the error of a handler. */
export function isRethrow(statements: StatementList, handler: TSESTree.CatchClause): boolean {
  const [only] = statements;
  return (
    statements.length === 1 &&
    only?.type === T.ThrowStatement &&
    only.argument.type === T.Identifier &&
    handler.param?.type === T.Identifier &&
    only.argument.name === handler.param.name
  );
}

/** Replaces a `try` with its block. Undefined if a comment would be lost, the block declares names, or there is a `finally`. */
export function unwrappedTry(
  source: Readonly<TSESLint.SourceCode>,
  attempt: TSESTree.TryStatement,
): Change | undefined {
  const { block, finalizer } = attempt;
  if (finalizer || declaresNames(block.body) || !listOf(attempt) || block.body.length === 0) return undefined;
  const kept = trimmed(source, [block.range[0] + 1, block.range[1] - 1]);
  if (hasCommentOutside(source, attempt.range, [kept])) return undefined;
  const last = block.body.at(-1);
  const separator = last ? separatorBefore(source, last, source.getTokenAfter(attempt)) : '';
  return [replaced(attempt.range, ...unblocked(source, block, attempt), separator)];
}

/** Removes the `catch` of a `try` that has a `finally`. Undefined if a comment would be lost. */
export function withoutCatch(
  source: Readonly<TSESLint.SourceCode>,
  { block }: TSESTree.TryStatement,
  handler: TSESTree.CatchClause,
): Change | undefined {
  const range: TSESTree.Range = [block.range[1], handler.range[1]];
  return hasComment(source, range) ? undefined : [removed(range)];
}
