import { lazy } from '../../support/memoize.js';
import { lowerModule, type Source } from '../ir/lower.js';
import { loadModule } from '../project/parse.js';
import { withinStack } from '../../support/syntax/within-stack.js';
import type { Scope, Subject } from './scope.js';

/** A text without a tree is the one on disk. */
export const subjectOf = (
  { text, ast }: Pick<Source, 'text'> & Partial<Pick<Source, 'ast'>>,
  file: string,
  { parser }: Scope,
  checkedTypeOf?: Source['checkedTypeOf'],
): Subject => ({
  file,
  text,
  lower: lazy(() =>
    ast ? withinStack(() => lowerModule({ file, text, ast, checkedTypeOf })) : loadModule(file, parser),
  ),
});
