import { profileOf } from '../../clients/index.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { calledMethod, lastNameOf } from '../../support/syntax/static-name.ts';
import { unwrapped } from '../../support/syntax/unwrapped.ts';
import { isGlobalName } from '../../support/syntax/variables.ts';
import type { Candidate, FixContext } from '../candidate.ts';
import { inserted, replaced, type Piece } from '../editing/change.ts';

/** Adds one to an offset, in the client's representation: a number or a string of digits. */
export function nextOffset(context: FixContext): Candidate<'addOne'>[] {
  const { sourceCode, target, finding } = context;
  const { node, client, detail } = finding;
  if (node.type !== T.Property || node.kind !== 'init' || node.method) return [];
  const isNumber = profileOf(client).behaviour.offsets === 'number';
  const hasBigInt = target.syntax >= 2020 && target.builtIns >= 2020;
  const globals = hasBigInt ? ['BigInt'] : ['Number', 'String'];
  // The fix adds `+ 1` to a number. For a string it calls the `globals`, which the file must not shadow.
  const canAdd = isNumber
    ? isNumeric(node.value)
    : globals.every((name) => isGlobalName(sourceCode, name, node));
  if (!canAdd) return [];

  // `appended`: the code has `offset + 1` on a string, which appends a digit.
  const from = detail === 'appended' ? appendedTo(node.value) : node.value;
  if (!from) return [];
  const next = isNumber ? nextNumber(from) : nextDigits(from, hasBigInt);
  const edit = node.shorthand ? inserted(node.range[1], ': ', ...next) : replaced(node.value.range, ...next);
  return [{ change: [edit], messageId: 'addOne' }];
}

/** The `offset` in `String(offset)` or `offset.toString()`. */
function convertedIn(node: TSESTree.Node): TSESTree.Node | undefined {
  if (node.type !== T.CallExpression) return undefined;
  if (/^(?:String|Number|BigInt)$/.test(lastNameOf(node.callee) ?? '')) return node.arguments[0];
  return lastNameOf(node.callee) === 'toString' ? calledMethod(node)?.receiver : undefined;
}

/** The `offset` in `offset + 1`, inside any conversion to a string. */
function appendedTo(node: TSESTree.Node): TSESTree.Node | undefined {
  const value = unwrapped(node);
  const inner = value.type === T.TemplateLiteral ? value.expressions[0] : convertedIn(value);
  if (inner) return appendedTo(inner);
  const isSum = value.type === T.BinaryExpression && value.operator === '+';
  return isSum && value.right.type === T.Literal && Number(value.right.value) === 1 ? value.left : undefined;
}

const nextNumber = (value: TSESTree.Node): readonly Piece[] =>
  value === unwrapped(value) ? [value.range, ' + 1'] : ['(', value.range, ') + 1'];

/** `offset` becomes `(BigInt(offset) + 1n).toString()`. An existing `String()` or `BigInt()` is reused. */
function nextDigits(value: TSESTree.Node, hasBigInt: boolean): readonly Piece[] {
  // Without BigInt, the result is exact up to 2^53.
  if (!hasBigInt) return ['String(Number(', value.range, ') + 1)'];
  const isString = value.type === T.CallExpression && lastNameOf(value.callee) === 'String';
  const [argument] = isString ? value.arguments : [];
  const offset = argument ?? value;
  const isBigInt = offset.type === T.CallExpression && lastNameOf(offset.callee) === 'BigInt';
  const sum = isBigInt ? [offset.range, ' + 1n'] : ['BigInt(', offset.range, ') + 1n'];
  return argument ? ['String(', ...sum, ')'] : ['(', ...sum, ').toString()'];
}

/** Whether an expression may be a number, and is not converted to a string. */
function isNumeric(node: TSESTree.Node): boolean {
  const value = unwrapped(node);
  return value.type === T.CallExpression
    ? !/^(to)?String$/.test(lastNameOf(unwrapped(value.callee)) ?? '')
    : value.type === T.Identifier || value.type === T.MemberExpression;
}
