/* Decides whether a retry helper can go without changing a run in which nothing fails. */
import { contains } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { exitsOf } from '../../support/syntax/exits.ts';
import { declaredFunction } from '../../support/syntax/function-references.ts';
import { isFunction, type FunctionNode } from '../../support/syntax/node-kinds.ts';
import { parametersOf } from '../../support/syntax/parameters.ts';
import { chainEnd, isChainCall, rejectionHandlerOf } from '../../support/syntax/promise-chain.ts';
import { calledMethod } from '../../support/syntax/static-name.ts';
import { isWritten } from '../../support/syntax/usage.ts';
import { globalPathOf, resolved, usesOf, variableOf } from '../../support/syntax/variables.ts';
import { nodesIn } from '../../support/syntax/walk.ts';
import type { FixContext, Source } from '../candidate.ts';
import { awaitingStatement } from '../editing/statements.ts';
import { parsedFiles } from '../calls.ts';
import { doesOnly, effectsOf } from '../effects.ts';

const isResultUsed = (call: TSESTree.CallExpression): boolean =>
  awaitingStatement(chainEnd(call))?.type !== T.ExpressionStatement;

/** Whether a helper is declared to return the type that its callback does: `<T>(work: () => Promise<T>)`. */
const keepsResultType = (source: Source, helper: FunctionNode, callback: TSESTree.Node): boolean =>
  helper.typeParameters?.params.some(({ name }) =>
    [callback, helper.returnType ?? callback].every((part) =>
      source.getTokens(part).some(({ value }) => value === name.name),
    ),
  ) ?? false;

/**
 * Whether a call that succeeds does the same without its retry helper, and has the same result.
 *
 * @param work - The argument that the helper retries.
 */
export function isRemovableHelper(
  context: FixContext,
  call: TSESTree.CallExpression,
  work: TSESTree.Node,
): boolean {
  const { sourceCode, analysis, parse } = context;
  // The helper's arguments are evaluated on every call, also without a fault, so they must have no effects.
  const evaluated = [call.callee, ...call.arguments.filter((argument) => !isFunction(argument))];
  if (!evaluated.every((part) => doesOnly(context, part, 'compute'))) return false;

  const [callee] = analysis.calleesAt(call);
  // A policy object, such as cockatiel's, may have a fallback that returns something else than the callback.
  if (callee?.kind !== 'function') return call.callee.type === T.Identifier || !isResultUsed(call);

  // The helper may be declared in another file.
  const source = callee.node ? sourceCode : callee.at && parsedFiles(analysis, parse)(callee.at.file);
  if (!source) return false;
  const functions = nodesIn(source, source.ast).filter(isFunction);
  const helper = functions.find(({ range }) => range[1] === callee.at?.end);
  const callback = helper && parametersOf(helper)[call.arguments.findIndex((argument) => argument === work)];
  if (!helper || !callback) return false;
  // Code that compiles with a result of type `any` may not compile with the real type.
  if (isResultUsed(call) && context.target.isTyped && !keepsResultType(source, helper, callback)) {
    return false;
  }
  return onlyRunsCallback(context, call, { source, helper, callback });
}

/** The declaration of a retry helper. `callback` is its parameter for the function that it retries. */
interface Declaration {
  readonly source: Source;
  readonly helper: FunctionNode;
  readonly callback: TSESTree.Node;
}

/** Whether the helper only computes and waits until something fails, and passes on a result that is used. */
function onlyRunsCallback(
  context: FixContext,
  call: TSESTree.CallExpression,
  declaration: Declaration,
): boolean {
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
  const doesMoreThanWait = (node: TSESTree.Node): boolean =>
    [...effectsOf(context, node, source)].some((effect) => effect !== 'compute' && effect !== 'sleep');
  // Work that the helper does even without a failure, such as taking a lock, would be lost on every call.
  if (steps.some((step) => !afterFailure(step) && doesMoreThanWait(step))) return false;

  const results = resultsOf(source, helper);
  return !isResultUsed(call) || (results.length > 0 && results.every(isOwnCall));
}

/** The expressions that a function resolves with. */
function resultsOf(source: Source, helper: FunctionNode): TSESTree.Node[] {
  const results: TSESTree.Node[] = [];
  const visited = new Set<TSESTree.Node>();
  const enter = ({ body }: FunctionNode): void => {
    if (body.type !== T.BlockStatement) visit(body);
    for (const exit of exitsOf([body])) {
      if (exit.type === T.ReturnStatement) visit(exit.argument ?? exit);
    }
  };
  const visit = (expression: TSESTree.Node): void => {
    const node = resolved(source, expression);
    if (visited.has(node)) return;
    visited.add(node);
    const { name, receiver = node } = calledMethod(node) ?? {};
    const args = node.type === T.CallExpression ? node.arguments : [];
    if (name === 'reject' && globalPathOf(source, receiver) === 'Promise') return;
    if (node.type === T.AwaitExpression) {
      visit(node.argument);
    } else if (node.type === T.ConditionalExpression) {
      [node.consequent, node.alternate].forEach(visit);
    } else if ((name === 'then' || name === 'catch') && args.every(isFunction)) {
      if (name === 'catch') visit(receiver);
      for (const callback of args) if (isFunction(callback)) enter(callback);
    } else {
      results.push(node);
    }
  };
  enter(helper);
  return results;
}
