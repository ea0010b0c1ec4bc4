/*
 * What a piece of code does besides the operations of a transaction. Fixes use this to decide whether the code may be skipped, removed or
 * run for other errors. Calls are classified by scope and by the analysis, and a call that neither resolves may do anything.
 */
import type { Analysis } from '../../analysis/result.js';
import { oncePer } from '../../cache/memoize.js';
import { contains, enclosingFunction } from '../../syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../syntax/estree.js';
import { isProcessExit } from '../../syntax/exits.js';
import { declaredFunction } from '../../syntax/function-references.js';
import { isEmptyBlock, isFunction, isLoop, type FunctionNode } from '../../syntax/node-kinds.js';
import { discardOf, isChainCall } from '../../syntax/promise-chain.js';
import { calledMethod, lastNameOf } from '../../syntax/static-name.js';
import { unwrapped, wrapped } from '../../syntax/unwrapped.js';
import { isAddedTo, isAwaited, isWritten } from '../../syntax/usage.js';
import { globalPathOf, initialiserOf, resolved, variableOf } from '../../syntax/variables.js';
import { childrenOf, nodesIn } from '../../syntax/walk.js';
import type { Operation } from '../../taxonomy/index.js';
import type { FixContext, Source } from '../candidate.js';
import { isKept, type Change } from '../editing/change.js';
import { namesIn } from '../editing/names.js';
import { isSameCode, siblingsAfter } from '../editing/statements.js';
import { isSleep } from './sleep.js';

export const NO_OPERATIONS: ReadonlySet<Operation> = new Set();
export const ENDS: ReadonlySet<Operation> = new Set(['abort', 'commit']);
export const CLOSE: ReadonlySet<Operation> = new Set(['close']);
export const CLEAN_UP: ReadonlySet<Operation> = new Set(['abort', 'close']);
const ABORT: ReadonlySet<Operation> = new Set(['abort']);

/** The operations of a call that goes straight to the client. An abort that no path reaches is known by its receiver. */
export function directOperationsAt(
  { analysis, sourceCode }: FixContext,
  call: TSESTree.Node,
): ReadonlySet<Operation> {
  const { name, receiver = call } = calledMethod(call) ?? {};
  const isIdleAbort =
    (name === 'abort' || name === 'abortTransaction') &&
    analysis.calleesAt(call).length === 0 &&
    analysis.sources.some(({ node }) =>
      isSameCode(sourceCode, [calledMethod(node)?.receiver ?? node], [receiver]),
    );
  return operationsByCall(analysis).get(call) ?? (isIdleAbort ? ABORT : NO_OPERATIONS);
}

/** The operations that some code performs, also through other functions. */
export const operationsIn = ({ analysis, sourceCode }: FixContext, code: TSESTree.Node): Operation[] =>
  nodesIn(sourceCode, code).flatMap((node) => [...analysis.operationsAt(node)]);

const operationsByCall = oncePer((analysis: Analysis) => {
  const byCall = new Map<TSESTree.Node, Set<Operation>>();
  for (const { node, operation } of analysis.sources)
    if (!analysis.calleesAt(node).some(({ kind }) => kind === 'function'))
      byCall.set(node, (byCall.get(node) ?? new Set<Operation>()).add(operation));
  return byCall;
});

/** Whether code has a direct call of one of some operations. */
export const performs = (context: FixContext, code: TSESTree.Node, ...operations: Operation[]): boolean =>
  context.analysis.sources.some(
    ({ node }) =>
      contains(code, node) && operations.some((one) => directOperationsAt(context, node).has(one)),
  );

/** The function of this file that a call runs. */
export function localCallee(
  { analysis, sourceCode }: FixContext,
  call: TSESTree.CallExpression,
): FunctionNode | undefined {
  const [callee, ...others] = analysis.calleesAt(call);
  const node = callee?.kind === 'function' && others.length === 0 ? callee.node : undefined;
  // An empty function is the default of a hook, which the analysis prefers to an unknown one.
  if (node && isFunction(node) && isEmptyBlock(node.body)) return undefined;
  return node && isFunction(node) ? node : declaredFunction(sourceCode, call.callee);
}

/** Built-ins that only compute. `JSON.parse` is not among them: it throws on bad input. */
const PURE_GLOBAL =
  /^(String|Number|Boolean|BigInt|Date|Set|Map|\w*Error|parse(Int|Float)|JSON\.stringify|Buffer\.(from|alloc|concat)|(Math|Date|Number|Array)\.\w+|Object\.(keys|values|entries|fromEntries)|Promise\.(all|allSettled|resolve|reject)|process\.(uptime|hrtime))$/;

