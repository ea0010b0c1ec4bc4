/*
 * Follows a new exception through the file, and refuses the fix if it would skip clean-up, go unhandled, or
 * make the application's own errors fatal.
 */
import { enclosingFunction, enclosingTry } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { exitsOf } from '../../support/syntax/exits.ts';
import { declaredFunction, referencesTo } from '../../support/syntax/function-references.ts';
import { isHandler, isLoop, type FunctionNode } from '../../support/syntax/node-kinds.ts';
import {
  discardOf,
  isChainCall,
  nextInChain,
  rejectionHandlerOf,
} from '../../support/syntax/promise-chain.ts';
import { wrapped } from '../../support/syntax/unwrapped.ts';
import { globalPathOf, isRejection, variableOf } from '../../support/syntax/variables.ts';
import { SAFE, SKIPS_WORK, STOPS, UNHANDLED, weakest, type Applicability } from '../applicability.ts';
import type { FixContext } from '../candidate.ts';
import { withBind, isGivenToConsumer } from './consumers.ts';
import { localCallee, reaches } from '../calls.ts';
import { mayDo } from '../effects.ts';
import { endsLoop, skipsCleanup } from './skipped-work.ts';
import { hasOtherFailures } from './failures.ts';
import { attemptOf } from './handlers.ts';

interface Search extends FixContext {
  /** The code can also throw errors that do not come from the client, and those propagate too. */
  readonly hasOtherErrors: boolean;
}

/** No objection, like `SAFE`. The exception leaves the top level, and so ends the process. */
const ENDS_SCRIPT: Applicability = { ...SAFE };

/** The functions whose callers are being checked. A recursive call adds no new caller. */
type Callers = ReadonlySet<FunctionNode>;

/** The code whose errors will propagate from a place: a `try` block, or the promise before a `.catch`. */
function attemptAt({ finding }: FixContext, place: TSESTree.Node): TSESTree.Node {
  const { node, handler = node } = finding;
  if (isLoop(place) && isHandler(handler)) return attemptOf(handler);
  if (place.type === T.TryStatement) return place.block;
  return place.type === T.CallExpression ? place.callee : place;
}

/**
 * Judges a fix that lets an error propagate where the program used to continue.
 *
 * @param place - The statement that will throw, or the promise that will reject.
 */
export function propagationFrom(context: FixContext, place: TSESTree.Node): Applicability {
  const hasOtherErrors = hasOtherFailures(context, attemptAt(context, place));
  // One malformed record would stop the consumer.
  if (hasOtherErrors && context.finding.isInConsumer) return STOPS;

  const follow = place.type === T.CallExpression ? followPromise : followThrow;
  const further = follow({ ...context, hasOtherErrors }, place, new Set());
  return unlessWorkIsSkipped(context, place, further);
}

/**
 * Refuses the fix if the exception would skip clean-up or the rest of a loop. If it ends a script, the
 * script's later Kafka calls do not count.
 */
function unlessWorkIsSkipped(
  context: FixContext,
  node: TSESTree.Node,
  further: Applicability,
): Applicability {
  return skipsCleanup(context, node, further === ENDS_SCRIPT) || endsLoop(context, node)
    ? SKIPS_WORK
    : further;
}

/**
 * Whether a handler would now end the process for the application's own errors too. Only the top-level
 * handler of a script may do that.
 */
function exitsForOtherErrors(context: Search, handler: TSESTree.Node | null | undefined): boolean {
  if (!handler || !context.hasOtherErrors || !enclosingFunction(handler)) return false;
  const code = isHandler(handler) ? handler : declaredFunction(context.sourceCode, handler);
  return code !== undefined && mayDo(context, code, 'exit');
}

