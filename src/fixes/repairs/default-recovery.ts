/* Sends unknown errors to the recovery that a handler has for other errors. */
import { breaksOnFailedEnd } from '../../clients/derived-facts.js';
import { contains, enclosingFunction, enclosingTry } from '../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.js';
import { alwaysLeaves, exitsOf, isJump } from '../../support/syntax/exits.js';
import { isFunction, isHandler, isLoop, isText, type Handler } from '../../support/syntax/node-kinds.js';
import { isMutated } from '../../support/syntax/usage.js';
import { resolved, usesOf } from '../../support/syntax/variables.js';
import { nodesIn } from '../../support/syntax/walk.js';
import {
  CLOSES_IN_USE,
  DROPS_LOG,
  ENDS_PENDING_COMMIT,
  IN_DOUBT,
  LOSES_RECOVERY,
  NEEDS_RESTART,
  OUTDATES_LOG,
  PASSES_WORK_ON,
  REACHES_OUTER_CATCH,
  RECONNECTS,
  RUNS_RECOVERY,
  SAFE,
  STOPS,
  weakest,
  type Applicability,
} from '../applicability.js';
import type { FixContext, Source, Unnamed } from '../candidate.js';
import { inserted, replaced, type Change } from '../editing/change.js';
import { defaultOf, linesOf, type Branch } from '../editing/default-of.js';
import { indentAt, layoutOf } from '../editing/layout.js';
import {
  endOfLineComments,
  isSameCode,
  statementListOf,
  ownerEndedBy,
  rangeWithComments,
  removedWithLine,
  siblingsAfter,
  statementsBefore,
  type StatementList,
} from '../editing/statements.js';
import { operationsIn, performs } from '../calls.js';
import { doesOnly, onlyRecords, PASSIVE } from '../effects.js';
import { mayResend } from '../preconditions/after-abort.js';
import { hasOtherFailures } from '../preconditions/failures.js';
import { attemptOf, errorOf, passesWorkOn, safetyOfReaching } from '../preconditions/handlers.js';
import { mayBeRefusedAsBusy } from '../preconditions/producers.js';
import { safeDefaultOf } from '../preconditions/safe-default.js';
import { fatesIn, outcomesOf } from '../verification/recovery.js';
import { forced } from './forced-test.js';
import { findingsOfHandler, guardedRecoveriesOf, type GuardedRecovery } from './guarded-recoveries.js';
import { canForce } from './forcible-tests.js';
import { finished, type Repair } from './repair.js';

/** The most candidates to verify for branches that are not known to be the recovery. */
const MAX_GUESSES = 4;

/**
 * The first choice is the branch for other application-recoverable errors, whatever it does. Any other branch
 * must be shown to replace the producer.
 */
export function defaultRecovery(context: FixContext): Unnamed[] {
  const { node: handler, detail } = context.finding;
  if (!isHandler(handler)) return [];
  const all = guardedRecoveriesOf(context, handler);
  const listed =
    detail === 'other-operation' ? [] : all.filter(({ divertsRecoverable }) => divertsRecoverable);
  const best = listed.findLast(({ mayReplace }) => mayReplace) ?? listed.at(-1);
  const passesWork = ({ owner, code }: GuardedRecovery): boolean =>
    code.some((statement) => mayResend(context, statement) || passesWorkOn(context, owner, statement));
  const guesses = [...new Map(all.map((found) => [found.condition, found])).values()]
    .filter((found) => found.mayReplace && !passesWork(found))
    .reverse()
    .flatMap((found) => asDefault(context, handler, found, 'replaces'));
  return [
    ...(best ? asDefault(context, handler, best, 'any').slice(0, 1) : []),
    ...guesses.slice(0, MAX_GUESSES),
  ];
}

