/*
 * Finishes the removal of a branch that cannot run. If the handler has nothing else, the removal would
 * leave `catch {}`, so the first choice is to remove the handler and let the error propagate:
 *
 *   try { await tx.abort(); } catch (error) { if (isAbortable(error)) await tx.abort(); }
 */
import { AST_NODE_TYPES as T } from '../../support/syntax/estree.ts';
import { isHandler, type Handler } from '../../support/syntax/node-kinds.ts';
import { chainEnd, discardOf, rejectionHandlerOf } from '../../support/syntax/promise-chain.ts';
import { nodesIn } from '../../support/syntax/walk.ts';
import { NEEDS_REVIEW } from '../applicability.ts';
import { limited, named, type Candidate, type FixContext, type Source } from '../candidate.ts';
import { isKept, type Change } from '../editing/change.ts';
import { withoutHandler } from '../editing/removal.ts';
import { safetyOfPropagating } from '../preconditions/handlers.ts';
import { finished, type Repair } from './repair.ts';

export type RemovalIds = 'removeBranch' | 'removeCatch';

/** The tokens of a body that does nothing, such as `{ return; }` or `{ switch (…) { default: break; } }`. */
const IDLE_TOKEN = /^(?:[{}();:]|return|undefined|null|switch|default|break)$/;

function leavesEmpty(source: Source, { body }: Handler, change: Change): boolean {
  const discriminants = nodesIn(source, body).flatMap((node) =>
    node.type === T.SwitchStatement ? source.getTokens(node.discriminant) : [],
  );
  const kept = source.getTokens(body).filter((token) => isKept(token, change));
  return (
    kept.length > 0 && kept.every((token) => IDLE_TOKEN.test(token.value) || discriminants.includes(token))
  );
}

/** Removes the handler that `removal` would leave empty, unless a comment would remain in it. */
function propagation(context: FixContext, handler: Handler, removal: Change): Candidate<RemovalIds>[] {
  const { sourceCode } = context;
  const { parent } = handler;
  // If nothing uses the result of a promise chain, its rejection would go unhandled.
  const canPropagate =
    handler.type === T.CatchClause ||
    (rejectionHandlerOf(parent) === handler && !discardOf(chainEnd(parent)));
  const keepsComment = sourceCode.getCommentsInside(handler).some((comment) => isKept(comment, removal));
  const change = canPropagate && !keepsComment && withoutHandler(sourceCode, handler);
  if (!change) return [];
  const applicability = safetyOfPropagating(context, handler);
  return named('removeCatch', finished(context, [{ change, applicability, raisesAt: parent }]));
}

export function branchRemovals(context: FixContext, repairs: readonly Repair[]): Candidate<RemovalIds>[] {
  const { handler } = context.finding;
  return named('removeBranch', finished(context, repairs)).flatMap((removal) =>
    isHandler(handler) && leavesEmpty(context.sourceCode, handler, removal.change)
      ? [...propagation(context, handler, removal.change), ...limited([removal], NEEDS_REVIEW)]
      : [removal],
  );
}
