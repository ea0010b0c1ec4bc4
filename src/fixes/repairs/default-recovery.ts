/* Sends unknown errors to the recovery that a handler has for other errors. */
import { contains } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { alwaysLeaves, exitsOf, hasThrow } from '../../support/syntax/exits.ts';
import { isFunction, isHandler, isLoop, isText, type Handler } from '../../support/syntax/node-kinds.ts';
import { resolved, usesOf } from '../../support/syntax/variables.ts';
import { nodesIn } from '../../support/syntax/walk.ts';
import { SAFE } from '../applicability.ts';
import type { FixContext, Source, Unnamed } from '../candidate.ts';
import { inserted, replaced, type Change } from '../editing/change.ts';
import { defaultOf, isBareExit, linesOf, type BranchNode } from '../editing/default-of.ts';
import { lineBreakAt } from '../editing/layout.ts';
import {
  endOfLineComments,
  isSameCode,
  ownerEndedBy,
  rangeWithComments,
  removedWithLine,
  siblingsAfter,
  type StatementList,
} from '../editing/statements.ts';
import { doesOnly, onlyRecords, PASSIVE } from '../effects.ts';
import { mayResend } from '../preconditions/after-abort.ts';
import { errorOf, passesWorkOn } from '../preconditions/handlers.ts';
import { safeDefaultOf } from '../preconditions/safe-default.ts';
import { forced } from './forced-test.ts';
import { guardedRecoveriesOf, type GuardedRecovery } from './guarded-recoveries.ts';
import { canForce } from './forcible-tests.ts';
import { finished, type Repair } from './repair.ts';
import { safetyAsDefault } from './safety-as-default.ts';

/** The most candidates to verify for branches that are not known to be the recovery. */
const MAX_GUESSES = 4;

/**
 * The candidates that make a branch of the reported handler its default. The first choice is the branch for
 * other application-recoverable errors. Any other is a guess, which must be shown to replace the producer.
 */
export function defaultRecovery(context: FixContext, handler = context.finding.node): Unnamed[] {
  const { detail } = context.finding;
  if (!isHandler(handler)) return [];
  const all = guardedRecoveriesOf(context, handler);

  // With 'other-operation', the recovery that the finding refers to is for the errors of another call.
  const listed =
    detail === 'other-operation' ? [] : all.filter(({ divertsRecoverable }) => divertsRecoverable);
  const best = listed.findLast(({ mayReplace }) => mayReplace) ?? listed.at(-1);

  const passesWork = ({ owner, code }: GuardedRecovery): boolean =>
    code.some((statement) => mayResend(context, statement) || passesWorkOn(context, owner, statement));
  const onePerCondition = new Map(all.map((found) => [found.condition, found]));
  const guesses = [...onePerCondition.values()]
    .filter((found) => found.mayReplace && !passesWork(found))
    .reverse()
    .flatMap((found) => asDefault(context, handler, found, 'replaces'));
  return [
    ...(best ? asDefault(context, handler, best, 'any').slice(0, 1) : []),
    ...guesses.slice(0, MAX_GUESSES),
  ];
}

/**
 * The statements of a recovery that the default needs too. Log lines at the start of the branch, such as
 * `console.error('fenced')`, describe the listed errors and stay in the branch.
 */
function withoutLeadingLogs(context: FixContext, { owner, value, code }: GuardedRecovery): StatementList {
  const { sourceCode } = context;
  const readsFieldOfError = (node: TSESTree.Node): boolean =>
    'object' in node && usesOf(sourceCode, errorOf(owner)).includes(node.object);
  const describesListedErrors = (statement: TSESTree.Node): boolean =>
    onlyRecords(context, statement) &&
    value && // the test is true for this branch, so it is no `else`
    nodesIn(sourceCode, statement).some((node) => isText(node) || readsFieldOfError(node));
  return code.slice(code.findIndex((statement) => !describesListedErrors(statement)));
}

/** Whether some statements may compile only behind the test, as `error.code` does behind an `instanceof`. */
function needsNarrowedError(context: FixContext, found: GuardedRecovery, statements: StatementList): boolean {
  const { sourceCode, target } = context;
  const mayNarrow = (node: TSESTree.Node): boolean =>
    node.type === T.CallExpression || ('operator' in node && node.operator === 'instanceof');
  if (!target.isTyped || !nodesIn(sourceCode, resolved(sourceCode, found.condition)).some(mayNarrow)) {
    return false;
  }
  return usesOf(sourceCode, errorOf(found.owner))
    .filter((use) => statements.some((statement) => contains(statement, use)))
    .map((use) => use.parent ?? use)
    .some((user) => user.type === T.MemberExpression || ('arguments' in user && !onlyRecords(context, user)));
}

/** Makes a branch run for every error: its test becomes a constant, or its `case` becomes the `default`. */
function withoutCondition(context: FixContext, found: GuardedRecovery): Change | undefined {
  const { branch, condition, value, code } = found;
  if (!canForce(context, condition)) return undefined;
  if (branch.type === T.SwitchCase) return relabelled(branch);
  return hidesLaterTest(branch, code) ? undefined : [forced(condition, value)];
}

