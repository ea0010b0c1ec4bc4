import type { TSESLint } from '@typescript-eslint/utils';
import { Linter } from 'eslint';
import { analysisOf } from '../../../src/analysis/index.ts';
import type { Analysis } from '../../../src/analysis/result.ts';

const linter = new Linter();

/** The analysis of a CommonJS program that uses a client. */
export function analysisOfText(text: string): Analysis {
  const [error] = linter.verify(text, { languageOptions: { sourceType: 'commonjs' } });
  if (error) throw new SyntaxError(`${error.message} on line ${error.line}\n${text}`);
  const analysis = analysisOf(linter.getSourceCode() as unknown as TSESLint.SourceCode);
  if (!analysis) throw new Error(`The analysis finds no client in\n${text}`);
  return analysis;
}
