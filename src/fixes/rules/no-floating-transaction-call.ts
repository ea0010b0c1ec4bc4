import { AST_NODE_TYPES as T, type TSESTree } from '../../syntax/estree.js';
import { enclosingCatch, enclosingFunction, enclosingTry } from '../../syntax/enclosing.js';
import { isFunction, type FunctionNode } from '../../syntax/node-kinds.js';
import {
  chainEnd,
  chainStart,
  discardOf,
  isChainCall,
  nextInChain,
  rejectionHandlerOf,
} from '../../syntax/promise-chain.js';
import { calledMethod } from '../../syntax/static-name.js';
import { isGlobalName } from '../../syntax/variables.js';
import { safeIf, type Applicability } from '../applicability.js';
import type { Candidate, FixContext } from '../candidate.js';
import { guarded } from '../editing/abort-guard.js';
import { inserted, replaced } from '../editing/change.js';
import { allowsParallelSends, inTurn } from '../editing/in-turn.js';
import { directOperationsAt, endsProcess, localCallee, skipsCleanup } from '../preconditions/effects.js';
import { isPlainHandler } from '../preconditions/handlers.js';

type MessageIds = 'await' | 'awaitAll' | 'loop' | 'makeAsync' | 'waitThenAbort';

/** Awaits the promise of an operation where it is discarded. */
export const awaited = (context: FixContext): Candidate<MessageIds>[] =>
  awaitCandidates(context).map((candidate) => ({
    ...candidate,
    followUps: { 'left-open': 'waitThenAbort' },
  }));

function awaitCandidates(context: FixContext): Candidate<MessageIds>[] {
  const { node } = context.finding;
  const call = isFunction(node) && node.parent.type === T.CallExpression ? node.parent : node;
  if (call.type !== T.CallExpression) return [];
  const whole = chainEnd(call);
  const place = discardOf(whole);
  const fn = enclosingFunction(whole);
  // `const transaction = producer.transaction();`
  if (call.parent.type === T.VariableDeclarator && context.finding.operation === 'begin' && fn?.async)
    return [{ change: [inserted(call.range[0], 'await ')], messageId: 'await' }];
  // Only a callback of a promise chain may become async.
  if (!place || (fn && (fn.generator || !(fn.async || isChainCall(fn.parent))))) return [];
  const applicability = safeIf(fn !== undefined && canAwait(context, whole, fn));
  const isGuarded = isAbort(context, call) || rejectionHandlerOf(whole) !== undefined;
  // Unless the error goes to a handler, it must not skip a response or the release of a resource.
  if (!isGuarded && !enclosingTry(whole)?.handler && skipsCleanup(context, whole)) return [];
  const candidate = awaiting(context, call, place, applicability);
  if (!candidate || fn?.async !== false) return candidate ? [candidate] : [];
  return [{ change: [inserted(fn.range[0], 'async '), ...candidate.change], messageId: 'makeAsync' }];
}

const isAbort = ({ analysis }: FixContext, call: TSESTree.Node): boolean =>
  [...analysis.operationsAt(call)].join() === 'abort';

type Discard = TSESTree.ExpressionStatement | TSESTree.UnaryExpression;

/** Awaits a call, or each call that its callback makes. */
function awaiting(
  context: FixContext,
  call: TSESTree.CallExpression,
  place: Discard,
  applicability: Applicability,
): Candidate<MessageIds> | undefined {
  const { finding, sourceCode } = context;
  const [start] = place.range;
  const isVoid = place.type === T.UnaryExpression;
  const wait = isVoid ? replaced([start, start + 'void'.length], 'await') : inserted(start, 'await ');
  const name = calledMethod(call)?.name;
  if (nextInChain(call)) return { change: [wait], applicability, messageId: 'await' };
  if (name !== 'map' && name !== 'forEach') {
    const guard = isAbort(context, call) ? guardOf(context, call) : undefined;
    return {
      change: [wait, ...(guard?.change ?? [])],
      applicability: guard?.applicability ?? applicability,
      messageId: 'await',
    };
  }
  if (name === 'map' && allowsParallelSends(finding) && isGlobalName(sourceCode, 'Promise', call))
    return {
      change: [wait, replaced(call.range, 'Promise.all(', call.range, ')')],
      applicability,
      messageId: 'awaitAll',
    };
  const change = inTurn(sourceCode, call, isVoid ? place.parent : place);
  return change && { change, applicability, messageId: 'loop', data: { name } };
}

/**
 * Whether awaiting a promise only delays what follows. Its rejection was unhandled before, so no caller is worse off. It is not enough
 * where the promise waits for an event or a queue, where later statements change shared state, or in the executor of a promise.
 */
function canAwait(context: FixContext, whole: TSESTree.Node, fn: FunctionNode): boolean {
  if (fn.parent.type === T.NewExpression && !enclosingTry(whole)?.handler) return false;
  const call = chainStart(whole);
  if (call.type !== T.CallExpression || context.analysis.operationsAt(call).size === 0) return false;
  const startsAtOnce =
    directOperationsAt(context, call).size > 0 ||
    calledMethod(call)?.name === 'map' ||
    localCallee(context, call) !== undefined;
  return startsAtOnce && !skipsCleanup(context, whole);
}

/** The failure of an abort that is now awaited must neither skip the rest of its handler, nor replace the error being handled. */
function guardOf(
  context: FixContext,
  abort: TSESTree.Node,
): Pick<Candidate<string>, 'change' | 'applicability'> | undefined {
  const handler = enclosingCatch(abort);
  const isSafe = handler !== undefined && isPlainHandler(context, handler) && !endsProcess(context, handler);
  const fn = enclosingFunction(abort);
  const isInHandler = handler !== undefined || (fn !== undefined && rejectionHandlerOf(fn.parent) === fn);
  return isInHandler || skipsCleanup(context, abort)
    ? { change: guarded(context, abort), applicability: safeIf(isSafe) }
    : undefined;
}
