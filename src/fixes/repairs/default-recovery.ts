/* Sends unknown errors to the recovery that a handler has for other application-recoverable errors. */
import type { Finding } from '../../analysis/result.js';
import { breaksOnFailedEnd } from '../../clients/possible-clients.js';
import { contains, enclosingCatch, enclosingFunction } from '../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.js';
import { alwaysLeaves, exitsOf } from '../../support/syntax/exits.js';
import { isHandler, isText, type Handler } from '../../support/syntax/node-kinds.js';
import { lastNameOf } from '../../support/syntax/static-name.js';
import { wrapped } from '../../support/syntax/unwrapped.js';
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
  RECONNECTS,
  RUNS_RECOVERY,
  SAFE,
  STOPS,
  weakest,
  type Applicability,
} from '../applicability.js';
import type { FixContext, Source, Unnamed } from '../candidate.js';
import { replaced, textOf, type Change } from '../editing/change.js';
import { defaultOf } from '../editing/default-of.js';
import { moved } from '../editing/layout.js';
import {
  bodyOf,
  isSameCode,
  listOf,
  siblingsAfter,
  statementsBefore,
  type StatementList,
} from '../editing/statements.js';
import { operationsIn, performs, reaches } from '../calls.js';
import { doesOnly, mayDo, onlyRecords, PASSIVE } from '../effects.js';
import { hasOtherFailures } from '../preconditions/failures.js';
import {
  attemptOf,
  errorOf,
  passesWorkOn,
  safetyOfReaching,
  testsOnlyError,
} from '../preconditions/handlers.js';
import { fatesIn, outcomesOf } from '../verification/recovery.js';
import { forced } from './forced-test.js';
import { canForce, finished, type Repair } from './repair.js';

type Branch = TSESTree.IfStatement | TSESTree.SwitchCase;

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
      (one) => lastNameOf(one.type === T.UnaryExpression ? one.argument : one) === name,
    ) &&
    !enclosingCatch(test);
  return isOnError && !seesSuccess ? widened(context, parent, value, name) : [wrapped(test), value];
}

/** The `if` or `case` that a condition belongs to. */
function branchOf({ parent }: TSESTree.Node): Branch | undefined {
  if (parent?.type === T.LogicalExpression) return branchOf(parent);
  return parent?.type === T.IfStatement || parent?.type === T.SwitchCase ? parent : undefined;
}

function statementsOf(branch: Branch, value: boolean): StatementList {
  if (branch.type === T.SwitchCase) {
    const { consequent = [] } =
      branch.parent.cases.find((one) => one.range[0] >= branch.range[0] && one.consequent.length > 0) ?? {};
    return value ? consequent.flatMap(bodyOf).filter(({ type }) => type !== T.BreakStatement) : [];
  }
  const side = value ? branch.consequent : branch.alternate;
  return side ? bodyOf(side) : alwaysLeaves(branch.consequent) ? siblingsAfter(branch) : [];
}

export function defaultRecovery(context: FixContext): Unnamed[] {
  const { finding, analysis, sourceCode } = context;
  const { node: handler } = finding;
  if (!isHandler(handler)) return [];
  const alike = analysis.allFindings.filter(({ kind, node }) => kind === finding.kind && node === handler);
  const found = alike
    .flatMap((one) => one.decisions())
    .flatMap(({ test, side, divertsRecoverable }) => {
      const owner = sourceCode.getAncestors(test).findLast(isHandler);
      if (!divertsRecoverable || !owner || !reaches(context, handler, (node) => contains(test, node))) {
        return [];
      }
      const [condition, value] = widened(context, test, !side, lastNameOf(errorOf(owner) ?? owner) ?? '');
      const branch = branchOf(condition);
      const code = branch ? statementsOf(branch, value) : [];
      const recovers = code.some((one) => !doesOnly(context, one, ...PASSIVE, 'abort', 'exit'));
      return branch && (recovers || code.some((one) => mayDo(context, one, 'exit')))
        ? { owner, branch, condition, value, code, recovers }
        : [];
    });
  const best = found.findLast(({ recovers }) => recovers) ?? found.at(-1);
  if (!best) return [];
  const { owner, branch, condition, value, code } = best;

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
  const common = {
    applicability: safetyAsDefault(context, handler, own, alike),
    raisesAt: throws && finding.detail !== 'skipped' ? handler.parent : undefined,
    // The fix may delete only duplicates of the recovery and, if that throws, the old default's `return`.
    mayDrop: (statement: TSESTree.Node) =>
      (throws && statement.type === T.ReturnStatement && !statement.argument) ||
      code.some((twin) => isSameCode(sourceCode, [twin], [statement])),
  };
  const autofix = { is: 'make-default', branch } as const;
  const isWhole = own.length === code.length && canForce(context, condition);
  const direct =
    isWhole &&
    (branch.type === T.SwitchCase
      ? relabelled(branch)
      : !hidesLaterTest(branch, code) && [forced(condition, value)]);
  const copy = value && condition === branch.test && copied(sourceCode, branch, own);
  const repairs: Repair[] = [];
  if (direct) repairs.push({ ...common, change: direct, autofix });
  if (copy) {
    // A line such as `console.warn('skipped')` may be false once a throw follows it.
    const { statements } = defaultOf(sourceCode, branch);
    const isOutdated =
      throws &&
      statements.some((statement) => !alwaysLeaves(statement)) &&
      !exitsOf(statements).some(({ type }) => type === T.ThrowStatement);
    const applicability = weakest(common.applicability, isOutdated ? OUTDATES_LOG : SAFE);
    repairs.push({ ...common, change: copy, autofix, applicability });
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
  return finished(context, repairs).slice(0, 1);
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
  const lines = missing.flatMap(({ range }) =>
    moved(source, range, '')
      .map((piece) => textOf(source.text, piece))
      .join('')
      .split(/\r?\n/),
  );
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
  findings: readonly Finding[],
): Applicability {
  const { analysis, finding } = context;
  const reaching = safetyOfReaching(context, code);
  const attempt = attemptOf(handler);
  const isInDoubt = operationsIn(context, attempt).includes('commit') && reaching === RUNS_RECOVERY;
  if (
    isInDoubt &&
    code.some((one) => nodesIn(context.sourceCode, one).some(isMutated) && passesWorkOn(context, handler))
  ) {
    return PASSES_WORK_ON;
  }
  const closes = code.some((one) => operationsIn(context, one).includes('close'));
  const onlyCloses = closes && !findings.some(({ call }) => fatesIn(analysis, call).includes('replaced'));
  // These clients throw when a second call begins a transaction while one is open. The handler would then
  // close the producer that the first call is still using.
  const begins = finding.client !== 'kip-1050' && operationsIn(context, attempt).includes('begin');
  if (begins && closes && analysis.allFindings.some(({ kind }) => kind === 'concurrent')) {
    return CLOSES_IN_USE;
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
    listOf(exit)?.some((one) => one.type === T.ExpressionStatement && performs(context, one, 'abort')) ??
    false;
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
