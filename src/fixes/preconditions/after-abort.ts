/*
 * In `catch (error) { await tx.abort(); markAborted(); }`, the abort throws after a failed commit, so
 * `markAborted` does not run. A fix that skips or guards the abort makes it run for records that may be
 * committed. These checks decide whether that is harmless.
 */
import { contains, enclosingCatch } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { exitsOf, isJump } from '../../support/syntax/exits.ts';
import { isFunction } from '../../support/syntax/node-kinds.ts';
import { calledMethod, lastNameOf } from '../../support/syntax/static-name.ts';
import { unwrapped } from '../../support/syntax/unwrapped.ts';
import { isParameter } from '../../support/syntax/variables.ts';
import { nodesIn } from '../../support/syntax/walk.ts';
import type { FixContext, Source } from '../candidate.ts';
import { namesIn } from '../editing/names.ts';
import {
  branchBodyOf,
  statementsAfter,
  statementsBefore,
  type StatementList,
} from '../editing/statements.ts';
import { reaches } from '../calls.ts';
import { doesOnly, mayDo, onlyRecords, PASSIVE } from '../effects.ts';
import { mentionsRollback } from './prose.ts';

const RESPONSE_METHOD = /^(?:status|sendStatus|code|writeHead|send|json|end)$/;
const HTTP_STATUS = /^[2-5]\d\d$/;

/** The statements that follow an abort in its handler or its helper. */
export function statementsAfterAbort(abort: TSESTree.Node): StatementList {
  const handler = enclosingCatch(abort);
  return statementsAfter(abort).filter((statement) => !handler || contains(handler, statement));
}

/** Whether a statement answers through a parameter: `response.status(500).end()`, or `next(error)`. */
export function isResponse(source: Source, statement: TSESTree.Node, error: string): boolean {
  const expression = statement.type === T.ExpressionStatement ? statement.expression : statement;
  const call = unwrapped(expression.type === T.AwaitExpression ? expression.argument : expression);
  if (call.type !== T.CallExpression || call.arguments.some(isFunction)) return false;
  if (isParameter(source, call.callee)) {
    return call.arguments.some((argument) => lastNameOf(argument) === error);
  }

  let receiver: TSESTree.Node = call;
  for (let method = calledMethod(call); method; method = calledMethod(receiver)) {
    if (!RESPONSE_METHOD.test(method.name)) return false;
    ({ receiver } = method);
  }
  return isParameter(source, receiver);
}

/** Like {@link isResponse}, but needs `next(error)` or an HTTP status, which `queue.send(batch)` lacks. */
export function isCertainResponse(source: Source, statement: TSESTree.Node, error: string): boolean {
  const showsResponse = (node: TSESTree.Node): boolean =>
    node.type === T.CallExpression
      ? isParameter(source, node.callee)
      : node.type === T.Literal && HTTP_STATUS.test(node.raw);
  return isResponse(source, statement, error) && nodesIn(source, statement).some(showsResponse);
}

/**
 * Whether statements may run after a commit whose outcome is unknown: they only log, close the producer, and
 * pass the failure on.
 *
 * @param error - The name of the caught error.
 */
function suitsFailedCommit(context: FixContext, statements: StatementList, error = ''): boolean {
  const { sourceCode } = context;
  const suits = (statement: TSESTree.Statement): boolean => {
    if (statement.type === T.IfStatement) {
      return (
        doesOnly(context, statement.test, ...PASSIVE) &&
        [statement.consequent, statement.alternate].every(
          (branch) => !branch || branchBodyOf(branch).every(suits),
        )
      );
    }
    // The next iteration may send the records again.
    if (statement.type === T.ContinueStatement) return false;

    const hasError = namesIn(sourceCode, statement).has(error);
    // `throw new RetryLater()` may make the caller resend the records. Only a throw that includes the caught
    // error is accepted.
    if (statement.type === T.ThrowStatement) return hasError;
    const isResult = statement.type === T.ReturnStatement && hasError;
    return (
      isResult ||
      doesOnly(context, statement, ...PASSIVE, 'close', 'exit') ||
      isCertainResponse(sourceCode, statement, error)
    );
  };
  return statements.every(suits);
}

/** Whether code sends records, or adds to a list from which they may be sent again. */
export const mayResend = (context: FixContext, code: TSESTree.Node): boolean =>
  mayDo(context, code, 'send') ||
  exitsOf([code]).some(({ type }) => type === T.ContinueStatement) ||
  (mayDo(context, code, 'unknown', 'write', 'assign') &&
    reaches(context, code, (node) => ['push', 'unshift'].includes(calledMethod(node)?.name ?? '')));

/** Whether statements take the transaction for aborted, so that they must not follow a failed commit. */
export function assumesAbort(context: FixContext, statements: StatementList): boolean {
  // A log line that says "aborted" misleads only its reader. A status or a `db.rollback()` does damage.
  const actions = statements.filter((statement) => !onlyRecords(context, statement));
  return (
    mentionsRollback(context.sourceCode, actions) || actions.some((action) => mayResend(context, action))
  );
}

/** Whether the rest of a handler may also run when its abort has failed. */
export function canBeGuarded(context: FixContext, abort: TSESTree.Node): boolean {
  const handler = enclosingCatch(abort);
  const error = handler?.param?.type === T.Identifier ? handler.param.name : undefined;
  const rest = statementsAfterAbort(abort);
  // An earlier test of `isActive()` is taken to keep the abort from following a commit.
  const mayFollowCommit =
    handler &&
    reaches(context, handler.parent.block, (node) => context.analysis.operationsAt(node).has('commit')) &&
    !statementsBefore(abort, handler.range[0]).some((statement) =>
      namesIn(context.sourceCode, statement).has('isActive'),
    );
  // A `break` or a `continue` would carry on with a producer whose abort has failed.
  if (!mayFollowCommit) return !exitsOf(rest).some(isJump);

  // The commit may have succeeded, so the rest must not act as if the transaction had been aborted.
  return !mentionsRollback(context.sourceCode, rest) && suitsFailedCommit(context, rest, error);
}
