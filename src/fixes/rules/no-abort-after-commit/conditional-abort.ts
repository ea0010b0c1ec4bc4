/* Leaves the commit where it is, so that the handler still gets its errors, and makes the abort depend on a condition. */
import type { Finding } from '../../../analysis/result.js';
import { contains, enclosingCatch, enclosingTry } from '../../../syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../../syntax/estree.js';
import { alwaysLeaves, exitsOf } from '../../../syntax/exits.js';
import { chainEnd, discardOf } from '../../../syntax/promise-chain.js';
import { someNode } from '../../../syntax/walk.js';
import type { Candidate, FixContext, Source } from '../../candidate.js';
import { guarded } from '../../editing/abort-guard.js';
import { replaced, type Change } from '../../editing/change.js';
import { errorNameOf } from '../../editing/names.js';
import { rethrown } from '../../editing/rethrow.js';
import { awaitingStatement, inBlock, listOf, prepended } from '../../editing/statements.js';
import { endsProcess, isInert } from '../../preconditions/effects.js';
import { alwaysThrows, isParameter, isUnguarded, onlyRethrows } from '../../preconditions/handlers.js';
import { abortConditionOf, type AbortCondition } from './abort-condition.js';

/** An abort that can be skipped without skipping anything else. */
interface LateAbort {
  readonly statement: TSESTree.Statement;
  readonly condition: AbortCondition;
}

function lateAbortOf(context: FixContext): LateAbort | undefined {
  const { node, offender = node } = context.finding;
  // A helper that does more than abort must still be called.
  const abort = isInert(context, node) ? node : offender;
  const statement = awaitingStatement(chainEnd(abort)) ?? discardOf(chainEnd(abort));
  if (statement?.type !== T.ExpressionStatement) return undefined;
  const guard = enclosingTry(statement);
  const hasGuard = guard?.block.body[0] === statement;
  const condition = abortConditionOf(context, abort);
  // A line such as `log('aborted')` is skipped with the abort.
  const isWhole =
    hasGuard && guard.block.body.length > 1 && isInert(context, guard) && exitsOf([guard]).length === 0;
  return condition && { statement: isWhole ? guard : statement, condition };
}

/**
 * Runs the abort only if its condition holds.
 *
 * @param edits - Other edits of the handler, such as a guard for the abort.
 */
function skipping(source: Source, { statement, condition }: LateAbort, edits: Change = []): Change {
  const { test, change } = condition;
  const { range, loc } = statement;
  const outer = (listOf(statement)?.length === 1 ? statement.parent : statement).parent;
  if (outer?.type === T.IfStatement && !outer.alternate) {
    const old = outer.test;
    const isLoose =
      old.type === T.LogicalExpression ? old.operator !== '&&' : /^(Conditional|Assignment)/.test(old.type);
    return [
      ...change,
      ...edits,
      replaced(old.range, ...(isLoose ? ['(', old.range, ')'] : [old.range]), ` && ${test}`),
    ];
  }
  const inside = edits.filter((edit) => range[0] < edit.range[0] && edit.range[1] <= range[1]);
  const isOneLine = inside.length === 0 && loc.start.line === loc.end.line;
  const pieces = [`if (${test}) `, ...(isOneLine ? [range] : inBlock(source, range, inside))];
  // Without braces, an `else` that follows would belong to the new `if`.
  const edit = replaced(range, ...(listOf(statement) ? pieces : ['{ ', ...pieces, ' }']));
  return [...change, ...edits.filter((other) => !inside.includes(other)), edit];
}

/** The `catch` that gets the commit's error and leads to the abort. */
function handlerOf({ node, related = node }: Finding): TSESTree.CatchClause | undefined {
  let handler = enclosingCatch(node);
  while (handler && !contains(handler.parent.block, related)) handler = enclosingCatch(handler.parent);
  return handler;
}

