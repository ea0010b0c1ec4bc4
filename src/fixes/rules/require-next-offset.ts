import { profileOf } from '../../clients/index.js';
import { constantOf } from '../../support/syntax/constants.js';
import { contains, enclosingCatch } from '../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.js';
import { referencesTo } from '../../support/syntax/function-references.js';
import { isFunction } from '../../support/syntax/node-kinds.js';
import { parametersOf } from '../../support/syntax/parameters.js';
import { calledMethod, lastNameOf, memberName } from '../../support/syntax/static-name.js';
import { unwrapped } from '../../support/syntax/unwrapped.js';
import { isCalled } from '../../support/syntax/usage.js';
import {
  initialiserOf,
  isGlobalName,
  isReassigned,
  resolved,
  variableOf,
} from '../../support/syntax/variables.js';
import { MAY_BE_NEXT, SAFE } from '../applicability.js';
import type { Candidate, FixContext } from '../candidate.js';
import { inserted, replaced, type Piece } from '../editing/change.js';
import { statementsBefore } from '../editing/statements.js';
import { isConsumerCallback } from '../preconditions/consumers.js';

type MessageIds = 'addOne';

/** Adds one to an offset, in the client's representation: a number or a string of digits. */
export function nextOffset(context: FixContext): Candidate<MessageIds>[] {
  const { node, client, detail } = context.finding;
  if (node.type !== T.Property || node.kind !== 'init' || node.method) return [];
  const isNumber = profileOf(client).behaviour.offsets === 'number';
  const { sourceCode, target } = context;
  const hasBigInt = target.syntax >= 2020 && target.builtIns >= 2020;
  const globals = hasBigInt ? ['BigInt'] : ['Number', 'String'];
  if (isNumber ? !isNumeric(node.value) : !globals.every((name) => isGlobalName(sourceCode, name, node)))
    return [];
  const from = detail === 'appended' ? appendedTo(node.value) : withoutEmptyText(node.value);
  if (!from) return [];
  const next = isNumber ? nextNumber(from) : hasBigInt ? nextDigits(from) : nextDigitsByNumber(from);
  const edit = node.shorthand ? inserted(node.range[1], ': ', ...next) : replaced(node.value.range, ...next);
  // A handler may intend to resume at the failed record.
  const isProcessedOffset =
    isRecordOffset(context, from) && isForThisCall(context, node) && !enclosingCatch(node);
  return [{ change: [edit], applicability: isProcessedOffset ? SAFE : MAY_BE_NEXT, messageId: 'addOne' }];
}

/** How many expressions and variables are followed back from an offset. */
const MAX_DEPTH = 6;

/**
 * Whether an expression is the offset of a record on every path. Adding one to an alternative that is already right, such as
 * the default in `last?.offset ?? '0'`, would skip a record.
 */
function isRecordOffset(context: FixContext, expression: TSESTree.Node, depth = MAX_DEPTH): boolean {
  const isOffset = (part: TSESTree.Node | null | undefined): boolean =>
    Boolean(part && depth > 0 && isRecordOffset(context, part, depth - 1));
  if (expression.type === T.ChainExpression) return false;
  const node = unwrapped(expression);
  switch (node.type) {
    case T.TemplateLiteral:
      return node.expressions.every(isOffset);
    case T.UnaryExpression:
      return isOffset(node.argument);
    case T.MemberExpression:
      return (
        memberName(node) === 'offset' &&
        !isShared(context, node.object) &&
        !isAmidOthers(context, node.object) &&
        isProcessed(context, node.object)
      );
    case T.CallExpression: {
      const name = lastNameOf(unwrapped(node.callee)) ?? '';
      if (name === 'toString') return node.callee.type === T.MemberExpression && isOffset(node.callee.object);
      return (
        name === 'lastOffset' ||
        (/^(String|Number|BigInt|parseInt)$/.test(name) && isOffset(node.arguments[0]))
      );
    }
    case T.Identifier:
      return holdsOffset(context, node, isOffset);
    default:
      return false;
  }
}