function asDefault(
  context: FixContext,
  handler: Handler,
  found: GuardedRecovery,
  recovery: Unnamed['recovery'],
): Unnamed[] {
  const { finding, sourceCode } = context;
  const { owner, branch, condition, value, code } = found;
  // Log lines at the start of the branch, such as `console.error('fenced')`, describe the listed errors and
  // stay in the branch.
  const own = code.slice(
    code.findIndex(
      (one) =>
        !onlyRecords(context, one) ||
        !value ||
        !nodesIn(sourceCode, one).some(
          (part) =>
            isText(part) || usesOf(sourceCode, errorOf(owner)).includes('object' in part ? part.object : one),
        ),
    ),
  );
  const narrows =
    context.target.isTyped &&
    nodesIn(sourceCode, resolved(sourceCode, condition)).some(
      (one) => one.type === T.CallExpression || ('operator' in one && one.operator === 'instanceof'),
    );
  const needsType = (use: TSESTree.Node): boolean =>
    own.some((one) => contains(one, use)) &&
    (use.parent?.type === T.MemberExpression ||
      ('arguments' in (use.parent ?? use) && !onlyRecords(context, use.parent ?? use)));
  if (narrows && usesOf(sourceCode, errorOf(owner)).some(needsType)) return [];

  const throws = exitsOf(code).some(({ type }) => type === T.ThrowStatement);
  const onlyLogs = (one: TSESTree.Node): boolean =>
    onlyRecords(context, one) && doesOnly(context, one, 'log');
  const reachesOuterCatch = throws && !!enclosingTry(handler.parent)?.handler;
  const common = {
    applicability: weakest(
      safetyAsDefault(context, handler, own, recovery),
      reachesOuterCatch ? REACHES_OUTER_CATCH : SAFE,
    ),
    recovery,
    raisesAt: throws && finding.detail !== 'skipped' ? handler.parent : undefined,
    // The fix may delete only duplicates of the recovery, and an early exit that skips nothing else.
    mayDrop: (statement: TSESTree.Node) =>
      (throws && (isJump(statement) || (statement.type === T.ReturnStatement && !statement.argument))) ||
      (statement.type === T.BreakStatement && branch.type === T.SwitchCase) ||
      skipsOnlyRecovery(statement, code) ||
      code.some((twin) => isSameCode(sourceCode, [twin], [statement])),
  };
  const isWhole = own.length === code.length && canForce(context, condition);
  const direct =
    isWhole &&
    (branch.type === T.SwitchCase
      ? relabelled(branch)
      : !hidesLaterTest(branch, code) && [forced(condition, value)]);
  const copy = value && condition === branch.test && copied(sourceCode, branch, own);
  const repairs: Repair[] = [];
  if (direct) {
    // If this is the branch that `--fix` may make the default, removing its test is better than a copy.
    const isAutofix = recovery === 'any' && code.some((one) => one === safeDefaultOf(context)?.close);
    const asAutofix = { applicability: SAFE, autofix: { is: 'add-default' } } as const;
    repairs.push({ ...common, change: direct, ...(isAutofix && asAutofix) });
  }
  const postponed = recovery === 'replaces' && withExitAfterRecovery(context, found);
  if (postponed) repairs.push({ ...common, change: postponed, raisesAt: undefined });
  if (copy) {
    // A line such as `console.warn('skipped')` may be false once a throw follows it.
    const { statements } = defaultOf(sourceCode, branch);
    const isOutdated =
      throws &&
      statements.some((statement) => !alwaysLeaves(statement)) &&
      !exitsOf(statements).some(({ type }) => type === T.ThrowStatement);
    const applicability = weakest(common.applicability, isOutdated ? OUTDATES_LOG : SAFE);
    repairs.push({ ...common, change: copy, applicability });
  }
  // The last resort deletes the log line of the old default, and says so.
  if (direct && throws) {
    repairs.push({
      ...common,
      change: direct,
      applicability: weakest(common.applicability, DROPS_LOG),
      mayDrop: (statement) => common.mayDrop(statement) || onlyLogs(statement),
    });
  }
  return finished(context, repairs);
}

/** Whether a statement is a `return` or `continue` that goes where the recovery ends anyway. */
function skipsOnlyRecovery(exit: TSESTree.Node, code: StatementList): boolean {
  const last = code.at(-1);
  const ended = last && ownerEndedBy(last);
  if (!ended || exitsOf(code).length > 0) return false;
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
  const start = layoutOf(sourceCode).newline + indentAt(sourceCode, branch.range[0]);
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
    (one) => one?.type === T.IfStatement,
  );

const relabelled = ({ parent, test, range }: TSESTree.SwitchCase): Change | undefined =>
  test && parent.cases.every((one) => one.test) && parent.cases.at(-1)?.test === test
    ? [replaced([range[0], test.range[1]], 'default')]
    : undefined;

