import { lazy } from '../../support/memoize.js';
import { lowerModule, type Source } from '../ir/lower.js';
import { loadModule } from '../project/parse.js';
import { withinStack } from '../../support/syntax/within-stack.js';
import type { Scope, Subject } from './scope.js';

/**
 * Creates a `Subject` that is lowered on first use. Without `ast`, the text must be the one on disk, and the
 * file is loaded from there.
 */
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
