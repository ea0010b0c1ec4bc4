import { AST_NODE_TYPES as T, type TSESLint, type TSESTree } from '@typescript-eslint/utils';
import { enclosingCatch, enclosingFunction } from '../../syntax/enclosing.js';
import { alwaysLeaves } from '../../syntax/exits.js';
import { someNode } from '../../syntax/walk.js';
import type { FixContext } from '../candidate.js';
import { hasOtherFailures, isInert, NO_OPERATIONS } from '../preconditions/effects.js';
import { removed, replaced, type Change, type Piece } from './change.js';
import { indentAt, reindented } from './layout.js';
import {
  declaresNames,
  endOfLineComments,
  hasComment,
  hasCommentOutside,
  listOf,
  rangeWithComments,
  removedWithLine,
  separatorBefore,
  trimmed,
  unblocked,
} from './statements.js';

type Source = Readonly<TSESLint.SourceCode>;

/** Whether errors that the analysis knows nothing about can reach the test of a finding, and may make it true. */
export function maySeeOtherErrors(context: FixContext): boolean {
  const { finding, analysis } = context;
  const attempt = enclosingCatch(finding.node)?.parent;
  return (
    analysis.errorTests.get(finding.node)?.seesOtherErrors !== false ||
    (attempt !== undefined && hasOtherFailures(context, attempt.block))
  );
}

/** A change that removes a test, and whether it removes a comment too. */
interface Removal {
  readonly change: Change;
  readonly losesComment: boolean;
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
  if (parent?.type === T.ArrayExpression) return withoutElement(context.sourceCode, parent, node);
  return decided(context, node, false);
}

/** Removes an expression whose truth value is constant. */
function decided(context: FixContext, node: TSESTree.Node, truth: boolean): Removal | undefined {
  const { sourceCode } = context;
  const { parent } = node;
  switch (parent?.type) {
    case T.TSAsExpression:
    case T.TSNonNullExpression:
    case T.ChainExpression:
      return decided(context, parent, truth);
    case T.UnaryExpression:
      return parent.operator === '!' ? decided(context, parent, !truth) : undefined;
    case T.LogicalExpression: {
      const other = parent.left === node ? parent.right : parent.left;
      if (parent.operator === '??') return undefined;
      if ((parent.operator === '||') === truth)
        return isInert(context, other, NO_OPERATIONS) ? decided(context, parent, truth) : undefined;
      if (parent.right === node && !isTested(parent)) return undefined;
      return withoutOperand(sourceCode, parent, other);
    }
    case T.IfStatement:
      return parent.test === node ? withoutBranch(sourceCode, parent, truth) : undefined;
    case T.ConditionalExpression: {
      if (parent.test !== node) return undefined;
      const kept = truth ? parent.consequent : parent.alternate;
      const range = withParentheses(sourceCode, kept);
      return {
        change: [replaced(parent.range, range)],
        losesComment: hasCommentOutside(sourceCode, parent.range, [range]),
        dropped: [truth ? parent.alternate : parent.consequent],
      };
    }
    default:
      return undefined;
  }
}

/** Whether only the truth value of an expression is used. */
function isTested(node: TSESTree.Node): boolean {
  const { parent } = node;
  switch (parent?.type) {
    case T.IfStatement:
    case T.WhileStatement:
    case T.DoWhileStatement:
    case T.ForStatement:
    case T.ConditionalExpression:
      return parent.test === node;
    case T.UnaryExpression:
      return parent.operator === '!';
    case T.LogicalExpression:
      return (
        parent.operator !== '??' && (isTested(parent) || (parent.left === node && parent.operator === '&&'))
      );
    default:
      return false;
  }
}

/** The range of a node with its parentheses. */
function withParentheses(source: Source, node: TSESTree.Node): TSESTree.Range {
  let [start, end] = node.range;
  let before = source.getTokenBefore(node);
  let after = source.getTokenAfter(node);
  const { parent } = node;
  while (
    before?.value === '(' &&
    after?.value === ')' &&
    parent &&
    before.range[0] >= parent.range[0] &&
    after.range[1] <= parent.range[1]
  ) {
    [start] = before.range;
    [, end] = after.range;
    before = source.getTokenBefore(before);
    after = source.getTokenAfter(after);
  }
  return [start, end];
}

/** Replaces `||` or `&&` with one of its operands. */
function withoutOperand(
  source: Source,
  whole: TSESTree.LogicalExpression,
  other: TSESTree.Expression,
): Removal {
  const kept = withParentheses(source, other);
  // In `(a || dead) && b` the parentheses go with the operator.
  const parenthesised =
    source.getTokenBefore(whole)?.value === '(' && source.getTokenAfter(whole)?.value === ')';
  const outer =
    parenthesised && isSimple(other) && whole.parent.type === T.LogicalExpression
      ? withParentheses(source, whole)
      : whole.range;
  return {
    change: [replaced(outer, outer === whole.range ? kept : other.range)],
    losesComment: hasCommentOutside(source, outer, [kept]),
  };
}

