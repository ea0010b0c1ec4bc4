import { AST_NODE_TYPES as T, type TSESLint, type TSESTree } from '@typescript-eslint/utils';
import { oncePer } from '../memo.js';
import type { Bindings } from './bindings.js';
import { isSamePlace, memberName, unwrapped, wrapped } from './syntax.js';

/** A change of a number by what it was: `n++`, `n -= 1`, `n = n * 2`. */
export interface Step {
  readonly counter: TSESTree.Node;
  readonly isUp: boolean;
  /** By how much; undefined for `++` and `--`. */
  readonly by: TSESTree.Node | undefined;
}

/** The step that an expression takes, however it is spelled; undefined for any other node. */
export function stepOf(node: TSESTree.Node): Step | undefined {
  if (node.type === T.UpdateExpression)
    return { counter: unwrapped(node.argument), isUp: node.operator === '++', by: undefined };
  if (node.type !== T.AssignmentExpression) return undefined;
  const counter = unwrapped(node.left);
  if (/^[-+*]=$/.test(node.operator)) return { counter, isUp: node.operator !== '-=', by: node.right };
  const sum = unwrapped(node.right);
  if (node.operator !== '=' || sum.type !== T.BinaryExpression || !/^[-+*]$/.test(sum.operator))
    return undefined;
  if (isSamePlace(counter, sum.left)) return { counter, isUp: sum.operator !== '-', by: sum.right };
  return sum.operator !== '-' && isSamePlace(counter, sum.right)
    ? { counter, isUp: true, by: sum.left }
    : undefined;
}

/** The step whose counter a node is. */
export function stepAt(use: TSESTree.Node): Step | undefined {
  const { parent } = wrapped(use);
  const step = parent && stepOf(parent);
  return step?.counter === use ? step : undefined;
}

/** Whether something is counted with a variable. */
export const isCounter = oncePer(({ references }: TSESLint.Scope.Variable) =>
  references.some(({ identifier }) => stepAt(identifier)),
);

/** The number with which a variable is declared that is only ever counted up by one, or set back to it; undefined for any other. */
export const startOf = oncePer(({ references }: TSESLint.Scope.Variable): number | undefined => {
  const [first, ...steps] = references.filter((use) => use.isWrite());
  const start =
    first?.init === true && first.identifier.parent.type === T.VariableDeclarator
      ? first.writeExpr
      : undefined;
  const isByOne = ({ identifier }: TSESLint.Scope.Reference): boolean => {
    const step = stepAt(identifier);
    const { parent } = identifier;
    return (
      step?.isUp === true &&
      (!step.by ||
        (parent.type === T.AssignmentExpression &&
          parent.operator === '+=' &&
          step.by.type === T.Literal &&
          step.by.value === 1))
    );
  };
  if (start?.type !== T.Literal || typeof start.value !== 'number') return undefined;
  const isSetBack = ({ identifier: { parent } }: TSESLint.Scope.Reference): boolean =>
    parent.type === T.AssignmentExpression &&
    parent.operator === '=' &&
    parent.right.type === T.Literal &&
    parent.right.value === start.value;
  return steps.every((step) => isByOne(step) || isSetBack(step)) ? start.value : undefined;
});

/** Whether a node reads how many items something has. */
export function isCount(node: TSESTree.Node): node is TSESTree.MemberExpression {
  const name = node.type === T.MemberExpression ? memberName(node) : undefined;
  return name === 'length' || name === 'size';
}

/** Whether a node reads how many items something has, or a variable that still has that: `let left = rows.length; if (left === 0)`. */
export function readsCount(bindings: Bindings, node: TSESTree.Node): boolean {
  if (isCount(bindings.spelledOut(node))) return true;
  const [first, ...later] = bindings.variableOf(node)?.references ?? [];
  if (first?.init !== true || !first.writeExpr || !isCount(unwrapped(first.writeExpr))) return false;
  const declaration = first.identifier.parent.parent;
  const test =
    node.parent?.type === T.BinaryExpression || node.parent?.type === T.UnaryExpression ? node.parent : node;
  return (
    test.parent?.type === T.IfStatement &&
    test.parent.parent === declaration?.parent &&
    later.every((use) => !use.isWrite() || use.identifier.range[0] > node.range[1])
  );
}

/** The operator that says the same when the operands change places. */
export const mirrored = (operator: string): string =>
  operator.replace(/^[<>](?==?$)/, (order) => (order === '<' ? '>' : '<'));

/** A loop that goes through a list by position. */
export interface IndexLoop {
  readonly index: TSESTree.Identifier;
  readonly list: TSESTree.Node;
}

/** What `for (...; i < list.length; i++)` goes through; undefined for any other node. */
export function indexLoopOf(node: TSESTree.Node): IndexLoop | undefined {
  if (node.type !== T.ForStatement || node.test?.type !== T.BinaryExpression || !node.update)
    return undefined;
  const { left, right, operator } = node.test;
  const [index, count] = operator === '>' ? [right, left] : [left, right];
  const step = /^[<>]$/.test(operator) ? stepOf(node.update) : undefined;
  return step?.isUp === true &&
    index.type === T.Identifier &&
    isSamePlace(step.counter, index) &&
    isCount(count)
    ? { index, list: count.object }
    : undefined;
}
