import { AST_NODE_TYPES as T, type TSESTree } from './estree.ts';
import { unwrapped } from './unwrapped.ts';

/** The name of a property key that does not depend on a run-time value; `#x` for a private name. */
export function staticName(key: TSESTree.Node, computed: boolean): string | undefined {
  if (key.type === T.PrivateIdentifier) return `#${key.name}`;
  if (key.type === T.Identifier) return computed ? undefined : key.name;
  if (key.type === T.Literal) return String(key.value);
  return key.type === T.TemplateLiteral && key.expressions.length === 0
    ? (key.quasis[0]?.value.cooked ?? undefined)
    : undefined;
}

/** The static name that a member expression reads. */
export const memberName = (node: TSESTree.MemberExpression): string | undefined =>
  staticName(node.property, node.computed);

/** The name of an identifier, or the static name of a member. */
export function lastNameOf(node: TSESTree.Node): string | undefined {
  if (node.type === T.Identifier) return node.name;
  return node.type === T.MemberExpression ? memberName(node) : undefined;
}

/** The receiver and name of the method that a node calls; undefined if it is no method call. */
export function calledMethod(
  node: TSESTree.Node,
): { readonly receiver: TSESTree.Expression; readonly name: string } | undefined {
  const callee = node.type === T.CallExpression ? unwrapped(node.callee) : undefined;
  if (callee?.type !== T.MemberExpression) return undefined;
  const name = memberName(callee);
  return name === undefined ? undefined : { receiver: callee.object, name };
}
