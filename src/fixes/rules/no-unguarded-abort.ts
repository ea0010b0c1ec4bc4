import { enclosingCatch } from '../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T } from '../../support/syntax/estree.js';
import type { Candidate, FixContext } from '../candidate.js';
import { guarded } from '../editing/abort-guard.js';
import { awaitingStatement } from '../editing/statements.js';
import { canBeGuarded } from '../preconditions/after-abort.js';
import { isUnguarded } from '../preconditions/handlers.js';

/** Adds a `.catch()` that logs the abort's error, so that the handler goes on with the original error. */
export function guardedAbort(context: FixContext): Candidate<'guard'>[] {
  const { node } = context.finding;
  const handler = enclosingCatch(node);
  if (awaitingStatement(node)?.type !== T.ExpressionStatement || !handler || !canBeGuarded(context, node)) {
    return [];
  }
  // A guard would keep the abort's own handler from running.
  if (!isUnguarded(node)) return [];
  const change = guarded(context, node);
  return change.length > 0 && !isTested(context) ? [{ change, messageId: 'guard' }] : [];
}

/** Whether an outer handler tests the abort's error, which the added `.catch()` would keep from it. */
const isTested = ({ finding, analysis }: FixContext): boolean =>
  [...analysis.errorTests.values()].some(
    ({ sources, canBeTrue }) => canBeTrue && sources.some(({ id }) => id === finding.error),
  );
