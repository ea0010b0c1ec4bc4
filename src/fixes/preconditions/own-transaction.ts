/* Whether a send is always part of a transaction that its own function has begun. */
import { contains, enclosingFunction } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { alwaysLeaves } from '../../support/syntax/exits.ts';
import { isAbsentValue, isFunction, isLoop } from '../../support/syntax/node-kinds.ts';
import { rejectionHandlerOf } from '../../support/syntax/promise-chain.ts';
import { calledMethod } from '../../support/syntax/static-name.ts';
import { resolved, variableOf } from '../../support/syntax/variables.ts';
import { childrenOf } from '../../support/syntax/walk.ts';
import { directOperationsAt } from '../calls.ts';
import type { FixContext, Source } from '../candidate.ts';
import { statementsBefore } from '../editing/statements.ts';

const BRANCHING = [
  T.IfStatement,
  T.SwitchStatement,
  T.ConditionalExpression,
  T.LogicalExpression,
  T.ChainExpression,
];

/** Whether the code after a node can run although part of the node was skipped, or has failed. */
function mayBeSkipped(node: TSESTree.Node): boolean {
  if (node.type === T.TryStatement) return node.handler !== null && !alwaysLeaves(node.handler.body);
  if (node.type === T.AssignmentExpression) return node.operator !== '='; // `tx ??= await begin()`
  if (node.type === T.AssignmentPattern) return true; // a default value
  // The executor of `new Promise(…)` runs at once.
  if (isFunction(node)) return node.parent.type !== T.NewExpression;
  return BRANCHING.includes(node.type) || isLoop(node) || rejectionHandlerOf(node) !== undefined;
}

const alwaysBegins = (context: FixContext, node: TSESTree.Node): boolean =>
  !mayBeSkipped(node) &&
  (directOperationsAt(context, node).has('begin') ||
    childrenOf(node, context.sourceCode.visitorKeys).some((child) => alwaysBegins(context, child)));

/**
 * Whether a function chooses the receiver of a send, as in
 * `(isAtomic ? transaction : otherProducer).send(…)`.
 */
function choosesReceiver(source: Source, send: TSESTree.Node, fn: TSESTree.Node): boolean {
  const receiver = resolved(source, calledMethod(send)?.receiver ?? send);
  // What the function assigns to the receiver before the send, apart from null and undefined.
  const values = (variableOf(source, receiver)?.references ?? [])
    .flatMap(({ writeExpr }) => writeExpr ?? [])
    .filter((value) => contains(fn, value) && value.range[1] <= send.range[0] && !isAbsentValue(value));
  return values.length > 1 || [receiver, ...values].some(({ type }) => BRANCHING.includes(type));
}

/** Whether a begin always runs before a node, in its function or an outer one, from the offset `from` on. */
export const followsBegin = (context: FixContext, node: TSESTree.Node, from = 0): boolean =>
  statementsBefore(node, from).some((statement) => alwaysBegins(context, statement));

export function isAlwaysInOwnTransaction(context: FixContext, send: TSESTree.Node): boolean {
  const fn = enclosingFunction(send) ?? context.sourceCode.ast;
  return followsBegin(context, send, fn.range[0]) && !choosesReceiver(context.sourceCode, send, fn);
}
