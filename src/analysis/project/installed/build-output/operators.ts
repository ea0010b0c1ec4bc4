/* Restores `?.` and `??`, which the analysis tells apart from a test that the author wrote. */
import { AST_NODE_TYPES as T } from '../../../../support/syntax/estree.ts';
import { pathOf } from '../../../ir/names.ts';
import { isVoid, identifierOf, nodeAt, type AstNode, type NodeRewrite } from './nodes.ts';

/**
 * The `x` of esbuild's `x == null`, or of tsc's `x === null || x === void 0`; likewise for their negations.
 */
function comparedWithNull(test: AstNode, operator: '==' | '!='): AstNode | undefined {
  const isPair =
    test.type === T.LogicalExpression &&
    test.operator === (operator === '==' ? '||' : '&&') &&
    test.right.type === T.BinaryExpression &&
    isVoid(test.right.right);
  const first = isPair ? test.left : test;
  if (first.type !== T.BinaryExpression || first.operator !== (isPair ? `${operator}=` : operator)) {
    return undefined;
  }
  return first.right.type === T.Literal && first.right.raw === 'null' ? first.left : undefined;
}

/**
 * Puts `value?.` in the place of the variable at the start of a chain. False if the chain starts with
 * something else.
 */
function startChainWith(link: AstNode, name: string, value: AstNode): boolean {
  if (link.type !== T.MemberExpression && link.type !== T.CallExpression) return false;
  const [key, inner] = link.type === T.MemberExpression ? ['object', link.object] : ['callee', link.callee];
  if (identifierOf(inner) !== name) return startChainWith(inner, name, value);
  Object.assign(link, { [key]: value, optional: true });
  return true;
}

/** `a == null ? void 0 : a.b` becomes `a?.b`, and `(_a = f()) != null ? _a : b` becomes `f() ?? b`. */
export const restoreOperator: NodeRewrite = (node) => {
  if (node.type !== T.ConditionalExpression) return undefined;
  const { test, consequent, alternate } = node;
  const isChain = isVoid(consequent);
  const tested = comparedWithNull(test, isChain ? '==' : '!=');
  const isTemporary =
    tested?.type === T.AssignmentExpression && identifierOf(tested.left)?.startsWith('_') === true;
  const [name, value] = isTemporary
    ? [identifierOf(tested.left), tested.right]
    : [identifierOf(tested), tested];
  if (name === undefined || !value) return undefined;
  if (isChain) {
    return startChainWith(alternate, name, value)
      ? nodeAt(node, T.ChainExpression, { expression: alternate })
      : undefined;
  }
  return identifierOf(consequent) === name
    ? nodeAt(node, T.LogicalExpression, { operator: '??', left: value, right: alternate })
    : undefined;
};

/**
 * `a.b?.(x)` is compiled to a test and `.call(_a, x)`. Once the test is `?.` again, this restores the call.
 */
export const restoreOptionalCall: NodeRewrite = (node) => {
  const call = node.type === T.ChainExpression ? node.expression : undefined;
  if (call?.type !== T.CallExpression || call.callee.type !== T.MemberExpression) return undefined;
  const { object, property, optional } = call.callee;
  const method = object.type === T.ChainExpression ? object.expression : object;
  const [receiver, ...rest] = call.arguments;
  if (!optional || identifierOf(property) !== 'call' || method.type !== T.MemberExpression || !receiver) {
    return undefined;
  }
  // The first argument of `.call` must be the method's own object, or a compiler's variable for it: `_a`.
  const isSameReceiver =
    identifierOf(receiver)?.startsWith('_') === true ||
    pathOf(receiver).join() === pathOf(method.object).join();
  if (!isSameReceiver) return undefined;
  if (method.object.type === T.AssignmentExpression) method.object = method.object.right;
  Object.assign(call, { callee: method, arguments: rest, optional: true });
  return node;
};
