import { AST_NODE_TYPES as T, type TSESTree } from '@typescript-eslint/utils';
import { isMutator, someNode } from '../model/bindings.js';
import type { Origins } from '../model/origins.js';
import { isPause, isRecorder, isAssertion, isRescue } from '../model/sinks.js';
import { isFunction, unwrapped, spelledPath, isAwaited } from '../model/syntax.js';

/** Whether a condition decides on more than what is written down and how long is waited. */
export function steers(origins: Origins, condition: TSESTree.Node, depth = 3): boolean {
  for (let at = condition; at.parent && !isFunction(at.parent); at = at.parent) {
    const { parent } = at;
    const chooses = parent.type === T.ConditionalExpression || parent.type === T.LogicalExpression;
    if (chooses && someNode(parent, origins.sourceCode.visitorKeys, isAwaited)) return true;
    if (parent.type === T.IfStatement)
      return ![parent.consequent, parent.alternate].every((branch) => isIdle(origins, branch));
    if (parent.type === T.CallExpression && parent.callee !== at && isIdle(origins, parent)) return false;
    if (parent.type === T.VariableDeclarator && depth > 0) {
      const uses = origins.bindings.variableOf(parent.id)?.references;
      return uses?.some((use) => use.isRead() && steers(origins, use.identifier, depth - 1)) ?? true;
    }
    if (parent.type.endsWith('Statement')) break;
  }
  return true;
}

/** Whether some code only writes down, waits, or does what has no bearing on a transaction or an error. */
function isIdle(origins: Origins, code: TSESTree.Node | null): boolean {
  const node = code && unwrapped(code);
  switch (node?.type) {
    case undefined:
      return true;
    case T.BlockStatement:
      return node.body.every((statement) => isIdle(origins, statement));
    case T.IfStatement:
      return isIdle(origins, node.consequent) && isIdle(origins, node.alternate);
    case T.ExpressionStatement:
      return isIdle(origins, node.expression);
    case T.AwaitExpression:
      return isIdle(origins, node.argument);
    case T.CallExpression: {
      const path = spelledPath(node.callee);
      if (isAside(origins, node, path)) return true;
      // A timer that nobody waits for does something later.
      return (
        isRecorder(path, origins.settings) ||
        (isPause(path.at(-1) ?? '') && node.parent.type === T.AwaitExpression)
      );
    }
    default:
      return false;
  }
}

/** Whether a call is one to a library that is told nothing of the program and ends nothing: `connection.query('ROLLBACK')`. */
function isAside(origins: Origins, call: TSESTree.CallExpression, path: readonly string[]): boolean {
  const { callee, arguments: given } = call;
  const name = path.at(-1) ?? '';
  return (
    callee.type === T.MemberExpression &&
    callee.object.type === T.Identifier &&
    given.every((argument) => argument.type === T.Literal && typeof argument.value === 'string') &&
    !(
      origins.relevance.names.has(name) ||
      isMutator(name) ||
      isAssertion(name) ||
      isRescue(path, origins.settings)
    ) &&
    origins.valueOf(callee.object).kind === 'unknown'
  );
}
