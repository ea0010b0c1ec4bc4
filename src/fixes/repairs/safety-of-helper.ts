/* Decides whether a retry helper does more than retry, which would be lost together with the helper. */
import { contains } from '../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.js';
import { exitsOf } from '../../support/syntax/exits.js';
import { declaredFunction } from '../../support/syntax/function-references.js';
import { hasType, isFunction, type FunctionNode } from '../../support/syntax/node-kinds.js';
import { parametersOf } from '../../support/syntax/parameters.js';
import { chainEnd, isChainCall, rejectionHandlerOf } from '../../support/syntax/promise-chain.js';
import { calledMethod } from '../../support/syntax/static-name.js';
import { unwrapped } from '../../support/syntax/unwrapped.js';
import { isWritten } from '../../support/syntax/usage.js';
import { globalPathOf, resolved, usesOf, variableOf } from '../../support/syntax/variables.js';
import { nodesIn } from '../../support/syntax/walk.js';
import { HELPER_DOES_MORE, OTHER_SHAPE, SAFE, type Applicability } from '../applicability.js';
import type { FixContext, Source } from '../candidate.js';
import { namesIn } from '../editing/names.js';
import { awaitingStatement } from '../editing/statements.js';
import { definitionOf, parsedFiles, type Code } from '../calls.js';
import { doesOnly, effectsOf, type Effect } from '../effects.js';

/** How many nested arrays and objects of an option are read. */
const MAX_DEPTH = 3;

const isResultUsed = (call: TSESTree.CallExpression): boolean =>
  awaitingStatement(chainEnd(call))?.type !== T.ExpressionStatement;

/** Whether a value is known to hold no function, as `3` and `{ delays: [100, 2 * BASE] }` are. */
function isData(context: FixContext, code: Code, depth = 0): boolean {
  const { source, node } = definitionOf(context, code);
  const isDataPart = (part: TSESTree.Node | null): boolean =>
    part !== null && depth < MAX_DEPTH && isData(context, { source, node: part }, depth + 1);
  if (node.type === T.ArrayExpression) return node.elements.every(isDataPart);
  return node.type === T.ObjectExpression
    ? node.properties.every((part) => isDataPart(part.type === T.Property ? part.value : part.argument))
    : hasType(node, [T.Literal, T.TemplateLiteral, T.BinaryExpression, T.UnaryExpression]);
}

/** Whether a helper is declared to return the type that its callback does: `<T>(work: () => Promise<T>)`. */
const keepsResultType = (source: Source, helper: FunctionNode, callback: TSESTree.Node): boolean =>
  helper.typeParameters?.params.some(({ name }) =>
    [callback, helper.returnType ?? callback].every((part) =>
      source.getTokens(part).some(({ value }) => value === name.name),
    ),
  ) ?? false;

/**
 * The tier for removing a retry helper. It is safe only if the helper does nothing but retry: it has no other
 * callback, no deadline, and no result or error of its own.
 *
 * @param work - The argument that the helper retries.
 */
export function safetyOfHelper(
  context: FixContext,
  call: TSESTree.CallExpression,
  work: TSESTree.Node,
): Applicability {
  const { sourceCode, analysis, parse } = context;
  const options = call.arguments
    .filter((argument) => argument !== work)
    .map((argument) => resolved(sourceCode, argument));
  const doesMore = (option: TSESTree.Node): boolean =>
    !isData(context, { source: sourceCode, node: option }) ||
    ['signal', 'timeout'].some((name) => namesIn(sourceCode, option).has(name));
  // The helper's arguments are evaluated on every call, also without a fault, so they must have no effects.
  const evaluated = [call.callee, ...call.arguments.filter((argument) => !isFunction(argument))];
  if (!evaluated.every((part) => doesOnly(context, part, 'compute'))) return OTHER_SHAPE;
  // A helper that does more than retry may return something else than its callback does.
  const ifHelperDoesMore = isResultUsed(call) ? OTHER_SHAPE : HELPER_DOES_MORE;
  // p-retry throws the error inside an `AbortError`. Without the helper, the caller would get the wrapper.
  const ofOptions =
    options.some(doesMore) || namesIn(sourceCode, work).has('AbortError') ? HELPER_DOES_MORE : SAFE;

  const [callee] = analysis.calleesAt(call);
  // A policy object, such as cockatiel's, may combine the retry with other policies.
  if (callee?.kind !== 'function') return call.callee.type === T.Identifier ? ofOptions : ifHelperDoesMore;

  // The helper may be declared in another file.
  const source = callee.node ? sourceCode : callee.at && parsedFiles(analysis, parse)(callee.at.file);
  if (!source) return OTHER_SHAPE;
  const functions = nodesIn(source, source.ast).filter(isFunction);
  const helper = functions.find(({ range }) => range[1] === callee.at?.end);
  const callback = helper && parametersOf(helper)[call.arguments.findIndex((argument) => argument === work)];
  if (!helper || !callback) return OTHER_SHAPE;
  // Code that compiles with a result of type `any` may not compile with the real type.
  if (isResultUsed(call) && context.target.isTyped && !keepsResultType(source, helper, callback)) {
    return OTHER_SHAPE;
  }
  const ofBody = safetyOfBody(context, call, { source, helper, callback });
  return ofBody === SAFE ? ofOptions : ofBody;
}

