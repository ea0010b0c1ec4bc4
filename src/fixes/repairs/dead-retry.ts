/* Removes a retry that cannot run, because the test before it is never true. */
import type { Decision } from '../../analysis/result.ts';
import { contains } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { directOperationsAt } from '../calls.ts';
import type { FixContext } from '../candidate.ts';
import { decided, withoutTest, type Removal } from '../editing/dead-branch.ts';
import { doesOnly } from '../effects.ts';
import type { Repair } from './repair.ts';

/** The truth value that a condition has for every error that reaches it. */
function truthOf(node: TSESTree.Node, decisions: readonly Decision[]): boolean | undefined {
  const decision = decisions.find(({ test }) => test === node);
  if (decision) return decision.isConstant ? decision.side : undefined;
  if (node.type === T.ChainExpression) return truthOf(node.expression, decisions);
  if (node.type === T.UnaryExpression && node.operator === '!') {
    const operand = truthOf(node.argument, decisions);
    return operand === undefined ? undefined : !operand;
  }
  if (node.type !== T.LogicalExpression || node.operator === '??') return undefined;
  const operands = [node.left, node.right].map((operand) => truthOf(operand, decisions));
  // One true operand decides `||`, and one false operand decides `&&`.
  const deciding = node.operator === '||';
  if (operands.includes(deciding)) return deciding;
  return operands.includes(undefined) ? undefined : !deciding;
}

/**
 * Removes the largest constant condition around a dead test, so that all alternatives of
 * `isTimeout || isReset` go at once.
 */
function removalAround(context: FixContext, deadTest: TSESTree.Node): Removal | undefined {
  const { finding, sourceCode, analysis } = context;
  const isPure = (test: TSESTree.Node): boolean => doesOnly(context, test, 'compute');
  const decisions = finding.decisions();
  for (const condition of [...sourceCode.getAncestors(deadTest), deadTest]) {
    const truth = truthOf(condition, decisions);
    if (truth === undefined) continue;
    const tests = [...analysis.errorTests].filter(([test]) => contains(condition, test));
    // A test that reads a missing table is not false: it throws.
    if (!isPure(condition) || tests.some(([, { property }]) => property === 'throws')) return undefined;
    return condition.parent?.type === T.SwitchCase
      ? withoutTest(sourceCode, condition, isPure)
      : decided(sourceCode, condition, truth, isPure);
  }
  return undefined;
}

export function withoutDeadRetry(context: FixContext): Repair[] {
  const { deadTest, handler, call } = context.finding;
  if (!deadTest || !handler?.parent || !contains(handler, deadTest)) return [];
  // A helper that runs any callback may get errors that do pass the test.
  if (!contains(handler.parent, call) || directOperationsAt(context, call).size === 0) return [];
  const removal = removalAround(context, deadTest);
  // A path that the analysis has cut short might pass the test.
  return removal && !context.analysis.gapsAt(deadTest).has('limit')
    ? [{ change: removal.change, autofix: { is: 'remove-branch', deadCode: removal.dropped ?? [] } }]
    : [];
}
