import { AST_NODE_TYPES as T, type TSESTree } from './estree.ts';

/** An expression without TypeScript's wrappers, which do not change its value. */
export function withoutWrappers(node: TSESTree.Node): TSESTree.Node {
  switch (node.type) {
    case T.TSAsExpression:
    case T.TSSatisfiesExpression:
    case T.TSTypeAssertion:
    case T.TSNonNullExpression:
    case T.TSInstantiationExpression:
      return withoutWrappers(node.expression);
    default:
      return node;
  }
}

/** The expression inside type assertions, `satisfies`, `!` and optional chains, which keep its value. */
export function unwrapped(node: TSESTree.Node): TSESTree.Node {
  const inner = withoutWrappers(node);
  return inner.type === T.ChainExpression ? unwrapped(inner.expression) : inner;
}

/** An expression together with the type assertions around it, so that its parent is what uses the value. */
export function wrapped(node: TSESTree.Node): TSESTree.Node {
  let outer = node;
  while (outer.parent && unwrapped(outer.parent) !== outer.parent) outer = outer.parent;
  return outer;
}