/** Methods of strings, arrays, collections and Platformatic's errors that only compute. */
const PURE_METHOD =
  /^(to(ISO|UTC)?String|toFixed|to(Lower|Upper)Case|trim|pad(Start|End)|(starts|ends)With|join|map|flatMap|filter|slice|concat|includes|test|some|every|find|findBy|isActive|at|has|get|keys|values|entries)$/;

/** Methods of tracing and metrics libraries that end something, and so must run on every path. */
const LOGGER_CLEANUP = /^(end|finish|dec|decrement|flush|close)$/;

/** Whether a call only chains a promise, or makes one of a callback. */
export function isPromiseCall(source: Source, call: TSESTree.CallExpression): boolean {
  const executor = variableOf(source, call.callee)?.defs[0]?.node.parent;
  const settles = executor?.type === T.NewExpression && globalPathOf(source, executor.callee) === 'Promise';
  return settles || isChainCall(call) || ['bind', 'promisify'].includes(lastNameOf(call.callee) ?? '');
}

export function isLog({ analysis, sourceCode }: FixContext, code: TSESTree.Node): boolean {
  const call = unwrapped(code.type === T.ExpressionStatement ? code.expression : code);
  const callees = analysis.calleesAt(call);
  const method = calledMethod(call);
  if (method && globalPathOf(sourceCode, method.receiver) === 'console') return true;
  return (
    callees.length > 0 &&
    callees.every(({ kind }) => kind === 'logger') &&
    !LOGGER_CLEANUP.test(method?.name ?? '')
  );
}

/** Whether a call only computes a value, chains a promise or logs. Its receiver and arguments are not considered. */
function isHarmless(context: FixContext, call: TSESTree.CallExpression): boolean {
  const global = globalPathOf(context.sourceCode, call.callee) ?? '';
  if (PURE_GLOBAL.test(global) || isLog(context, call) || isPromiseCall(context.sourceCode, call))
    return true;
  if (global === 'Object.assign') return /^(Object|New)Expression$/.test(call.arguments[0]?.type ?? '');
  return PURE_METHOD.test(calledMethod(call)?.name ?? '') && !isAwaited(call) && !discardOf(wrapped(call));
}

/** Whether some node of a piece of code, or of the functions of this file that it calls, passes a test. */
export function reaches(
  context: FixContext,
  code: TSESTree.Node,
  test: (node: TSESTree.Node, root: TSESTree.Node) => boolean,
  visited = new Set<TSESTree.Node>(),
): boolean {
  if (visited.has(code)) return false;
  visited.add(code);
  const visit = (node: TSESTree.Node): boolean => {
    // The timer inside a sleep is no unknown call.
    if (isSleep(context.sourceCode, node)) return false;
    const callee = node.type === T.CallExpression ? localCallee(context, node) : undefined;
    return (
      (callee ? reaches(context, callee, test, visited) : test(node, code)) ||
      childrenOf(node, context.sourceCode.visitorKeys).some(visit)
    );
  };
  return visit(code);
}

/** Whether a node calls code that may do anything. A call of a parameter of `root` is accounted for where the argument is written. */
export function isUnknownCall(context: FixContext, node: TSESTree.Node, root: TSESTree.Node): boolean {
  if (node.type === T.TaggedTemplateExpression || node.type === T.ImportExpression) return true;
  if (node.type !== T.CallExpression) return false;
  const [definition] = variableOf(context.sourceCode, node.callee)?.defs ?? [];
  return (
    definition?.node !== root && directOperationsAt(context, node).size === 0 && !isHarmless(context, node)
  );
}

/** Whether a node is assigned to, and is not a variable declared inside `root`. */
function isOuterWrite({ sourceCode }: FixContext, node: TSESTree.Node, root: TSESTree.Node): boolean {
  if ((node.type !== T.Identifier && node.type !== T.MemberExpression) || !isWritten(node)) return false;
  const declaration = variableOf(sourceCode, node)?.identifiers[0];
  return !declaration || !contains(root, declaration);
}

