/* Restores `async`, `await` and `for await`. */
import { AST_NODE_TYPES as T, type TSESTree } from '../../../../support/syntax/estree.ts';
import {
  argumentsOf,
  declaredBy,
  expressionOf,
  identifier,
  identifierOf,
  nodeAt,
  returnedBy,
  rewrite,
  variable,
  type AstNode,
  type NodeRewrite,
} from './nodes.ts';

/**
 * Turns a generator function into the `async` function that it was compiled from. Undefined for any other
 * node.
 */
export function asAsyncFunction(node: AstNode | undefined): TSESTree.FunctionExpression | undefined {
  if (node?.type !== T.FunctionExpression || !node.generator) {
    return undefined;
  }
  rewrite(
    node.body,
    (inner) =>
      inner.type === T.YieldExpression
        ? nodeAt(inner, T.AwaitExpression, { argument: inner.argument })
        : undefined,
    (inner) => !('generator' in inner), // only functions have this field, and a nested one keeps its `yield`
  );
  return Object.assign(node, { async: true, generator: false });
}

/**
 * `function (a) { return inner.apply(this, arguments); }` passes on `[a, ...rest]` instead, since the engine
 * does not know `arguments`.
 */
export const restoreArguments: NodeRewrite = (node) => {
  if (node.type !== T.FunctionExpression && node.type !== T.FunctionDeclaration) {
    return undefined;
  }
  const call = returnedBy(node);
  const isForwarding = identifierOf(argumentsOf(call, 'apply')[1]) === 'arguments';
  if (call?.type !== T.CallExpression || !isForwarding || !node.params.every(identifierOf)) {
    return undefined;
  }
  const argument = identifier(call, 'arguments');
  const elements = [...node.params, nodeAt(call, T.SpreadElement, { argument })];
  call.arguments[1] = nodeAt(call, T.ArrayExpression, { elements });
  node.params.push(nodeAt(call, T.RestElement, { argument }));
  return node;
};

/**
 * Babel's `function _f() { _f = async function () {}; return _f.apply(…); }` need not replace itself, so `_f`
 * becomes a local variable.
 */
export const restoreSelfReplacement: NodeRewrite = (node) => {
  const [first] = node.type === T.FunctionDeclaration ? node.body.body : [];
  const replacement = expressionOf(first);
  if (node.type !== T.FunctionDeclaration || replacement?.type !== T.AssignmentExpression) {
    return undefined;
  }
  const name = identifierOf(node.id);
  if (name?.startsWith('_') && identifierOf(replacement.left) === name && 'async' in replacement.right) {
    Object.assign(node.body.body, [variable(replacement, name, replacement.right)]);
  }
  return undefined;
};

/**
 * `f() { return __awaiter(this, void 0, void 0, function* () { yield x; }); }` becomes
 * `async f() { await x; }`.
 */
export const restoreAsync: NodeRewrite = (node) => {
  if (!('generator' in node)) return undefined;
  const inner = asAsyncFunction(argumentsOf(returnedBy(node), '__awaiter', '__async').at(-1));
  if (!inner) return undefined;
  const { body, params } = inner;
  // A generator cannot use `super`, so tsc declares `_super` before it.
  const before = node.body?.type === T.BlockStatement ? node.body.body.slice(0, -1) : [];
  const kept = before.filter((statement) => declaredBy(statement).name !== '_super');
  if (kept.length < before.length) {
    rewrite(body, (child) => (identifierOf(child) === '_super' ? nodeAt(child, T.Super, {}) : undefined));
  }
  body.body.unshift(...kept);
  return Object.assign(node, { async: true, body, params: params.length > 0 ? params : node.params });
};

/**
 * `try { for (it = __asyncValues(list); …) { const item = …; … } } …` becomes
 * `for await (const item of list) { … }`.
 */
export const restoreForAwait: NodeRewrite = (node) => {
  const loop = node.type === T.TryStatement ? node.block.body[0] : undefined;
  if (loop?.type !== T.ForStatement || !loop.init || loop.body.type !== T.BlockStatement) return undefined;
  const lists: AstNode[] = [];
  rewrite(loop.init, (child) => void lists.push(...argumentsOf(child, '__asyncValues', '__forAwait')));
  const statements = loop.body.body;
  const left = statements.slice(0, 3).find((statement) => statement.type === T.VariableDeclaration);
  if (!lists[0] || !left) return undefined;
  const body = nodeAt(loop.body, T.BlockStatement, { body: statements.slice(statements.indexOf(left) + 1) });
  return nodeAt(loop, T.ForOfStatement, { await: true, left, right: lists[0], body });
};
