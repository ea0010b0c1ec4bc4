import { AST_NODE_TYPES as T, type Source, type TSESTree } from './estree.ts';
import { unwrapped } from './unwrapped.ts';
import { isReassigned, variableOf } from './variables.ts';

type Constant = number | boolean;

const OPERATORS: Readonly<Record<string, (a: Constant, b: Constant) => Constant>> = {
  '<': (a, b) => a < b,
  '<=': (a, b) => a <= b,
  '>': (a, b) => a > b,
  '>=': (a, b) => a >= b,
  '===': (a, b) => a === b,
  '!==': (a, b) => a !== b,
  '+': (a, b) => Number(a) + Number(b),
  '-': (a, b) => Number(a) - Number(b),
  '&&': (a, b) => a && b,
};

function unaryResultOf(operator: string, operand: Constant): Constant | undefined {
  if (operator === '!') return !operand;
  return operator === '-' ? -Number(operand) : undefined;
}

/** The value of `++n` or `--n`. That of `n++` and `n--` is the old one. */
function updateResultOf({ prefix, operator }: TSESTree.UpdateExpression, before: Constant): Constant {
  if (!prefix) return before;
  return Number(before) + (operator === '++' ? 1 : -1);
}

/** The initialiser of a variable that is never reassigned, if it comes before this use. */
function earlierInitialiserOf(source: Source, use: TSESTree.Node): TSESTree.Node | undefined {
  const variable = variableOf(source, use);
  const declarator = variable && !isReassigned(variable) ? variable.defs[0]?.node : undefined;
  const init = declarator?.type === T.VariableDeclarator ? declarator.init : undefined;
  return init && init.range[1] <= use.range[0] ? init : undefined;
}

/**
 * The value of an expression over numbers, booleans and variables that hold them.
 *
 * @param valueOfName - Gives the value of a variable or a member. By default, only variables that are never
 *   reassigned have one.
 */
export function constantOf(
  source: Source,
  expression: TSESTree.Node,
  valueOfName?: (name: TSESTree.Node) => Constant | undefined,
): Constant | undefined {
  const node = unwrapped(expression);
  const of = (part: TSESTree.Node): Constant | undefined => constantOf(source, part, valueOfName);
  if (node.type === T.Literal) {
    return typeof node.value === 'number' || typeof node.value === 'boolean' ? node.value : undefined;
  }
  if (node.type === T.UpdateExpression || node.type === T.UnaryExpression) {
    const value = of(node.argument);
    if (value === undefined) return undefined;
    return node.type === T.UpdateExpression
      ? updateResultOf(node, value)
      : unaryResultOf(node.operator, value);
  }
  if (node.type === T.BinaryExpression || node.type === T.LogicalExpression) {
    const [left, right] = [of(node.left), of(node.right)];
    return left === undefined || right === undefined ? undefined : OPERATORS[node.operator]?.(left, right);
  }
  if (valueOfName) return valueOfName(node);
  const init = earlierInitialiserOf(source, node);
  return init && of(init);
}