/** Follows an exception that is thrown at a node. */
function followThrow(context: Search, node: TSESTree.Node, callers: Callers): Applicability {
  const attempt = enclosingTry(node);
  if (!attempt) {
    const fn = enclosingFunction(node);
    if (!fn) return ENDS_SCRIPT;
    return fn.async ? followToCallers(context, fn, callers) : UNHANDLED; // a sync throw is not followed
  }

  const { handler } = attempt;
  if (exitsForOtherErrors(context, handler)) return STOPS;
  if (handler && !mayRethrow(context, handler)) {
    // The error ends here, but a handler that leaves, as with `return`, skips the code after the `try`.
    return exitsOf(handler.body.body).length > 0 ? unlessWorkIsSkipped(context, attempt, SAFE) : SAFE;
  }
  return unlessWorkIsSkipped(context, attempt, followThrow(context, attempt, callers));
}

/** Follows the rejection of a promise, along its chain and then to the code that awaits or returns it. */
function followPromise(context: Search, promise: TSESTree.Node, callers: Callers): Applicability {
  const next = nextInChain(promise);
  if (next) {
    const handler = rejectionHandlerOf(next);
    if (exitsForOtherErrors(context, handler)) return STOPS;
    return handler && !mayRethrow(context, handler) ? SAFE : followPromise(context, next, callers);
  }

  const node = wrapped(promise);
  const { parent } = node;
  const fn = enclosingFunction(node);
  switch (parent?.type) {
    case T.AwaitExpression:
      return unlessWorkIsSkipped(context, parent, followThrow(context, parent, callers));
    case T.ReturnStatement:
    case T.ArrowFunctionExpression:
      return fn ? followToCallers(context, fn, callers) : UNHANDLED;
    default:
      // `main();`, in a file that does nothing else.
      return !fn && discardOf(node) && context.analysis.entryPoints.length === 1 ? ENDS_SCRIPT : UNHANDLED;
  }
}

/**
 * Whether a catch clause or rejection handler may pass an error on, now or from a variable in which it stores
 * the error.
 */
function mayRethrow(context: Search, handler: TSESTree.Node): boolean {
  const { sourceCode } = context;
  const code = handler.type === T.CatchClause ? handler : declaredFunction(sourceCode, handler);
  if (!code) return globalPathOf(sourceCode, handler)?.startsWith('console.') !== true; // unknown code
  return reaches(context, code, (node) => {
    if (node.type === T.AssignmentExpression) {
      return variableOf(sourceCode, node.right)?.defs[0]?.node === code;
    }
    return node.type === T.ThrowStatement || isRejection(sourceCode, node);
  });
}

/** Follows the rejection of a function to each of its callers. */
function followToCallers(context: Search, fn: FunctionNode, callers: Callers): Applicability {
  if (callers.has(fn)) return SAFE;
  const references = fn.generator ? undefined : referencesTo(context.sourceCode, fn);
  const more = new Set(callers).add(fn);
  const ofCallers = references?.map((reference) => followReference(context, reference, more)) ?? [];
  const alwaysEndsScript = ofCallers.length > 0 && ofCallers.every((found) => found === ENDS_SCRIPT);
  return alwaysEndsScript ? ENDS_SCRIPT : weakest(...ofCallers);
}

/** Follows one reference to a function that now rejects: a call of it, or its use as a callback. */
function followReference(context: Search, reference: TSESTree.Node, callers: Callers): Applicability {
  const use = withBind(reference);
  const { parent } = use;
  if (parent?.type !== T.CallExpression) {
    return isGivenToConsumer(use) && context.hasOtherErrors ? STOPS : SAFE;
  }
  if (parent.callee === use || isChainCall(parent)) return followPromise(context, parent, callers);
  // `withLock(task)`: if the analysis has seen the wrapper run the task, assume that it rejects when the task
  // does.
  const isWrapper =
    context.analysis.operationsAt(parent).size > 0 &&
    !discardOf(parent) &&
    !globalPathOf(context.sourceCode, parent.callee);
  // A global such as `setTimeout` is no wrapper. A wrapper in this file is not followed, so it counts as a
  // caller that may not handle the rejection.
  return isWrapper && !localCallee(context, parent) ? followPromise(context, parent, callers) : UNHANDLED;
}
