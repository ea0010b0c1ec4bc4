/* The closed list of autofixes. A change is one only if it names an entry, and the conditions of that entry are shown to hold. */
import type { ErrorOutcome, Finding } from '../analysis/result.js';
import { profileOf } from '../clients/index.js';
import { breaksOnFailedSend } from '../clients/possible-clients.js';
import { contains, enclosingCatch, isInLoop } from '../syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../syntax/estree.js';
import { exitsOf } from '../syntax/exits.js';
import { listedErrorsOf } from '../syntax/listed-errors.js';
import { isHandler, type Handler } from '../syntax/node-kinds.js';
import { isAwaited } from '../syntax/usage.js';
import { clientOf, type FixContext, type Unnamed } from './candidate.js';
import { namesIn } from './editing/names.js';
import { awaitingStatement, bodyOf, isThrowOf, losesComment, statementsAfter } from './editing/statements.js';
import {
  CLOSE,
  droppedBy,
  ENDS,
  endsProcess,
  isInert,
  isUnknownCall,
  operationsIn,
  reaches,
  servesRetry,
  styleOf,
  testsOnlyError,
} from './preconditions/effects.js';
import { isPlain } from './preconditions/failures.js';
import { alwaysThrows, attemptOf, isUnguarded, onlyRethrows } from './preconditions/handlers.js';
import { mayNeedSecondAbort, RECOVERED } from './verification/recovery.js';

export function isAutofix(
  context: FixContext,
  { autofix, change }: Pick<Unnamed, 'autofix' | 'change'>,
): boolean {
  if (!autofix || losesComment(context.sourceCode, change)) return false;
  switch (autofix.is) {
    case 'remove-branch':
      return isDeadBranch(context);
    case 'remove-repeat':
      return (
        (context.finding.kind === 'resend' ? isMereResend : isRefusedAbort)(context, autofix.attempt) &&
        droppedBy(context, change).every((statement) => servesRetry(context, statement))
      );
    case 'guard-abort':
      return rethrowsAnyway(context, autofix.handler);
    case 'make-default':
      return suitsDefault(context, autofix.branch);
    case 'rethrow':
      return canRethrow(context, autofix.handler);
    case 'next-offset':
      // It changes no control flow. A handler may intend to resume at the failed record.
      return !enclosingCatch(context.finding.node);
  }
}

/**
 * The conditions that only the analysis of the changed text can show.
 *
 * @param outcomes - What then becomes of the errors of the finding.
 */
export function endsAsAutofix(
  { kind, client, isInConsumer }: Finding,
  outcomes: readonly ErrorOutcome[],
): boolean {
  // A consumer is told to exit, and a rethrow alone does not.
  if (kind === 'swallowed' && isInConsumer) return outcomes.every(({ fate }) => fate === 'exits');
  const endsCleanly = ({ isFailure, fate, isAborted }: ErrorOutcome): boolean =>
    isFailure &&
    (RECOVERED.includes(fate) || (isAborted && (fate === 'discarded' || !breaksOnFailedSend(client))));
  return kind !== 'resend' || (outcomes.length > 0 && outcomes.every(endsCleanly));
}

/** No error that reaches the test can take its branch. */
function isDeadBranch(context: FixContext): boolean {
  const { finding } = context;
  const { handler, node } = finding;
  return (
    isHandler(handler) &&
    contains(handler, node) &&
    isPlain(context, attemptOf(handler)) &&
    !mayNeedSecondAbort(finding)
  );
}

/** Only the failure of an abort leads to the second one, and the client refuses that. */
const isRefusedAbort = (context: FixContext, attempt: TSESTree.Node): boolean =>
  !profileOf(clientOf(context)).behaviour.resumesAbort &&
  isPlain(context, attempt) &&
  operationsIn(context, attempt).every((operation) => operation === 'abort');

/** The retry serves nothing but the send. It may be there for a full queue, which is the usual error of a synchronous `produce`. */
const isMereResend = (context: FixContext, attempt: TSESTree.Node): boolean =>
  !reaches(context, attempt, (node, root) => isUnknownCall(context, node, root)) &&
  context.finding.operation === 'send' &&
  !(context.finding.client === 'rdkafka' && styleOf(context) === 'sync') &&
  !namesIn(context.sourceCode, context.sourceCode.ast).has('ERR__QUEUE_FULL');

/** From the abort on, a handler or a `finally` only logs and passes the error on. A caller may retry on another error. */
function rethrowsAnyway(context: FixContext, handler: TSESTree.Node | null | undefined): boolean {
  const { node } = context.finding;
  const block = isHandler(handler) ? handler.body : handler;
  if (block?.type !== T.BlockStatement || !contains(block, node)) return false;
  const rest = block.body.filter(({ range }) => range[1] > node.range[0]);
  if (!rest.every((one) => isInert(context, one) && !endsProcess(context, one))) return false;
  return isHandler(handler)
    ? alwaysThrows(block) && (!isUnguarded(node) || onlyRethrows(handler))
    : exitsOf(rest).length === 0;
}

/** The `try` is plain. The branch is the last, tests nothing but the error, and rethrows after at most logging and closing. */
function suitsDefault(context: FixContext, branch: TSESTree.IfStatement | TSESTree.SwitchCase): boolean {
  const { node: handler } = context.finding;
  if (handler.type !== T.CatchClause || handler.param?.type !== T.Identifier) return false;
  const { name } = handler.param;
  const { branches, lacksDefault } = listedErrorsOf(handler);
  const statements = [branch.consequent].flat().flatMap(bodyOf);
  return (
    isPlain(context, attemptOf(handler)) &&
    lacksDefault &&
    branch === branches.at(-1) &&
    testsOnlyError(context, branch.type === T.IfStatement ? branch.test : branch.parent.discriminant, name) &&
    isThrowOf(exitsOf(statements)[0], name) &&
    exitsOf(statements)[0] === statements.at(-1) &&
    statements.every((one) => isInert(context, one, CLOSE) && !endsProcess(context, one))
  );
}

/** The `try` is plain, and the throw skips only work of the failed transaction. `propagationFrom` sees to the callers. */
function canRethrow(context: FixContext, handler: Handler): boolean {
  if (!isPlain(context, attemptOf(handler)) || !isInert(context, handler.body)) return false;
  if (context.finding.kind === 'commit-after-failed-send') return true;
  const { parent } = handler;
  const isValueUsed = isAwaited(parent) && !awaitingStatement(parent);
  return (
    !isValueUsed && !isInLoop(parent) && statementsAfter(parent).every((one) => isInert(context, one, ENDS))
  );
}
