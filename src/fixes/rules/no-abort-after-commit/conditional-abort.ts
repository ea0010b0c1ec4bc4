/*
 * Leaves the commit where it is, so that the handler still gets its errors, and makes the abort depend on a
 * condition.
 */
import type { Finding } from '../../../analysis/result.js';
import { contains, enclosingCatch, enclosingTry } from '../../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../../support/syntax/estree.js';
import { alwaysLeaves, exitsOf } from '../../../support/syntax/exits.js';
import {
  chainEnd,
  discardOf,
  nextInChain,
  rejectionHandlerOf,
} from '../../../support/syntax/promise-chain.js';
import { lastNameOf } from '../../../support/syntax/static-name.js';
import {
  ASSUMES_ABORT,
  LOGS_ABORT_ERROR,
  SAFE,
  SKIPS_ALERT,
  SKIPS_HANDLER,
  weakest,
  type Applicability,
} from '../../applicability.js';
import { limited, type Candidate, type FixContext, type Source } from '../../candidate.js';
import { guarded } from '../../editing/abort-guard.js';
import { replaced, type Change } from '../../editing/change.js';
import { indentAt, isFirstOnLine, moved } from '../../editing/layout.js';
import { namedErrorOf } from '../../editing/names.js';
import {
  awaitingStatement,
  conditional,
  endOfLineComments,
  inBlock,
  statementListOf,
  prepended,
  statementsAfter,
  type StatementList,
} from '../../editing/statements.js';
import { isResponse, statementsAfterAbort, safetyAfterCommit } from '../../preconditions/after-abort.js';
import { reaches } from '../../calls.js';
import { doesOnly, LOG_LEVELS, mayDo, onlyRecords, PASSIVE } from '../../effects.js';
import { isUnguarded } from '../../preconditions/handlers.js';
import { mentionsRollback } from '../../preconditions/prose.js';
import { abortConditionOf, type AbortCondition } from './abort-condition.js';
import { hasType, isFunction, isHandler } from '../../../support/syntax/node-kinds.js';

/** An abort that can be skipped without skipping anything else. */
export interface LateAbort {
  readonly statement: TSESTree.Statement;
  readonly condition: AbortCondition;
  /**
   * Whether the abort's failure is thrown. An abort after a commit fails, so the unchanged code then never
   * reaches the statements after it.
   */
  readonly mayThrow: boolean;
  /** The tier for skipping the abort's own error handler after a failed commit. It may raise an alert. */
  readonly applicability: Applicability;
}

/** Whether code records a metric or raises an alert, other than for the failure of one of its own calls. */
const recordsMetric = (context: FixContext, code: TSESTree.Node): boolean =>
  reaches(context, code, (node, tree) => {
    const handlesFailure = (outer: TSESTree.Node): boolean =>
      contains(tree, outer) &&
      (outer.type === T.CatchClause || rejectionHandlerOf(outer.parent ?? outer) === outer);
    return (
      node.type === T.CallExpression &&
      onlyRecords(context, node) &&
      !LOG_LEVELS.test(lastNameOf(node.callee) ?? '') &&
      !context.sourceCode.getAncestors(node).some(handlesFailure)
    );
  });

export const onlyAbortsAndLogs = (context: FixContext, code: TSESTree.Node): boolean =>
  doesOnly(context, code, ...PASSIVE, 'abort') && !recordsMetric(context, code);

/**
 * In the unchanged code the abort fails after a commit, and its own handler runs. Skipping that handler is
 * harmless only if it just logs.
 */
function canSkipHandler(context: FixContext, onFailure: TSESTree.Node): boolean {
  if (!onlyAbortsAndLogs(context, onFailure)) return false;
  // After `try { await tx.abort(); } catch { return; }`, a skipped abort would pass for a successful one.
  return (
    onFailure.type !== T.CatchClause ||
    exitsOf([onFailure.body]).every(({ type }) => type === T.ThrowStatement)
  );
}

/** Whether the other callbacks in an abort's chain just log. `tx.abort().finally(respond)` does more. */
function canSkipChain(
  context: FixContext,
  abort: TSESTree.Node,
  onFailure: TSESTree.Node | undefined,
): boolean {
  const isHarmless = (callback: TSESTree.Node): boolean =>
    isFunction(callback) && onlyAbortsAndLogs(context, callback);
  for (let next = nextInChain(abort); next; next = nextInChain(next)) {
    if (next !== onFailure?.parent && !next.arguments.every(isHarmless)) return false;
  }
  return true;
}

