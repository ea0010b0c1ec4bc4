/*
 * A restart discards the first attempt, which may have been written. So if the resend, the abort or the begin
 * fails, the function must reject, and not go on to commit or return as if the record were sent.
 */
import { contains, enclosingFunction } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { alwaysLeaves, exitsOf } from '../../support/syntax/exits.ts';
import { isRejection } from '../../support/syntax/variables.ts';
import { categoryOf } from '../../taxonomy/index.ts';
import { operationsIn } from '../calls.ts';
import type { FixContext, Source } from '../candidate.ts';
import { statementsAfter } from '../editing/statements.ts';
import { outcomesIn } from '../verification/recovery.ts';
import type { Retry } from './retry.ts';

const alwaysRejects = (source: Source, { body }: TSESTree.CatchClause): boolean =>
  alwaysLeaves(body) &&
  exitsOf([body]).every(
    (exit) =>
      exit.type === T.ThrowStatement ||
      (exit.type === T.ReturnStatement && isRejection(source, exit.argument)),
  );

/** Whether the analysis saw every error of the resend reach the caller, except the abortable ones. */
function rejectsUnlessAbortable({ analysis }: FixContext, resend: TSESTree.Node): boolean {
  const outcomes = outcomesIn(analysis, resend);
  return (
    outcomes.length > 0 &&
    outcomes.every(
      ({ isFailure, isAborted, rows }) =>
        isFailure ||
        (isAborted && [...rows].every((row) => categoryOf(row, 'send') === 'producer-abortable')),
    )
  );
}

export function lastFailureRejects(context: FixContext, { send, resend, handler, code }: Retry): boolean {
  const { sourceCode } = context;
  const fn = enclosingFunction(send) ?? sourceCode.ast;
  // The function must commit by itself. A caller might commit after a failure too, in a `finally`.
  const following = [send, resend].flatMap(statementsAfter);
  if (!following.some((statement) => operationsIn(context, statement).includes('commit'))) return false;

  const tries = sourceCode
    .getAncestors(resend)
    .filter((node) => node.type === T.TryStatement)
    .filter((node) => contains(fn, node));
  const outerHandlers = tries
    .filter((statement) => statement.handler !== handler && contains(statement.block, resend))
    .flatMap((statement) => statement.handler ?? []);
  const finalizers = tries.flatMap(({ finalizer }) => finalizer ?? []);
  const sendsOrCommits = (node: TSESTree.Node): boolean =>
    operationsIn(context, node).some((operation) => operation === 'commit' || operation === 'send');
  // `catch { await producer.send(deadLetter); await producer.commitTransaction(); }` commits without it.
  if ([...outerHandlers, ...finalizers].some(sendsOrCommits)) return false;
  // `finally { return; }` would drop the error.
  if (exitsOf(finalizers).some(({ type }) => type !== T.ThrowStatement)) return false;

  const catching = outerHandlers.filter((clause) => !alwaysRejects(sourceCode, clause));
  if (catching.length === 0) return true;
  // A handler around the whole retry may abort and return, but only after an abortable error:
  //   catch (e) { if (!isAbortable(e)) throw e; await producer.abortTransaction(); return false; }
  return catching.every((clause) => contains(clause.parent, code)) && rejectsUnlessAbortable(context, resend);
}
