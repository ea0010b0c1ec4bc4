/* Resolves a call to what it runs: an operation of the client, or a function of the project. */
import type { Analysis } from '../analysis/result.ts';
import { isAbortName } from '../clients/java-methods.ts';
import { onceByKey, oncePer } from '../support/memoize.ts';
import { readSource } from '../analysis/project/file-system.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../support/syntax/estree.ts';
import { declaredFunction } from '../support/syntax/function-references.ts';
import { importedFrom } from '../support/syntax/imported-from.ts';
import { isEmptyBlock, isFunction, type FunctionNode } from '../support/syntax/node-kinds.ts';
import { isChainCall } from '../support/syntax/promise-chain.ts';
import { calledMethod, lastNameOf } from '../support/syntax/static-name.ts';
import { isCalled } from '../support/syntax/usage.ts';
import {
  globalPathOf,
  isDeclaredAsExport,
  resolved,
  variableOf,
  type ScopeVariable,
} from '../support/syntax/variables.ts';
import { childrenOf, nodesIn } from '../support/syntax/walk.ts';
import type { Operation } from '../taxonomy/index.ts';
import type { FixContext, Source } from './candidate.ts';
import { isSameCode } from './editing/statements.ts';

/** A node of any file of the project. */
export interface Code {
  readonly source: Source;
  readonly node: TSESTree.Node;
}

const NONE: ReadonlySet<Operation> = new Set();
const ABORT: ReadonlySet<Operation> = new Set(['abort']);

/**
 * The operations of a call that goes straight to the client. The analysis does not know an abort that no path
 * reaches, so that counts if it has the same receiver as an operation that was reached.
 */
export function directOperationsAt(
  { analysis, sourceCode }: FixContext,
  call: TSESTree.Node,
): ReadonlySet<Operation> {
  const { name, receiver = call } = calledMethod(call) ?? {};
  const isUnreachedAbort =
    isAbortName(name) &&
    analysis.calleesAt(call).length === 0 &&
    analysis.sources.some(({ node }) =>
      isSameCode(sourceCode, [calledMethod(node)?.receiver ?? node], [receiver]),
    );
  return operationsByCall(analysis).get(call) ?? (isUnreachedAbort ? ABORT : NONE);
}

const operationsByCall = oncePer((analysis: Analysis) => {
  const byCall = new Map<TSESTree.Node, Set<Operation>>();
  for (const { node, operation } of analysis.sources) {
    if (!analysis.calleesAt(node).some(({ kind }) => kind === 'function')) {
      byCall.getOrInsert(node, new Set()).add(operation);
    }
  }
  return byCall;
});

/** The operations that some code performs, also through other functions. */
export const operationsIn = ({ analysis, sourceCode }: FixContext, code: TSESTree.Node): Operation[] =>
  nodesIn(sourceCode, code).flatMap((node) => [...analysis.operationsAt(node)]);

/** Whether code has a direct call of one of some operations. */
export const performs = (context: FixContext, code: TSESTree.Node, ...operations: Operation[]): boolean =>
  nodesIn(context.sourceCode, code).some((node) =>
    operations.some((operation) => operationsByCall(context.analysis).get(node)?.has(operation)),
  );

/** Whether a call only chains a promise, settles one, or makes one of a callback. */
export function isPromiseCall(source: Source, call: TSESTree.CallExpression): boolean {
  // `resolve` and `reject` are parameters of the function in `new Promise(…)`.
  const executor = variableOf(source, call.callee)?.defs[0]?.node.parent;
  const settles = executor?.type === T.NewExpression && globalPathOf(source, executor.callee) === 'Promise';
  return settles || isChainCall(call) || ['bind', 'promisify'].includes(lastNameOf(call.callee) ?? '');
}

