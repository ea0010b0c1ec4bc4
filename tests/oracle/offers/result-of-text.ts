import type { TSESLint } from '@typescript-eslint/utils';
import { Linter, type Rule } from 'eslint';
import type { Analysis } from '../../../src/analysis/result.js';
import { analysisOf } from '../../../src/flow/adapter.js';

const linter = new Linter();

/** The analysis of a program as the rules get it; undefined for a program that uses no client. */
export function resultOfText(
  text: string,
  languageOptions: Linter.LanguageOptions = { sourceType: 'commonjs' },
  filename = 'text.js',
): Analysis | undefined {
  let analysis: Analysis | undefined;
  const capture: Rule.RuleModule = {
    create: (context) => ({
      'Program:exit'() {
        analysis = analysisOf(context.sourceCode as unknown as TSESLint.SourceCode, context);
      },
    }),
  };
  const config: Linter.Config = {
    files: ['**/*.{js,mjs,cjs,jsx,ts,mts,cts,tsx}'],
    languageOptions,
    plugins: { oracle: { rules: { capture } } },
    rules: { 'oracle/capture': 'error' },
  };
  const fatal = linter.verify(text, config, filename).find((message) => message.fatal === true);
  if (fatal) throw new SyntaxError(`${fatal.message} on line ${fatal.line}\n${text}`);
  return analysis;
}