/** Copies the recovery into the default branch, and leaves the existing tests as they are. */
function copied(source: Source, branch: Branch, code: StatementList): Change | undefined {
  const { statements, add } = defaultOf(source, branch);
  const missing = code.filter(
    (one) =>
      !statements.some(
        (other) =>
          isSameCode(source, [one], [other]) || (alwaysLeaves(one) && other.type === T.ThrowStatement),
      ),
  );
  const lines = missing.flatMap((statement) => linesOf(source, statement));
  return lines.length > 0 ? add(lines) : undefined;
}

/**
 * The tier for running a recovery by default. Refuses one that would exit, or close the producer without
 * replacing it, after an error that the program now survives.
 */
function safetyAsDefault(
  context: FixContext,
  handler: Handler,
  code: StatementList,
  recovery: Unnamed['recovery'],
): Applicability {
  const findings = findingsOfHandler(context);
  const { analysis } = context;
  const reaching = safetyOfReaching(context, code);
  const attempt = attemptOf(handler);
  const isInDoubt =
    operationsIn(context, attempt).includes('commit') &&
    (reaching === RUNS_RECOVERY || recovery === 'replaces');
  if (
    recovery === 'any' &&
    isInDoubt &&
    code.some((one) => nodesIn(context.sourceCode, one).some(isMutated) && passesWorkOn(context, handler))
  ) {
    return PASSES_WORK_ON;
  }
  const closes = code.some((one) => operationsIn(context, one).includes('close'));
  const onlyCloses = closes && !findings.some(({ call }) => fatesIn(analysis, call).includes('replaced'));
  const begins = mayBeRefusedAsBusy(context, attempt);
  if (begins && closes && analysis.allFindings.some(({ kind }) => kind === 'concurrent')) {
    return CLOSES_IN_USE;
  }
  if (recovery === 'replaces') {
    return weakest(RECONNECTS, reaching === NEEDS_RESTART ? reaching : SAFE, isInDoubt ? IN_DOUBT : SAFE);
  }
  if (reaching === RUNS_RECOVERY && !onlyCloses) {
    return weakest(closes ? RECONNECTS : reaching, isInDoubt ? IN_DOUBT : SAFE);
  }
  if (hasOtherFailures(context, attempt)) return STOPS;
  const earlier = statementsBefore(code[0] ?? handler, handler.range[0]);
  const isAborted =
    findings.some((one) => outcomesOf(one, analysis).some((outcome) => outcome.isAborted)) ||
    earlier.some(
      (one) =>
        performs(context, one, 'abort') && !(one.type === T.IfStatement && alwaysLeaves(one.consequent)),
    );
  if (isAborted && reaching !== NEEDS_RESTART) return LOSES_RECOVERY;
  if (begins && onlyCloses && reaching !== NEEDS_RESTART) return CLOSES_IN_USE;
  const endsCommit = closes && reaching !== NEEDS_RESTART && mayResumeCommit(context, handler, code);
  return weakest(reaching, begins ? RUNS_RECOVERY : SAFE, endsCommit ? ENDS_PENDING_COMMIT : SAFE);
}

/**
 * Whether the program may repeat a failed commit later. The handler may note the failure, as in
 * `postponed.push(job)` or `return 'pending'`, or the transaction may belong to a caller.
 */
function mayResumeCommit(context: FixContext, handler: Handler, recovery: StatementList): boolean {
  const { finding, sourceCode } = context;
  if (breaksOnFailedEnd(finding.client) || !operationsIn(context, attemptOf(handler)).includes('commit')) {
    return false;
  }
  const followsAbort = (exit: TSESTree.Node): boolean =>
    statementListOf(exit)?.some(
      (one) => one.type === T.ExpressionStatement && performs(context, one, 'abort'),
    ) ?? false;
  const notesFailure =
    !doesOnly(context, handler.body, ...PASSIVE, 'abort', 'close') ||
    exitsOf([handler.body]).some(
      (exit) => exit.type === T.ReturnStatement && exit.argument && !followsAbort(exit),
    );
  const ownsTransaction = operationsIn(context, enclosingFunction(handler.parent) ?? sourceCode.ast).includes(
    'begin',
  );
  const throws = recovery.some(({ type }) => type === T.ThrowStatement);
  return notesFailure || (!ownsTransaction && !throws);
}
