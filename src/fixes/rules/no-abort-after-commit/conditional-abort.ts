/*
 * The fixes for an abort in a handler that also gets the commit's errors. The commit stays where it is. If
 * the rest of the handler may follow a failed commit, the fix skips the abort:
 *
 *   catch (error) { if (tx.isActive()) await tx.abort(); throw error; }
 *
 * Otherwise it throws before the abort, because `markAborted()` would be wrong for committed records:
 *
 *   catch (error) { if (!tx.isActive()) throw error; await tx.abort(); markAborted(); }
 */
import type { Finding } from '../../../analysis/result.js';
import { contains, enclosingCatch } from '../../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../../support/syntax/estree.js';
import { alwaysLeaves, exitsOf } from '../../../support/syntax/exits.js';
import { hasType } from '../../../support/syntax/node-kinds.js';
import { chainEnd } from '../../../support/syntax/promise-chain.js';
import { lastNameOf } from '../../../support/syntax/static-name.js';
import {
  ASSUMES_ABORT,
  LOGS_ABORT_ERROR,
  SAFE,
  SKIPS_HANDLER,
  weakest,
  type Applicability,
} from '../../applicability.js';
import { limited, type Candidate, type FixContext, type Source } from '../../candidate.js';
import { guarded, mayLogAbortError } from '../../editing/abort-guard.js';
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
import { doesOnly, mayDo } from '../../effects.js';
import { isResponse, statementsAfterAbort, safetyAfterCommit } from '../../preconditions/after-abort.js';
import { isUnguarded } from '../../preconditions/handlers.js';
import { mentionsRollback } from '../../preconditions/prose.js';
import { skippableAbortOf, type SkippableAbort } from './skippable-abort.js';

/**
 * Runs the abort only if its condition holds.
 *
 * @param edits - Other edits of the handler, such as a guard for the abort.
 */
export function abortOnlyIf(
  source: Source,
  { statement, condition }: SkippableAbort,
  edits: Change = [],
): Change {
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

/** Whether a handler gets only the commit's errors, as in `tx.commit().catch(() => tx.abort())`. */
function handlesOnlyCommit(finding: Finding, handler: TSESTree.CatchClause | undefined): boolean {
  const { call, related: commit = call } = finding;
  return handler
    ? handler.parent.block.body.every((statement) => statement === awaitingStatement(commit))
    : contains(chainEnd(commit), finding.node);
}

/** Skips the abort after a commit. The commit's failure stays as visible to the caller as it was. */
export function conditionalAbort(
  context: FixContext,
): Candidate<'checkActive' | 'rethrowEnded' | 'resumeCommit'>[] {
  const { finding, sourceCode } = context;
  const abort = skippableAbortOf(context);
  if (!abort) return [];
  const { test, resumes } = abort.condition;
  const handler = handlerOf(finding);
  // The abort's new condition would never be true, unless the fix also repeats the commit. That fix aborts if
  // the commit's error asks for it, as with `commitError.isTxnRequiresAbort`.
  if (handlesOnlyCommit(finding, handler) && !resumes) return [];

  const skipAbort = (
    applicability: Applicability,
    edits?: Change,
  ): Candidate<'checkActive' | 'resumeCommit'> => ({
    change: abortOnlyIf(sourceCode, abort, edits),
    applicability: weakest(abort.applicability, applicability),
    messageId: resumes ? 'resumeCommit' : 'checkActive',
    data: { test },
  });
  // After `await tx.abort().catch(log)`, the rest of the handler follows a failed commit already.
  if (!abort.mayThrow) return [skipAbort(SAFE)];

  const rest = [...new Set([abort.statement, finding.node].flatMap(statementsAfterAbort))];
  // In a callback, `await tx.abort(); log('rolled back');` would now say so of committed records.
  if (!handler) return [skipAbort(mentionsRollback(sourceCode, rest) ? ASSUMES_ABORT : SAFE)];

  const safetyOfRest = safetyOfRunning(context, handler, rest);
  // `await tx.abort(); markAborted();`
  if (safetyOfRest.tier === 'none') {
    return limited(
      rethrowBeforeAbort(context, abort, handler),
      weakest(abort.applicability, safetyOfSkipping(context, handler, rest)),
    );
  }
  if (!isUnguarded(finding.node) || !mayLogAbortError(context)) return [skipAbort(safetyOfRest)];
  // In `await tx.abort(); throw error;`, a failed abort would still hide `error`, so the fix guards it too.
  return [skipAbort(weakest(safetyOfRest, LOGS_ABORT_ERROR), guarded(context, finding.node))];
}

/** Adds `if (!tx.isActive()) throw error`. The abort threw there, so the same statements run as before. */
function rethrowBeforeAbort(
  { sourceCode: source }: FixContext,
  { statement, condition }: SkippableAbort,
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

/** The tier of a rethrow above the rest of a handler. It must not skip `res.status(500).end()` or a log. */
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
