/*
 * In the callback of node-rdkafka's commit, aborts only if the error asks for it:
 *
 *     if (!error.isTxnRequiresAbort) return done(error); // added
 *     producer.abortTransaction(() => done(error));
 */
import { hasAbortFlag } from '../../../clients/derived-facts.js';
import { enclosingFunction } from '../../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../../support/syntax/estree.js';
import { isFunction, type FunctionNode } from '../../../support/syntax/node-kinds.js';
import { hasOwnThis } from '../../../support/syntax/own-this.js';
import { discardOf } from '../../../support/syntax/promise-chain.js';
import { MENTIONS_ABORT, NEEDS_REVIEW } from '../../applicability.js';
import { directOperationsAt, operationsIn } from '../../calls.js';
import type { Candidate, FixContext } from '../../candidate.js';
import { namesIn, sharesVariables } from '../../editing/names.js';
import {
  awaitingStatement,
  conditional,
  lastExpression,
  prepended,
  statementsAfter,
  statementsBefore,
} from '../../editing/statements.js';
import { mentionsRollback } from '../../preconditions/prose.js';
import { onlyAbortsAndLogs } from './skippable-abort.js';

export function abortIfRequired(context: FixContext, commit: TSESTree.Node): Candidate<'checkActive'>[] {
  const { sourceCode, finding, analysis } = context;
  const { node: abort, client } = finding;
  const fn = enclosingFunction(abort);
  const [error] = fn?.parent === commit ? fn.params : []; // `commitTransaction((error) => …)`
  if (!hasAbortFlag(client) || error?.type !== T.Identifier || abort.type !== T.CallExpression) return [];
  // After a successful commit there is no error to test.
  const followsSuccess = analysis.allFindings.some(
    (other) => other.kind === finding.kind && other.node === abort && other.error === undefined,
  );
  const statement = discardOf(abort) ?? awaitingStatement(abort);
  if (followsSuccess || !statement || !endsFunction(statement)) return [];
  const callback = directOperationsAt(context, abort).has('abort') ? abort.arguments.at(-1) : undefined;
  const report = callback && isFunction(callback) ? errorReportIn(context, callback, error.name) : undefined;
  if (!report) return [];
  const test = `${error.name}.isTxnRequiresAbort`;
  const guard = conditional(sourceCode, `!${test}`, `return ${sourceCode.getText(report)}`);
  const mentionsAbortEarlier = mentionsRollback(sourceCode, statementsBefore(statement, error.range[1]));
  return [
    {
      change: prepended(sourceCode, statement, guard),
      messageId: 'checkActive',
      data: { test },
      applicability: mentionsAbortEarlier ? MENTIONS_ABORT : NEEDS_REVIEW,
    },
  ];
}

/** Whether a `return` before a statement skips nothing else. */
function endsFunction(statement: TSESTree.Node): boolean {
  const [next] = statementsAfter(statement);
  return statement.type === T.ReturnStatement || !next || (next.type === T.ReturnStatement && !next.argument);
}

/**
 * The `done(error)` in `abortTransaction(() => done(error))`: the call that passes on the commit's error. The
 * fix copies it out of the callback, so it must need neither the callback's `await`, `this` and variables nor
 * the abort. The callback's other statements may only log how the abort went.
 */
function errorReportIn(
  context: FixContext,
  callback: FunctionNode,
  errorName: string,
): TSESTree.Node | undefined {
  const { sourceCode } = context;
  const last = lastExpression(callback);
  if (!last || callback.async || hasOwnThis(sourceCode, callback)) return undefined;
  const usesError = (code: TSESTree.Node): boolean => namesIn(sourceCode, code).has(errorName);
  const dependsOnAbort =
    sharesVariables(sourceCode, [callback], [last]) ||
    mentionsRollback(sourceCode, [last]) ||
    operationsIn(context, last).some((operation) => operation !== 'close');
  const skipsOnlyLogs = statementsBefore(last, callback.range[0]).every(
    (statement) => onlyAbortsAndLogs(context, statement) && !usesError(statement),
  );
  return usesError(last) && !dependsOnAbort && skipsOnlyLogs ? last : undefined;
}
