/* Replaces a test in a handler with `true` or `false`. The simplifier then removes the dead branch. */
import { contains, enclosingFunction } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { alwaysLeaves, exitsOf } from '../../support/syntax/exits.ts';
import type { Handler } from '../../support/syntax/node-kinds.ts';
import { usesOf } from '../../support/syntax/variables.ts';
import { SAFE, safeIf } from '../applicability.ts';
import type { FixContext } from '../candidate.ts';
import { replaced, spanOf, type Change, type Edit } from '../editing/change.ts';
import { decided, withoutTest } from '../editing/dead-branch.ts';
import { deleted } from '../editing/removal.ts';
import { isRethrow, removedWithLine, statementsAfter, statementsBefore } from '../editing/statements.ts';
import { isCertainResponse } from '../preconditions/after-abort.ts';
import { operationsIn } from '../calls.ts';
import { doesOnly, PASSIVE } from '../effects.ts';
import { attemptOf, caughtNameOf, errorOf } from '../preconditions/handlers.ts';
import { statementsOfDefault } from '../simplifier/switches.ts';
import { canForce } from './forcible-tests.ts';
import type { Repair } from './repair.ts';
import { canThrow } from './repair-safety.ts';

export const forced = (test: TSESTree.Node, value: boolean): Edit => replaced(test.range, String(value));

/** An edit that keeps every error from a retry, and the code that the retried errors then reach. */
interface Bypass {
  readonly change: Change;
  readonly code: readonly TSESTree.Node[];
}

/** Removes a case with all its labels, so that its errors take the default. */
function bypassAtCase(context: FixContext, guard: TSESTree.SwitchCase): Bypass | undefined {
  const { sourceCode } = context;
  const { cases, discriminant } = guard.parent;
  const previous = cases.findLastIndex(
    (other) => other.range[0] < guard.range[0] && other.consequent.length > 0,
  );
  const labels = cases.slice(previous + 1, cases.indexOf(guard) + 1);
  const isDefault = labels.some(({ test }) => !test); // other errors need the default
  // A case above that falls through still needs the statements.
  const isFallenInto = cases[previous]?.consequent.some(alwaysLeaves) === false;
  if (isDefault || isFallenInto || !canForce(context, discriminant)) return undefined;

  const hasOtherCases = labels.length < cases.length;
  const edit = hasOtherCases
    ? removedWithLine(sourceCode, spanOf(labels))
    : deleted(sourceCode, guard.parent);
  return { change: [edit], code: statementsOfDefault(guard.parent) };
}

/** The bypass at one test. `repetition` is where the retry starts: the second call, or a `continue`. */
function bypassAt(context: FixContext, guard: TSESTree.Node, repetition: TSESTree.Node): Bypass | undefined {
  if (guard.type === T.SwitchCase) return bypassAtCase(context, guard);
  if (!isConditional(guard) || !canForce(context, guard.test)) return undefined;

  // The value of the test that leads away from the retry. If a `catch` in a loop ends with an `if`, that
  // is both `guard` and `repetition`: the loop retries unless a branch leaves, as in `if (isFatal) throw e`.
  const value =
    guard === repetition ? alwaysLeaves(guard.consequent) : !contains(guard.consequent, repetition);
  const change = [forced(guard.test, value)];
  const side = value ? guard.consequent : guard.alternate;
  if (!side) return { change, code: [] };
  return { change, code: side.type === T.BlockStatement ? side.body : [side] };
}

const isConditional = (node: TSESTree.Node): node is TSESTree.IfStatement | TSESTree.ConditionalExpression =>
  node.type === T.IfStatement || node.type === T.ConditionalExpression;

