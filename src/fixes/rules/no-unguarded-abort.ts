import { AST_NODE_TYPES as T } from '../../syntax/estree.js';
import { enclosingCatch } from '../../syntax/enclosing.js';
import type { Candidate, FixContext } from '../candidate.js';
import { guarded } from '../editing/abort-guard.js';
import { awaitingStatement } from '../editing/statements.js';
import { isPlainHandler } from '../preconditions/handlers.js';

/** Throws the error of an abort together with the error being handled. */
export function guardedAbort(context: FixContext): Candidate<'guard'>[] {
  const { node } = context.finding;
  const handler = enclosingCatch(node);
  if (awaitingStatement(node)?.type !== T.ExpressionStatement || handler?.param?.type !== T.Identifier)
    return [];
  const change = guarded(context, node, handler.param.name);
  const isSafe = isPlainHandler(context, handler) && !isTested(context);
  return change.length > 0 ? [{ change, isSafe, messageId: 'guard' }] : [];
}

/** Whether an outer handler tests the abort's error: the combined error would give another answer. */
const isTested = ({ finding, analysis }: FixContext): boolean =>
  [...analysis.errorTests.values()].some(
    ({ sources, canBeTrue }) => canBeTrue && sources.some(({ id }) => id === finding.error),
  );
