import { reachableFrom } from '../work-list.ts';
import { AST_NODE_TYPES as T, type Source, type TSESTree } from './estree.ts';
import { unwrapped } from './unwrapped.ts';
import { variableOf } from './variables.ts';

/** The specifier of the import that an expression derives from, through members, calls and initialisers. */
export function importedFrom(source: Source, expression: TSESTree.Node): string | undefined {
  let specifier: string | undefined;
  // Follows one chain of expressions. `reachableFrom` serves only to stop at a cycle of initialisers.
  reachableFrom([expression], (wrapped) => {
    const node = unwrapped(wrapped);
    const definition = variableOf(source, node)?.defs[0];
    if (
      node.type === T.CallExpression &&
      node.callee.type === T.Identifier &&
      node.callee.name === 'require'
    ) {
      specifier = node.arguments[0]?.type === T.Literal ? String(node.arguments[0].value) : undefined;
    } else if (definition?.parent?.type === T.ImportDeclaration) {
      specifier = definition.parent.source.value;
    } else if (definition?.node.type === T.VariableDeclarator && definition.node.init) {
      return [definition.node.init];
    } else if (node.type === T.MemberExpression) {
      return [node.object];
    } else if (node.type === T.CallExpression || node.type === T.NewExpression) {
      return [node.callee];
    } else if (node.type === T.AwaitExpression) {
      return [node.argument];
    }
    return [];
  });
  return specifier;
}
