/* The counters of a retry, and the tests of their limits. */
import { contains } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import type { LoopNode } from '../../support/syntax/node-kinds.ts';
import { isWritten } from '../../support/syntax/usage.ts';
import { usesOf } from '../../support/syntax/variables.ts';
import { nodesIn } from '../../support/syntax/walk.ts';
import type { Source } from '../candidate.ts';
import { isTested } from './dead-branch.ts';
import { isLoopVariable } from './loops.ts';

/** The expressions that assign the counters and flags of a loop. */
export const stepsIn = (source: Source, loop: LoopNode): TSESTree.Node[] =>
  nodesIn(source, loop).flatMap((node) =>
    isWritten(node) && isLoopVariable(source, loop, node) ? (node.parent ?? []) : [],
  );

/** The variable that `n++`, `n -= 1` or `n + 1` counts with, and whether it goes up. */
function stepOf(node: TSESTree.Node): readonly [TSESTree.Node, boolean] | undefined {
  if (node.type === T.UpdateExpression) return [node.argument, node.operator === '++'];
  const isStep =
    'left' in node && 'operator' in node && /^[+-]=?$/.test(node.operator) && node.right.type === T.Literal;
  return isStep ? [node.left, node.operator.startsWith('+')] : undefined;
}

/**
 * Whether the counter that an expression reads goes up. Undefined if it reads no counter that one of the
 * steps advances.
 */
export const isRising = (
  source: Source,
  expression: TSESTree.Node,
  steps: readonly TSESTree.Node[],
): boolean | undefined =>
  steps
    .map(stepOf)
    .find((step) => step && usesOf(source, step[0]).some((use) => contains(expression, use)))?.[1];

const COMPARISON = /^(?:[<>]=?|[=!]==?)$/;

/** The value of a test of a counter in the last attempt. Undefined for any other node. */
function finalValueOf(
  source: Source,
  node: TSESTree.Node,
  steps: readonly TSESTree.Node[],
): boolean | undefined {
  // `while (retries--)` counts down to zero.
  if (node.type === T.Identifier || node.type === T.UpdateExpression) {
    return isTested(node) && isRising(source, node, steps) === false ? false : undefined;
  }
  if (node.type !== T.BinaryExpression || !COMPARISON.test(node.operator)) return undefined;

  const leftRises = isRising(source, node.left, steps);
  const rightRises = isRising(source, node.right, steps);
  if (leftRises === undefined && rightRises === undefined) return undefined;
  // At the limit, `attempt === 3` and `attempt >= 3` are true, and so is `retries <= 0`.
  // The left side gains on the right one if it counts up, or if the right side counts down.
  const leftGains = leftRises ?? !rightRises;
  return node.operator.startsWith('=') || node.operator.startsWith(leftGains ? '>' : '<');
}

/**
 * Finds the tests of a retry limit, such as `attempt < 3`, each with its value in the last attempt.
 *
 * @param steps - Expressions that may advance a counter of attempts.
 */
export function limitsIn(
  source: Source,
  code: readonly TSESTree.Node[],
  steps: readonly TSESTree.Node[],
): Map<TSESTree.Node, boolean> {
  const limits = new Map<TSESTree.Node, boolean>();
  for (const node of code.flatMap((part) => nodesIn(source, part))) {
    const value = finalValueOf(source, node, steps);
    if (value !== undefined) limits.set(node, value);
  }
  return limits;
}
