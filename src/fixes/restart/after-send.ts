/*
 * The handler must get no error from after a successful send. In this loop, a timeout of `checkpoint()` would
 * abort the record, and the loop would end and commit an empty transaction:
 *
 *   while (!isSent) { try { await producer.send(record); isSent = true; checkpoint(); } catch (error) { … } }
 */
import { contains } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { hasType } from '../../support/syntax/node-kinds.ts';
import { unwrapped } from '../../support/syntax/unwrapped.ts';
import { nodesIn } from '../../support/syntax/walk.ts';
import { functionOf } from '../calls.ts';
import type { FixContext } from '../candidate.ts';
import { doesOnly } from '../effects.ts';
import type { Retry } from './retry.ts';

export function onlyLogsAfterSend(context: FixContext, { send, handler }: Retry): boolean {
  if (handler.type !== T.CatchClause) return true; // `send.catch(handler)`
  // A node that ends after the send runs after it. That includes `confirm(await producer.send(record))`.
  const later = nodesIn(context.sourceCode, handler.parent.block).filter(
    (node) => node.range[1] > send.range[1],
  );
  // After `isSent = true`, even the getter of `store.offset` must not throw. A log line may read members.
  // Before that, an error leaves the flag unset, so the loop sends again.
  const flag = later.find((node) => node.type === T.AssignmentExpression);
  const mayRunAccessor = (node: TSESTree.Node): boolean =>
    hasType(node, [T.MemberExpression, T.SpreadElement]) &&
    node.range[0] >= (flag?.range[1] ?? Infinity) &&
    !later.some((call) => call.type === T.CallExpression && contains(call, node));
  return later.every((node) => cannotFail(context, send, node) && !mayRunAccessor(node));
}

function cannotFail(context: FixContext, send: TSESTree.Node, node: TSESTree.Node): boolean {
  switch (node.type) {
    case T.AwaitExpression:
      return unwrapped(node.argument) === send;
    case T.CallExpression:
    case T.NewExpression: {
      // A function of the project may throw, even if it has no other effect than a log line.
      const isOwn = functionOf(context, { source: context.sourceCode, node: node.callee }) !== undefined;
      return !isOwn && doesOnly(context, node, 'log', 'record');
    }
    default:
      // These run other code without a call, or fail by themselves.
      return ![T.ThrowStatement, T.YieldExpression, T.TaggedTemplateExpression, T.ForOfStatement].includes(
        node.type,
      );
  }
}
