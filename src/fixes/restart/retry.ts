/* Finds the parts of a retry that a restart can repair: the begin, the send, its handler and the resend. */
import { profileOf } from '../../clients/index.ts';
import { contains, enclosingFunction, enclosingTry } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { isFunction, isLoop, type Handler } from '../../support/syntax/node-kinds.ts';
import { nextInChain, rejectionHandlerOf } from '../../support/syntax/promise-chain.ts';
import { calledMethod } from '../../support/syntax/static-name.ts';
import { unwrapped } from '../../support/syntax/unwrapped.ts';
import { isAwaited } from '../../support/syntax/usage.ts';
import { nodesIn } from '../../support/syntax/walk.ts';
import { directOperationsAt } from '../calls.ts';
import type { FixContext } from '../candidate.ts';
import { awaitingStatement, statementsBefore } from '../editing/statements.ts';
import { isAlwaysInOwnTransaction } from '../preconditions/own-transaction.ts';
import { retryLoopOf } from '../repairs/retry-loop.ts';
import { restartPointsOf } from './failing-loop.ts';

export interface Retry {
  readonly begin: TSESTree.CallExpression;
  readonly send: TSESTree.CallExpression;
  /** In a loop, this is the send itself. */
  readonly resend: TSESTree.CallExpression;
  /** The receiver of the send, without type assertions. */
  readonly producer: TSESTree.Node;
  readonly handler: Handler;
  /** The code that holds every attempt: the loop, the `try` statement or the `.catch()` call. */
  readonly code: TSESTree.Node;
  /** Where the restart goes: before the resend, before a `continue`, or at the end of a block. */
  readonly points: readonly TSESTree.Node[];
}

/** The `producer` of `producer.send()`. A node that is no method call is returned itself. */
export const receiverOf = (call: TSESTree.Node): TSESTree.Node =>
  unwrapped(calledMethod(call)?.receiver ?? call);

export function retryOf(context: FixContext): Retry | undefined {
  const { call: send, offender: resend, client, detail } = context.finding;
  const isSend = (node: TSESTree.Node | undefined): node is TSESTree.CallExpression =>
    node !== undefined &&
    calledMethod(node)?.name === 'send' &&
    directOperationsAt(context, node).has('send');
  // eslint-disable-next-line no-restricted-syntax -- the restart is written with the Java client's methods
  if (!profileOf(client).isJavaPort || (detail !== 'handler' && detail !== 'loop')) return undefined;
  if (!isSend(send) || !isSend(resend)) return undefined;

  const begin = beginOf(context, send);
  const shape = send === resend ? inLoop(context, send) : inHandler(context, send, resend);
  // A retry that contains the begin already starts a new transaction for each attempt.
  if (!begin || !shape || contains(shape.code, begin)) return undefined;
  // In `for (const record of records) { retry }`, the abort would discard the earlier records too.
  if (hasLoopAround(context, shape.code, begin)) return undefined;
  return { ...shape, begin, send, resend, producer: receiverOf(send) };
}

/** Whether a node is in a loop that does not contain another node. */
const hasLoopAround = ({ sourceCode }: FixContext, node: TSESTree.Node, other: TSESTree.Node): boolean =>
  sourceCode.getAncestors(node).some((ancestor) => isLoop(ancestor) && !contains(ancestor, other));

/** The last begin before a send, if it is a statement of its own, awaited or not, and always runs. */
function beginOf(context: FixContext, send: TSESTree.Node): TSESTree.CallExpression | undefined {
  const fn = enclosingFunction(send);
  const statements = statementsBefore(send, fn?.range[0] ?? 0);
  const begin = statements
    .flatMap((statement) => nodesIn(context.sourceCode, statement))
    .findLast((node) => directOperationsAt(context, node).has('begin'));
  if (begin?.type !== T.CallExpression) return undefined;

  // A nested begin may be skipped, and the transaction then holds the earlier records too:
  //   if (count === 100) { await producer.commitTransaction(); await producer.beginTransaction(); }
  const { parent } = begin.parent.type === T.AwaitExpression ? begin.parent : begin;
  const alwaysRuns = parent.type === T.ExpressionStatement && statements.includes(parent);
  // The send must also use the producer that has begun, unlike `(isUrgent ? fast : slow).send(record)`.
  return alwaysRuns && isAlwaysInOwnTransaction(context, send) ? begin : undefined;
}

type Shape = Pick<Retry, 'handler' | 'code' | 'points'>;

/** `for (…) { try { await send; break; } catch { … } }` */
function inLoop(context: FixContext, send: TSESTree.CallExpression): Shape | undefined {
  const { sourceCode } = context;
  const handler = isAwaited(send) ? enclosingTry(send)?.handler : undefined;
  const loop = sourceCode.getAncestors(send).findLast(isLoop);
  const retry = handler && loop && retryLoopOf(sourceCode, loop, handler);
  const points = retry && restartPointsOf(context, retry);
  return points ? { handler: retry.handler, code: retry.loop, points } : undefined;
}

/** `try { await send; } catch { await resend; }`, or `await send.catch(() => resend)`. */
function inHandler(
  context: FixContext,
  send: TSESTree.CallExpression,
  resend: TSESTree.CallExpression,
): Shape | undefined {
  const handler = handlerOf(send);
  if (!handler || !contains(handler, resend) || !isWaitedFor(resend)) return undefined;

  const code = handler.parent;
  const isDirect = enclosingFunction(resend) === enclosingFunction(handler.body);
  const repeats = [send, resend].some((call) => hasLoopAround(context, call, code));
  return isDirect && !repeats ? { handler, code, points: [resend] } : undefined;
}

/** The handler of an awaited send. Without the `await`, other operations could run while it is pending. */
function handlerOf(send: TSESTree.CallExpression): Handler | undefined {
  const chain = nextInChain(send);
  if (!chain) return isAwaited(send) ? (enclosingTry(send)?.handler ?? undefined) : undefined;
  const callback = isAwaited(chain) ? rejectionHandlerOf(chain) : undefined;
  return callback && isFunction(callback) && !callback.generator ? callback : undefined;
}

/** Whether the handler waits for a resend, so that its failure is the handler's. */
function isWaitedFor(resend: TSESTree.Node): boolean {
  const value = resend.parent?.type === T.ConditionalExpression ? resend.parent : resend;
  const isBody = value.parent?.type === T.ArrowFunctionExpression;
  // `result = await resend`, `() => resend`, or `return resend`
  return isAwaited(resend) || isBody || awaitingStatement(value) !== undefined;
}
