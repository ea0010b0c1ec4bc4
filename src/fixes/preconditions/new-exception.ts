/* Decides whether a change may let an error propagate from a place where the program used to carry on. */
import { AST_NODE_TYPES as T, type TSESTree } from '../../syntax/estree.js';
import type { FixContext } from '../candidate.js';
import { endsLoop, skipsCleanup } from './effects.js';
import { isRejectionHandled, isThrowHandled } from './rejection.js';

/**
 * Whether a new exception skips nothing that matters, and goes where errors are expected: to a handler, a consumer or the top level of a
 * script. A caller in another file may drop the promise, and a library may end a stream for good.
 *
 * @param place - The statement that will throw, or the promise that will reject.
 */
export function canPropagateFrom(context: FixContext, place: TSESTree.Node): boolean {
  if (skipsCleanup(context, place) || endsLoop(context, place)) return false;
  const search = { ...context, isLenient: true };
  return (place.type === T.CallExpression ? isRejectionHandled : isThrowHandled)(search, place);
}
