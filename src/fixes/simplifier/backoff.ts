import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { alwaysLeaves, exitsOf, isJump } from '../../support/syntax/exits.ts';
import { isHandler } from '../../support/syntax/node-kinds.ts';
import type { FixContext } from '../candidate.ts';
import { siblingsAfter, statementsBefore } from '../editing/statements.ts';
import { doesOnly, mayDo } from '../effects.ts';
import { announcesRetry } from '../preconditions/prose.ts';

/**
 * Whether a statement only prepared the next attempt: it is a wait, or a log line before an error that is now
 * thrown.
 *
 * @param node - A statement of a draft that ran between two attempts.
 * @param old - The same statement in the linted text.
 */
export function isBackoff(context: FixContext, node: TSESTree.Node, old: TSESTree.Node): boolean {
  // Before a `throw` or an exit that was already there, the statement is part of giving up.
  const isOnWayOut = siblingsAfter(old).some(
    (next) => alwaysLeaves(next) && !isJump(next) && next.type !== T.ReturnStatement,
  );
  if (isOnWayOut || !doesOnly(context, old, 'sleep', 'log')) return false;
  if (mayDo(context, old, 'sleep')) return true; // a wait serves only the next attempt

  // The statement is inside a branch of the handler, or follows an exit for the other errors.
  const isForRetriedErrors =
    !isHandler(old.parent?.parent) || exitsOf(statementsBefore(old, old.parent.range[0])).length > 0;
  return (
    mayDo(context, old, 'log') &&
    siblingsAfter(node).some(({ type }) => type === T.ThrowStatement) &&
    (isForRetriedErrors || announcesRetry(context.sourceCode.getText(old)))
  );
}
