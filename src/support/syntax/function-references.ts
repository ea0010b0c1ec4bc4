import { AST_NODE_TYPES as T, type Source, type TSESTree } from './estree.ts';
import { enclosingClass } from './enclosing.ts';
import { isFunction, isPrivateMember, type FunctionNode } from './node-kinds.ts';
import { memberName, staticName } from './static-name.ts';
import { unwrapped, wrapped } from './unwrapped.ts';
import { isDeclaredAsExport, isReassigned, resolved, variableOf } from './variables.ts';
import { walk } from './walk.ts';

/**
 * Every expression that refers to a function: the reads of its name, the members that name a private method,
 * or the function expression itself. Undefined if other files can name it, as they can an exported
 * declaration or a public method.
 */
export function referencesTo(source: Source, fn: FunctionNode): readonly TSESTree.Node[] | undefined {
  const { parent } = wrapped(fn);
  if (parent?.type === T.MethodDefinition || parent?.type === T.PropertyDefinition) {
    const name = staticName(parent.key, parent.computed);
    // A framework may call a decorated method.
    const { decorators = [] } = parent as { readonly decorators?: readonly unknown[] };
    if (!isPrivateMember(parent) || name === undefined || decorators.length > 0) return undefined;
    const members: TSESTree.Node[] = [];
    walk(parent.parent, source.visitorKeys, (node) => {
      if (node.type === T.MemberExpression && memberName(node) === name) members.push(node);
    });
    return members;
  }
  if (parent?.type !== T.VariableDeclarator && fn.type !== T.FunctionDeclaration) return [fn];
  const name = parent?.type === T.VariableDeclarator ? parent.id : fn.id;
  const variable = name && variableOf(source, name);
  if (!variable || isDeclaredAsExport(variable)) return undefined;
  return variable.references.filter((use) => use.isRead()).map(({ identifier }) => identifier);
}

/** The function of this file that a name, `this.name` or a function expression stands for. */
export function declaredFunction(source: Source, expression: TSESTree.Node): FunctionNode | undefined {
  const node = resolved(source, expression);
  if (isFunction(node)) return node;
  if (node.type === T.MemberExpression && node.object.type === T.ThisExpression) {
    const element = enclosingClass(node)?.body.body.find(
      (member) => 'key' in member && staticName(member.key, member.computed) === memberName(node),
    );
    const value = element && 'value' in element && element.value ? unwrapped(element.value) : undefined;
    return value && isFunction(value) ? value : undefined;
  }

  const variable = variableOf(source, node);
  const definition = variable?.defs.findLast((def) => def.node.type === T.FunctionDeclaration);
  if (!variable || definition?.node.type !== T.FunctionDeclaration || isReassigned(variable)) {
    return undefined;
  }
  // The definition of a parameter has its function as the node too.
  return definition.node.id === definition.name ? definition.node : undefined;
}
