import { AST_NODE_TYPES as T, type TSESTree } from './estree.js';

/** The expression inside type assertions, `satisfies`, `!` and optional chains, which leave the value as it is. */
export function unwrapped(node: TSESTree.Node): TSESTree.Node {
  let inner = node;
  for (;;) {
    switch (inner.type) {
      case T.TSAsExpression:
      case T.TSSatisfiesExpression:
      case T.TSNonNullExpression:
      case T.TSTypeAssertion:
      case T.TSInstantiationExpression:
      case T.ChainExpression:
        inner = inner.expression;
        break;
      default:
        return inner;
    }
  }
}

/** An expression together with the type assertions around it, so that its parent is what uses the value. */
export function wrapped(node: TSESTree.Node): TSESTree.Node {
  let outer = node;
  while (outer.parent && unwrapped(outer.parent) !== outer.parent) outer = outer.parent;
  return outer;
}
