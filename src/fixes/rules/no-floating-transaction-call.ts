import { AST_NODE_TYPES as T, type TSESTree } from '@typescript-eslint/utils';
import { enclosingCatch, enclosingFunction, enclosingTry } from '../../syntax/enclosing.js';
import { exitsOf, isProcessExit } from '../../syntax/exits.js';
import { isFunction, type FunctionNode } from '../../syntax/node-kinds.js';
import { parametersOf } from '../../syntax/parameters.js';
import {
  chainEnd,
  chainStart,
  discardOf,
  isChainCall,
  rejectionHandlerOf,
} from '../../syntax/promise-chain.js';
import { calledMethod } from '../../syntax/static-name.js';
import { unwrapped } from '../../syntax/unwrapped.js';
import { isGlobalName } from '../../syntax/variables.js';
import { someNode } from '../../syntax/walk.js';
import type { Candidate, FixContext } from '../candidate.js';
import { abortGuard } from '../editing/abort-guard.js';
import { inserted, replaced, type Change } from '../editing/change.js';
import { indentAt } from '../editing/layout.js';
import { hasCommentOutside } from '../editing/statements.js';
import { directOperationsAt, localCallee, skipsCleanup } from '../preconditions/effects.js';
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
  if (
    call.parent.type === T.VariableDeclarator &&
    context.finding.operation === 'begin' &&
    fn?.async === true
  )
    return [{ change: [inserted(call.range[0], 'await ')], isSafe: false, messageId: 'await' }];
  if (!place) return [];
  const name = calledMethod(call)?.name;
  if (name === 'forEach') return fn?.async === true ? asLoop(context, call, place) : [];
  const isMapped = name === 'map' && whole === call && call.arguments.some(isFunction);
  if (isMapped && !isGlobalName(context.sourceCode, 'Promise', call)) return [];
  const wait = waiting(place, whole, isMapped);
  if (!fn) {
    return [{ change: wait, isSafe: false, messageId: isMapped ? 'awaitAll' : 'await' }];
  }
  if (fn.generator) return [];
  const guarded = fn.async && whole === call ? guardedAbort(context, call) : undefined;
  if (guarded) {
    const change = [...wait, inserted(call.range[1], guarded.guard)];
    return [{ change, isSafe: guarded.isPlain, messageId: 'await' }];
  }
  if (fn.async)
    return [
      {
        change: wait,
        isSafe: canAwait(context, whole, fn),
        messageId: isMapped ? 'awaitAll' : 'await',
      },
    ];
  // A callback of a promise chain may return a promise.
  if (!isChainCall(fn.parent)) return [];
  const guard = whole === call ? guardedAbort(context, call)?.guard : undefined;
  const guarding = guard === undefined ? [] : [inserted(call.range[1], guard)];
  const change = [inserted(fn.range[0], 'async '), ...wait, ...guarding];
  return [{ change, isSafe: false, messageId: 'makeAsync' }];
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

/** An abort that is now awaited in a handler must not replace the error being handled. */
function guardedAbort(
  context: FixContext,
  call: TSESTree.CallExpression,
): { readonly guard: string; readonly isPlain: boolean } | undefined {
  const { sourceCode } = context;
  if (!directOperationsAt(context, call).has('abort')) return undefined;
  const handler = enclosingCatch(call);
  const fn = enclosingFunction(call);
  const error = handler
    ? handler.param
    : fn && rejectionHandlerOf(fn.parent) === fn
      ? parametersOf(fn)[0]
      : undefined;
  if (error?.type !== T.Identifier) return undefined;
  const guard = abortGuard(context, handler ?? call, error.name, indentAt(sourceCode, call.range[0]));
  const isPlain =
    handler !== undefined &&
    isPlainHandler(context, handler) &&
    !someNode(handler, sourceCode.visitorKeys, isProcessExit);
  return guard === undefined ? undefined : { guard, isPlain };
}

function waiting(
  place: TSESTree.ExpressionStatement | TSESTree.UnaryExpression,
  whole: TSESTree.Node,
  isMapped: boolean,
): Change {
  const all = isMapped ? 'Promise.all(' : '';
  const close = isMapped ? [inserted(whole.range[1], ')')] : [];
  const [start] = place.range;
  return place.type === T.UnaryExpression
    ? [
        replaced([start, start + 'void'.length], 'await'),
        ...(isMapped ? [inserted(whole.range[0], all), ...close] : []),
      ]
    : [inserted(whole.range[0], `await ${all}`), ...close];
}

/** Rewrites `items.forEach(async (item) => { ... })` as a loop. */
function asLoop(
  { sourceCode }: FixContext,
  call: TSESTree.CallExpression,
  place: TSESTree.Node,
): Candidate<MessageIds>[] {
  const statement = place.type === T.ExpressionStatement ? place : place.parent;
  const [fn] = call.arguments;
  const callee = unwrapped(call.callee);
  if (
    !fn ||
    !isFunction(fn) ||
    call.arguments.length !== 1 ||
    callee.type !== T.MemberExpression ||
    !statement
  )
    return [];
  const [item] = fn.params;
  const { body } = fn;
  if (fn.params.length !== 1 || !item || item.type === T.RestElement || item.type === T.TSParameterProperty)
    return [];
  if (body.type !== T.BlockStatement || exitsOf(body.body).some((exit) => exit.type === T.ReturnStatement))
    return [];
  const list = callee.object;
  const name = item.type === T.AssignmentPattern ? undefined : item;
  if (!name || hasCommentOutside(sourceCode, statement.range, [body.range, list.range])) return [];
  return [
    {
      change: [replaced(statement.range, 'for (const ', name.range, ' of ', list.range, ') ', body.range)],
      isSafe: false,
      messageId: 'loop',
    },
  ];
}
