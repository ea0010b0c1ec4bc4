import { enclosingCatch, enclosingFunction, enclosingTry } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { hasType, isFunction, type FunctionNode } from '../../support/syntax/node-kinds.ts';
import {
  chainEnd,
  discardOf,
  isChainCall,
  nextInChain,
  rejectionHandlerOf,
} from '../../support/syntax/promise-chain.ts';
import { calledMethod } from '../../support/syntax/static-name.ts';
import { operationsIn } from '../calls.ts';
import type { Candidate, FixContext } from '../candidate.ts';
import { guarded, mayLogAbortError } from '../editing/abort-guard.ts';
import { inserted, replaced, type Change } from '../editing/change.ts';
import { inTurn } from '../editing/in-turn.ts';
import { isKnownArrayOrSet } from '../preconditions/iteration.ts';
import { skipsCleanup, skipsRelease } from '../preconditions/skipped-work.ts';

type MessageIds = 'await' | 'loop' | 'makeAsync';

/** Awaits the promise of an operation where it is discarded. */
export const awaitFixes = (context: FixContext): Candidate<MessageIds>[] =>
  awaitCandidates(context).map((candidate) => ({ ...candidate, mayUncover: ['left-open'] }));

/** Whether a function or the top level can await. Only a callback of a promise chain may become async. */
function canAwaitIn(fn: FunctionNode | undefined): boolean {
  if (!fn) return true;
  return !fn.generator && (fn.async || isChainCall(fn.parent));
}

function awaitCandidates(context: FixContext): Candidate<MessageIds>[] {
  const { node, detail } = context.finding;
  if (detail === 'dropped-loop') return []; // the loop may never end
  // If the finding is at a callback, as in `records.forEach(async …)`, the call that gets it is fixed.
  const call = isFunction(node) && node.parent.type === T.CallExpression ? node.parent : node;
  if (call.type !== T.CallExpression) return [];
  const whole = chainEnd(call);
  const place = discardOf(whole);
  const fn = enclosingFunction(whole);
  // In `const transaction = producer.transaction();` the promise is not discarded, but taken for its result.
  if (call.parent.type === T.VariableDeclarator && context.finding.operation === 'begin' && fn?.async) {
    return [{ change: [inserted(call.range[0], 'await ')], messageId: 'await' }];
  }
  if (!place || !canAwaitIn(fn)) return [];
  const isGuarded =
    (isAbort(context, call) && mayLogAbortError(context)) || rejectionHandlerOf(whole) !== undefined;
  // Unless the error goes to a handler, it must not skip a clean-up. An abort counts as guarded if
  // `guardFor` can give it a `.catch()` that only logs.
  if (!isGuarded && !enclosingTry(whole)?.handler && skipsNeededWork(context, whole)) return [];

  const candidate = awaiting(context, call, place);
  if (!candidate) return [];
  // The top level can await as it is.
  if (!fn || fn.async) return [candidate];
  const change = [inserted(fn.range[0], 'async '), ...candidate.change];
  return [{ change, messageId: 'makeAsync' }];
}

/**
 * After a whole transaction, a call such as `res.json()` or `markSent(row)` is meant for a commit only. But a
 * server that does not catch rejections, such as Express 4, would then not respond at all.
 */
function skipsNeededWork(context: FixContext, call: TSESTree.Node): boolean {
  const isWholeTransaction = operationsIn(context, call).includes('begin');
  const isAnswered = context.finding.endedByRethrow !== 'server';
  return isWholeTransaction && isAnswered ? skipsRelease(context, call) : skipsCleanup(context, call);
}

const isAbort = ({ analysis }: FixContext, call: TSESTree.Node): boolean =>
  [...analysis.operationsAt(call)].join() === 'abort';

type Discard = TSESTree.ExpressionStatement | TSESTree.UnaryExpression;

/** Awaits a call. `records.forEach(…)` and `records.map(…)` become a loop that awaits each call in turn. */
function awaiting(
  context: FixContext,
  call: TSESTree.CallExpression,
  place: Discard,
): Candidate<MessageIds> | undefined {
  const { sourceCode } = context;
  const [start] = place.range;
  const isVoid = place.type === T.UnaryExpression;
  const whole = chainEnd(call);
  // `await send() as Promise<T>` would apply the type to the result.
  const needsParentheses =
    hasType(whole, [T.TSAsExpression, T.TSSatisfiesExpression]) && whole.range[0] === start;
  const wait = needsParentheses
    ? [inserted(start, 'await ('), inserted(whole.range[1], ')')]
    : [isVoid ? replaced([start, start + 'void'.length], 'await') : inserted(start, 'await ')];
  const { name, receiver } = calledMethod(call) ?? {};
  // A call with `.then()` or `.catch()` gets no further guard.
  if (nextInChain(call)) return { change: wait, messageId: 'await' };
  // A stream's `forEach` gives a promise, and `for...of` cannot read a stream.
  if (context.finding.isAtStream || (name !== 'map' && name !== 'forEach')) {
    return { change: [...wait, ...guardFor(context, call)], messageId: 'await' };
  }
  if (!receiver || !isKnownArrayOrSet(sourceCode, receiver)) return undefined;
  const change = inTurn(sourceCode, call, isVoid ? place.parent : place);
  return change && { change, messageId: 'loop', data: { name } };
}

/**
 * The `.catch()` for an abort that the fix awaits. Its failure must not replace the error being handled, or
 * skip the clean-up after it.
 */
function guardFor(context: FixContext, call: TSESTree.Node): Change {
  const fn = enclosingFunction(call);
  const isInHandler =
    enclosingCatch(call) !== undefined || (fn !== undefined && rejectionHandlerOf(fn.parent) === fn);
  return isAbort(context, call) && (isInHandler || skipsCleanup(context, call)) ? guarded(context, call) : [];
}
