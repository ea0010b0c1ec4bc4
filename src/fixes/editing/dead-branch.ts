import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { alwaysLeaves } from '../../support/syntax/exits.ts';
import { hasType, isFunction } from '../../support/syntax/node-kinds.ts';
import type { Source } from '../candidate.ts';
import { removed, type Change } from './change.ts';
import { deleted, hoisted, replacedByPart } from './removal.ts';
import { endOfLineComments, removedWithLine, siblingsAfter, withParentheses } from './statements.ts';

/** Whether a condition has no effects, so that it need not be evaluated. */
export type IsPure = (test: TSESTree.Node) => boolean;

/** A change that removes a test. */
export interface Removal {
  readonly change: Change;
  /** The code that only the test leads to. */
  readonly dropped?: readonly TSESTree.Node[];
}

/**
 * Removes a test that is never true, together with the branch that it guards.
 *
 * @param node - The test, or the value that it compares with in a `case` or a list.
 * @returns Undefined if the test is in a position from which it cannot be removed.
 */
export function withoutTest(source: Source, node: TSESTree.Node, isPure: IsPure): Removal | undefined {
  const { parent } = node;
  if (!isPure(node)) return undefined;
  // The two sides are never equal, so `!==` is true and `===` is false.
  if (node.type === T.BinaryExpression) return decided(source, node, node.operator.startsWith('!'), isPure);
  if (parent?.type === T.SwitchCase) return parent.test === node ? withoutCase(source, parent) : undefined;
  if (parent?.type === T.ArrayExpression) return withoutItem(parent.elements, node);
  return decided(source, node, false, isPure);
}

/** Removes an expression whose truth value is constant. */
export function decided(
  source: Source,
  node: TSESTree.Node,
  truth: boolean,
  isPure: IsPure,
): Removal | undefined {
  const { parent } = node;
  switch (parent?.type) {
    case T.TSAsExpression:
    case T.TSNonNullExpression:
    case T.ChainExpression:
      return decided(source, parent, truth, isPure);
    case T.UnaryExpression:
      return parent.operator === '!' ? decided(source, parent, !truth, isPure) : undefined;
    case T.LogicalExpression:
      return withoutOperand(source, parent, node, truth, isPure);
    case T.ExpressionStatement:
      return { change: [deleted(source, parent)], dropped: [parent] };
    case T.IfStatement:
      return parent.test === node ? withoutBranch(source, parent, truth) : undefined;
    case T.ConditionalExpression: {
      if (parent.test !== node) return undefined;
      const [kept, other] = truth
        ? [parent.consequent, parent.alternate]
        : [parent.alternate, parent.consequent];
      // `() => (test ? a() : b())` loses its parentheses, unless an object literal remains.
      const isBody =
        parent.parent.type === T.ArrowFunctionExpression && source.getFirstToken(kept)?.value !== '{';
      const range = isBody ? withParentheses(source, parent) : parent.range;
      return { change: [replacedByPart(source, range, withParentheses(source, kept))], dropped: [other] };
    }
    default:
      return undefined;
  }
}

/** Whether only the truth value of an expression is used. */
export function isTested(node: TSESTree.Node): boolean {
  const { parent } = node;
  if (parent?.type === T.UnaryExpression) return parent.operator === '!';
  if (parent?.type === T.LogicalExpression) {
    return (
      parent.operator !== '??' && (isTested(parent) || (parent.left === node && parent.operator === '&&'))
    );
  }
  return !!parent && parent.type !== T.SwitchCase && 'test' in parent && parent.test === node;
}

/** Replaces `||` or `&&` with its other operand, or removes it all if the constant operand decides it. */
function withoutOperand(
  source: Source,
  whole: TSESTree.LogicalExpression,
  constant: TSESTree.Node,
  truth: boolean,
  isPure: IsPure,
): Removal | undefined {
  const other = whole.left === constant ? whole.right : whole.left;
  if (whole.operator === '??') return undefined;
  // The constant decides `true || other` and `false && other`. If `other` comes first, it must be pure.
  if ((whole.operator === '||') === truth) {
    return whole.left === constant || isPure(other) ? decided(source, whole, truth, isPure) : undefined;
  }
  // `other || false` has the truth value of `other`, but not always its value.
  if (whole.right === constant && !isTested(whole)) return undefined;
  // `(a || dead) && b` becomes `a && b`: the parentheses are removed too.
  const bindsTighter = hasType(other, [
    T.Identifier,
    T.MemberExpression,
    T.CallExpression,
    T.BinaryExpression,
  ]);
  return bindsTighter && whole.parent.type === T.LogicalExpression
    ? { change: [replacedByPart(source, withParentheses(source, whole), other.range)] }
    : { change: [replacedByPart(source, whole.range, withParentheses(source, other))] };
}

/**
 * Replaces an `if` with the branch that it always takes. If that branch leaves, the statements after the `if`
 * go too.
 */
function withoutBranch(source: Source, node: TSESTree.IfStatement, truth: boolean): Removal {
  const [kept, other] = truth ? [node.consequent, node.alternate] : [node.alternate, node.consequent];
  const edit = kept ? hoisted(source, node, kept) : deleted(source, node);
  // A function declaration after the `if` is hoisted, and may still be called.
  const following =
    kept && alwaysLeaves(kept) && !siblingsAfter(node).some(isFunction) ? siblingsAfter(node) : [];
  const endOf = ({ range }: TSESTree.Node): number => endOfLineComments(source, range[1]);
  const unreachable = following.slice(-1).map((last) => removed([endOf(node), endOf(last)]));
  return { change: [edit, ...unreachable], dropped: [...(other ? [other] : []), ...following] };
}

function withoutCase(source: Source, node: TSESTree.SwitchCase): Removal | undefined {
  const whole = node.parent;
  if (whole.cases.length === 1) return undefined; // the `switch` would be left empty
  const before = whole.cases[whole.cases.indexOf(node) - 1];
  const comesFromAbove = before !== undefined && !before.consequent.some(alwaysLeaves);
  const colon = node.test && source.getTokenAfter(node.test, (token) => token.value === ':');
  if (!colon) return undefined;
  // If the case above falls through, it still needs the statements.
  const isLabelAlone = comesFromAbove || node.consequent.length === 0;
  const range: TSESTree.Range = isLabelAlone ? [node.range[0], colon.range[1]] : node.range;
  return { change: [removedWithLine(source, range)], dropped: isLabelAlone ? [] : node.consequent };
}

/** Removes one of several elements, arguments or properties. */
export function withoutItem(
  list: readonly (TSESTree.Node | null)[],
  node: TSESTree.Node,
): Removal | undefined {
  const [before, next] = [list[list.indexOf(node) - 1], list[list.indexOf(node) + 1]];
  if (next) return { change: [removed([node.range[0], next.range[0]])] };
  return before ? { change: [removed([before.range[1], node.range[1]])] } : undefined;
}
