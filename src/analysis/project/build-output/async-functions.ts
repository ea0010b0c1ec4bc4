/* Restores `async`, `await` and `for await`. */
import { AST_NODE_TYPES as T } from '../../../support/syntax/estree.js';
import {
  argumentsOf,
  declaredBy,
  nameOf,
  nodeAt,
  resultOf,
  rewrite,
  type Node,
  type Rewrite,
} from './nodes.js';

/** `f() { return __awaiter(this, void 0, void 0, function* () { yield x; }); }` becomes `async f() { await x; }`. */
export const restoreAsync: Rewrite = (node) => {
  if (!('generator' in node)) return undefined;
  const generator = argumentsOf(resultOf(node), '__awaiter', '__async').at(-1);
  if (generator?.type !== T.FunctionExpression || !generator.generator) return undefined;
  const { body, params } = generator;
  rewrite(
    body,
    (one) =>
      one.type === T.YieldExpression ? nodeAt(one, T.AwaitExpression, { argument: one.argument }) : undefined,
    (one) => !('generator' in one),
  );
  // A generator cannot use `super`, so tsc declares `_super` before it.
  const before = node.body?.type === T.BlockStatement ? node.body.body.slice(0, -1) : [];
  const kept = before.filter((one) => declaredBy(one).name !== '_super');
  if (kept.length < before.length)
    rewrite(body, (one) => (nameOf(one) === '_super' ? nodeAt(one, T.Super, {}) : undefined));
  body.body.unshift(...kept);
  return Object.assign(node, { async: true, body, params: params.length > 0 ? params : node.params });
};

/** `try { for (it = __asyncValues(list); …) { const item = …; … } } …` becomes `for await (const item of list) { … }`. */
export const restoreForAwait: Rewrite = (node) => {
  const loop = node.type === T.TryStatement ? node.block.body[0] : undefined;
  if (loop?.type !== T.ForStatement || !loop.init || loop.body.type !== T.BlockStatement) return undefined;
  const lists: Node[] = [];
  rewrite(loop.init, (one) => void lists.push(...argumentsOf(one, '__asyncValues', '__forAwait')));
  const statements = loop.body.body;
  const left = statements.slice(0, 3).find((one) => one.type === T.VariableDeclaration);
  if (!lists[0] || !left) return undefined;
  const body = nodeAt(loop.body, T.BlockStatement, { body: statements.slice(statements.indexOf(left) + 1) });
  return nodeAt(loop, T.ForOfStatement, { await: true, left, right: lists[0], body });
};
