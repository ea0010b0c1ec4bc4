import { AST_NODE_TYPES as T, type TSESTree } from './estree.ts';
import type { FunctionNode } from './node-kinds.ts';

/** The parameters that receive arguments, which excludes TypeScript's `this` parameter. */
export function parametersOf({ params }: FunctionNode): readonly TSESTree.Parameter[] {
  const [first] = params;
  return first?.type === T.Identifier && first.name === 'this' ? params.slice(1) : params;
}
