import { AST_NODE_TYPES as T, type TSESTree } from '@typescript-eslint/utils';
import { memberName } from './static-name.js';
import { wrapped } from './unwrapped.js';

/** Whether an expression is waited for where it stands. */
export const isAwaited = (node: TSESTree.Node): boolean => wrapped(node).parent?.type === T.AwaitExpression;

/** Whether an expression is what a call calls. */
export const isCalled = (node: TSESTree.Node): boolean =>
  node.parent?.type === T.CallExpression && node.parent.callee === node;

/** Whether an expression is what an assignment, `++` or `delete` writes to. */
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

const adders = new Set(['push', 'unshift', 'add', 'set', 'splice', 'delete', 'clear', 'pop', 'shift']);

/** Whether a method of a list, a Set or a Map changes it in place. */
export const isMutator = (name: string): boolean => adders.has(name);

/** Whether what an expression gives is changed in place there: `x.push(...)`, `x.y.z = ...`, `x[y]++`, `delete x.y`. */
export function isAddedTo(expression: TSESTree.Node): boolean {
  let access: TSESTree.Node = expression;
  for (
    let at = wrapped(access);
    at.parent?.type === T.MemberExpression && at.parent.object === at;
    at = wrapped(access)
  )
    access = at.parent;
  if (access === expression || access.type !== T.MemberExpression) return false;
  if (isWritten(access)) return true;
  const { parent } = access;
  const name = memberName(access);
  return (
    parent.type === T.CallExpression && parent.callee === access && name !== undefined && isMutator(name)
  );
}
