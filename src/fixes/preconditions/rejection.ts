/*
 * Decides whether a fix may add an exception. It may only if every path that the exception can take is visible in this file and ends in a
 * handler, or in a consumer callback whose contract is to throw. An exported function or a public method has unknown callers, one of which
 * may not await it, and an unhandled rejection ends the process.
 */
import { AST_NODE_TYPES as T, type TSESTree } from '../../syntax/estree.js';
import { enclosingFunction, enclosingTry } from '../../syntax/enclosing.js';
import { exitsOf } from '../../syntax/exits.js';
import { declaredFunction, referencesTo } from '../../syntax/function-references.js';
import { isFunction, type FunctionNode } from '../../syntax/node-kinds.js';
import { parametersOf } from '../../syntax/parameters.js';
import { isChainCall, nextInChain, rejectionHandlerOf } from '../../syntax/promise-chain.js';
import { calledMethod, staticName } from '../../syntax/static-name.js';
import { wrapped } from '../../syntax/unwrapped.js';
import { globalPathOf, variableOf } from '../../syntax/variables.js';
import type { FixContext, Source } from '../candidate.js';
import { endsLoop, localCallee, reaches, skipsCleanup } from './effects.js';

interface Search extends FixContext {
  /** The search is for a suggestion, which may end a script, or reach unknown callers through a handler that rethrows. */
  readonly isLenient?: boolean;
  /** The exception has passed such a handler, so the callers in other files expect errors already. */
  readonly isExpected?: boolean;
}

/** The functions whose callers are being checked. A recursive call adds no new caller. */
type Callers = ReadonlySet<FunctionNode>;

/** A reference to a function, or the call that binds it. */
function bound(reference: TSESTree.Node): TSESTree.Node {
  const use = wrapped(reference);
  const call = use.parent?.type === T.MemberExpression ? use.parent.parent : undefined;
  return call && calledMethod(call)?.name === 'bind' ? bound(call) : use;
}

/** The consumers of kafkajs and of Confluent's client deliver a record again when these callbacks throw. */
const isGivenToConsumer = ({ parent }: TSESTree.Node): boolean =>
  parent?.type === T.Property && /^each(Message|Batch)$/.test(staticName(parent.key, parent.computed) ?? '');

/** Whether a function is given to a consumer as `eachMessage` or `eachBatch`. */
export const isConsumerCallback = (source: Source, fn: TSESTree.Node | undefined): boolean =>
  fn !== undefined &&
  isFunction(fn) &&
  [fn, ...(referencesTo(source, fn) ?? [])].map(bound).some(isGivenToConsumer);

/** Whether an exception thrown at a node is known to be handled. */
export function isThrowHandled(context: Search, node: TSESTree.Node, callers: Callers = new Set()): boolean {
  const attempt = enclosingTry(node);
  if (attempt) {
    const { handler } = attempt;
    const isAbsorbed = handler !== null && !mayRethrow(context, handler);
    const mayLeave = !isAbsorbed || exitsOf(handler.body.body).length > 0;
    if (mayLeave && (skipsCleanup(context, attempt) || endsLoop(context, attempt))) return false;
    return isAbsorbed || isThrowHandled(handler ? pastHandler(context) : context, attempt, callers);
  }
  const fn = enclosingFunction(node);
  return fn ? fn.async && mayReject(context, fn, callers) : context.isLenient === true;
}

const pastHandler = (search: Search): Search => ({ ...search, isExpected: search.isLenient === true });

/** Whether a rejection of the promise that an expression gives is known to be handled. */
export function isRejectionHandled(
  context: Search,
  promise: TSESTree.Node,
  callers: Callers = new Set(),
): boolean {
  const next = nextInChain(promise);
  if (next) {
    const handler = rejectionHandlerOf(next);
    if (!handler) return isRejectionHandled(context, next, callers);
    return !mayRethrow(context, handler) || isRejectionHandled(pastHandler(context), next, callers);
  }
  const node = wrapped(promise);
  const { parent } = node;
  switch (parent?.type) {
    case T.AwaitExpression: {
      // In a caller, the exception must not skip cleanup or end a loop over other work.
      const isCaller = callers.size > 0;
      if (isCaller && (skipsCleanup(context, parent) || endsLoop(context, parent))) return false;
      return isThrowHandled(context, parent, callers);
    }
    case T.ReturnStatement:
    case T.ArrowFunctionExpression: {
      const fn = enclosingFunction(node);
      return fn !== undefined && mayReject(context, fn, callers);
    }
    case T.ArrayExpression:
      return isRejectionHandled(context, parent, callers);
    case T.CallExpression:
      return (
        globalPathOf(context.sourceCode, parent.callee) === 'Promise.all' &&
        isRejectionHandled(context, parent, callers)
      );
    default:
      return false;
  }
}

/** Whether a catch clause or rejection handler may pass an error on, now or from a variable in which it stores the error. */
function mayRethrow(context: Search, handler: TSESTree.Node): boolean {
  const { sourceCode } = context;
  const code = handler.type === T.CatchClause ? handler : declaredFunction(sourceCode, handler);
  if (!code) return globalPathOf(sourceCode, handler)?.startsWith('console.') !== true;
  return reaches(context, code, (node) => {
    if (node.type === T.AssignmentExpression)
      return variableOf(sourceCode, node.right)?.defs[0]?.node === code;
    return node.type === T.CallExpression
      ? globalPathOf(sourceCode, node.callee) === 'Promise.reject'
      : node.type === T.ThrowStatement;
  });
}

/** Whether a function may reject more often than it does. */
function mayReject(context: Search, fn: FunctionNode, callers: Callers): boolean {
  if (callers.has(fn)) return true;
  const references = fn.generator ? undefined : referencesTo(context.sourceCode, fn);
  const more = new Set(callers).add(fn);
  // A function without a reference may be called by another script.
  if (!references?.length) return context.isExpected === true;
  return references.every((reference) => isUseHandled(context, reference, more));
}

/** Whether the rejections of a function are handled wherever one reference to it leads. */
function isUseHandled(context: Search, reference: TSESTree.Node, callers: Callers): boolean {
  const use = bound(reference);
  const { parent } = use;
  if (parent?.type !== T.CallExpression) return isGivenToConsumer(use) || context.isExpected === true;
  if (parent.callee === use || isChainCall(parent) || calledMethod(parent)?.name === 'map')
    return isRejectionHandled(context, parent, callers);
  const callee = localCallee(context, parent);
  const parameter = callee && parametersOf(callee)[parent.arguments.findIndex((one) => one === use)];
  const reads = parameter && variableOf(context.sourceCode, parameter)?.references;
  if (!reads) return false;
  // A function of this file that awaits its callback: only this call of it rejects more often.
  const inside = new Set(callers).add(callee);
  return (
    (callers.has(callee) || reads.every(({ identifier }) => isUseHandled(context, identifier, inside))) &&
    isRejectionHandled(context, parent, callers)
  );
}
