/* What a handler does with its error, as far as a fix must preserve it. */
import {
  contains,
  enclosingCatch,
  enclosingFunction,
  enclosingTry,
  isInLoop,
} from '../../syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../syntax/estree.js';
import { alwaysLeaves, exitsOf, isProcessExit, type Exit } from '../../syntax/exits.js';
import type { FunctionNode } from '../../syntax/node-kinds.js';
import { lastNameOf } from '../../syntax/static-name.js';
import { isAwaited } from '../../syntax/usage.js';
import { variableOf } from '../../syntax/variables.js';
import { someNode } from '../../syntax/walk.js';
import type { FixContext, Source } from '../candidate.js';
import { isThrowOf } from '../editing/statements.js';
import { explainsSwallowing } from './comments.js';
import { hasOtherFailures, isInert, isUnknownCall, localCallee, reaches } from './effects.js';
import { isConsumerCallback } from './rejection.js';

type Handler = TSESTree.CatchClause | FunctionNode;

/** Whether a handler only aborts, logs and rethrows, so that an error takes the same path without it. */
export const isPlainHandler = (context: FixContext, handler: TSESTree.CatchClause): boolean =>
  onlyRethrows(handler) && isInert(context, handler.body);

/** Whether each exit of a handler throws its error, alone or together with that of the abort. */
export const onlyRethrows = ({
  param,
  body,
}: Pick<TSESTree.CatchClause, 'body'> & { readonly param: TSESTree.Node | null | undefined }): boolean =>
  param?.type === T.Identifier &&
  exitsOf(body.body).every((exit) => isThrowOf(exit, param.name) || throwsBoth(exit));

const throwsBoth = (exit: Exit): boolean =>
  exit.type === T.ThrowStatement &&
  exit.argument.type === T.NewExpression &&
  lastNameOf(exit.argument.callee) === 'AggregateError';

export const alwaysThrows = (block: TSESTree.BlockStatement): boolean =>
  alwaysLeaves(block) && exitsOf(block.body).every(({ type }) => type === T.ThrowStatement);

/** Whether the failure of a call leaves the handler, or the helper, that makes it. */
export function isUnguarded(call: TSESTree.Node): boolean {
  const [attempt, handler] = [enclosingTry(call), enclosingCatch(call)];
  const guard = attempt && (!handler || contains(handler, attempt)) ? attempt.handler : undefined;
  return isAwaited(call) && !guard;
}

export const isParameter = (source: Source, node: TSESTree.Node): boolean =>
  String(variableOf(source, node)?.defs[0]?.type) === 'Parameter';

/**
 * Whether a throw at the end of a handler would undo what the handler achieves. It has passed the failed work on, as a dead-letter send
 * or a response does, it skips an item that fails for another reason than Kafka, or a comment says that it is meant to carry on.
 *
 * @param attempt - The code whose errors the handler receives.
 */
export const recoversByItself = (context: FixContext, handler: Handler, attempt: TSESTree.Node): boolean =>
  passesWorkOn(context, handler) ||
  explainsSwallowing(context.sourceCode, handler) ||
  (isRepeated(context, handler) && hasOtherFailures(context, attempt));

/** Whether a handler gives data other than its error to unknown code or to a send, or calls a method of a parameter. */
function passesWorkOn(context: FixContext, handler: Handler): boolean {
  const { sourceCode } = context;
  const isWork = (node: TSESTree.Node): boolean => {
    const name = variableOf(sourceCode, node)?.defs[0]?.name;
    return name !== undefined && !contains(handler, name) && enclosingFunction(name) !== undefined;
  };
  return someNode(handler.body, sourceCode.visitorKeys, (call) => {
    if (call.type !== T.CallExpression) return false;
    const operations = context.analysis.operationsAt(call);
    if (operations.size > 0) return operations.has('send');
    const takesWork =
      call.arguments.some((argument) => someNode(argument, sourceCode.visitorKeys, isWork)) ||
      someNode(call.callee, sourceCode.visitorKeys, (node) => isWork(node) && isParameter(sourceCode, node));
    const callee = localCallee(context, call);
    const isUnknown = callee
      ? reaches(context, callee, (node, root) => isUnknownCall(context, node, root))
      : isUnknownCall(context, call, handler);
    return takesWork && isUnknown && !isProcessExit(call);
  });
}

/** Whether a handler runs for one item after another: in a loop, or for the records of a consumer. */
function isRepeated({ analysis, sourceCode }: FixContext, handler: Handler): boolean {
  const fn = enclosingFunction(handler);
  return (
    isInLoop(handler.parent) ||
    analysis.entryPoints.some(
      ({ node, calls }) => fn !== undefined && calls.has(fn) && isConsumerCallback(sourceCode, node),
    )
  );
}
