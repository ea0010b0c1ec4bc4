import { AST_NODE_TYPES as T } from '../../syntax/estree.js';
import { enclosingCatch } from '../../syntax/enclosing.js';
import { safeIf } from '../applicability.js';
import type { Candidate, FixContext } from '../candidate.js';
import { guarded } from '../editing/abort-guard.js';
import { awaitingStatement } from '../editing/statements.js';
import { canBeGuarded } from '../preconditions/after-abort.js';
import { endsProcess } from '../preconditions/effects.js';
import { isPlainHandler } from '../preconditions/handlers.js';

/** Logs the error of an abort, so that the handler goes on with its own. */
export function guardedAbort(context: FixContext): Candidate<'guard'>[] {
  const { node } = context.finding;
  const handler = enclosingCatch(node);
  if (awaitingStatement(node)?.type !== T.ExpressionStatement || !handler || !canBeGuarded(context, node))
    return [];
  const change = guarded(context, node);
  const isSafe = isPlainHandler(context, handler) && !endsProcess(context, handler);
  return change.length > 0 && !isTested(context)
    ? [{ change, applicability: safeIf(isSafe), messageId: 'guard' }]
    : [];
}

/** Whether an outer handler tests the abort's error, which it would no longer get. */
const isTested = ({ finding, analysis }: FixContext): boolean =>
  [...analysis.errorTests.values()].some(
    ({ sources, canBeTrue }) => canBeTrue && sources.some(({ id }) => id === finding.error),
  );
