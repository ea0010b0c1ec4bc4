import { lazy } from '../../support/memoize.ts';
import { lowerModule, type ModuleSource } from '../ir/lower.ts';
import { loadModule } from '../project/parse.ts';
import { withinStack } from '../../support/syntax/within-stack.ts';
import type { AnalysisScope, Subject } from './scope.ts';

/**
 * Creates a `Subject` (the linted file) that is lowered to the IR on first use. Without `ast`, the text must
 * be the one on disk, and the file is loaded from there.
 */
export const subjectOf = (
  { text, ast }: Pick<ModuleSource, 'text'> & Partial<Pick<ModuleSource, 'ast'>>,
  file: string,
  { parser }: AnalysisScope,
  checkedTypeOf?: ModuleSource['checkedTypeOf'],
): Subject => ({
  file,
  text,
  lower: lazy(() =>
    ast ? withinStack(() => lowerModule({ file, text, ast, checkedTypeOf })) : loadModule(file, parser),
  ),
});
