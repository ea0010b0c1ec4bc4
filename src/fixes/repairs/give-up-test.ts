/*
 * A repair runs one attempt as the last one would have run, but it can evaluate only the tests of a counter.
 * A test of another limit would stay false, so the code that gives up would never run:
 *
 *   do { … } while (Date.now() < deadline);
 *   if (Date.now() >= deadline) process.exit(1);
 */
import { contains, enclosingFunction } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { alwaysLeaves } from '../../support/syntax/exits.ts';
import { isHandler, isLoop } from '../../support/syntax/node-kinds.ts';
import { lastNameOf } from '../../support/syntax/static-name.ts';
import { isWritten } from '../../support/syntax/usage.ts';
import { resolved, usesOf } from '../../support/syntax/variables.ts';
import { childrenOf, nodesIn } from '../../support/syntax/walk.ts';
import type { FixContext, Source } from '../candidate.ts';
import { isKept, type Change } from '../editing/change.ts';
import { isTested } from '../editing/dead-branch.ts';
import { conditionsOf } from '../editing/loops.ts';
import { errorOf } from '../preconditions/handlers.ts';

/** The conditions in some code, split at `&&`, `||` and `!`. */
const testsIn = (source: Source, code: TSESTree.Node): TSESTree.Node[] =>
  nodesIn(source, code).filter(
    (node) => isTested(node) && node.type !== T.LogicalExpression && node.type !== T.UnaryExpression,
  );

/** The variables and fields that an expression reads, as they are spelled: `Date.now` and `deadline`. */
const inputsOf = (source: Source, node: TSESTree.Node): string[] =>
  node.type === T.Identifier || node.type === T.MemberExpression
    ? [source.getText(node)]
    : childrenOf(node, source.visitorKeys).flatMap((child) => inputsOf(source, child));

/** Whether a test asks how an attempt has ended: it reads the error, `isActive()`, or a flag of the retry. */
function testsOutcome({ sourceCode, finding }: FixContext, test: TSESTree.Node): boolean {
  const { handler, node: retry } = finding;
  const errors = isHandler(handler) ? usesOf(sourceCode, errorOf(handler)) : [];
  const isWrittenByRetry = (use: TSESTree.Node): boolean => isWritten(use) && contains(retry, use);
  // A comparison such as `elapsed > timeout` is a limit even if the retry assigns its variable.
  if (test.type === T.BinaryExpression && /^[<>]/.test(test.operator)) {
    return errors.some((use) => contains(test, use));
  }
  return nodesIn(sourceCode, test)
    .flatMap((node) => nodesIn(sourceCode, resolved(sourceCode, node)))
    .some(
      (node) =>
        errors.includes(node) ||
        lastNameOf(node) === 'isActive' ||
        usesOf(sourceCode, node).some(isWrittenByRetry),
    );
}

/**
 * Whether a change keeps a test of a limit, such as a deadline, that a single attempt may not reach.
 *
 * @param between - The code that ran between two attempts.
 */
export function leavesGiveUpTest(
  context: FixContext,
  change: Change,
  between: readonly TSESTree.Node[],
): boolean {
  const { sourceCode: source, finding } = context;
  const { node: retry } = finding;
  const limitsOf = (conditions: readonly TSESTree.Node[]): TSESTree.Node[] =>
    conditions
      .flatMap((condition) => testsIn(source, condition))
      .filter((test) => !testsOutcome(context, test));
  // The limits with which the code between two attempts gives up: `if (Date.now() > deadline) throw error`.
  const guards = limitsOf(
    between
      .flatMap((code) => nodesIn(source, code))
      .filter((node) => node.type === T.IfStatement)
      .filter(({ consequent, alternate }) =>
        [consequent, alternate].some((side) => side && alwaysLeaves(side)),
      )
      .map(({ test }) => test),
  );
  // A limit that stays would be tested after one attempt, when it may not have been reached.
  if (guards.some((test) => isKept(test, change))) return true;
  if (!isLoop(retry)) return false;

  // A test after the call may read what a removed limit has read, such as `deadline`.
  const inputs = [...guards, ...limitsOf(conditionsOf(retry))]
    .filter((test) => !isKept(test, change))
    .flatMap((test) => inputsOf(source, test));
  return testsIn(source, enclosingFunction(retry) ?? source.ast)
    .filter((test) => test.range[0] > finding.call.range[1] && isKept(test, change))
    .some((test) => inputsOf(source, resolved(source, test)).some((input) => inputs.includes(input)));
}