/** The function of this file that a call runs. */
export function localCallee(
  { analysis, sourceCode }: FixContext,
  call: TSESTree.CallExpression,
): FunctionNode | undefined {
  const [callee, ...others] = analysis.calleesAt(call);
  const node = callee?.kind === 'function' && others.length === 0 ? callee.node : undefined;
  // In `function publish(onError = () => {})`, the analysis resolves `onError` to the empty default. A caller
  // may pass any function.
  if (node && isFunction(node) && isEmptyBlock(node.body)) return undefined;
  return node && isFunction(node) ? node : declaredFunction(sourceCode, call.callee);
}

/** Parses the other files of the project, each once. */
export const parsedFiles = oncePer((_analysis: Analysis, parse: FixContext['parse']) =>
  onceByKey((file: string): Source | undefined => {
    const text = readSource(file);
    return text ? parse(text) : undefined;
  }),
);

/** The `name` that a variable imports, by `import { name as variable }` or `const { name: variable } = …`. */
function importedNameOf(source: Source, variable: TSESTree.Node): TSESTree.Node | undefined {
  const binding = variableOf(source, variable)?.identifiers[0]?.parent;
  if (binding?.type === T.ImportSpecifier) return binding.imported;
  const isDestructured = binding?.type === T.Property && binding.parent.parent.type === T.VariableDeclarator;
  return isDestructured ? binding.key : undefined;
}

/** The declaration of a top-level variable that a file exports. */
function exportNamed(source: Source, name: string): TSESTree.Node | undefined {
  const topLevel = (source.scopeManager?.scopes ?? []).filter(({ block }) => block.type === T.Program);
  const isExported = (variable: ScopeVariable): boolean =>
    isDeclaredAsExport(variable) || variable.references.some(({ identifier }) => isExport(identifier));
  return topLevel.flatMap(({ set }) => set.get(name) ?? []).find(isExported)?.identifiers[0];
}

/** The value of a constant. A name that the linted file imports is looked up in the file that exports it. */
export function definitionOf({ analysis, sourceCode, parse }: FixContext, { source, node }: Code): Code {
  const local = { source, node: resolved(source, node) };
  const name = importedNameOf(source, local.node);
  if (!name || source !== sourceCode) return local; // only the linted file's imports are followed

  const specifier = importedFrom(source, local.node);
  const file = specifier && analysis.fileOf(specifier);
  const other = file ? parsedFiles(analysis, parse)(file) : undefined;
  const declared = other && exportNamed(other, lastNameOf(name) ?? '');
  return other && declared ? { source: other, node: resolved(other, declared) } : local;
}

/** `export { name }` or `module.exports = { name }`. */
const isExport = ({ parent }: TSESTree.Node): boolean =>
  parent?.type === T.ExportSpecifier ||
  (parent?.type === T.Property && parent.shorthand && parent.parent.parent.type === T.AssignmentExpression);

/** The function of the project that a callee or an argument stands for. */
export function functionOf(context: FixContext, code: Code): Code | undefined {
  const { parent } = code.node;
  const isLocalCall =
    code.source === context.sourceCode && parent?.type === T.CallExpression && isCalled(code.node);
  const local = isLocalCall ? localCallee(context, parent) : undefined;
  if (local) return { source: code.source, node: local };
  const { source, node } = definitionOf(context, code);
  const fn = declaredFunction(source, node);
  return fn && { source, node: fn };
}

/**
 * Whether some node of a piece of code, or of the functions of this file that it calls, passes a test.
 * The test's `tree` is the code or the called function in which the node was found.
 */
export function reaches(
  context: FixContext,
  code: TSESTree.Node,
  test: (node: TSESTree.Node, tree: TSESTree.Node) => boolean,
  visited = new Set<TSESTree.Node>(),
): boolean {
  if (visited.has(code)) return false;
  visited.add(code);
  const visit = (node: TSESTree.Node): boolean => {
    const callee = node.type === T.CallExpression ? localCallee(context, node) : undefined;
    return (
      (callee ? reaches(context, callee, test, visited) : test(node, code)) ||
      childrenOf(node, context.sourceCode.visitorKeys).some(visit)
    );
  };
  return visit(code);
}
