/* What a handler does with its error, as far as a fix must preserve it. */
import {
  contains,
  enclosingCatch,
  enclosingFunction,
  enclosingTry,
  isInLoop,
} from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { alwaysLeaves, exitsOf } from '../../support/syntax/exits.ts';
import type { Handler } from '../../support/syntax/node-kinds.ts';
import { parametersOf } from '../../support/syntax/parameters.ts';
import { calledMethod, lastNameOf } from '../../support/syntax/static-name.ts';
import { isMutated, isAwaited } from '../../support/syntax/usage.ts';
import { isParameter, resolved, variableOf } from '../../support/syntax/variables.ts';
import { someNode } from '../../support/syntax/walk.ts';
import { DELIBERATE, SAFE, STOPS, type Applicability } from '../applicability.ts';
import { directOperationsAt, reaches } from '../calls.ts';
import type { FixContext } from '../candidate.ts';
import { namesIn } from '../editing/names.ts';
import { mayDo } from '../effects.ts';
import { hasOtherFailures } from './failures.ts';
import { explainsSwallowing } from './prose.ts';

/**
 * The code whose errors a handler receives: the `try` block, the promise before `.catch`, or the callee that
 * takes an error-first callback.
 */
export function attemptOf({ parent }: Handler): TSESTree.Node {
  if (parent.type === T.TryStatement) return parent.block;
  return parent.type === T.CallExpression ? parent.callee : parent;
}

export const errorOf = (handler: Handler): TSESTree.Node | null | undefined =>
  handler.type === T.CatchClause ? handler.param : parametersOf(handler)[0];

/** The name of a handler's error. Without one, as in `catch {`, it is `''`, which matches no identifier. */
export function caughtNameOf(handler: Handler): string {
  const error = errorOf(handler);
  return error ? (lastNameOf(error) ?? '') : '';
}

export const alwaysThrows = (block: TSESTree.BlockStatement): boolean =>
  alwaysLeaves(block) && exitsOf(block.body).every(({ type }) => type === T.ThrowStatement);

/** Whether a call is awaited in a handler or a helper, with no `try` of its own to catch its failure. */
export function isUnguarded(call: TSESTree.Node): boolean {
  const attempt = enclosingTry(call);
  const handler = enclosingCatch(call);
  // A `try` around the whole handler is not the call's own.
  const guard = attempt && (!handler || contains(handler, attempt)) ? attempt.handler : undefined;
  return isAwaited(call) && !guard;
}

/** Refuses to let errors out of a handler that ignores them on purpose, or skips bad items in a loop. */
export function safetyOfPropagating(context: FixContext, handler: Handler): Applicability {
  if (explainsSwallowing(context.sourceCode, handler)) return DELIBERATE;
  return isInLoop(handler.parent) && hasOtherFailures(context, attemptOf(handler)) ? STOPS : SAFE;
}

/**
 * Whether a handler gives data other than its error to unknown code, a collection or a send, or calls a
 * method of a parameter other than the producer or its transaction.
 *
 * @param code - The part of the handler to search.
 */
export function passesWorkOn(
  context: FixContext,
  handler: Handler,
  code: TSESTree.Node = handler.body,
): boolean {
  const { sourceCode } = context;
  /** Whether a node is a parameter or a local variable that is declared outside the handler. */
  const isOuterVariable = (node: TSESTree.Node): boolean => {
    const name = variableOf(sourceCode, node)?.defs[0]?.name;
    return name !== undefined && !contains(handler, name) && enclosingFunction(name) !== undefined;
  };
  const isClient = (node: TSESTree.Node): boolean =>
    context.analysis.sources.some(
      ({ node: call }) =>
        directOperationsAt(context, call).size > 0 &&
        variableOf(sourceCode, calledMethod(call)?.receiver ?? call) === variableOf(sourceCode, node),
    );

  return someNode(code, sourceCode.visitorKeys, (call) => {
    if (call.type !== T.CallExpression) return false;
    const operations = context.analysis.operationsAt(call);
    if (operations.size > 0) return operations.has('send');

    // The analysis has not resolved the calls in a branch that no error takes. There a method of the producer
    // or the transaction passes work on only if it is named like a send, unlike `producer.disconnect()`.
    const isSend = /^(?:send|produce)/.test(calledMethod(call)?.name ?? '');
    const isCallersObject = (node: TSESTree.Node): boolean =>
      isOuterVariable(node) && isParameter(sourceCode, node) && (isSend || !isClient(node));
    // `deadLetters.push(record)`, or `response.end()` on a parameter
    const takesWork =
      call.arguments.some((argument) => someNode(argument, sourceCode.visitorKeys, isOuterVariable)) ||
      someNode(call.callee, sourceCode.visitorKeys, isCallersObject);
    return takesWork && (mayDo(context, call, 'unknown') || reaches(context, call, isMutated));
  });
}

/** Whether a condition tests only the error, and not, for example, the number of attempts. */
export function testsOnlyError({ sourceCode }: FixContext, test: TSESTree.Node, name: string): boolean {
  const readsError = (part: TSESTree.Node): boolean => {
    const node = resolved(sourceCode, part);
    return node.type === T.LogicalExpression
      ? readsError(node.left) && readsError(node.right)
      : namesIn(sourceCode, node).has(name);
  };
  return readsError(test);
}

/** How the failed operation of a finding delivers its error. */
export const errorStyleOf = ({ analysis, finding }: FixContext): string | undefined =>
  analysis.sources.find(({ id }) => id === finding.error)?.style;
