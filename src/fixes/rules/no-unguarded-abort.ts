import { enclosingCatch } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T } from '../../support/syntax/estree.ts';
import type { Candidate, FixContext } from '../candidate.ts';
import { guarded, mayLogAbortError } from '../editing/abort-guard.ts';
import { awaitingStatement } from '../editing/statements.ts';
import { canBeGuarded } from '../preconditions/after-abort.ts';
import { isUnguarded } from '../preconditions/handlers.ts';

/** Adds a `.catch()` to the abort, so that the original error is not lost. */
export function guardedAbort(context: FixContext): Candidate<'guard' | 'throwBoth'>[] {
  const { node } = context.finding;
  const handler = enclosingCatch(node);
  if (awaitingStatement(node)?.type !== T.ExpressionStatement || !handler || !canBeGuarded(context, node)) {
    return [];
  }
  // A guard would keep the abort's own handler from running.
  if (!isUnguarded(node) || isTested(context)) return [];

  const change = guarded(context, node);
  return change.length > 0 ? [{ change, messageId: mayLogAbortError(context) ? 'guard' : 'throwBoth' }] : [];
}

/** Whether an outer handler tests the abort's error, which the added `.catch()` would keep from it. */
const isTested = ({ finding, analysis }: FixContext): boolean =>
  [...analysis.errorTests.values()].some(
    ({ sources, canBeTrue }) => canBeTrue && sources.some(({ id }) => id === finding.error),
  );
