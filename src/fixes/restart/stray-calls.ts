/*
 * Finds a call that can act on the transaction of another function, because its own has begun none. Called
 * during a retry, this one would send a record that the restart discards:
 *
 *   export const audit = (entry) => producer.send(entry);
 */
import { BOUNDARIES, JAVA_ABORT, JAVA_BEGIN, JAVA_COMMIT, JAVA_METHODS } from '../../clients/java-methods.js';
import { contains, enclosingCatch, enclosingFunction } from '../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.js';
import { chainEnd, isChainCall } from '../../support/syntax/promise-chain.js';
import { calledMethod } from '../../support/syntax/static-name.js';
import { isAwaited } from '../../support/syntax/usage.js';
import type { FixContext } from '../candidate.js';
import { statementsBefore } from '../editing/statements.js';
import { allCallsOf } from './known-calls.js';

const NEEDS_TRANSACTION: readonly string[] = [
  ...JAVA_METHODS.send,
  ...JAVA_METHODS.sendOffsets,
  JAVA_COMMIT,
  JAVA_ABORT,
];

const methodOf = (call: TSESTree.Node): string => calledMethod(call)?.name ?? '';

/** @param calls - Every call on the producer. */
export function hasStrayCall(context: FixContext, calls: readonly TSESTree.Node[]): boolean {
  /** The method that a statement such as `await producer.commitTransaction();` calls. */
  function awaitedMethodOf(statement: TSESTree.Node): string {
    const value = statement.type === T.ExpressionStatement ? statement.expression : undefined;
    return value?.type === T.AwaitExpression && calls.includes(value.argument)
      ? methodOf(value.argument)
      : '';
  }

  // A send after `try { await producer.commitTransaction(); } catch { … }` no longer follows the begin. A
  // nested abort does not count, because the restart itself adds one, with a new begin after it.
  const mayCommit = (statement: TSESTree.Node): boolean =>
    calls.some((call) => methodOf(call) === JAVA_COMMIT && contains(statement, call));

  function followsOwnBegin(node: TSESTree.Node, visited: readonly TSESTree.Node[]): boolean {
    const fn = enclosingFunction(node);
    const boundary = statementsBefore(node, fn?.range[0] ?? 0)
      .map((statement) => (mayCommit(statement) ? JAVA_COMMIT : awaitedMethodOf(statement)))
      .findLast((method) => BOUNDARIES.includes(method));
    if (boundary !== undefined) return boundary === JAVA_BEGIN;
    if (!fn || visited.includes(fn)) return false;

    // A helper, as in `await tryAbort()`, or a callback, as in `await send.catch(…)`, runs
    // where it is awaited.
    const callers = isChainCall(fn.parent) ? [fn.parent] : (allCallsOf(context, fn) ?? []);
    return (
      callers.length > 0 &&
      callers.every((caller) => isAwaited(chainEnd(caller)) && followsOwnBegin(caller, [...visited, fn]))
    );
  }

  // `try { await producer.beginTransaction(); … } catch (error) { if (isAbortable(error)) await abort(); }`
  // If the begin's own error can lead to this abort, only-send.ts has already withheld the restart.
  const abortsOwnAttempt = (call: TSESTree.Node): boolean =>
    methodOf(call) === JAVA_ABORT &&
    (enclosingCatch(call)?.parent.block.body.map(awaitedMethodOf).includes(JAVA_BEGIN) ?? false);

  return calls
    .filter((call) => NEEDS_TRANSACTION.includes(methodOf(call)))
    .some((call) => !followsOwnBegin(call, []) && !abortsOwnAttempt(call));
}