/**
 * The statement to make conditional. If the abort's own `try` goes on with a line such as `log('aborted')`,
 * that whole `try` must be skipped; undefined if it cannot be.
 */
function statementToSkip(
  abort: TSESTree.Statement,
  guard: TSESTree.TryStatement | undefined,
): TSESTree.Statement | undefined {
  if (!guard?.handler || !statementsAfter(abort).some((next) => contains(guard.block, next))) return abort;
  const isSkippable = guard.block.body[0] === abort && !guard.finalizer && exitsOf([guard]).length === 0;
  return isSkippable ? guard : undefined;
}

export function lateAbortOf(context: FixContext): LateAbort | undefined {
  const { node, offender = node, call, related: commit = call } = context.finding;
  // `node` may call a helper that contains the abort (`offender`). One that does more must still be called.
  const abort = onlyAbortsAndLogs(context, node) ? node : offender;
  const abortStatement = awaitingStatement(chainEnd(abort)) ?? discardOf(chainEnd(abort));
  if (abortStatement?.type !== T.ExpressionStatement) return undefined;
  const attempt = enclosingTry(abortStatement);
  // A `try` is the abort's own only if it does not also hold the commit.
  const guard = attempt && !contains(attempt.block, commit) ? attempt : undefined;
  const onFailure = guard?.handler ?? rejectionHandlerOf(chainEnd(abort));
  if (onFailure && !canSkipHandler(context, onFailure)) return undefined;
  if (!canSkipChain(context, abort, onFailure)) return undefined;

  const statement = statementToSkip(abortStatement, guard);
  const condition = abortConditionOf(context, abort);
  if (!statement || !condition) return undefined;
  const mayThrow = onFailure
    ? reaches(context, onFailure, ({ type }) => type === T.ThrowStatement)
    : isUnguarded(offender) && isUnguarded(node);
  const applicability = isHandler(onFailure) && recordsMetric(context, onFailure.body) ? SKIPS_ALERT : SAFE;
  return { statement, condition, mayThrow, applicability };
}

/**
 * Runs the abort only if its condition holds.
 *
 * @param edits - Other edits of the handler, such as a guard for the abort.
 */
export function abortOnlyIf(source: Source, { statement, condition }: LateAbort, edits: Change = []): Change {
  const { test, change } = condition;
  const { loc } = statement;
  // A comment at the end of the line stays with the abort.
  const range: TSESTree.Range = [statement.range[0], endOfLineComments(source, statement.range[1])];
  const outer = (statementListOf(statement)?.length === 1 ? statement.parent : statement).parent;
  // An abort that is alone in an `if` extends that test: `if (tx && tx.isActive()) { await tx.abort(); }`.
  if (outer?.type === T.IfStatement && !outer.alternate) {
    const old = outer.test;
    const needsParentheses =
      old.type === T.LogicalExpression
        ? old.operator !== '&&'
        : hasType(old, [T.ConditionalExpression, T.AssignmentExpression]);
    return [
      ...change,
      ...edits,
      replaced(old.range, ...(needsParentheses ? ['(', old.range, ')'] : [old.range]), ` && ${test}`),
    ];
  }

  const inside = edits.filter((edit) => range[0] < edit.range[0] && edit.range[1] <= range[1]);
  const hasOwnLines =
    range[1] > statement.range[1] ||
    (isFirstOnLine(source, range[0]) && source.getTokenAfter(statement)?.loc.start.line !== loc.end.line);
  const block = hasOwnLines
    ? inBlock(source, range, inside)
    : ['{ ', ...moved(source, range, indentAt(source, range[0]), inside), ' }'];
  const pieces = [`if (${test}) `, ...block];
  // Without braces, an `else` that follows would belong to the new `if`.
  const edit = replaced(range, ...(statementListOf(statement) ? pieces : ['{ ', ...pieces, ' }']));
  return [...change, ...edits.filter((other) => !inside.includes(other)), edit];
}

/** The `catch` that gets the commit's error and leads to the abort. */
export function handlerOf({ node, related: commit = node }: Finding): TSESTree.CatchClause | undefined {
  let handler = enclosingCatch(node);
  while (handler && !contains(handler.parent.block, commit)) handler = enclosingCatch(handler.parent);
  return handler;
}

