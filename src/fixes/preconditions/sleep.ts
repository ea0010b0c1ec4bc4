import { AST_NODE_TYPES as T, type TSESTree } from '../../syntax/estree.js';
import { isFunction } from '../../syntax/node-kinds.js';
import { lastNameOf } from '../../syntax/static-name.js';
import { unwrapped } from '../../syntax/unwrapped.js';
import { globalPathOf, variableOf } from '../../syntax/variables.js';
import type { Source } from '../candidate.js';
import { onlyExpression } from '../editing/statements.js';

/**
 * Whether an expression only waits for a timer: `new Promise((resolve) => setTimeout(resolve, ms))`, a call into `timers/promises`, or an
 * imported `sleep(100)` or `delay(100)`.
 */
export function isSleep(source: Source, node: TSESTree.Node): boolean {
  if (node.type === T.CallExpression) {
    const callee = unwrapped(node.callee);
    const isImported = variableOf(source, callee)?.defs[0]?.node.parent.type === T.ImportDeclaration;
    if (isImported && /^(?:sleep|delay)\([\d_]+\)$/.test(source.getText(node))) return true;
    return isFromTimers(source, callee.type === T.MemberExpression ? callee.object : callee);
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

/** Whether a name is imported or required from `timers/promises`. */
function isFromTimers(source: Source, name: TSESTree.Node): boolean {
  const declaration = variableOf(source, name)?.defs[0]?.node;
  const init = declaration?.type === T.VariableDeclarator ? declaration.init : undefined;
  const specifier =
    declaration?.parent.type === T.ImportDeclaration
      ? declaration.parent.source
      : init?.type === T.CallExpression && globalPathOf(source, init.callee) === 'require'
        ? init.arguments[0]
        : undefined;
  return specifier?.type === T.Literal && /^(node:)?timers\/promises$/.test(String(specifier.value));
}
