/*
 * The abort of a restart must discard nothing but the failed send, because only that send is repeated. Here a
 * restart before the second `send(order)` would lose the audit record:
 *
 *   await producer.send(audit); try { await producer.send(order); } catch { await producer.send(order); }
 */
import { JAVA_BEGIN } from '../../clients/java-methods.ts';
import { contains, enclosingFunction } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { alwaysLeaves, exitsOf, isJump } from '../../support/syntax/exits.ts';
import { discardOf } from '../../support/syntax/promise-chain.ts';
import { calledMethod, lastNameOf } from '../../support/syntax/static-name.ts';
import { unwrapped, wrapped } from '../../support/syntax/unwrapped.ts';
import { isAwaited } from '../../support/syntax/usage.ts';
import { isParameter, resolved } from '../../support/syntax/variables.ts';
import { nodesIn } from '../../support/syntax/walk.ts';
import { directOperationsAt, isPromiseCall, localCallee, reaches } from '../calls.ts';
import type { FixContext } from '../candidate.ts';
import { enclosingStatement, siblingsAfter } from '../editing/statements.ts';
import { mayDo } from '../effects.ts';
import { followsBegin } from '../preconditions/own-transaction.ts';
import { outcomesIn } from '../verification/recovery.ts';
import { aliasesOf, allNodesOf, isSameReference, referencesLike, baseOf } from './references.ts';
import { receiverOf, type Retry } from './retry.ts';

export function holdsOnlyThisSend(context: FixContext, retry: Retry): boolean {
  const { sourceCode } = context;
  const { begin, send, resend, code } = retry;
  const end = send === resend ? code.range[1] : resend.range[1];
  const fn = enclosingFunction(send) ?? sourceCode.ast;
  // The code that may run from the begin up to the last attempt.
  const between = nodesIn(sourceCode, fn).filter(
    (node) => begin.range[1] <= node.range[0] && node.range[1] <= end && !isOffPath(context, retry, node),
  );
  return (
    !between.some((node) => isOtherOperation(context, retry, node) || mayUseProducer(context, retry, node)) &&
    !hasStraySend(context, retry) &&
    !abortsAfterFailedBegin(context) &&
    !isLentOut(context, retry)
  );
}

/** Whether a node is in a branch of a handler from which no path leads to the restart. */
function isOffPath({ sourceCode }: FixContext, { send, resend }: Retry, node: TSESTree.Node): boolean {
  const ancestors = [...sourceCode.getAncestors(node), node];
  const handler = ancestors.findLast((ancestor) => ancestor.type === T.CatchClause);
  const isInCatch = handler !== undefined && !contains(handler, send);
  // `send.catch((error) => { … })` is a handler too.
  const isInCallback = enclosingFunction(resend) !== enclosingFunction(send) && node.range[0] > send.range[1];
  if (!isInCatch && !isInCallback) return false;

  // The ancestors that the node does not share with the resend. The outermost is where the two part.
  const unshared = ancestors.filter((ancestor) => !contains(ancestor, resend));
  const [branch] = unshared;
  const fork = send === resend ? undefined : branch?.parent;
  // `if (isFatal) { node } else { resend }`
  if (fork?.type === T.IfStatement && branch === fork.consequent) return true;
  // `case 'fatal': node; break; case 'timeout': resend`. The test of an earlier case still runs.
  if (branch?.type === T.SwitchCase && fork && branch.consequent.some(alwaysLeaves)) {
    return !branch.test || node.range[0] >= branch.test.range[1];
  }

  // `if (isFatal) { node; throw error; }`. A `break` or a `continue` may still lead to the restart.
  return unshared.slice(1).some((ancestor) => {
    if (enclosingStatement(ancestor) !== ancestor) return false;
    if (enclosingFunction(ancestor) !== enclosingFunction(resend)) return false;
    if (isCaughtAgain(ancestor, unshared)) return false;

    const rest = [ancestor, ...siblingsAfter(ancestor)];
    return rest.some(alwaysLeaves) && !exitsOf(rest).some(isJump);
  });
}

/** Whether a `throw` after a statement would only reach a `catch` among some ancestors. */
const isCaughtAgain = (statement: TSESTree.Node, ancestors: readonly TSESTree.Node[]): boolean =>
  ancestors.some((node) => node.type === T.TryStatement && contains(node.block, statement));

/**
 * Whether a node is another send, a sendOffsets or the like, also inside a helper. `.catch()` itself is not.
 */
const isOtherOperation = (context: FixContext, { send, resend }: Retry, node: TSESTree.Node): boolean =>
  node.type === T.CallExpression &&
  node !== send &&
  node !== resend &&
  !isPromiseCall(context.sourceCode, node) &&
  context.analysis.operationsAt(node).size + directOperationsAt(context, node).size > 0;

