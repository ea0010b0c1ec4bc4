/* Removes a statement, or the construct around some statements. */
import { contains } from '../../support/syntax/enclosing.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { isEmptyBlock, type Handler } from '../../support/syntax/node-kinds.ts';
import { calledMethod } from '../../support/syntax/static-name.ts';
import { nodesIn } from '../../support/syntax/walk.ts';
import type { Source } from '../candidate.ts';
import { removed, replaced, type Change, type Edit } from './change.ts';
import { indentAt, moved, trimmed } from './layout.ts';
import {
  endBefore,
  isUsing,
  statementListOf,
  rangeWithComments,
  removedWithLine,
  separatorBefore,
  siblingBefore,
  withParentheses,
} from './statements.ts';

/** Removes a statement, by default with its comments. */
export function deleted(source: Source, node: TSESTree.Node, extent = rangeWithComments(source, node)): Edit {
  const { parent, range } = node;
  if (parent?.type === T.IfStatement && parent.alternate === node) {
    return removed([parent.consequent.range[1], range[1]]);
  }
  if (!statementListOf(node)) return replaced(range, '{}');
  const before = siblingBefore(node);
  const separator = before && separatorBefore(source, before, source.getTokenAfter(node));
  // Without semicolons, the statements on both sides could join into one.
  return separator ? replaced(range, separator) : removedWithLine(source, extent);
}

/**
 * Replaces a node with one of its parts, such as a `try` with its block, and applies some edits to that part.
 * A block keeps its braces if its declarations would clash with outer names.
 */
export function hoisted(source: Source, node: TSESTree.Node, part: TSESTree.Node, edits?: Change): Edit {
  if (isEmptyBlock(part)) return deleted(source, node);
  // If the part is a block that can lose its braces, its last statement. Otherwise false.
  const lastOfUnwrapped =
    part.type === T.BlockStatement &&
    statementListOf(node) &&
    isFreeOfNames(source, part, node) &&
    part.body.at(-1);
  const range = lastOfUnwrapped ? trimmed(source, [part.range[0] + 1, part.range[1] - 1]) : part.range;
  const separator = lastOfUnwrapped
    ? separatorBefore(source, lastOfUnwrapped, source.getTokenAfter(node))
    : '';
  const pieces = moved(source, range, indentAt(source, node.range[0]), edits);
  // Without semicolons, `[first] = …` would continue the statement before it.
  const before = siblingBefore(node);
  const first = lastOfUnwrapped ? source.getFirstToken(part, { skip: 1 }) : source.getFirstToken(part);
  return replaced(node.range, before ? separatorBefore(source, before, first) : '', ...pieces, separator);
}

/**
 * Replaces an expression with a part of it. At the start of a statement or of an arrow function's body, the
 * part may need parentheses, as `{ id }` does, or a semicolon, as `[a, b]` does.
 */
export function replacedByPart(source: Source, range: TSESTree.Range, part: TSESTree.Range): Edit {
  let node = source.getNodeByRangeIndex(range[0]) ?? undefined;
  while (node?.range[0] === range[0] && node.type !== T.ExpressionStatement) node = node.parent;
  const statement = node?.range[0] === range[0] ? node : undefined;
  const text = source.text.slice(...part);
  const isBody = source.text.slice(0, endBefore(source, range[0])).endsWith('=>');
  const needsParentheses = statement
    ? /^(?:\{|(?:async\s+)?function\b|class\b)/.test(text)
    : isBody && text.startsWith('{');
  const before = statement && siblingBefore(statement);
  const separator = before ? separatorBefore(source, before, { value: needsParentheses ? '(' : text }) : '';
  return needsParentheses ? replaced(range, `${separator}(`, part, ')') : replaced(range, separator, part);
}

/** Whether the declarations of a block can move to its `place`: no name clashes, and none is a `using`. */
function isFreeOfNames(source: Source, block: TSESTree.BlockStatement, place: TSESTree.Node): boolean {
  const names = block.body
    .flatMap((statement) => source.getDeclaredVariables(statement))
    .map(({ name }) => name);
  const disposes = block.body.some(isUsing);
  const others = nodesIn(source, place.parent?.parent ?? source.ast).filter((node) => !contains(place, node));
  return !disposes && !others.some((node) => node.type === T.Identifier && names.includes(node.name));
}

/** Removes a promise's rejection handler, or a `catch` clause together with a `try` that has no `finally`. */
export function withoutHandler(source: Source, { parent, range }: Handler): Change | undefined {
  if (parent.type === T.TryStatement) {
    return [
      parent.finalizer ? removed([parent.block.range[1], range[1]]) : hoisted(source, parent, parent.block),
    ];
  }
  const method = calledMethod(parent);
  const [onSuccess, onFailure] = parent.type === T.CallExpression ? parent.arguments : [];
  if (method?.name === 'then' && onSuccess && onFailure?.range[0] === range[0]) {
    return [removed([onSuccess.range[1], range[1]])];
  }
  return method?.name === 'catch'
    ? [removed([withParentheses(source, method.receiver)[1], parent.range[1]])]
    : undefined;
}