/** One change for a handler that aborts after a commit and swallows its error. Both reports offer it. */
export function wholeHandler(context: FixContext): Candidate<'mendHandler' | 'resumeAndRethrow'>[] {
  const { finding, reported, sourceCode } = context;
  const handler = finding.kind === 'swallowed' ? finding.node : handlerOf(finding);
  const swallowed = reported.find(({ kind, node }) => kind === 'swallowed' && node === handler);
  const late = reported.find((one) => one.kind === 'abort-after-commit' && handlerOf(one) === handler);
  const abort = swallowed && late && lateAbortOf({ ...context, finding: late });
  if (!abort || (finding !== late && finding !== swallowed)) return [];
  const { test, resumes } = abort.condition;
  const rethrows = rethrown(context, swallowed.node).map((rethrow) => ({
    change: skipping(sourceCode, abort, rethrow.change),
    resolves: [swallowed, late],
    isSafe: rethrow.isSafe === true && !resumes,
    data: { ...rethrow.data, test },
  }));
  return rethrows.map((one) => ({ ...one, messageId: resumes ? 'resumeAndRethrow' : 'mendHandler' }));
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
  const endsHandler = handler && isUnguarded(finding.offender ?? finding.node) && isUnguarded(finding.node);
  if (endsHandler && !reportsFailure(context, handler)) return throwing(sourceCode, abort, handler);
  // A caller may retry on a wrapped error, which a failed commit did not cause so far.
  const isSafe = isInertUntilThrow(context, handler) && (!endsHandler || onlyRethrows(handler));
  if (!resumes)
    return [{ change: skipping(sourceCode, abort), isSafe, messageId: 'checkActive', data: { test } }];
  // A refused commit is still aborted, and the abort's failure must not hide it.
  const error = endsHandler ? handler.param : undefined;
  const guard = error?.type === T.Identifier ? guarded(context, finding.node, error.name) : [];
  return [{ change: skipping(sourceCode, abort, guard), messageId: 'resumeCommit' }];
}

/** Where only the abort's own error tells the caller of a failed commit, throws the commit's error in its place. */
function throwing(
  source: Source,
  { statement, condition }: LateAbort,
  handler: TSESTree.CatchClause,
): Candidate<'rethrowEnded' | 'resumeCommit'>[] {
  const named = errorNameOf(source, handler);
  if (!named || !contains(handler, statement)) return [];
  const { name, binding } = named;
  const { test, resumes } = condition;
  const isEnded = test.includes('?.') ? `${test} === false` : `!${test}`;
  const change = [
    ...condition.change,
    ...binding,
    ...prepended(source, statement, `if (${isEnded}) throw ${name}`),
  ];
  return [{ change, messageId: resumes ? 'resumeCommit' : 'rethrowEnded', data: { name } }];
}

/** Whether a handler always ends by throwing, by returning a result, or by answering through a parameter such as a response. */
function reportsFailure(context: FixContext, { body }: TSESTree.CatchClause): boolean {
  const { sourceCode } = context;
  if (!exitsOf(body.body).every((exit) => 'argument' in exit && exit.argument !== null)) return false;
  const last = body.body.at(-1);
  const call = last?.type === T.ExpressionStatement ? last.expression : undefined;
  if (alwaysLeaves(body) || call?.type !== T.CallExpression) return alwaysLeaves(body);
  return (
    call.arguments.length > 0 &&
    !isInert(context, call) &&
    someNode(call.callee, sourceCode.visitorKeys, (node) => isParameter(sourceCode, node))
  );
}

/** Whether the rest of the `catch` or `finally`, which the abort's failure may have skipped so far, only logs and passes the error on. */
function isInertUntilThrow(context: FixContext, handler: TSESTree.CatchClause | undefined): boolean {
  const { node, related = node } = context.finding;
  const block = handler?.body ?? enclosingTry(related)?.finalizer;
  if (!block || !contains(block, node)) return false;
  const rest = block.body.filter(({ range }) => range[1] > node.range[0]);
  return (
    rest.every((statement) => isInert(context, statement) && !endsProcess(context, statement)) &&
    (handler ? alwaysThrows(block) : exitsOf(rest).length === 0)
  );
}
