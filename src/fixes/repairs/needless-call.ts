/* Deletes a repeated call whose outcome the program does not need, so that nothing takes its place. */
import { contains } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T } from '../../support/syntax/estree.ts';
import { declaredFunction } from '../../support/syntax/function-references.ts';
import { rejectionHandlerOf } from '../../support/syntax/promise-chain.ts';
import { calledMethod } from '../../support/syntax/static-name.ts';
import { nodesIn } from '../../support/syntax/walk.ts';
import type { FixContext } from '../candidate.ts';
import { removed } from '../editing/change.ts';
import { deleted } from '../editing/removal.ts';
import { enclosingStatement, isSameCode, statementsBefore } from '../editing/statements.ts';
import { doesOnly } from '../effects.ts';
import type { Repair } from './repair.ts';

/**
 * Deletes an abort that a test of the first one's result leads to:
 *
 *     const [first] = await Promise.allSettled([tx.abort()]);
 *     if (first.status === 'rejected') await Promise.allSettled([tx.abort()]);
 */
function withoutLaterAbort(context: FixContext): Repair[] {
  const { sourceCode, finding } = context;
  const { node, call, kind } = finding;
  const first = enclosingStatement(call);
  const second = sourceCode.getAncestors(node).findLast((outer) => outer.type === T.ExpressionStatement);
  if (kind !== 'abort-loop' || first?.type !== T.VariableDeclaration || !second) return [];
  // The two must be the same expression. The second then aborts the same transactions, and cannot throw if
  // the first could not.
  const isSame = first.declarations.some(({ init }) => init && isSameCode(sourceCode, [init], [second]));
  if (!isSame || !statementsBefore(second, first.range[0]).includes(first)) return [];
  return doesOnly(context, second, 'abort') ? [{ change: [deleted(sourceCode, second)], between: [] }] : [];
}

/** `send().catch(send)` becomes `send()`. */
function withoutOwnHandler({ sourceCode, finding: { node, handler } }: FixContext): Repair[] {
  const block = enclosingStatement(handler ?? node)?.parent ?? sourceCode.ast;
  const repairs: Repair[] = [];
  for (const chain of nodesIn(sourceCode, block)) {
    const method = calledMethod(chain);
    const onFailure = rejectionHandlerOf(chain);
    const fn = onFailure && declaredFunction(sourceCode, onFailure);
    if (!fn || method?.name !== 'catch') continue;

    const { receiver } = method;
    const isReported = contains(fn, node) || contains(chain, node);
    const callsSameFunction =
      receiver.type === T.CallExpression && declaredFunction(sourceCode, receiver.callee) === fn;
    if (isReported && callsSameFunction) {
      repairs.push({ change: [removed([receiver.range[1], chain.range[1]])], between: [] });
    }
  }
  return repairs;
}

export const withoutNeedlessCall = (context: FixContext): Repair[] => [
  ...withoutLaterAbort(context),
  ...withoutOwnHandler(context),
];
