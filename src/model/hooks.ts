import { AST_NODE_TYPES as T, type TSESLint, type TSESTree } from '@typescript-eslint/utils';
import { oncePer } from '../memo.js';
import type { Origins } from './origins.js';
import { constructorOf, memberName, staticName, unwrapped, type ConstructorNode } from './syntax.js';

/*
 * A function in a variable or a field may be a mere default: `let onFatal = () => {}`, `this.onError = options.onError ?? log`. Whoever
 * gives another one hears of the error, so that nothing follows from what the default does with it.
 */

/** Whether code out of view may have put its own function into a variable. */
export const isHookVariable = oncePer(({ references }: TSESLint.Scope.Variable, origins: Origins): boolean =>
  references.some(({ writeExpr }) => writeExpr && mayBeGiven(origins, writeExpr)),
);

/** Whether code out of view, or an object that is made of this one, may have put its own function in the place of a field or method. */
export function isHookField(origins: Origins, cls: ConstructorNode, name: string): boolean {
  return (
    origins.classes.writtenTo(cls, name).some((written) => mayBeGiven(origins, written)) ||
    constructorOf(cls)?.params.some((one) => isDefaultOf(one, name)) === true ||
    (cls.type === T.ObjectExpression && isOverridden(origins, cls, name))
  );
}

const isDefaultOf = (one: TSESTree.Parameter, name: string): boolean =>
  one.type === T.TSParameterProperty &&
  one.parameter.type === T.AssignmentPattern &&
  staticName(one.parameter.left, false) === name;

/** Whether another object has a property of a name beside a spread: `{ ...base, onError }`. */
const isOverridden = ({ index }: Origins, base: TSESTree.Node, name: string): boolean =>
  index.names
    .get(name)
    ?.some(
      ({ parent }) =>
        parent?.type === T.Property &&
        parent.parent !== base &&
        parent.parent.properties.some(({ type }) => type === T.SpreadElement),
    ) === true;

/** Whether an expression may give what has come from elsewhere. */
function mayBeGiven(origins: Origins, expression: TSESTree.Node): boolean {
  const node = unwrapped(expression);
  switch (node.type) {
    case T.LogicalExpression:
      return mayBeGiven(origins, node.left) || mayBeGiven(origins, node.right);
    case T.ConditionalExpression:
      return mayBeGiven(origins, node.consequent) || mayBeGiven(origins, node.alternate);
    case T.Identifier:
      return (
        origins.bindings.variableOf(node)?.identifiers[0]?.parent.type === T.AssignmentPattern ||
        origins.valueOf(node).kind === 'unknown'
      );
    case T.MemberExpression:
      return memberName(node) !== undefined && origins.valueOf(node).kind === 'unknown';
    default:
      return false;
  }
}