/** Whether every value of a variable or parameter passes a test. */
function holdsOffset(
  context: FixContext,
  name: TSESTree.Identifier,
  isOffset: (value: TSESTree.Node | undefined) => boolean,
): boolean {
  const variable = variableOf(context.sourceCode, name);
  const [definition] = variable?.defs ?? [];
  if (!variable || !definition) return false;
  const { type } = definition.name.parent;
  if (isReassigned(variable) || type === T.VariableDeclarator) return isOffset(initialiserOf(variable));
  if (type === T.Property) return !isShared(context, name) && isProcessed(context, name);
  if (!isFunction(definition.node)) return false;
  const position = parametersOf(definition.node).findIndex((parameter) => parameter === definition.name);
  const givesOffset = (use: TSESTree.Node): boolean =>
    isCalled(use) && use.parent?.type === T.CallExpression && isOffset(use.parent.arguments[position]);
  return referencesTo(context.sourceCode, definition.node)?.every(givesOffset) === true;
}

const POSITION = /^(?:offset|partition|topic)$/;

/**
 * Whether the code shows that a record has been processed: it is the last of its list, the one that `eachMessage` gets, or an
 * earlier statement uses its contents. The offset of an unprocessed record is already right.
 *
 * @param read - The record, or its offset after destructuring.
 */
function isProcessed(context: FixContext, read: TSESTree.Node): boolean {
  const { sourceCode, finding } = context;
  const record = resolved(sourceCode, read);
  if (record.type === T.MemberExpression && record.computed) return true;
  if (record.type === T.CallExpression)
    return (
      ['pop', 'at', 'getMessage'].includes(calledMethod(record)?.name ?? '') &&
      record.arguments.every((one) => constantOf(sourceCode, one) === -1)
    );
  let root: TSESTree.Node = record;
  while (root.type === T.MemberExpression) root = unwrapped(root.object);
  const [definition] = variableOf(sourceCode, root)?.defs ?? [];
  if (!definition) return false;
  if (isConsumerCallback(sourceCode, definition.node)) return true;
  const { node } = definition;
  const mapping = isFunction(node) ? calledMethod(node.parent) : undefined;
  const whole =
    node.type === T.VariableDeclarator && node.id.type === T.ObjectPattern ? node.init : undefined;
  if (whole && !isAmidOthers(context, whole) && isProcessed(context, whole)) return true;
  if (mapping?.name === 'map' && isProcessed(context, mapping.receiver)) return true;
  const { parent: part } = definition.name;
  const holders =
    root === record && part.type === T.Property && lastNameOf(part.key) === 'offset'
      ? part.parent.properties.flatMap((one) =>
          one.type === T.Property && !POSITION.test(lastNameOf(one.key) ?? '') ? one.value : [],
        )
      : [root];
  const references = holders.flatMap((holder) => variableOf(sourceCode, holder)?.references ?? []);
  const earlier = [read, finding.call]
    .flatMap((place) => statementsBefore(place, 0))
    .filter(({ type }) => type !== T.IfStatement);
  const usesContents = ({ parent }: TSESTree.Node): boolean =>
    parent?.type !== T.MemberExpression || (!POSITION.test(memberName(parent) ?? '') && usesContents(parent));
  return references.some(
    (use) =>
      use.isRead() && usesContents(use.identifier) && earlier.some((one) => contains(one, use.identifier)),
  );
}

/** Whether a record is selected by a position other than the last. Only the author knows which of its neighbours were processed. */
function isAmidOthers({ sourceCode }: FixContext, read: TSESTree.Node): boolean {
  const record = resolved(sourceCode, read);
  if (variableOf(sourceCode, record)?.identifiers[0]?.parent.type === T.ArrayPattern) return true;
  if (record.type === T.CallExpression) return /^(shift|find)$/.test(calledMethod(record)?.name ?? '');
  if (record.type !== T.MemberExpression || !record.computed) return false;
  const index = unwrapped(record.property);
  return !(
    index.type === T.BinaryExpression &&
    index.operator === '-' &&
    lastNameOf(index.left) === 'length'
  );
}