/** Whether a node runs code that the analysis does not follow, and that may send with the producer. */
function mayUseProducer(context: FixContext, retry: Retry, node: TSESTree.Node): boolean {
  const { sourceCode } = context;
  const { send, resend, producer } = retry;
  const isBeforeSend = node.range[1] <= send.range[0];
  // `await pending` or `yield` lets other code run in the transaction.
  if (node.type === T.YieldExpression) return true;
  // Despite its name, `await auditLog.log(…)` may write to a topic.
  if (node.type === T.AwaitExpression) return isBeforeSend && mayDo(context, node, 'unknown', 'record');
  if (node.type !== T.CallExpression && node.type !== T.NewExpression) return false;
  if (node === send || node === resend || !mayDo(context, node, 'unknown')) return false;
  if (node.type === T.CallExpression && isPromiseCall(sourceCode, node)) return false;

  // `audit(producer)` gets the producer directly. A helper of this file may pass it on, or call `onRetry()`.
  const references = [...aliasesOf(sourceCode, producer), ...holdersOf(context, producer, node)];
  return (
    references.some((reference) => contains(node, reference)) ||
    reaches(context, node, (call) => callsParameter(context, call) || passesProducer(context, producer, call))
  );
}

/** The `this` of `audit(this)` or `this.inherited()`, if the producer is `this.producer`. */
function holdersOf(context: FixContext, producer: TSESTree.Node, call: TSESTree.Node): TSESTree.Node[] {
  if (producer.type !== T.MemberExpression) return [];
  const isFollowed = call.type === T.CallExpression && localCallee(context, call) !== undefined;
  return nodesIn(context.sourceCode, call).filter((node) => {
    if (!isSameReference(context.sourceCode, node, producer.object)) return false;
    const { parent } = wrapped(node);
    // `audit(this)`
    if (parent?.type !== T.MemberExpression) return true;
    // `this.inherited()`
    return !isFollowed && 'callee' in call && call.callee === parent;
  });
}

/** Whether a call gives the producer to unknown code, as `audit({ producer })` does. */
const passesProducer = (context: FixContext, producer: TSESTree.Node, call: TSESTree.Node): boolean =>
  'callee' in call &&
  mayDo(context, call, 'unknown') &&
  nodesIn(context.sourceCode, call).some((node) => isSameReference(context.sourceCode, node, producer));

/** Whether a call runs a parameter, as `onRetry()` does. The caller's code may send with the producer. */
function callsParameter(context: FixContext, call: TSESTree.Node): boolean {
  const { sourceCode } = context;
  if (call.type !== T.CallExpression || !mayDo(context, call, 'unknown')) return false;
  const base = baseOf(call.callee);
  if (![base, baseOf(resolved(sourceCode, base))].some((name) => isParameter(sourceCode, name))) return false;
  // `order.toJSON()` only computes a value.
  return base === unwrapped(call.callee) || isAwaited(call) || discardOf(wrapped(call)) !== undefined;
}

/**
 * Whether other code in the file sends without a begin of its own, and so may join this transaction:
 *   setInterval(() => producer.send(heartbeat), 1000);
 */
function hasStraySend(context: FixContext, { send, resend, producer }: Retry): boolean {
  const { sourceCode, analysis } = context;
  return allNodesOf(sourceCode).some((call) => {
    if (call.type !== T.CallExpression || call === send || call === resend) return false;

    // The analysis may not have run this call, so its names count too.
    const receiver = resolved(sourceCode, receiverOf(call));
    const isSendByName =
      calledMethod(call)?.name.startsWith('send') === true &&
      [receiver, receiverOf(call)].some((node) => lastNameOf(node) === lastNameOf(producer));
    const operations = analysis.operationsAt(call);
    const sends = operations.has('send') || operations.has('sendOffsets');
    // A call that also begins, as `publish(other)` does, has a transaction of its own.
    const isKnownSend =
      sends && !operations.has('begin') && analysis.sources.some(({ node }) => node === call);
    return (isSendByName || isKnownSend) && !followsBegin(context, call);
  });
}

/**
 * Whether any code in the file aborts after its begin has failed. If such a call overlaps with the retry, its
 * begin is refused and it aborts this transaction. A third call could then begin its own, which the restart
 * would abort. Every begin counts, since a parameter may hold this producer.
 *   try { await producer.beginTransaction(); … } catch { await producer.abortTransaction(); }
 */
const abortsAfterFailedBegin = ({ analysis, sourceCode }: FixContext): boolean =>
  allNodesOf(sourceCode).some(
    (call) =>
      calledMethod(call)?.name === JAVA_BEGIN &&
      outcomesIn(analysis, call).some(({ isAborted }) => isAborted),
  );

/**
 * Whether unknown code gets the producer and may still use it during the retry, as in
 * `startHeartbeat(producer)`.
 */
function isLentOut(context: FixContext, { send, producer }: Retry): boolean {
  const { sourceCode } = context;
  return referencesLike(sourceCode, producer).some((reference) => {
    const value = wrapped(reference);
    const argument = value.parent?.type === T.Property ? value.parent.parent : value;
    const call = argument.parent;
    if (!call || !('callee' in call) || call.callee === argument) return false;
    if (!mayDo(context, call, 'unknown')) return false;
    if (!isAwaited(call)) return true; // it may still be running

    // An awaited call is assumed to be done with the producer when it returns. In another function it may
    // still run during the retry, unless that function has begun a transaction of its own.
    return enclosingFunction(call) !== enclosingFunction(send) && !followsBegin(context, call);
  });
}
