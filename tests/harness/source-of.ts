import { parseForESLint } from '@typescript-eslint/parser';
import type { TSESLint } from '@typescript-eslint/utils';
import { SourceCode } from 'eslint';
import { childrenOf, walk } from '../../src/support/syntax/walk.ts';

/** A file as ESLint gives it to rules. Throws where it does not parse. */
export function sourceOf(text: string, filePath = 'program.ts'): TSESLint.SourceCode {
  const { ast, scopeManager, visitorKeys } = parseForESLint(text.replace(/^#!/, '//'), {
    range: true,
    loc: true,
    tokens: true,
    comment: true,
    sourceType: 'module',
    filePath,
    lib: [],
  });
  walk(ast, visitorKeys, (parent) => {
    for (const child of childrenOf(parent, visitorKeys)) Object.assign(child, { parent });
  });
  return new SourceCode({ text, ast, scopeManager, visitorKeys } as never) as unknown as TSESLint.SourceCode;
}
