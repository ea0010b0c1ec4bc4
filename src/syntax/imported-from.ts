import { AST_NODE_TYPES as T, type Source, type TSESTree } from './estree.js';
import { unwrapped } from './unwrapped.js';
import { variableOf } from './variables.js';

/** The specifier of the import that an expression derives from, through members, calls and initialisers. */
export function importedFrom(source: Source, expression: TSESTree.Node): string | undefined {
  const queue = new Set([unwrapped(expression)]);
  // A set's iterator also visits what is added meanwhile.
  for (const node of queue) {
    if (node.type === T.CallExpression && node.callee.type === T.Identifier && node.callee.name === 'require')
      return node.arguments[0]?.type === T.Literal ? String(node.arguments[0].value) : undefined;
    const definition = variableOf(source, node)?.defs[0];
    if (definition?.parent?.type === T.ImportDeclaration) return definition.parent.source.value;
    if (definition?.node.type === T.VariableDeclarator && definition.node.init)
      queue.add(unwrapped(definition.node.init));
    else if (node.type === T.MemberExpression) queue.add(unwrapped(node.object));
    else if (node.type === T.CallExpression || node.type === T.NewExpression)
      queue.add(unwrapped(node.callee));
    else if (node.type === T.AwaitExpression) queue.add(unwrapped(node.argument));
  }
  return undefined;
}
