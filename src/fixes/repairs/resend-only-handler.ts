/*
 * Repairs a handler that only resends and logs:
 *
 *   catch (error) { if (error instanceof TimeoutException) await producer.send(record); }
 *
 * Without its resend it would swallow the timeout, and the transaction would be committed without the record.
 * So the same fix lets every error propagate.
 */
import { breaksOnFailedSend } from '../../clients/derived-facts.js';
import { contains } from '../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.js';
import { exitsOf } from '../../support/syntax/exits.js';
import { nodesIn } from '../../support/syntax/walk.js';
import { weakest } from '../applicability.js';
import { directOperationsAt } from '../calls.js';
import type { FixContext, Unnamed } from '../candidate.js';
import type { Change } from '../editing/change.js';
import { withoutHandler } from '../editing/removal.js';
import { thrownAt } from '../editing/rethrow.js';
import { appended } from '../editing/statements.js';
import { doesOnly, mayDo } from '../effects.js';
import { safetyOfPropagating } from '../preconditions/handlers.js';
import { forcedGuard } from './forced-test.js';
import { finished } from './repair.js';
import { safetyOfSingleAttempt } from './repair-safety.js';

function onlyResendsAndLogs(context: FixContext, handler: TSESTree.CatchClause): boolean {
  const { sourceCode, finding } = context;
  // Another send, as to a dead-letter topic, is no resend.
  const sendsOtherRecord = (node: TSESTree.Node): boolean =>
    directOperationsAt(context, node).has('send') && !contains(finding.node, node);
  const throwsOrReturnsValue = (exit: TSESTree.Node): boolean =>
    (exit.type === T.ThrowStatement || exit.type === T.ReturnStatement) && exit.argument !== null;
  // If a loop around the handler does the resend, a send or commit in the handler is other work.
  const isLoopWithSend = contains(finding.node, handler) && mayDo(context, handler, 'send', 'commit');
  return (
    doesOnly(context, handler, 'send', 'commit', 'log', 'sleep') &&
    !isLoopWithSend &&
    !nodesIn(sourceCode, handler).some(sendsOtherRecord) &&
    !exitsOf([handler.body]).some(throwsOrReturnsValue)
  );
}

/** Removes the branch of the resend and appends a `throw`, so that the log lines for other errors stay. */
function rethrownAfterLogs(context: FixContext, handler: TSESTree.CatchClause): Change | undefined {
  const { sourceCode, finding } = context;
  const { param, body } = handler;
  const [bypass] = contains(handler, finding.node) ? forcedGuard(context, handler, finding.node) : [];
  if (!bypass || param?.type !== T.Identifier) return undefined;
  const exits = exitsOf([body]).map((exit) => thrownAt(sourceCode, exit, param.name));
  return [...bypass.change, ...exits, appended(sourceCode, body, `throw ${param.name}`)];
}

export function withoutResendOnlyHandler(context: FixContext): Unnamed[] {
  const { node, handler, deadTest, client } = context.finding;
  // A resend behind a dead test never runs. With kafkajs and Platformatic, the producer must be replaced too.
  if (deadTest || breaksOnFailedSend(client) || handler?.type !== T.CatchClause) return [];
  if (!onlyResendsAndLogs(context, handler)) return [];
  const applicability = weakest(
    safetyOfPropagating(context, handler),
    safetyOfSingleAttempt(context, handler.parent.block),
  );
  const common = { applicability, raisesAt: handler.parent };
  const rethrow = rethrownAfterLogs(context, handler);
  const removal = withoutHandler(context.sourceCode, handler);
  return finished(context, [
    ...(rethrow ? [{ ...common, change: rethrow, between: [node] }] : []),
    ...(removal ? [{ ...common, change: removal, between: [handler] }] : []),
  ]);
}
