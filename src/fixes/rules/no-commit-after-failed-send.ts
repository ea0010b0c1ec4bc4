import { contains, enclosingFunction, enclosingTry } from '../../support/syntax/enclosing.ts';
import type { Candidate, FixContext } from '../candidate.ts';
import { rethrown } from '../editing/rethrow.ts';

/**
 * Propagates a swallowed send error to the code that aborts. The statements that the throw skips belong to
 * the aborted transaction.
 */
export const surfacedSend = (context: FixContext): Candidate<'rethrow' | 'removeCatch'>[] =>
  isAbortedAround(context) ? rethrown(context, context.finding.node, /* isSend */ true) : [];

/** Whether other code can abort: an outer `catch`, or the caller of a function that has no begin. */
function isAbortedAround(context: FixContext): boolean {
  const { node } = context.finding;
  const from = node.parent;
  if (!from) return false;
  for (let at = enclosingTry(from); at; at = enclosingTry(at)) if (at.handler) return true;
  const fn = enclosingFunction(from);
  return (
    fn !== undefined &&
    !context.analysis.sources.some((source) => source.operation === 'begin' && contains(fn, source.node))
  );
}
