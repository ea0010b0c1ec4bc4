/*
 * Tells whether the handler in a consumer or a route also catches the errors of a bad record or request:
 *
 *   try {
 *     await tx.send(toOutput(JSON.parse(message.value)));
 *   } catch { … }
 *
 * If that handler exits, every restart fails on the same record. The interpreter does not let synchronous
 * calls fail, so this reads the syntax. The answer changes only the advice of a finding.
 */
import { contains, enclosingCatch, enclosingTry } from '../../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../../support/syntax/estree.ts';
import { calledMethod, lastNameOf } from '../../../support/syntax/static-name.ts';
import { looksLikeParsing } from '../../name-guesses/records.ts';
import type { Location } from '../../ir/instructions.ts';
import type { Run } from '../runs/run-checks.ts';

/** The `try` block of a catch clause, or the promise to which a rejection handler is attached. */
function codeGuardedBy(handler: TSESTree.Node): TSESTree.Node | undefined {
  if (handler.type === T.CatchClause) return handler.parent.block;
  const call = handler.type === T.CallExpression ? handler : handler.parent;
  return call?.type === T.CallExpression ? calledMethod(call)?.receiver : undefined;
}

/** Whether a node is in a `catch` within `code`, or in a `try` there whose `catch` ends without a throw. */
function isHandledWithin(code: TSESTree.Node, node: TSESTree.Node): boolean {
  const innerCatch = enclosingCatch(node);
  if (innerCatch && contains(code, innerCatch)) return true;

  const handler = enclosingTry(node)?.handler;
  if (!handler || !contains(code, handler)) return false;
  return handler.body.body.at(-1)?.type !== T.ThrowStatement;
}

/**
 * Whether the code that a handler guards can throw because of a record: it parses, has a `throw new`, or
 * passes a value to an imported function.
 */
export function catchesBadRecords(
  handler: TSESTree.Node | undefined,
  nodes: ReadonlyMap<Location, TSESTree.Node>,
  { resolutions, operations }: Run,
): boolean {
  const visited = new Set<TSESTree.Node>();
  const leadsToOperation = (call: Location): boolean =>
    [...operations.keys()].some(({ chain }) => chain.some(({ at }) => at === call));

  function canCallThrow(call: TSESTree.CallExpression, at: Location): boolean {
    return (resolutions.get(at) ?? []).some(({ kind, callee }) => {
      if (kind !== 'function') return looksLikeParsing(lastNameOf(call.callee) ?? '');
      const body = callee.kind === 'closure' && nodes.get(callee.fn.at);
      // The syntax of an imported function is not available here. `toOrder(message)` is assumed to throw, but
      // not a call without arguments, or one that leads to a producer operation.
      return body ? canThrow(body) : call.arguments.length > 0 && !leadsToOperation(at);
    });
  }

  function canThrow(code: TSESTree.Node): boolean {
    if (visited.has(code)) return false;
    visited.add(code);
    return [...nodes].some(([at, node]) => {
      if (!contains(code, node) || isHandledWithin(code, node)) return false;
      if (node.type === T.ThrowStatement) return node.argument.type === T.NewExpression;
      return node.type === T.CallExpression && canCallThrow(node, at);
    });
  }

  const guarded = handler && codeGuardedBy(handler);
  return guarded !== undefined && canThrow(guarded);
}