/** Whether a value comes from a parameter of a function with several callers, one of which may pass the next offset already. */
function isShared({ sourceCode }: FixContext, name: TSESTree.Node): boolean {
  const declared = variableOf(sourceCode, name)?.defs[0]?.node;
  // `const { offset } = parameter`
  const fn =
    declared?.type === T.VariableDeclarator && declared.init
      ? variableOf(sourceCode, declared.init)?.defs[0]?.node
      : declared;
  return (
    fn !== undefined && isFunction(fn) && (referencesTo(sourceCode, fn) ?? []).filter(isCalled).length > 1
  );
}

/** The `offset` in `offset + ''`. */
function withoutEmptyText(node: TSESTree.Node): TSESTree.Node {
  if (node.type !== T.BinaryExpression || node.operator !== '+') return node;
  return [node.left, node.right].find((one) => one.type !== T.Literal || one.value !== '') ?? node;
}

/** The `offset` in `offset + 1`, inside any conversion to a string. */
function appendedTo(node: TSESTree.Node): TSESTree.Node | undefined {
  const value = unwrapped(node);
  switch (value.type) {
    case T.BinaryExpression:
      return value.operator === '+' && value.right.type === T.Literal && Number(value.right.value) === 1
        ? value.left
        : undefined;
    case T.TemplateLiteral:
      return value.expressions[0] && appendedTo(value.expressions[0]);
    case T.CallExpression: {
      const callee = unwrapped(value.callee);
      return callee.type === T.MemberExpression
        ? appendedTo(callee.object)
        : value.arguments[0] && appendedTo(value.arguments[0]);
    }
    default:
      return undefined;
  }
}

const nextNumber = (value: TSESTree.Node): readonly Piece[] =>
  isOperand(value) ? [value.range, ' + 1'] : ['(', value.range, ') + 1'];

function nextDigits(value: TSESTree.Node): readonly Piece[] {
  const call = unwrapped(value);
  const [argument] = call.type === T.CallExpression ? call.arguments : [];
  const isString =
    call.type === T.CallExpression && lastNameOf(call.callee) === 'String' && call.arguments.length === 1;
  if (!isString || !argument) return ['(', ...asBigInt(value), ' + 1n).toString()'];
  return ['String(', ...asBigInt(argument), ' + 1n)'];
}

/** For targets without BigInt. Exact up to 2^53. */
const nextDigitsByNumber = (value: TSESTree.Node): readonly Piece[] => [
  'String(Number(',
  value.range,
  ') + 1)',
];

const asBigInt = (value: TSESTree.Node): readonly Piece[] =>
  value.type === T.CallExpression && lastNameOf(value.callee) === 'BigInt'
    ? [value.range]
    : ['BigInt(', value.range, ')'];

/** Whether only the call of the finding uses an offset. */
function isForThisCall({ finding, sourceCode }: FixContext, node: TSESTree.Node): boolean {
  if (contains(finding.call, node)) return true;
  let at: TSESTree.Node = node;
  while (at.type !== T.VariableDeclarator) {
    if (at.type !== T.Property && at.type !== T.ObjectExpression && at.type !== T.ArrayExpression)
      return false;
    at = at.parent;
  }
  const variable = variableOf(sourceCode, at.id);
  return (
    variable?.references.every(
      ({ identifier, init }) => init === true || contains(finding.call, identifier),
    ) ?? false
  );
}

/** Whether an expression may be a number, and is not converted to a string. */
function isNumeric(node: TSESTree.Node): boolean {
  const value = unwrapped(node);
  return value.type === T.CallExpression
    ? !/^(to)?String$/.test(lastNameOf(unwrapped(value.callee)) ?? '')
    : value.type === T.Identifier || value.type === T.MemberExpression;
}

/** Whether an expression needs no parentheses as an operand of `+`. */
const isOperand = (node: TSESTree.Node): boolean =>
  node.type === T.Identifier ||
  node.type === T.MemberExpression ||
  node.type === T.CallExpression ||
  node.type === T.TSNonNullExpression;
