/*
 * Repairs a handler that only resends and logs:
 *
 *   catch (error) { if (error instanceof TimeoutException) await producer.send(record); }
 *
 * Without its resend it would swallow the timeout, and the transaction would be committed without the record.
 * So the same fix lets every error propagate.
 */
import { breaksOnFailedSend } from '../../clients/derived-facts.ts';
import { contains } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { exitsOf } from '../../support/syntax/exits.ts';
import { nodesIn } from '../../support/syntax/walk.ts';
import { weakest } from '../applicability.ts';
import { directOperationsAt } from '../calls.ts';
import type { FixContext, Unnamed } from '../candidate.ts';
import type { Change } from '../editing/change.ts';
import { withoutHandler } from '../editing/removal.ts';
import { thrownAt } from '../editing/rethrow.ts';
import { appended } from '../editing/statements.ts';
import { doesOnly, mayDo } from '../effects.ts';
import { safetyOfPropagating } from '../preconditions/handlers.ts';
import { forcedGuard } from './forced-test.ts';
import { finished } from './repair.ts';
import { safetyOfSingleAttempt } from './repair-safety.ts';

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
