import { enclosingClass } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { lastNameOf, memberName, staticName } from '../../support/syntax/static-name.ts';

/** The declaration of `this.name` in its class: a field, or a parameter property of the constructor. */
export function classFieldOf(access: TSESTree.Node): TSESTree.Node | undefined {
  if (access.type !== T.MemberExpression || access.object.type !== T.ThisExpression) return undefined;
  const name = memberName(access);
  if (name === undefined) return undefined;
  for (const member of enclosingClass(access)?.body.body ?? []) {
    if (member.type === T.PropertyDefinition && staticName(member.key, member.computed) === name) {
      return member;
    }
    if (member.type !== T.MethodDefinition) continue;
    const property = member.value.params
      .filter((parameter) => parameter.type === T.TSParameterProperty)
      .find(({ parameter }) => lastNameOf(parameter) === name);
    if (property) return property.parameter;
  }
  return undefined;
}
