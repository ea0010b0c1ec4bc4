import { AST_NODE_TYPES as T, type TSESTree } from '@typescript-eslint/utils';
import { contains } from '../../../syntax/enclosing.js';
import { unwrapped } from '../../../syntax/unwrapped.js';
import { isCaptured, variableOf, type Variable } from '../../../syntax/variables.js';
import { someNode } from '../../../syntax/walk.js';
import type { FixContext } from '../../candidate.js';
import { inserted, type Change, type Edit } from '../../editing/change.js';
import { indentAt, isFirstOnLine, layoutOf } from '../../editing/layout.js';
import { hasComment, rangeWithComments } from '../../editing/statements.js';

/**
 * Hoists declarations out of a `try` block so that code moved after the `try` still sees them: `let result;` before it, and
 * `result = await work();` in place.
 *
 * @returns Undefined if one of the variables cannot be hoisted.
 */
export function declaredBefore(
  context: FixContext,
  attempt: TSESTree.TryStatement,
  variables: readonly Variable[],
): Change | undefined {
  const { sourceCode } = context;
  const { newline, semicolon } = layoutOf(sourceCode);
  const [start] = rangeWithComments(sourceCode, attempt);
  const gap = isFirstOnLine(sourceCode, start)
    ? `${semicolon}${newline}${indentAt(sourceCode, start)}`
    : '; ';
  const edits: Edit[] = [];
  for (const variable of variables) {
    const declarator = variable.defs[0]?.node;
    if (declarator?.type !== T.VariableDeclarator || !isMovable(context, attempt, variable, declarator))
      return undefined;
    const { id, parent } = declarator;
    const keyword: TSESTree.Range = [parent.range[0], id.range[0]];
    if (hasComment(sourceCode, keyword)) return undefined;
    edits.push(inserted(start, 'let ', id.range, gap), {
      range: [keyword[0], id.range[1]],
      pieces: [variable.name],
    });
  }
  return edits;
}

/** Whether a variable keeps its meaning and type when its declaration is hoisted. */
function isMovable(
  { sourceCode }: FixContext,
  attempt: TSESTree.TryStatement,
  variable: Variable,
  { id, init, parent }: TSESTree.VariableDeclarator,
): boolean {
  if (id.type !== T.Identifier || !init || parent.declarations.length > 1 || parent.parent !== attempt.block)
    return false;
  // TypeScript widens an assigned literal, and does not infer the type of a captured `let`.
  const keepsType = /^(Await|Call|New)Expression$/.test(unwrapped(init).type) && !isCaptured(variable);
  // The wider scope must not declare or use the name already.
  const { block } = sourceCode.getScope(attempt).variableScope;
  const isOnly = !someNode(
    block,
    sourceCode.visitorKeys,
    (node) =>
      node.type === T.Identifier &&
      node.name === variable.name &&
      !contains(attempt.block, node) &&
      variableOf(sourceCode, node) !== undefined,
  );
  return keepsType && isOnly;
}
