/*
 * Follows a new exception through the file. It needs no review if every path ends in a handler, in a consumer callback whose contract is to
 * throw, or in a function that already rejects for such errors. Otherwise a caller may not await it, and an unhandled rejection ends the process.
 */
import { AST_NODE_TYPES as T, type TSESTree } from '../../syntax/estree.js';
import type { Finding } from '../../analysis/result.js';
import { enclosingFunction, enclosingTry } from '../../syntax/enclosing.js';
import { exitsOf } from '../../syntax/exits.js';
import { declaredFunction, referencesTo } from '../../syntax/function-references.js';
import { isFunction, type FunctionNode } from '../../syntax/node-kinds.js';
import { parametersOf } from '../../syntax/parameters.js';
import { discardOf, isChainCall, nextInChain, rejectionHandlerOf } from '../../syntax/promise-chain.js';
import { calledMethod, staticName } from '../../syntax/static-name.js';
import { wrapped } from '../../syntax/unwrapped.js';
import { globalPathOf, variableOf } from '../../syntax/variables.js';
import { categoryOf } from '../../taxonomy/index.js';
import {
  ENDS_SCRIPT,
  NEEDS_REVIEW,
  SAFE,
  safeIf,
  SKIPS_WORK,
  UNHANDLED,
  UNKNOWN_CALLERS,
  weakest,
  type Applicability,
} from '../applicability.js';
import type { FixContext, Source } from '../candidate.js';
import { endsLoop, localCallee, reaches, skipsCleanup } from './effects.js';

interface Search extends FixContext {
  /** The exception has passed a handler that rethrows, so the callers in other files expect some errors. */
  readonly isExpected?: boolean;
  /** It is safe only if a caller in this file handles it. */
  readonly needsHandler: boolean;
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

/**
 * How a change may be applied that lets an error propagate from a place where the program used to carry on.
 *
 * @param place - The statement that will throw, or the promise that will reject.
 */
export const propagationFrom = (
  context: FixContext,
  place: TSESTree.Node,
  needsHandler = false,
): Applicability =>
  leaving(
    context,
    place,
    (place.type === T.CallExpression ? rejectionOf : throwAt)({ ...context, needsHandler }, place, new Set()),
  );

/** Adds the statements that an exception skips after a node. A script that ends need not run its other transactions, nor close its producer. */
const leaving = (context: FixContext, node: TSESTree.Node, further: Applicability): Applicability =>
  skipsCleanup(context, node, endsScript(further)) || endsLoop(context, node) ? SKIPS_WORK : further;

export const endsScript = ({ reasons }: Applicability): boolean =>
  reasons.join() === ENDS_SCRIPT.reasons.join();

function throwAt(context: Search, node: TSESTree.Node, callers: Callers): Applicability {
  const attempt = enclosingTry(node);
  if (!attempt) {
    const fn = enclosingFunction(node);
    return fn ? (fn.async ? rejectionBy(context, fn, callers) : UNHANDLED) : ENDS_SCRIPT;
  }
  const { handler } = attempt;
  if (handler && !mayRethrow(context, handler))
    return exitsOf(handler.body.body).length > 0 ? leaving(context, attempt, SAFE) : SAFE;
  return leaving(context, attempt, throwAt(handler ? pastHandler(context) : context, attempt, callers));
}

const pastHandler = (search: Search): Search => ({ ...search, isExpected: true });

function rejectionOf(context: Search, promise: TSESTree.Node, callers: Callers): Applicability {
  const next = nextInChain(promise);
  if (next) {
    const handler = rejectionHandlerOf(next);
    if (handler && !mayRethrow(context, handler)) return SAFE;
    return rejectionOf(handler ? pastHandler(context) : context, next, callers);
  }
  const node = wrapped(promise);
  const { parent } = node;
  const fn = enclosingFunction(node);
  switch (parent?.type) {
    case T.AwaitExpression:
      return leaving(context, parent, throwAt(context, parent, callers));
    case T.ReturnStatement:
    case T.ArrowFunctionExpression:
      return fn ? rejectionBy(context, fn, callers) : UNHANDLED;
    case T.ArrayExpression:
      return rejectionOf(context, parent, callers);
    case T.CallExpression:
      return globalPathOf(context.sourceCode, parent.callee) === 'Promise.all'
        ? rejectionOf(context, parent, callers)
        : UNHANDLED;
    default:
      // `main();`, in a file that does nothing else.
      return !fn && discardOf(node) && context.analysis.entryPoints.length === 1 ? ENDS_SCRIPT : UNHANDLED;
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

/** Unknown callers expect a rejection if they already get the application-recoverable errors of the same operations. */
function rejectionToUnknown(
  { analysis, finding, isExpected, needsHandler }: Search,
  fn: FunctionNode,
): Applicability {
  const outcomes = analysis.entryPoints.flatMap((entry) => (entry.node === fn ? entry.outcomes : []));
  const isRejected = ({ operation }: Finding): boolean =>
    outcomes.some(
      (one) =>
        one.operation === operation &&
        one.isThrown &&
        [...one.rows].some((row) => categoryOf(row, operation) === 'application-recoverable'),
    );
  const alike = analysis.allFindings.filter(
    ({ kind, node }) => kind === finding.kind && node === finding.node,
  );
  return alike.every(isRejected) ? safeIf(!needsHandler) : isExpected ? NEEDS_REVIEW : UNKNOWN_CALLERS;
}

function rejectionBy(context: Search, fn: FunctionNode, callers: Callers): Applicability {
  if (callers.has(fn)) return SAFE;
  const references = fn.generator ? undefined : referencesTo(context.sourceCode, fn);
  const more = new Set(callers).add(fn);
  // A function without a reference may be called by another script.
  if (!references?.length) return rejectionToUnknown(context, fn);
  return weakest(...references.map((reference) => rejectionAt(context, fn, reference, more)));
}

/** What becomes of the rejections of a function wherever one reference to it leads. */
function rejectionAt(
  context: Search,
  fn: FunctionNode,
  reference: TSESTree.Node,
  callers: Callers,
): Applicability {
  const use = bound(reference);
  const { parent } = use;
  if (parent?.type !== T.CallExpression)
    return isGivenToConsumer(use) ? SAFE : rejectionToUnknown(context, fn);
  if (parent.callee === use || isChainCall(parent) || calledMethod(parent)?.name === 'map')
    return rejectionOf(context, parent, callers);
  const callee = localCallee(context, parent);
  const parameter = callee && parametersOf(callee)[parent.arguments.findIndex((one) => one === use)];
  const reads = parameter && variableOf(context.sourceCode, parameter)?.references;
  if (!reads) return UNHANDLED;
  // A function of this file that awaits its callback: only this call of it rejects more often.
  const inside = new Set(callers).add(callee);
  const uses = callers.has(callee)
    ? []
    : reads.map(({ identifier }) => rejectionAt(context, fn, identifier, inside));
  return weakest(...uses, rejectionOf(context, parent, callers));
}