const isSimple = (node: TSESTree.Node): boolean =>
  node.type === T.MemberExpression ||
  node.type === T.Identifier ||
  node.type === T.CallExpression ||
  node.type === T.BinaryExpression;

/** Replaces an `if` with the branch that it always takes. If that branch leaves, the statements after the `if` go too. */
function withoutBranch(source: Source, node: TSESTree.IfStatement, truth: boolean): Removal | undefined {
  const removal = withoutIf(source, node, truth);
  if (!removal) return undefined;
  const [kept, other] = truth ? [node.consequent, node.alternate] : [node.alternate, node.consequent];
  const list = listOf(node) ?? [];
  const following = kept && alwaysLeaves(kept) ? list.slice(list.indexOf(node) + 1) : [];
  const dropped = [...(other ? [other] : []), ...following];
  const last = following.at(-1);
  if (!last) return { ...removal, dropped };
  const range: TSESTree.Range = [
    endOfLineComments(source, node.range[1]),
    endOfLineComments(source, last.range[1]),
  ];
  return {
    change: [...removal.change, removed(range)],
    losesComment: removal.losesComment || hasComment(source, range),
    dropped,
  };
}

function withoutIf(source: Source, node: TSESTree.IfStatement, truth: boolean): Removal | undefined {
  const kept = truth ? node.consequent : node.alternate;
  const isElse = node.parent.type === T.IfStatement && node.parent.alternate === node;
  if (!kept) {
    if (isElse) {
      const { consequent } = node.parent as TSESTree.IfStatement;
      const range: TSESTree.Range = [consequent.range[1], node.range[1]];
      return { change: [removed(range)], losesComment: hasComment(source, range) };
    }
    if (!listOf(node)) return undefined;
    const range = rangeWithComments(source, node);
    const list = listOf(node) ?? [];
    const before = list[list.indexOf(node) - 1];
    const separator = before ? separatorBefore(source, before, source.getTokenAfter(node)) : '';
    const edit = separator === '' ? removedWithLine(source, node.range) : replaced(node.range, separator);
    return { change: [edit], losesComment: hasComment(source, range) };
  }
  const losesComment = hasCommentOutside(source, node.range, [kept.range]);
  if (isElse) return { change: [replaced(node.range, kept.range)], losesComment };
  if (kept.type === T.BlockStatement && listOf(node) && kept.body.length > 0 && isFreeOfNames(source, kept)) {
    const inside = trimmed(source, [kept.range[0] + 1, kept.range[1] - 1]);
    return {
      change: [replaced(node.range, ...unblocked(source, kept, node))],
      losesComment: hasCommentOutside(source, node.range, [inside]),
    };
  }
  const pieces: Piece[] = reindented(
    source,
    kept.range,
    indentAt(source, kept.range[0]),
    indentAt(source, node.range[0]),
  );
  return { change: [replaced(node.range, ...pieces)], losesComment };
}

/** Whether the statements of a block can move out of it without a name clash. */
function isFreeOfNames(source: Source, block: TSESTree.BlockStatement): boolean {
  if (!declaresNames(block.body)) return true;
  const fn = enclosingFunction(block);
  const own = source.getScope(block).block === block ? source.getScope(block).variables : [];
  if (!fn || own.length === 0) return false;
  const names = new Set(own.map(({ name }) => name));
  return !someNode(
    fn,
    source.visitorKeys,
    (at) =>
      at.type === T.Identifier &&
      names.has(at.name) &&
      (at.range[0] < block.range[0] || at.range[1] > block.range[1]),
  );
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
  const leading = rangeWithComments(source, node)[0];
  return {
    change: [removedWithLine(source, range)],
    losesComment:
      hasComment(source, [leading, range[1]]) || hasComment(source, rangeWithComments(source, node)),
    dropped: isLabelAlone ? [] : node.consequent,
  };
}

function withoutElement(
  source: Source,
  list: TSESTree.ArrayExpression,
  node: TSESTree.Node,
): Removal | undefined {
  if (list.elements.length < 2) return undefined;
  const comma = source.getTokenAfter(node);
  const before = source.getTokenBefore(node);
  const isLast = list.elements.at(-1) === node;
  const next = comma && source.getTokenAfter(comma);
  const range: TSESTree.Range =
    !isLast && comma && next
      ? [node.range[0], next.range[0]]
      : before
        ? [before.range[0], node.range[1]]
        : node.range;
  return { change: [removed(range)], losesComment: hasComment(source, range) };
}
