import { AST_NODE_TYPES as T, type TSESTree } from './estree.ts';
import { memberName } from './static-name.ts';
import { wrapped } from './unwrapped.ts';

/** Whether an expression is the operand of `await`. */
export const isAwaited = (node: TSESTree.Node): boolean => wrapped(node).parent?.type === T.AwaitExpression;

/** Whether an expression is the callee of a call. */
export const isCalled = (node: TSESTree.Node): boolean =>
  node.parent?.type === T.CallExpression && node.parent.callee === node;

/** Whether an expression is the target of an assignment, `++` or `delete`. */
export function isWritten(written: TSESTree.Node): boolean {
  const target = wrapped(written);
  const { parent } = target;
  switch (parent?.type) {
    case T.AssignmentExpression:
      return parent.left === target;
    case T.UpdateExpression:
      return true;
    case T.UnaryExpression:
      return parent.operator === 'delete';
    default:
      return false;
  }
}

/** The methods that mutate an array, a Set or a Map. */
const MUTATORS = new Set([
  'push',
  'unshift',
  'add',
  'set',
  'getOrInsert',
  'getOrInsertComputed',
  'splice',
  'delete',
  'clear',
  'pop',
  'shift',
]);

/**
 * Whether the value of an expression is mutated there: `x.push(...)`, `x.y.z = ...`, `x[y]++`, `delete x.y`.
 */
export function isMutated(expression: TSESTree.Node): boolean {
  // Finds the whole chain of members that starts with the expression: `x.y.z` for `x`.
  let access = expression;
  for (
    let at = wrapped(access);
    at.parent?.type === T.MemberExpression && at.parent.object === at;
    at = wrapped(access)
  ) {
    access = at.parent;
  }
  if (access === expression || access.type !== T.MemberExpression) return false;
  if (isWritten(access)) return true;
  return isCalled(access) && MUTATORS.has(memberName(access) ?? '');
}

/** The variable, member or pattern that takes the result of a call, awaited or not. */
export function assigneeOf(call: TSESTree.Node): TSESTree.Node | undefined {
  const { parent } = call.parent?.type === T.AwaitExpression ? call.parent : call;
  if (parent?.type === T.VariableDeclarator) return parent.id;
  return parent?.type === T.AssignmentExpression ? parent.left : undefined;
}
