/* Whether it matters to a function which error one of its calls fails with. */
import { contains, enclosingFunction, enclosingTry } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { isHandler, type Handler } from '../../support/syntax/node-kinds.ts';
import { isChainCall, nextInChain, rejectionHandlerOf } from '../../support/syntax/promise-chain.ts';
import { isAwaited } from '../../support/syntax/usage.ts';
import { globalPathOf, usesOf } from '../../support/syntax/variables.ts';
import type { FixContext } from '../candidate.ts';
import { mayDo, onlyRecords } from '../effects.ts';
import { errorOf } from './handlers.ts';

/**
 * Whether the function catches the error of a promise or a `throw`, and at most logs it, as in
 * `await transaction.abort().catch(console.error)`. The function then ends in the same way whichever error it
 * is.
 */
export function isErrorDiscarded(context: FixContext, origin: TSESTree.Node): boolean {
  const next = nextInChain(origin);
  const isThrown = origin.type === T.ThrowStatement || isAwaited(origin);
  const catchClause = isThrown ? enclosingTry(origin)?.handler : undefined;
  const handler = next ? rejectionHandlerOf(next) : catchClause;
  if (handler && isHandler(handler)) return discardsError(context, handler);
  // The handler is given by its name, as in `.catch(console.error)`.
  if (handler) return globalPathOf(context.sourceCode, handler)?.startsWith('console.') ?? false;

  // An error in a callback of a promise chain rejects that chain.
  const chain = next ?? enclosingFunction(origin)?.parent;
  return chain !== undefined && isChainCall(chain) && isErrorDiscarded(context, chain);
}

/** An unknown `reportError(error)` only has a logger's name, and may act on the error. */
const isKnownLogCall = (context: FixContext, code: TSESTree.Node): boolean =>
  onlyRecords(context, code) && !mayDo(context, code, 'record');

function discardsError(context: FixContext, handler: Handler): boolean {
  const { sourceCode } = context;
  const error = errorOf(handler);
  // `catch {` cannot depend on the error, but `catch ({ code })` can.
  if (error?.type !== T.Identifier) return !error;
  return usesOf(sourceCode, error).every((use) =>
    use.parent?.type === T.ThrowStatement
      ? isErrorDiscarded(context, use.parent)
      : sourceCode
          .getAncestors(use)
          .some((outer) => contains(handler, outer) && isKnownLogCall(context, outer)),
  );
}