/** Skips the abort after a commit. The commit's failure stays as visible to the caller as it was. */
export function conditionalAbort(
  context: FixContext,
): Candidate<'checkActive' | 'rethrowEnded' | 'resumeCommit'>[] {
  const { finding, sourceCode } = context;
  const abort = lateAbortOf(context);
  if (!abort) return [];
  const { test, resumes } = abort.condition;
  const handler = handlerOf(finding);
  // If only the commit can fail, as in `commit().catch(abort)`, the changed code would never abort. A fix
  // that resumes the commit is the exception, because it sets its flag again if the error asks for an abort.
  const { call, related: commit = call } = finding;
  const isCommitAlone = handler
    ? handler.parent.block.body.every((statement) => statement === awaitingStatement(commit))
    : contains(chainEnd(commit), finding.node);
  if (isCommitAlone && !resumes) return [];

  // In the unchanged code the abort throws after a failed commit, so the rest of the handler does not run.
  const endsHandler = handler && abort.mayThrow;
  const rest = [...new Set([abort.statement, finding.node].flatMap(statementsAfterAbort))];
  const ofWording = abort.mayThrow && mentionsRollback(sourceCode, rest) ? ASSUMES_ABORT : SAFE;
  const ofRest = endsHandler ? safetyOfRunning(context, handler, rest) : ofWording;
  // The rest of the handler must not follow a failed commit, so throw where the abort did.
  if (endsHandler && ofRest.tier === 'none') {
    return limited(
      rethrowBeforeAbort(context, abort, handler),
      weakest(abort.applicability, safetyOfSkipping(context, handler, rest)),
    );
  }
  // The abort's failure must not hide the error being handled.
  const needsGuard = endsHandler && isUnguarded(finding.node);
  const applicability = weakest(abort.applicability, ofRest, needsGuard ? LOGS_ABORT_ERROR : SAFE);
  const change = abortOnlyIf(sourceCode, abort, needsGuard ? guarded(context, finding.node) : []);
  return [{ change, applicability, messageId: resumes ? 'resumeCommit' : 'checkActive', data: { test } }];
}

/**
 * Adds `if (!tx.isActive()) throw error` before the abort, for a handler whose rest must not follow a failed
 * commit. The abort would have thrown there, so the same statements run as before.
 */
function rethrowBeforeAbort(
  { sourceCode: source }: FixContext,
  { statement, condition }: LateAbort,
  handler: TSESTree.CatchClause,
): Candidate<'rethrowEnded' | 'resumeCommit'>[] {
  const named = namedErrorOf(source, handler);
  if (!named || !contains(handler, statement)) return [];
  const { name, binding } = named;
  const { test, resumes } = condition;
  // `tx?.isActive()` is undefined if the transaction has not begun, and that must not rethrow.
  const isEnded = test.includes('?.') ? `${test} === false` : `!${test}`;
  const change = [
    ...condition.change,
    ...binding,
    ...prepended(source, statement, conditional(source, isEnded, `throw ${name}`)),
  ];
  return [{ change, messageId: resumes ? 'resumeCommit' : 'rethrowEnded', data: { name } }];
}

/** The name of a handler's parameter, or an empty string if it has none. */
const parameterNameOf = (param: TSESTree.Node | null): string => (param && lastNameOf(param)) ?? '';

/**
 * The tier of a fix that lets the rest of a handler follow a failed commit. The handler must still report
 * that failure: with `throw error`, `return false` or an HTTP response. A bare `return` does not.
 */
function safetyOfRunning(
  context: FixContext,
  { param, body }: TSESTree.CatchClause,
  rest: StatementList,
): Applicability {
  const error = parameterNameOf(param);
  if (alwaysLeaves(body)) {
    const reportsFailure = exitsOf(body.body).every((exit) => 'argument' in exit && exit.argument !== null);
    return reportsFailure ? safetyAfterCommit(context, rest, error) : ASSUMES_ABORT;
  }
  return rest.some((statement) => isResponse(context.sourceCode, statement, error))
    ? safetyAfterCommit(context, [...rest, ...statementsAfter(body.parent)], error)
    : ASSUMES_ABORT;
}

/** The tier of a rethrow above the rest of a handler. It must not skip a log line, a metric or a response. */
function safetyOfSkipping(
  context: FixContext,
  { param }: TSESTree.CatchClause,
  rest: StatementList,
): Applicability {
  const reportsFailure = (statement: TSESTree.Node): boolean =>
    mayDo(context, statement, 'log', 'record') ||
    isResponse(context.sourceCode, statement, parameterNameOf(param));
  if (rest.some(reportsFailure)) return ASSUMES_ABORT;
  return rest.every((statement) => doesOnly(context, statement, 'compute', 'sleep')) ? SAFE : SKIPS_HANDLER;
}