/** Whether code calls unknown code or changes state that outlives its function. */
export const hasExternalEffects = (context: FixContext, code: TSESTree.Node): boolean =>
  reaches(
    context,
    code,
    (node, root) =>
      isUnknownCall(context, node, root) ||
      isOuterWrite(context, node, isFunction(root) ? root : (enclosingFunction(root) ?? root)),
  );

const beginsTransaction = (context: FixContext, code: TSESTree.Node): boolean =>
  reaches(context, code, (node) => context.analysis.operationsAt(node).has('begin'));

/**
 * Whether a new exception at a node would skip a statement with an effect, such as the release of a lock, or replace another exception in a
 * `finally`.
 *
 * @param isFinal - The exception ends the process, so Kafka's operations do not count.
 */
export function skipsCleanup(context: FixContext, node: TSESTree.Node, isFinal = false): boolean {
  for (let at = node; at.parent && !isFunction(at); at = at.parent) {
    const { parent } = at;
    if (parent.type === T.TryStatement && parent.finalizer === at) return true;
    if (parent.type === T.TryStatement && parent.block === at && parent.handler) return false;
    const matters = (next: TSESTree.Node): boolean =>
      hasExternalEffects(context, next) ||
      (!isFinal && (beginsTransaction(context, next) || performs(context, next, 'close')));
    if (siblingsAfter(at).some((next) => !isFunction(next) && matters(next))) return true;
  }
  return false;
}

/** Whether a new exception at a node would end a loop over other work than that of one transaction. */
export function endsLoop(context: FixContext, node: TSESTree.Node): boolean {
  for (let at = node; at.parent && !isFunction(at); at = at.parent) {
    const { parent } = at;
    if (parent.type === T.TryStatement && parent.block === at && parent.handler) return false;
    if (!isLoop(parent)) continue;
    if (beginsTransaction(context, parent) || hasExternalEffects(context, parent.body)) return true;
  }
  return false;
}

/** Whether code does nothing but compute, log, sleep, throw, exit and perform the allowed operations. */
export const isInert = (
  context: FixContext,
  code: TSESTree.Node,
  allowed: ReadonlySet<Operation> = ABORT,
): boolean =>
  !reaches(context, code, (node, root) => {
    if (isLoop(node) || node.type === T.YieldExpression) return true;
    if (node.type === T.NewExpression)
      return (
        node.parent.type !== T.ThrowStatement &&
        !PURE_GLOBAL.test(globalPathOf(context.sourceCode, node.callee) ?? '')
      );
    if (isProcessExit(node)) return false;
    return (
      [...directOperationsAt(context, node)].some((operation) => !allowed.has(operation)) ||
      isUnknownCall(context, node, context.sourceCode.ast) ||
      isOuterWrite(context, node, root)
    );
  });

export const endsProcess = (context: FixContext, code: TSESTree.Node): boolean =>
  reaches(context, code, isProcessExit);

/** The simple statements that a change deletes. */
export function droppedBy({ sourceCode }: FixContext, change: Change): TSESTree.Node[] {
  return nodesIn(sourceCode, sourceCode.ast).filter(
    (node) =>
      [T.ExpressionStatement, T.ReturnStatement, T.ThrowStatement].includes(node.type) &&
      !isKept(node, change) &&
      !sourceCode.getTokens(node).some((token) => isKept(token, change)),
  );
}

/** Whether a statement is the repeating call of a finding, or only waits, logs or updates a variable of its function. */
export function servesRetry(context: FixContext, statement: TSESTree.Node): boolean {
  const { finding, sourceCode } = context;
  const isLocalUpdate = (node: TSESTree.Node): boolean => {
    const variable = variableOf(sourceCode, node);
    const isList = initialiserOf(variable)?.type === T.ArrayExpression && isAddedTo(node);
    return (
      (isList || isWritten(node)) && variable?.scope.variableScope === sourceCode.getScope(node).variableScope
    );
  };
  return (
    contains(statement, finding.node) ||
    isInert(context, statement, NO_OPERATIONS) ||
    nodesIn(sourceCode, statement).some(isLocalUpdate)
  );
}

/** Whether a condition can go. A call in it is taken to be a predicate. */
export const isPure = (source: Source, test: TSESTree.Node): boolean =>
  !nodesIn(source, test).some(
    (node) => node.type === T.AwaitExpression || isWritten(node) || isAddedTo(node),
  );

/** How the failed operation of a finding delivers its error. */
export const styleOf = ({ analysis, finding }: FixContext): string | undefined =>
  analysis.sources.find(({ id }) => id === finding.error)?.style;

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
