/*
 * Finds the statement that a fix may skip after a failed commit. The abort fails there, so its own error
 * handler runs in the unchanged code. The fix skips both, which is right only if they do nothing else:
 *
 *   await tx.abort().catch((abortError) => logger.warn(abortError));
 */
import { profileOf } from '../../../clients/index.ts';
import { oncePer } from '../../../support/memoize.ts';
import { contains, enclosingTry } from '../../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../../support/syntax/estree.ts';
import { exitsOf } from '../../../support/syntax/exits.ts';
import { isFunction } from '../../../support/syntax/node-kinds.ts';
import {
  chainEnd,
  discardOf,
  nextInChain,
  rejectionHandlerOf,
} from '../../../support/syntax/promise-chain.ts';
import { lastNameOf } from '../../../support/syntax/static-name.ts';
import { isCalled } from '../../../support/syntax/usage.ts';
import { nodesIn, someNode } from '../../../support/syntax/walk.ts';
import { directOperationsAt, reaches } from '../../calls.ts';
import { clientOf, type FixContext, type Source } from '../../candidate.ts';
import { awaitingStatement, statementsAfter } from '../../editing/statements.ts';
import { doesOnly, PASSIVE } from '../../effects.ts';
import { isUnguarded } from '../../preconditions/handlers.ts';

/** An abort that can be skipped without skipping anything else. */
export interface SkippableAbort {
  readonly statement: TSESTree.Statement;
  /** The call of `isActive()`, which kafkajs clears when a commit starts. */
  readonly test: string;
  /** Whether the abort's error propagates, so that the statements after it never follow a failed commit. */
  readonly mayThrow: boolean;
}

/** Whether the abort's own handler only logs. `.catch(() => producer.disconnect())` must still run. */
function canSkipHandler(context: FixContext, onFailure: TSESTree.Node): boolean {
  if (!doesOnly(context, onFailure, ...PASSIVE, 'abort')) return false;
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
    isFunction(callback) && doesOnly(context, callback, 'log', 'compute', 'sleep', 'abort');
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

/** Whether a file has a type of its own for transactions, in which `isActive` may be missing. */
const hidesIsActive = oncePer((source: Source): boolean =>
  someNode(
    source.ast,
    source.visitorKeys,
    (node) =>
      (node.type === T.TSMethodSignature || node.type === T.TSPropertySignature) &&
      lastNameOf(node.key) === 'abort',
  ),
);

/** The `tx.isActive()` for `tx.abort()`, if that is false after a failed commit. */
function activeTestOf(context: FixContext, abort: TSESTree.Node): string | undefined {
  const { sourceCode } = context;
  // Confluent's `isActive()` stays true, so the client must be kafkajs.
  const { stuckAfterFailedEnd } = profileOf(clientOf(context)).behaviour;
  if (!stuckAfterFailedEnd || hidesIsActive(sourceCode)) return undefined;
  // A helper in another file has no `isActive()`.
  if (abort.type !== T.CallExpression || directOperationsAt(context, abort).size === 0) return undefined;

  // The receiver is evaluated twice, so it must not contain a call.
  const { callee } = abort;
  if (callee.type !== T.MemberExpression || callee.computed) return undefined;
  if (nodesIn(sourceCode, callee.object).some(isCalled)) return undefined;
  return `${sourceCode.text.slice(callee.range[0], callee.property.range[0])}isActive()`;
}

export function skippableAbortOf(context: FixContext): SkippableAbort | undefined {
  // `related` is the commit. If its place is not known, `call` stands in for it.
  const { node, call, related: commit = call } = context.finding;
  // `node` may be `rollBack(tx)`, which may also release a lock. So only the abort inside it is skipped.
  const abort = context.finding.offender ?? node;
  const abortStatement = awaitingStatement(chainEnd(abort)) ?? discardOf(chainEnd(abort));
  if (abortStatement?.type !== T.ExpressionStatement) return undefined;
  const attempt = enclosingTry(abortStatement);
  // A `try` is the abort's own only if it does not also hold the commit.
  const guard = attempt && !contains(attempt.block, commit) ? attempt : undefined;
  const onFailure = guard?.handler ?? rejectionHandlerOf(chainEnd(abort));
  if (onFailure && !canSkipHandler(context, onFailure)) return undefined;
  if (!canSkipChain(context, abort, onFailure)) return undefined;

  const statement = statementToSkip(abortStatement, guard);
  const test = activeTestOf(context, abort);
  if (!statement || test === undefined) return undefined;
  const mayThrow = onFailure
    ? reaches(context, onFailure, ({ type }) => type === T.ThrowStatement)
    : isUnguarded(abort) && isUnguarded(node);
  return { statement, test, mayThrow };
}
