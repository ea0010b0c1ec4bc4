import { profileOf } from '../../clients/index.js';
import { contains, enclosingCatch } from '../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.js';
import { calledMethod, lastNameOf } from '../../support/syntax/static-name.js';
import { unwrapped } from '../../support/syntax/unwrapped.js';
import { isGlobalName, isParameter, resolved, usesOf, variableOf } from '../../support/syntax/variables.js';
import { MAY_BE_NEXT, SAFE } from '../applicability.js';
import type { Candidate, FixContext } from '../candidate.js';
import { inserted, replaced, type Piece } from '../editing/change.js';
import { statementsBefore } from '../editing/statements.js';
import { isConsumerCallback } from '../preconditions/consumers.js';

/** Adds one to an offset, in the client's representation: a number or a string of digits. */
export function nextOffset(context: FixContext): Candidate<'addOne'>[] {
  const { sourceCode, target, finding } = context;
  const { node, client, detail, call } = finding;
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
  // Other code may read an object that is built outside the call, and a handler may intend to resume at the
  // failed record.
  const isCertain = isProcessed(context, from) && contains(call, node) && !enclosingCatch(node);
  return [{ change: [edit], applicability: isCertain ? SAFE : MAY_BE_NEXT, messageId: 'addOne' }];
}

/** The `offset` in `String(offset)` or `offset.toString()`. */
function convertedIn(node: TSESTree.Node): TSESTree.Node | undefined {
  if (node.type !== T.CallExpression) return undefined;
  if (/^(?:String|Number|BigInt)$/.test(lastNameOf(node.callee) ?? '')) return node.arguments[0];
  return lastNameOf(node.callee) === 'toString' ? calledMethod(node)?.receiver : undefined;
}

/**
 * Whether an expression is the offset of a record that has been processed. Any other may be the next offset
 * already, and adding one would skip a record. These count: `batch.lastOffset()`, the offset of the record
 * that `eachMessage` gets, and that of a parameter or loop variable whose `value` an earlier statement reads.
 */
function isProcessed(context: FixContext, expression: TSESTree.Node): boolean {
  const { sourceCode, finding } = context;
  const node = resolved(sourceCode, expression);
  const inner = convertedIn(node);
  if (inner) return isProcessed(context, inner);
  if (node.type === T.CallExpression) return lastNameOf(node.callee) === 'lastOffset';
  let record: TSESTree.Node = node; // ends as the `payload` of `payload.message.offset`
  while (record.type === T.MemberExpression && !record.computed) record = unwrapped(record.object);
  const declaration = variableOf(sourceCode, record)?.defs[0]?.node;
  const isParameterOrLoopVariable =
    isParameter(sourceCode, record) || declaration?.parent.parent?.type === T.ForOfStatement;
  // A read in an `if`, such as `if (!message.value) …`, does not show that the record was processed.
  const earlier = statementsBefore(finding.call, 0).filter(({ type }) => type !== T.IfStatement);
  const readsValue = (use: TSESTree.Node): boolean =>
    lastNameOf(use.parent ?? use) === 'value' && earlier.some((statement) => contains(statement, use));
  return (
    lastNameOf(node) === 'offset' &&
    (isConsumerCallback(sourceCode, declaration) ||
      (isParameterOrLoopVariable && usesOf(sourceCode, record).some(readsValue)))
  );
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
