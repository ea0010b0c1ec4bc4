/* The flags that end a retry loop, such as `isSent` in `while (!isSent)`. */
import { constantOf } from '../../support/syntax/constants.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { isAbsentValue, isFunction } from '../../support/syntax/node-kinds.ts';
import { calledMethod } from '../../support/syntax/static-name.ts';
import { unwrapped } from '../../support/syntax/unwrapped.ts';
import { usesOf } from '../../support/syntax/variables.ts';
import type { Source } from '../candidate.ts';

/** What is known of a value: it is the result of a send, or that constant. Undefined if nothing is. */
type Known = 'result' | 'true' | 'false' | 'null' | 'undefined' | undefined;

function valueOf(source: Source, node: TSESTree.Node, assumesSuccess = false): Known {
  if (node.type === T.AwaitExpression) return resultOf(source, node.argument, assumesSuccess);
  if (isAbsentValue(node)) return node.type === T.Literal ? 'null' : 'undefined';
  const value = constantOf(source, node);
  if (typeof value !== 'boolean') return undefined;
  return value ? 'true' : 'false';
}

/** What is known of the value with which a promise resolves. */
function resultOf(source: Source, promise: TSESTree.Node, assumesSuccess: boolean): Known {
  const method = calledMethod(promise);
  if (method?.name === 'send' || method?.name === 'sendBatch') return 'result';
  if (!method || !assumesSuccess || promise.type !== T.CallExpression) return undefined;
  if (method.name === 'catch') return resultOf(source, method.receiver, assumesSuccess);
  const [callback] = method.name === 'then' ? promise.arguments : [];
  return callback && isFunction(callback) ? valueOf(source, callback.body) : undefined;
}

/** The truth value of a test if the flag, which is read at `uses`, has a known value. */
function truthOf(
  source: Source,
  test: TSESTree.Node,
  uses: readonly TSESTree.Node[],
  value: Known,
): boolean | undefined {
  const node = unwrapped(test);
  const isFlag = (operand: TSESTree.Node): boolean => uses.includes(unwrapped(operand));
  const isAbsent = (known: Known): boolean => known === 'null' || known === 'undefined';
  if (isFlag(node)) return value === 'true' || value === 'result';
  // `error?.retriable` is undefined if `error` is null or undefined.
  if (node.type === T.MemberExpression && node.optional && isFlag(node.object) && isAbsent(value)) {
    return false;
  }
  if (node.type === T.UnaryExpression && node.operator === '!') {
    const operand = truthOf(source, node.argument, uses, value);
    return operand === undefined ? undefined : !operand;
  }
  if (node.type !== T.BinaryExpression || !/^[=!]==?$/.test(node.operator) || !isFlag(node.left)) {
    return undefined;
  }
  const other = valueOf(source, node.right);
  const isLoose = node.operator === '==' || node.operator === '!=';
  const isEqual = value === other || (isLoose && isAbsent(value) && isAbsent(other));
  return other && isEqual === node.operator.startsWith('=');
}

/**
 * If a statement makes a test false, as `error = undefined` does for `error?.retriable`, returns the variable
 * that it assigns.
 *
 * @param assumesSuccess - No promise rejects, so that `await send().then(() => true, …)` is true.
 */
export function flagFalsifying(
  source: Source,
  statement: TSESTree.Node,
  test: TSESTree.Node,
  assumesSuccess = false,
): TSESTree.Node | undefined {
  if (statement.type !== T.ExpressionStatement || statement.expression.type !== T.AssignmentExpression) {
    return undefined;
  }
  const { left, right, operator } = statement.expression;
  const value = operator === '=' ? valueOf(source, right, assumesSuccess) : undefined;
  return value && truthOf(source, test, usesOf(source, left), value) === false ? left : undefined;
}