/** The declaration of a retry helper. `callback` is its parameter for the function that it retries. */
interface Declaration {
  readonly source: Source;
  readonly helper: FunctionNode;
  readonly callback: TSESTree.Node;
}

/** The tier that follows from the helper's code. It may compute, wait, and log after a failure. */
function safetyOfBody(
  context: FixContext,
  call: TSESTree.CallExpression,
  declaration: Declaration,
): Applicability {
  const { source, helper, callback } = declaration;
  const nodes = nodesIn(source, helper);
  const handlers = nodes.flatMap((node) =>
    node.type === T.CatchClause ? node : (rejectionHandlerOf(node) ?? []),
  );
  const isOwnCall = (node: TSESTree.Node): boolean =>
    node.type === T.CallExpression &&
    (usesOf(source, callback).includes(node.callee) || declaredFunction(source, node.callee) === helper);
  // The calls and outer assignments in the helper, except calls of its callback and of itself.
  const steps = nodes.flatMap((node) => {
    if (isWritten(node)) {
      const isLocal = contains(helper, variableOf(source, node)?.identifiers[0] ?? source.ast);
      return isLocal ? [] : (node.parent ?? []);
    }
    if (node.type !== T.CallExpression && node.type !== T.NewExpression) return [];
    return isOwnCall(node) || isChainCall(node) ? [] : node;
  });
  const afterFailure = (node: TSESTree.Node): boolean =>
    handlers.some((handler) => contains(handler, node)) || node.parent?.type === T.ThrowStatement;
  const doesMoreThanWait = (node: TSESTree.Node, ...allowed: Effect[]): boolean =>
    [...effectsOf(context, node, source)].some(
      (effect) => !['compute', 'sleep', ...allowed].includes(effect),
    );
  // Work that the helper does even without a failure, such as taking a lock, would be lost on every call.
  if (steps.some((step) => !afterFailure(step) && doesMoreThanWait(step))) return OTHER_SHAPE;

  const { results, errors } = outcomesOfHelper(source, helper);
  const keepsResult = results.every(isOwnCall) && (results.length > 0 || !isResultUsed(call));
  if (!keepsResult) return isResultUsed(call) ? OTHER_SHAPE : HELPER_DOES_MORE;
  // The caller must get the original error: the helper neither swallows it nor throws one of its own.
  const rethrows =
    (handlers.length === 0 || errors.length > 0) && errors.every((error) => isCaught(source, error));
  return rethrows && !steps.some((step) => doesMoreThanWait(step, 'log')) ? SAFE : HELPER_DOES_MORE;
}

/** The expressions that a function resolves with, and those that it throws or rejects with. */
function outcomesOfHelper(
  source: Source,
  helper: FunctionNode,
): Record<'results' | 'errors', TSESTree.Node[]> {
  const results: TSESTree.Node[] = [];
  const errors: TSESTree.Node[] = [];
  const visited = new Set<TSESTree.Node>();
  const enter = ({ body }: FunctionNode): void => {
    if (body.type !== T.BlockStatement) visit(body);
    for (const exit of exitsOf([body])) {
      if (exit.type === T.ThrowStatement) errors.push(exit.argument);
      if (exit.type === T.ReturnStatement) visit(exit.argument ?? exit);
    }
  };
  const visit = (expression: TSESTree.Node): void => {
    const node = resolved(source, expression);
    if (visited.has(node)) return;
    visited.add(node);
    const { name, receiver = node } = calledMethod(node) ?? {};
    const args = node.type === T.CallExpression ? node.arguments : [];
    if (node.type === T.AwaitExpression) {
      visit(node.argument);
    } else if (node.type === T.ConditionalExpression) {
      [node.consequent, node.alternate].forEach(visit);
    } else if (name === 'reject' && globalPathOf(source, receiver) === 'Promise') {
      errors.push(...args);
    } else if ((name === 'then' || name === 'catch') && args.every(isFunction)) {
      if (name === 'catch') visit(receiver);
      for (const callback of args) if (isFunction(callback)) enter(callback);
    } else {
      results.push(node);
    }
  };
  enter(helper);
  return { results, errors };
}

/** Whether an expression is a caught error, or a variable to which one is assigned. */
function isCaught(source: Source, expression: TSESTree.Node): boolean {
  const isErrorParameter = (value: TSESTree.Node | null | undefined): boolean => {
    const owner = value && variableOf(source, unwrapped(value))?.defs[0]?.node;
    return !!owner && (owner.type === T.CatchClause || rejectionHandlerOf(owner.parent) === owner);
  };
  const writes =
    variableOf(source, unwrapped(expression))?.references.map(({ writeExpr }) => writeExpr) ?? [];
  return [expression, ...writes].some(isErrorParameter);
}
