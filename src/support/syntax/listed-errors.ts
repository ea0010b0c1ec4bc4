import { AST_NODE_TYPES as T, type TSESTree } from './estree.ts';

const chainOf = (node: TSESTree.Node | null | undefined): TSESTree.IfStatement[] =>
  node?.type === T.IfStatement ? [node, ...chainOf(node.alternate)] : [];

/**
 * The branches of the `switch` or the chain of `if`s that ends a `catch`. `lacksDefault` is true if there is
 * no `default` or final `else`.
 */
export function listedErrorsOf(handler: TSESTree.Node): {
  readonly branches: readonly (TSESTree.IfStatement | TSESTree.SwitchCase)[];
  readonly lacksDefault: boolean;
} {
  const last = handler.type === T.CatchClause ? handler.body.body.at(-1) : undefined;
  if (last?.type === T.SwitchStatement) {
    return { branches: last.cases, lacksDefault: last.cases.every(({ test }) => test) };
  }
  const branches = chainOf(last);
  return { branches, lacksDefault: branches.at(-1)?.alternate === null };
}
