import { AST_NODE_TYPES as T, type TSESTree } from '../../syntax/estree.js';
import { importedFrom } from '../../syntax/imported-from.js';
import { isFunction } from '../../syntax/node-kinds.js';
import { lastNameOf } from '../../syntax/static-name.js';
import { unwrapped } from '../../syntax/unwrapped.js';
import { globalPathOf } from '../../syntax/variables.js';
import type { Source } from '../candidate.js';
import { onlyExpression } from '../editing/statements.js';

/**
 * Whether an expression only waits for a timer: `new Promise((resolve) => setTimeout(resolve, ms))`, a call into `timers/promises`, or an
 * imported `sleep(100)` or `delay(100)`.
 */
export function isSleep(source: Source, node: TSESTree.Node): boolean {
  if (node.type === T.CallExpression) {
    const callee = unwrapped(node.callee);
    const from = importedFrom(source, callee);
    const isNamed =
      callee.type === T.Identifier &&
      ['sleep', 'delay'].includes(callee.name) &&
      node.arguments.length === 1 &&
      node.arguments.every((one) => one.type === T.Literal && typeof one.value === 'number');
    return from !== undefined && (isNamed || from === 'timers/promises' || from === 'node:timers/promises');
  }
  if (node.type !== T.NewExpression || globalPathOf(source, node.callee) !== 'Promise') return false;
  const [executor] = node.arguments;
  if (!executor || !isFunction(executor)) return false;
  const timer = onlyExpression(executor);
  const [resolve] = executor.params;
  return (
    timer?.type === T.CallExpression &&
    globalPathOf(source, timer.callee) === 'setTimeout' &&
    resolve?.type === T.Identifier &&
    timer.arguments[0]?.type === T.Identifier &&
    lastNameOf(timer.arguments[0]) === resolve.name
  );
}
