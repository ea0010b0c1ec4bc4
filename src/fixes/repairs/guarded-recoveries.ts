/* Finds the branches of a handler that the errors of a finding miss, and that may be its recovery. */
import type { Finding } from '../../analysis/result.ts';
import { contains, enclosingCatch, enclosingFunction } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { alwaysLeaves } from '../../support/syntax/exits.ts';
import { isHandler, type Handler } from '../../support/syntax/node-kinds.ts';
import { lastNameOf } from '../../support/syntax/static-name.ts';
import { wrapped } from '../../support/syntax/unwrapped.ts';
import { isParameter, variableOf } from '../../support/syntax/variables.ts';
import { reaches } from '../calls.ts';
import type { FixContext, Source } from '../candidate.ts';
import type { BranchNode } from '../editing/default-of.ts';
import { branchBodyOf, siblingsAfter, type StatementList } from '../editing/statements.ts';
import { doesOnly, mayDo, PASSIVE } from '../effects.ts';
import { caughtNameOf, testsOnlyError } from '../preconditions/handlers.ts';

export interface GuardedRecovery {
  /** The handler that has the branch, or a function that it calls. */
  readonly owner: Handler;
  readonly branch: BranchNode;
  readonly condition: TSESTree.Node;
  /** The value of the condition that leads to the recovery. */
  readonly value: boolean;
  readonly code: StatementList;
  /** It may replace the producer, because it does more than log, abort and exit. */
  readonly mayReplace: boolean;
  /** Other application-recoverable errors reach it. */
  readonly divertsRecoverable: boolean;
}

/**
 * Extends an error test to the largest enclosing condition that reads only the error, as from `isFenced(e)`
 * to `isFenced(e) || isFatal(e)`. Returns it with its value for the errors that get the recovery.
 */
function widened(
  context: FixContext,
  test: TSESTree.Node,
  value: boolean,
  name: string,
): readonly [TSESTree.Node, boolean] {
  const { parent } = wrapped(test);
  if (parent?.type === T.UnaryExpression && parent.operator === '!') {
    return widened(context, parent, !value, name);
  }
  const isOnError = parent?.type === T.LogicalExpression && testsOnlyError(context, parent, name);
  // In an error-first callback, `error && isFenced(error)` must keep `error &&`, or the branch would also run
  // after a success.
  const seesSuccess =
    isOnError &&
    [parent.left, parent.right].some(
      (operand) => lastNameOf(operand.type === T.UnaryExpression ? operand.argument : operand) === name,
    ) &&
    !enclosingCatch(test);
  return isOnError && !seesSuccess ? widened(context, parent, value, name) : [wrapped(test), value];
}

/** The `if` or `case` that a condition belongs to. */
function branchOf({ parent }: TSESTree.Node): BranchNode | undefined {
  if (parent?.type === T.LogicalExpression) return branchOf(parent);
  return parent?.type === T.IfStatement || parent?.type === T.SwitchCase ? parent : undefined;
}

/** The statements that run if the condition of a branch has this value. */
function statementsOf(branch: BranchNode, value: boolean): StatementList {
  if (branch.type === T.SwitchCase) {
    const { consequent = [] } =
      branch.parent.cases.find((other) => other.range[0] >= branch.range[0] && other.consequent.length > 0) ??
      {};
    return value ? consequent.flatMap(branchBodyOf).filter(({ type }) => type !== T.BreakStatement) : [];
  }
  const side = value ? branch.consequent : branch.alternate;
  if (side) return branchBodyOf(side);
  // After `if (!isFenced(error)) return;`, the statements that follow serve as the `else`.
  return alwaysLeaves(branch.consequent) ? siblingsAfter(branch) : [];
}

/** The findings for all the calls whose errors reach the reported handler. */
export const findingsOfHandler = ({ analysis, finding }: FixContext): Finding[] =>
  analysis.allFindings.filter(({ kind, node }) => kind === finding.kind && node === finding.node);

/** Whether a test is a variable of its own function, such as `isCommitting`. */
function isLocalFlag(source: Source, test: TSESTree.Node): boolean {
  const [name] = variableOf(source, test)?.identifiers ?? [];
  return !!name && !isParameter(source, test) && enclosingFunction(name) === enclosingFunction(test);
}

export function guardedRecoveriesOf(context: FixContext, handler: Handler): GuardedRecovery[] {
  const { sourceCode, analysis } = context;
  return findingsOfHandler(context)
    .flatMap((finding) => finding.decisions())
    .flatMap(({ test, side, divertsRecoverable }) => {
      const owner = sourceCode.getAncestors(test).findLast(isHandler);
      // The test must be in this handler, or in a function that it calls.
      if (!owner || !reaches(context, handler, (node) => contains(test, node))) return [];
      const error = caughtNameOf(owner);
      // A test of shared state or of an option, such as `!isStopping`, has its own reason.
      const isAboutFailure =
        divertsRecoverable ||
        reaches(context, test, (node) => analysis.errorTests.has(node)) ||
        (owner === handler && testsOnlyError(context, test, error)) ||
        isLocalFlag(sourceCode, test);
      // `side` is the value for the finding's errors, which miss the recovery.
      const [condition, value] = widened(context, test, !side, error);
      const branch = isAboutFailure ? branchOf(condition) : undefined;
      if (!branch) return [];

      const code = statementsOf(branch, value);
      const mayReplace = code.some((statement) => !doesOnly(context, statement, ...PASSIVE, 'abort', 'exit'));
      const mayRecover = mayReplace || code.some((statement) => mayDo(context, statement, 'exit'));
      return mayRecover ? { owner, branch, condition, value, code, mayReplace, divertsRecoverable } : [];
    });
}
