/*
 * Replaces a test in a handler with `true` or `false`. The simplifier then removes the branch that cannot
 * run.
 */
import { contains, enclosingFunction } from '../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.js';
import { alwaysLeaves, exitsOf } from '../../support/syntax/exits.js';
import type { Handler } from '../../support/syntax/node-kinds.js';
import { lastNameOf } from '../../support/syntax/static-name.js';
import { usesOf } from '../../support/syntax/variables.js';
import { RUNS_RECOVERY, SAFE, weakest } from '../applicability.js';
import type { FixContext } from '../candidate.js';
import { replaced, type Edit } from '../editing/change.js';
import { decided, withoutTest } from '../editing/dead-branch.js';
import { bodyOf, isRethrow, statementsAfter, statementsBefore } from '../editing/statements.js';
import { isResponse } from '../preconditions/after-abort.js';
import { operationsIn } from '../calls.js';
import { doesOnly, PASSIVE } from '../effects.js';
import { attemptOf, errorOf, safetyOfReaching } from '../preconditions/handlers.js';
import { canForce, newExitOf, type Repair } from './repair.js';

export const forced = (test: TSESTree.Node, value: boolean): Edit => replaced(test.range, String(value));

/** Makes the last test before a retry constant, so that the retried errors are handled like all others. */
export function forcedGuard(context: FixContext, handler: Handler, repetition: TSESTree.Node): Repair[] {
  const { sourceCode, finding } = context;
  const decisions = finding.decisions();
  const guard = [
    repetition,
    ...sourceCode.getAncestors(repetition),
    ...statementsBefore(repetition, handler.range[0]),
  ]
    .filter((one) => one.type === T.IfStatement)
    .filter((one) => contains(handler, one) && decisions.some(({ test }) => contains(one.test, test)))
    .sort((a, b) => b.range[0] - a.range[0])
    .find((one) => contains(one, repetition) || alwaysLeaves(one.consequent));
  if (!guard || !canForce(context, guard.test)) return [];
  const value =
    guard === repetition ? alwaysLeaves(guard.consequent) : !contains(guard.consequent, repetition);
  const side = value ? guard.consequent : guard.alternate;
  const rest =
    side && alwaysLeaves(side) ? [] : statementsAfter(guard).filter((one) => contains(handler, one));
  const code = [...(side ? bodyOf(side) : []), ...rest];
  const rethrows = isRethrow(exitsOf(code), errorOf(handler)) && code.some(alwaysLeaves);
  const isSameFailure = rethrows && code.every((one) => doesOnly(context, one, ...PASSIVE));
  const closes = code.some((one) => operationsIn(context, one).includes('close'));
  return [
    {
      change: [forced(guard.test, value)],
      autofix: isSameFailure ? { is: 'remove-repeat', attempt: attemptOf(handler) } : undefined,
      applicability: weakest(
        safetyOfReaching(
          context,
          code.filter((one) => !isResponse(sourceCode, one, lastNameOf(errorOf(handler) ?? handler) ?? '')),
        ),
        closes ? RUNS_RECOVERY : SAFE,
      ),
      between: [handler],
      mayDrop: (one) =>
        one.range[0] > repetition.range[1] ||
        contains(one, finding.node) ||
        doesOnly(context, one, ...PASSIVE, 'assign'),
    },
  ];
}

/**
 * Whether to try `forcedGuard` first: the branch for the other errors at most logs, aborts or closes, and the
 * handler can throw.
 */
export const isPreferred = ([guard]: readonly Repair[], handler: Handler): boolean =>
  guard?.applicability?.tier === 'autofix' && !newExitOf(handler);

/**
 * Removes a test that no error passes. If the test is inside a predicate or stored in a constant, removes the
 * condition that uses it.
 */
export function forcedDeadTest(context: FixContext): Repair[] {
  const { finding, analysis, sourceCode } = context;
  const isPure = (test: TSESTree.Node): boolean => doesOnly(context, test, 'compute');
  const { node } = finding;
  const constant = sourceCode.getAncestors(node).findLast((one) => one.type === T.VariableDeclarator);
  const reads =
    constant && enclosingFunction(constant) === enclosingFunction(node)
      ? usesOf(sourceCode, constant.id)
      : [];
  const decision = finding
    .decisions()
    .find(({ test, isConstant }) => isConstant && [node, ...reads].some((one) => contains(test, one)));
  const removal =
    (analysis.errorTests.get(node)?.canBeTrue === false
      ? withoutTest(sourceCode, node, isPure)
      : undefined) ??
    (decision && isPure(decision.test)
      ? decided(sourceCode, decision.test, decision.side, isPure)
      : undefined);
  return removal && analysis.complete
    ? [{ change: removal.change, autofix: { is: 'remove-branch', deadCode: removal.dropped ?? [] } }]
    : [];
}
