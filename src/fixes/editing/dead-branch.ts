import { AST_NODE_TYPES as T, type TSESTree } from '../../syntax/estree.js';
import { contains } from '../../syntax/enclosing.js';
import { alwaysLeaves } from '../../syntax/exits.js';
import { someNode } from '../../syntax/walk.js';
import type { FixContext, Source } from '../candidate.js';
import { isInert, NO_OPERATIONS } from '../preconditions/effects.js';
import { removed, replaced, type Change, type Edit } from './change.js';
import { indentAt, moved } from './layout.js';
import {
  declaresNames,
  endOfLineComments,
  listOf,
  removedWithLine,
  separatorBefore,
  siblingsAfter,
  unblocked,
  withParentheses,
} from './statements.js';

/** A change that removes a test. */
export interface Removal {
  readonly change: Change;
  /** The branch that is now always taken. */
  readonly kept?: TSESTree.Statement | null;
  /** The code that only the test leads to. */
  readonly dropped?: readonly TSESTree.Node[];
}

/**
 * Removes a test that is never true, together with the branch that it guards.
 *
 * @param node - The test, or the value that it compares with in a `case` or a list.
 * @returns Undefined if the test is in a position from which it cannot be removed.
 */
export function withoutTest(context: FixContext, node: TSESTree.Node): Removal | undefined {
  const { parent } = node;
  if (node.type === T.BinaryExpression) return decided(context, node, node.operator.startsWith('!'));
  if (parent?.type === T.SwitchCase)
    return parent.test === node ? withoutCase(context.sourceCode, parent) : undefined;
  if (parent?.type === T.ArrayExpression) return withoutElement(parent, node);
  return decided(context, node, false);
}

/** Removes an expression whose truth value is constant. */
export function decided(context: FixContext, node: TSESTree.Node, truth: boolean): Removal | undefined {
  const { sourceCode } = context;
  const { parent } = node;
  switch (parent?.type) {
    case T.TSAsExpression:
    case T.TSNonNullExpression:
    case T.ChainExpression:
      return decided(context, parent, truth);
    case T.UnaryExpression:
      return parent.operator === '!' ? decided(context, parent, !truth) : undefined;
    case T.LogicalExpression:
      return withoutOperand(context, parent, node, truth);
    case T.IfStatement:
      return parent.test === node ? withoutBranch(sourceCode, parent, truth) : undefined;
    case T.ConditionalExpression: {
      if (parent.test !== node) return undefined;
      const [kept, other] = truth
        ? [parent.consequent, parent.alternate]
        : [parent.alternate, parent.consequent];
      return { change: [replaced(parent.range, withParentheses(sourceCode, kept))], dropped: [other] };
    }
    default:
      return undefined;
  }
}

/** Whether only the truth value of an expression is used. */
function isTested(node: TSESTree.Node): boolean {
  const { parent } = node;
  if (parent?.type === T.UnaryExpression) return parent.operator === '!';
  if (parent?.type === T.LogicalExpression)
    return (
      parent.operator !== '??' && (isTested(parent) || (parent.left === node && parent.operator === '&&'))
    );
  return parent !== undefined && parent.type !== T.SwitchCase && 'test' in parent && parent.test === node;
}

/** Replaces `||` or `&&` with its other operand, or removes it all if the constant operand decides it. */
function withoutOperand(
  context: FixContext,
  whole: TSESTree.LogicalExpression,
  constant: TSESTree.Node,
  truth: boolean,
): Removal | undefined {
  const { sourceCode } = context;
  const other = whole.left === constant ? whole.right : whole.left;
  if (whole.operator === '??') return undefined;
  if ((whole.operator === '||') === truth)
    return isInert(context, other, NO_OPERATIONS) ? decided(context, whole, truth) : undefined;
  if (whole.right === constant && !isTested(whole)) return undefined;
  // In `(a || dead) && b` the parentheses go with the operator.
  return /^(Identifier|Member|Call|Binary)/.test(other.type) && whole.parent.type === T.LogicalExpression
    ? { change: [replaced(withParentheses(sourceCode, whole), other.range)] }
    : { change: [replaced(whole.range, withParentheses(sourceCode, other))] };
}

/** Replaces an `if` with the branch that it always takes. If that branch leaves, the statements after the `if` go too. */
function withoutBranch(source: Source, node: TSESTree.IfStatement, truth: boolean): Removal | undefined {
  const [kept, other] = truth ? [node.consequent, node.alternate] : [node.alternate, node.consequent];
  const edit = withoutIf(source, node, kept);
  const following = kept && alwaysLeaves(kept) ? siblingsAfter(node) : [];
  const endOf = ({ range }: TSESTree.Node): number => endOfLineComments(source, range[1]);
  const unreachable = following.slice(-1).map((last) => removed([endOf(node), endOf(last)]));
  return edit && { change: [edit, ...unreachable], kept, dropped: [...(other ? [other] : []), ...following] };
}

/** Replaces an `if` with one of its branches, which may be missing. */
export function withoutIf(
  source: Source,
  node: TSESTree.IfStatement,
  kept: TSESTree.Statement | null,
): Edit | undefined {
  const { parent, range } = node;
  const list = listOf(node);
  if (parent.type === T.IfStatement && parent.alternate === node)
    return kept ? replaced(range, kept.range) : removed([parent.consequent.range[1], range[1]]);
  if (kept?.type === T.BlockStatement && list && kept.body.length > 0 && isFreeOfNames(source, kept))
    return replaced(range, ...unblocked(source, kept, node));
  if (kept) return replaced(range, ...moved(source, kept.range, indentAt(source, range[0])));
  const before = list?.[list.indexOf(node) - 1];
  const separator = before && separatorBefore(source, before, source.getTokenAfter(node));
  return list && (separator ? replaced(range, separator) : removedWithLine(source, range));
}

/** Whether the statements of a block can move out of it without a name clash. */
function isFreeOfNames(source: Source, block: TSESTree.BlockStatement): boolean {
  const { set, variableScope } = source.getScope(block);
  const clashes = (node: TSESTree.Node): boolean =>
    node.type === T.Identifier && set.has(node.name) && !contains(block, node);
  return !declaresNames(block.body) || !someNode(variableScope.block, source.visitorKeys, clashes);
}

function withoutCase(source: Source, node: TSESTree.SwitchCase): Removal | undefined {
  const whole = node.parent;
  if (whole.cases.length === 1) return undefined;
  const before = whole.cases[whole.cases.indexOf(node) - 1];
  const comesFromAbove = before !== undefined && !before.consequent.some(alwaysLeaves);
  const colon = node.test && source.getTokenAfter(node.test, (token) => token.value === ':');
  if (!colon) return undefined;
  const isLabelAlone = comesFromAbove || node.consequent.length === 0;
  const range: TSESTree.Range = isLabelAlone ? [node.range[0], colon.range[1]] : node.range;
  return { change: [removedWithLine(source, range)], dropped: isLabelAlone ? [] : node.consequent };
}

function withoutElement({ elements }: TSESTree.ArrayExpression, node: TSESTree.Node): Removal | undefined {
  const index = elements.findIndex((element) => element === node);
  const [before, next] = [elements[index - 1], elements[index + 1]];
  if (next) return { change: [removed([node.range[0], next.range[0]])] };
  return before ? { change: [removed([before.range[1], node.range[1]])] } : undefined;
}
