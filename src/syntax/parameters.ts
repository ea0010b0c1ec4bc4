import { AST_NODE_TYPES as T, type TSESTree } from '@typescript-eslint/utils';

/** The parameters that get a call's arguments: all but the `this` by which TypeScript says what a function is called on. */
export function parametersOf({
  params,
}: {
  readonly params: TSESTree.Parameter[];
}): readonly TSESTree.Parameter[] {
  const [first] = params;
  return first?.type === T.Identifier && first.name === 'this' ? params.slice(1) : params;
}
