/* What ends a loop, read from the syntax alone. */
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { exitsOf } from '../../support/syntax/exits.ts';
import { nestedStatements } from '../../support/syntax/nested-statements.ts';
import type { LoopNode } from '../../support/syntax/node-kinds.ts';
import { lastNameOf } from '../../support/syntax/static-name.ts';
import { unwrapped } from '../../support/syntax/unwrapped.ts';
import type { LoopEnd } from './instructions.ts';
import { boundNames } from './names.ts';

/** The variables and fields that a statement, or one nested in it, assigns. */
function assignedNames(node: TSESTree.Node): string[] {
  if (node.type !== T.ExpressionStatement) return nestedStatements(node).flatMap(assignedNames);
  const { expression } = node;
  if (expression.type === T.UpdateExpression) return [lastNameOf(expression.argument) ?? ''];
  if (expression.type !== T.AssignmentExpression) return [];
  return [lastNameOf(expression.left) ?? '', ...boundNames(expression.left)];
}

/** Whether a test reads only flags, and none of the given names. */
function readsOnlyFlags(test: TSESTree.Node, changing: readonly string[]): boolean {
  const node = unwrapped(test);
  switch (node.type) {
    case T.Literal:
      return Boolean(node.value);
    case T.UnaryExpression:
      return readsOnlyFlags(node.argument, changing);
    case T.LogicalExpression:
      return readsOnlyFlags(node.left, changing) && readsOnlyFlags(node.right, changing);
    case T.ThisExpression:
      return true;
    case T.Identifier:
      return !changing.includes(node.name);
    case T.MemberExpression:
      if (node.computed || changing.includes(lastNameOf(node) ?? '')) return false;
      return readsOnlyFlags(node.object, changing);
    default:
      return false;
  }
}

export function endOf(loop: LoopNode): LoopEnd {
  if (loop.type === T.ForInStatement) return 'count';
  if (loop.type === T.ForOfStatement) return loop.await ? 'unknown' : 'count';
  if (loop.type === T.ForStatement && loop.test && loop.update) return 'count';

  const leaves = exitsOf([loop.body]).some(
    ({ type }) => type === T.BreakStatement || type === T.ReturnStatement,
  );
  const changing = ['length', 'size', ...assignedNames(loop.body)];
  return !leaves && (!loop.test || readsOnlyFlags(loop.test, changing)) ? 'stop' : 'unknown';
}
