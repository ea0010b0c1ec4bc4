import { AST_NODE_TYPES as T, type TSESLint, type TSESTree } from '@typescript-eslint/utils';
import { contains } from '../flow/sites.js';
import { unwrapped } from '../model/syntax.js';
import type { Situation } from './candidate.js';
import { inserted, type Change, type Edit } from './change.js';
import { indentAt, isFirstOnLine, layoutOf } from './layout.js';
import { hasComment, rangeWithComments } from './statements.js';

type Variable = TSESLint.Scope.Variable;

/**
 * Declares variables of a try's block before the try, so that what is moved behind it still has them: `let result;` and, where it was
 * declared, `result = await work();`.
 *
 * @returns The change; undefined where that cannot be done for one of them.
 */
export function declaredBefore(
  situation: Situation,
  attempt: TSESTree.TryStatement,
  variables: readonly Variable[],
): Change | undefined {
  const { sourceCode } = situation;
  const { newline, semicolon } = layoutOf(sourceCode);
  const [start] = rangeWithComments(sourceCode, attempt);
  const gap = isFirstOnLine(sourceCode, start)
    ? `${semicolon}${newline}${indentAt(sourceCode, start)}`
    : '; ';
  const edits: Edit[] = [];
  for (const variable of variables) {
    const declarator = variable.defs[0]?.node;
    if (declarator?.type !== T.VariableDeclarator || !isMovable(situation, attempt, variable, declarator))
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

/** Whether a variable means the same, and has the same type, when it is declared before a try and given its value inside. */
function isMovable(
  { sourceCode, analysis }: Situation,
  attempt: TSESTree.TryStatement,
  variable: Variable,
  { id, init, parent }: TSESTree.VariableDeclarator,
): boolean {
  if (id.type !== T.Identifier || !init || parent.declarations.length > 1 || parent.parent !== attempt.block)
    return false;
  // TypeScript widens a constant that is assigned, and does not follow an assignment into a function.
  const keepsType =
    /^(Await|Call|New)Expression$/.test(unwrapped(init).type) &&
    !analysis.origins.bindings.isCaptured(variable);
  // No other thing of that name may be declared or meant where it is seen now.
  const { block } = sourceCode.getScope(attempt).variableScope;
  const isOnly = (analysis.origins.index.names.get(variable.name) ?? []).every(
    (name) =>
      !contains(block, name) || contains(attempt.block, name) || !analysis.origins.bindings.variableOf(name),
  );
  return keepsType && isOnly;
}
