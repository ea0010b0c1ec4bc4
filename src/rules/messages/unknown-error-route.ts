/*
 * Tells where unknown errors go in a handler that ends with a `switch` or a chain of `if`s, and has no
 * default.
 */
import type { Decision, Finding } from '../../analysis/result.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { listedErrorsOf } from '../../support/syntax/listed-errors.ts';

/** The value of a condition for the unknown errors. Undefined if they do not reach it. */
function valueOf(condition: TSESTree.Node, decisions: readonly Decision[]): boolean | undefined {
  const decision = decisions.find(({ test }) => test === condition);
  if (decision) return decision.side;
  if (condition.type === T.SwitchCase) return condition.test ? valueOf(condition.test, decisions) : undefined;
  // Errors reach the right operand only if the left one has not decided.
  if (condition.type === T.LogicalExpression) {
    return valueOf(condition.right, decisions) ?? valueOf(condition.left, decisions);
  }
  if (condition.type !== T.UnaryExpression || condition.operator !== '!') return undefined;
  const operand = valueOf(condition.argument, decisions);
  return operand === undefined ? undefined : !operand;
}

/**
 * `noDefault` if unknown errors take none of the branches. `wrongBranch` if they take one, as in
 * `switch (ACTIONS[error.type] ?? 'abort')`, where a `default` would never run.
 */
export function routeOfUnknownErrors({
  node,
  rows,
  decisions,
}: Finding): 'noDefault' | 'wrongBranch' | undefined {
  const { branches, lacksDefault } = listedErrorsOf(node);
  if (!lacksDefault || !rows.has('unknown')) return undefined;
  const known = decisions();
  const values = branches.map((branch) =>
    valueOf(branch.type === T.IfStatement ? branch.test : branch, known),
  );
  if (values.includes(true)) return 'wrongBranch';
  return values.includes(false) ? 'noDefault' : undefined;
}
