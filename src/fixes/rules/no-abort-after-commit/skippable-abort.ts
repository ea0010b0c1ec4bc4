/*
 * Finds the statement that a fix may skip after a failed commit. The abort fails there, so its own error
 * handler runs in the unchanged code. The fix skips both, which is right only if they do nothing else:
 *
 *   await tx.abort().catch((abortError) => logger.warn(abortError));
 */
import { contains, enclosingTry } from '../../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../../support/syntax/estree.js';
import { exitsOf } from '../../../support/syntax/exits.js';
import { isFunction, isHandler } from '../../../support/syntax/node-kinds.js';
import {
  chainEnd,
  discardOf,
  nextInChain,
  rejectionHandlerOf,
} from '../../../support/syntax/promise-chain.js';
import { lastNameOf } from '../../../support/syntax/static-name.js';
import { SAFE, SKIPS_ALERT, type Applicability } from '../../applicability.js';
import { reaches } from '../../calls.js';
import type { FixContext } from '../../candidate.js';
import { awaitingStatement, statementsAfter } from '../../editing/statements.js';
import { doesOnly, LOG_LEVELS, onlyRecords, PASSIVE } from '../../effects.js';
import { isUnguarded } from '../../preconditions/handlers.js';
import { abortConditionOf, type AbortCondition } from './abort-condition.js';

/** An abort that can be skipped without skipping anything else. */
export interface SkippableAbort {
  readonly statement: TSESTree.Statement;
  readonly condition: AbortCondition;
  /** Whether the abort's error propagates, so that the statements after it never follow a failed commit. */
  readonly mayThrow: boolean;
  /** Not safe if the fix skips an alert, as in `tx.abort().catch(() => abortFailures.inc())`. */
  readonly applicability: Applicability;
}

/**
 * Whether code records a metric, as `async function rollBack() { aborts.inc(); await tx.abort(); }` does. One
 * that counts only failures of its own calls, as in `.catch(() => abortFailures.inc())`, is left out.
 */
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

/** Whether the abort's own handler only logs. `.catch(() => producer.disconnect())` must still run. */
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

export function skippableAbortOf(context: FixContext): SkippableAbort | undefined {
  // `related` is the commit. If its place is not known, `call` stands in for it.
  const { node, offender = node, call, related: commit = call } = context.finding;
  // `node` may be `rollBack(tx)`, with the abort (`offender`) inside. If that helper also releases a lock, it
  // must still be called, so only the abort inside it is skipped.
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
  // `canSkipHandler` lets the metric in `.catch(() => abortFailures.inc())` pass, because it is in a handler.
  // A search of only the handler's body finds it.
  const applicability = isHandler(onFailure) && recordsMetric(context, onFailure.body) ? SKIPS_ALERT : SAFE;
  return { statement, condition, mayThrow, applicability };
}
