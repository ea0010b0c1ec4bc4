/* The setting `unsafeFixes`, with which `eslint --fix` applies unsafe fixes too. */
import type { TSESTree } from '@typescript-eslint/utils';
import { inserted, spanOf, type Change } from './editing/change.ts';
import type { Option } from './option.ts';
import { entryPointsConcernedBy } from './verification/scope.ts';

/**
 * An unsafe fix, widened so that ESLint does not apply it with fixes that it was not verified with. ESLint
 * skips a fix that overlaps an earlier one, and lints again. So the fix covers its function and the entry
 * points that run it. It starts one character into them, so that an autofix of the same function goes first.
 *
 * @param unit - The function around the change, or the program.
 */
export function widenedUnsafeFix(option: Option, unit: TSESTree.Node): Change {
  const { analysis, sourceCode } = option.fixContext;
  const entryPoints = entryPointsConcernedBy(option, analysis, sourceCode) ?? analysis.entryPoints;
  const [start, end] = spanOf([unit, ...[...entryPoints].flatMap(({ node }) => node ?? [])]);
  const change = [...option.change, ...option.cleanUp];
  const [from, to] = spanOf(change);
  return [inserted(Math.min(start + 1, from)), ...change, inserted(Math.max(end, to))];
}
