/* A change must not leave a comment that no longer holds. */
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import type { Source } from '../candidate.ts';
import { nodesTouchedBy } from '../editing/affected.ts';
import { isKept, type Change } from '../editing/change.ts';
import { isFirstOnLine } from '../editing/layout.ts';

/** The literal, or the value of a property, that has exactly this range. */
function valueAt(source: Source, [start, end]: TSESTree.Range): TSESTree.Node | undefined {
  let node = source.getNodeByRangeIndex(start) ?? undefined;
  for (; node?.range[0] === start; node = node.parent) {
    if (node.range[1] === end && (node.type === T.Literal || node.parent?.type === T.Property)) return node;
  }
  return undefined;
}

/** Whether a change replaces a value that has a comment beside it, or a setting that has one above it. */
export const outdatesComment = (source: Source, change: Change): boolean =>
  change.some(({ range }) => {
    const value = valueAt(source, range);
    if (!value) return false;
    const above = value.parent?.type === T.Property ? source.getCommentsBefore(value.parent) : [];
    return (
      above.some((comment) => isFirstOnLine(source, comment.range[0])) ||
      source.getAllComments().some(({ loc }) => loc.start.line === value.loc.end.line)
    );
  });

/** Whether a change removes the test of an `if`, but keeps the comment above, which may be about it. */
export const orphansComment = (source: Source, change: Change): boolean =>
  nodesTouchedBy(source, change).some(
    (node) =>
      node.type === T.IfStatement &&
      !isKept(node, change) &&
      source
        .getCommentsBefore(node)
        .some((comment) => isFirstOnLine(source, comment.range[0]) && isKept(comment, change)),
  );