/** The candidates that make one branch of a handler its default, best first. */
function asDefault(
  context: FixContext,
  handler: Handler,
  found: GuardedRecovery,
  recovery: Unnamed['recovery'],
): Unnamed[] {
  const { finding, sourceCode } = context;
  const { branch, condition, value, code } = found;
  const needed = withoutLeadingLogs(context, found);
  if (needsNarrowedError(context, found, needed)) return [];

  const throws = hasThrow(code);
  const common = {
    applicability: safetyAsDefault(context, handler, needed, recovery),
    recovery,
    raisesAt: throws && finding.detail !== 'skipped' ? handler.parent : undefined,
    // The fix may delete only duplicates of the recovery, and an early exit that skips nothing else.
    mayDrop: (statement: TSESTree.Node) =>
      (throws && isBareExit(statement)) ||
      (statement.type === T.BreakStatement && branch.type === T.SwitchCase) ||
      skipsOnlyRecovery(statement, code) ||
      code.some((twin) => isSameCode(sourceCode, [twin], [statement])),
  };
  const unconditional = needed.length === code.length && withoutCondition(context, found);
  // A `case` or the body of `if (condition)` is copied, but not an `else`, or `if (condition && isReady)`.
  const copy = value && condition === branch.test && copied(sourceCode, branch, needed);

  const repairs: Repair[] = [];
  if (unconditional) {
    // If this is the branch that `--fix` may make the default, removing its test is better than a copy.
    const isAutofix =
      recovery === 'any' && code.some((statement) => statement === safeDefaultOf(context)?.close);
    const asAutofix = { applicability: SAFE, autofix: { is: 'add-default' } } as const;
    repairs.push({ ...common, change: unconditional, ...(isAutofix && asAutofix) });
  }
  const postponed = recovery === 'replaces' && withExitAfterRecovery(context, found);
  if (postponed) repairs.push({ ...common, change: postponed, raisesAt: undefined });
  if (copy) repairs.push({ ...common, change: copy });
  return finished(context, repairs);
}

/** Whether a statement is a `return` or `continue` that goes where the recovery ends anyway. */
function skipsOnlyRecovery(exit: TSESTree.Node, code: StatementList): boolean {
  const last = code.at(-1);
  const ended = last && ownerEndedBy(last);
  if (!ended || exitsOf(code).length > 0) return false; // a recovery that leaves ends elsewhere
  if (exit.type === T.ContinueStatement) return !exit.label && isLoop(ended);
  return exit.type === T.ReturnStatement && !exit.argument && isFunction(ended);
}

/**
 * Moves an early exit below the recovery, so that its errors still end as they did:
 *
 *     await reconnect();
 *     if (!error.isFatal) return 'failed'; // moved
 *     throw error;
 */
function withExitAfterRecovery(
  context: FixContext,
  { branch, condition, code }: GuardedRecovery,
): Change | undefined {
  const { sourceCode } = context;
  const end = code.findIndex((statement) => exitsOf([statement]).length > 0);
  const last = code
    .slice(0, end < 0 ? undefined : end)
    .findLast((statement) => !doesOnly(context, statement, ...PASSIVE));
  // `if (isStopping || !error.isFatal) return;` must still skip the recovery, and an abort must precede it.
  const canMove = condition === branch.test && doesOnly(context, branch, ...PASSIVE);
  if (!last || !canMove || !siblingsAfter(branch).includes(last)) return undefined;
  const range = rangeWithComments(sourceCode, branch);
  const start = lineBreakAt(sourceCode, branch);
  return [
    removedWithLine(sourceCode, range),
    inserted(endOfLineComments(sourceCode, last.range[1]), start, range),
  ];
}

/** Whether removing the test of a branch would make a later `if` unreachable. */
const hidesLaterTest = (branch: TSESTree.IfStatement, [first]: StatementList): boolean =>
  first !== undefined &&
  contains(branch.consequent, first) &&
  [branch.alternate, ...(alwaysLeaves(branch.consequent) ? siblingsAfter(branch) : [])].some(
    (next) => next?.type === T.IfStatement,
  );

/** Turns the last `case` of a `switch` without a `default` into its `default`. */
const relabelled = ({ parent, test, range }: TSESTree.SwitchCase): Change | undefined =>
  test && parent.cases.every((other) => other.test) && parent.cases.at(-1)?.test === test
    ? [replaced([range[0], test.range[1]], 'default')]
    : undefined;

/** Copies the recovery into the default branch, and leaves the existing tests as they are. */
function copied(source: Source, branch: BranchNode, code: StatementList): Change | undefined {
  const { statements, add } = defaultOf(source, branch);
  const isInDefault = (statement: TSESTree.Statement): boolean =>
    statements.some(
      (other) =>
        isSameCode(source, [statement], [other]) ||
        (alwaysLeaves(statement) && other.type === T.ThrowStatement),
    );
  const missing = code.filter((statement) => !isInDefault(statement));
  const lines = missing.flatMap((statement) => linesOf(source, statement));
  return lines.length > 0 ? add(lines) : undefined;
}
