import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { enclosingClass, enclosingFunction } from '../../support/syntax/enclosing.ts';
import { isFunction } from '../../support/syntax/node-kinds.ts';
import { staticName } from '../../support/syntax/static-name.ts';

const keyName = (key: TSESTree.Node, computed: boolean): string | undefined =>
  staticName(key, computed) ?? (key.type === T.Identifier ? `[${key.name}]` : undefined);

/**
 * The name of the function that a node is, or is in. An anonymous callback takes the name of the function
 * around it.
 */
export function functionNameAt(node: TSESTree.Node): string | undefined {
  const fn = isFunction(node) ? node : enclosingFunction(node);
  if (!fn) return undefined;
  if (fn.id) return fn.id.name;
  const { parent } = fn;
  switch (parent.type) {
    case T.MethodDefinition:
    case T.AccessorProperty:
    case T.PropertyDefinition: {
      const name = keyName(parent.key, parent.computed) ?? '(computed)';
      const owner = enclosingClass(parent)?.id?.name;
      return owner === undefined ? name : `${owner}.${name}`;
    }
    case T.Property:
      return keyName(parent.key, parent.computed) ?? functionNameAt(parent);
    case T.VariableDeclarator:
      return parent.id.type === T.Identifier ? parent.id.name : undefined;
    case T.AssignmentExpression:
      if (parent.left.type === T.MemberExpression) return keyName(parent.left.property, parent.left.computed);
      return parent.left.type === T.Identifier ? parent.left.name : undefined;
    default:
      return functionNameAt(parent);
  }
}
