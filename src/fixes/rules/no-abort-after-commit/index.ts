/*
 * The fix for an abort in a handler that also gets the commit's errors. The commit stays where it is. If
 * the rest of the handler may follow a failed commit, the fix skips the abort:
 *
 *   catch (error) { if (tx.isActive()) await tx.abort(); throw error; }
 *
 * Otherwise it throws before the abort, because `markAborted()` would be wrong for committed records:
 *
 *   catch (error) { if (!tx.isActive()) throw error; await tx.abort(); markAborted(); }
 */
import type { Finding } from '../../../analysis/result.ts';
import { contains, enclosingCatch, enclosingTry } from '../../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../../support/syntax/estree.ts';
import { alwaysLeaves, exitsOf } from '../../../support/syntax/exits.ts';
import { hasType } from '../../../support/syntax/node-kinds.ts';
import { chainEnd } from '../../../support/syntax/promise-chain.ts';
import { ASSUMES_ABORT, DOUBLES_RECORD, SAFE } from '../../applicability.ts';
import { limited, type Candidate, type FixContext, type Source, type Unnamed } from '../../candidate.ts';
import { guarded } from '../../editing/abort-guard.ts';
import { replaced, type Change } from '../../editing/change.ts';
import { indentAt, isFirstOnLine, moved } from '../../editing/layout.ts';
import { namedErrorOf } from '../../editing/names.ts';
import {
  awaitingStatement,
  conditional,
  endOfLineComments,
  inBlock,
  statementListOf,
  prepended,
  statementsAfter,
  type StatementList,
} from '../../editing/statements.ts';
import { mayDo } from '../../effects.ts';
import { isResponse, assumesAbort, statementsAfterAbort } from '../../preconditions/after-abort.ts';
import { hasOtherFailures } from '../../preconditions/failures.ts';
import { alwaysThrows, caughtNameOf, isUnguarded } from '../../preconditions/handlers.ts';
import { mentionsRollback } from '../../preconditions/prose.ts';
import { skippableAbortOf, type SkippableAbort } from './skippable-abort.ts';

type Kind = 'checkActive' | 'checkActiveAndLog';

/**
 * Runs the abort only if its condition holds.
 *
 * @param edits - Other edits of the handler, such as a guard for the abort.
 */
function abortOnlyIf(source: Source, { statement, test }: SkippableAbort, edits: Change = []): Change {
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
  return [...edits.filter((other) => !inside.includes(other)), edit];
}

/** The `catch` that gets the commit's error and leads to the abort. */
function handlerOf({ node, related: commit = node }: Finding): TSESTree.CatchClause | undefined {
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

/** Whether a statement after the commit can fail, so that a consumer gets the committed record again. */
function mayRedeliver(context: FixContext): boolean {
  const { call, isInConsumer, related: commit = call } = context.finding;
  const attempt = enclosingTry(commit);
  if (!isInConsumer || !attempt?.handler || !alwaysThrows(attempt.handler.body)) return false;
  return statementsAfter(commit).some(
    (statement) => contains(attempt.block, statement) && hasOtherFailures(context, statement),
  );
}

/** Skips the abort after a commit. The commit's failure stays as visible to the caller as it was. */
export function conditionalAbort(context: FixContext): Candidate<Kind>[] {
  const abort = skippableAbortOf(context);
  const handler = handlerOf(context.finding);
  // After `tx.commit().catch(() => tx.abort())`, the abort's new condition would never be true.
  if (!abort || handlesOnlyCommit(context.finding, handler)) return [];

  const edit = editFor(context, abort, handler);
  const fix = edit && { messageId: 'checkActive' as const, ...edit, data: { test: abort.test } };
  return limited(fix ? [fix] : [], mayRedeliver(context) ? DOUBLES_RECORD : SAFE);
}

/** Chooses between skipping the abort and throwing before it. */
function editFor(
  context: FixContext,
  abort: SkippableAbort,
  handler?: TSESTree.CatchClause,
): (Unnamed & { readonly messageId?: Kind }) | undefined {
  const { finding, sourceCode } = context;
  const change = abortOnlyIf(sourceCode, abort);
  // After `await tx.abort().catch(log)`, the rest of the handler follows a failed commit already.
  if (!abort.mayThrow) return { change };

  const rest = [...new Set([abort.statement, finding.node].flatMap(statementsAfterAbort))];
  // In a callback, `await tx.abort(); log('rolled back');` would now say so of committed records.
  if (!handler) return { change, applicability: mentionsRollback(sourceCode, rest) ? ASSUMES_ABORT : SAFE };
  if (!canFollowCommit(context, handler, rest)) return rethrowBeforeAbort(context, abort, handler, rest);

  // In `await tx.abort(); throw error;`, a failed abort would still hide `error`, so the fix guards it too.
  const guard = isUnguarded(finding.node) ? guarded(context, finding.node) : [];
  if (guard.length === 0) return { change };
  return { change: abortOnlyIf(sourceCode, abort, guard), messageId: 'checkActiveAndLog' };
}

/**
 * Whether the rest of a handler may follow a failed commit. The handler must still report that failure: with
 * `throw error`, `return false` or an HTTP response. A bare `return` does not.
 */
function canFollowCommit(context: FixContext, handler: TSESTree.CatchClause, rest: StatementList): boolean {
  const { body, parent } = handler;
  if (alwaysLeaves(body)) {
    const reportsFailure = exitsOf(body.body).every((exit) => 'argument' in exit && exit.argument !== null);
    return reportsFailure && !assumesAbort(context, rest);
  }
  const responds = rest.some((statement) => isResponse(context.sourceCode, statement, caughtNameOf(handler)));
  return responds && !assumesAbort(context, [...rest, ...statementsAfter(parent)]);
}

/** Adds `if (!tx.isActive()) throw error`. The abort threw there, so the same statements run as before. */
function rethrowBeforeAbort(
  context: FixContext,
  { statement, test }: SkippableAbort,
  handler: TSESTree.CatchClause,
  rest: StatementList,
): Unnamed | undefined {
  const { sourceCode: source } = context;
  const error = namedErrorOf(source, handler);
  if (!error || !contains(handler, statement)) return undefined;
  // `tx?.isActive()` is undefined if the transaction has not begun, and that must not rethrow.
  const isEnded = test.includes('?.') ? `${test} === false` : `!${test}`;
  const rethrow = prepended(source, statement, conditional(source, isEnded, `throw ${error.name}`));

  // The rethrow must not skip `res.status(500).end()` or a log.
  const reportsFailure = (next: TSESTree.Node): boolean =>
    mayDo(context, next, 'log', 'record') || isResponse(source, next, caughtNameOf(handler));
  const applicability = rest.some(reportsFailure) ? ASSUMES_ABORT : SAFE;
  return { change: [...error.binding, ...rethrow], applicability };
}
