import { AST_NODE_TYPES as T, type TSESTree } from './estree.ts';
import { calledMethod } from './static-name.ts';
import { wrapped } from './unwrapped.ts';

/** Whether a node calls `then`, `catch` or `finally`. */
export const isChainCall = (node: TSESTree.Node): boolean =>
  /^(then|catch|finally)$/.test(calledMethod(node)?.name ?? '');

/** The `then`, `catch` or `finally` call on the value of an expression. */
export function nextInChain(promise: TSESTree.Node): TSESTree.CallExpression | undefined {
  const access = wrapped(promise).parent;
  if (access?.type !== T.MemberExpression || access.object !== wrapped(promise)) return undefined;
  const call = access.parent;
  return call.type === T.CallExpression && call.callee === access && isChainCall(call) ? call : undefined;
}

/** The last call of the chain that starts with an expression, or the expression itself. */
export function chainEnd(promise: TSESTree.Node): TSESTree.Node {
  const next = nextInChain(promise);
  return next ? chainEnd(next) : wrapped(promise);
}

/** The rejection handler of `.catch(handler)` or `.then(_, handler)`. */
export function rejectionHandlerOf(call: TSESTree.Node): TSESTree.Node | undefined {
  if (call.type !== T.CallExpression) return undefined;
  const name = calledMethod(call)?.name;
  if (name === 'catch') return call.arguments[0];
  return name === 'then' ? call.arguments[1] : undefined;
}

/** The statement or `void` expression that discards the value of an expression. */
export function discardOf(
  node: TSESTree.Node,
): TSESTree.ExpressionStatement | TSESTree.UnaryExpression | undefined {
  const { parent } = node;
  if (parent?.type === T.ExpressionStatement) return parent;
  return parent?.type === T.UnaryExpression &&
    parent.operator === 'void' &&
    parent.parent.type === T.ExpressionStatement
    ? parent
    : undefined;
}