/** Makes the last test before a retry constant, so that the retried errors are handled like all others. */
export function forcedGuard(context: FixContext, handler: Handler, repetition: TSESTree.Node): Repair[] {
  const { sourceCode, finding } = context;
  const decisions = finding.decisions();
  const decides = (node: TSESTree.Node): boolean => {
    if (!isConditional(node)) return node.type === T.SwitchCase && node.test !== null;
    const testsError = decisions.some(({ test }) => contains(node.test, test));
    return testsError && (contains(node, repetition) || alwaysLeaves(node.consequent));
  };
  const guard = [
    repetition,
    ...sourceCode.getAncestors(repetition),
    ...statementsBefore(repetition, handler.range[0]),
  ]
    .sort((a, b) => b.range[0] - a.range[0])
    .find((node) => contains(handler, node) && decides(node));
  const bypass = guard && bypassAt(context, guard, repetition);
  if (!bypass) return [];

  // What the retried errors run instead: the other branch and, unless that leaves, the rest of the handler.
  const rest = bypass.code.some(alwaysLeaves)
    ? []
    : statementsAfter(guard).filter((statement) => contains(handler, statement));
  const code = [...bypass.code, ...rest];
  const rethrows = isRethrow(exitsOf(code), errorOf(handler)) && code.some(alwaysLeaves);
  // For an autofix, that code must pass the error on, as the last attempt did, and change nothing.
  const isSameFailure = rethrows && code.every((statement) => doesOnly(context, statement, ...PASSIVE));
  const closes = code.some((statement) => operationsIn(context, statement).includes('close'));
  const errorName = caughtNameOf(handler);
  // A response may have any HTTP status, as in `res.status(500).end()`, or be `next(error)`.
  const suitsAnyError = (statement: TSESTree.Node): boolean =>
    isCertainResponse(sourceCode, statement, errorName) || doesOnly(context, statement, ...PASSIVE, 'abort');
  return [
    {
      change: bypass.change,
      autofix: isSameFailure ? { is: 'remove-repeat', attempt: attemptOf(handler) } : undefined,
      applicability: safeIf(!closes && code.every(suitsAnyError)),
      between: [handler], // the code that ran between the two attempts
      // The fix may delete the retry, what follows it, and its preparation, such as a wait or a count.
      mayDrop: (statement) =>
        statement.range[0] > repetition.range[1] ||
        contains(statement, finding.node) ||
        doesOnly(context, statement, ...PASSIVE, 'assign'),
    },
  ];
}

/**
 * Whether to try `forcedGuard` first. The handler must have a `throw`, and the repair must be safe, as it
 * is if the branch for the other errors at most logs, waits, aborts or sends a response.
 */
export const prefersForcedGuard = ([guard]: readonly Repair[], handler: Handler): boolean =>
  guard?.applicability === SAFE && canThrow(handler);

/**
 * Removes a test that no error passes. If the test is inside a predicate or stored in a constant, removes the
 * condition that uses it.
 */
export function forcedDeadTest(context: FixContext): Repair[] {
  const { finding, analysis, sourceCode } = context;
  const isPure = (test: TSESTree.Node): boolean => doesOnly(context, test, 'compute');
  const { node } = finding;
  const constant = sourceCode
    .getAncestors(node)
    .findLast((ancestor) => ancestor.type === T.VariableDeclarator);
  const reads =
    constant && enclosingFunction(constant) === enclosingFunction(node)
      ? usesOf(sourceCode, constant.id)
      : [];
  const decision = finding
    .decisions()
    .find(({ test, isConstant }) => isConstant && [node, ...reads].some((part) => contains(test, part)));

  const isNeverTrue = analysis.errorTests.get(node)?.canBeTrue === false;
  let removal = isNeverTrue ? withoutTest(sourceCode, node, isPure) : undefined;
  if (!removal && decision && isPure(decision.test)) {
    removal = decided(sourceCode, decision.test, decision.side, isPure);
  }
  // A path that the analysis has cut short might pass the test.
  if (!removal || analysis.gapsAt(node).has('limit')) return [];
  return [{ change: removal.change, autofix: { is: 'remove-branch', deadCode: removal.dropped ?? [] } }];
}
