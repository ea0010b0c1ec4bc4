import * as parser from '@typescript-eslint/parser';
import type { TSESLint } from '@typescript-eslint/utils';
import { Linter } from 'eslint';
import plugin from '../../src/index.ts';
import { SETTINGS_KEY, type KafkaTransactionsSettings } from '../../src/settings.ts';
import { STRICT_ON_MISTAKES } from './presets.ts';

const linter = new Linter();

/** A report of this plugin: the rule without its namespace, where it starts, and what it says. */
export interface Report {
  readonly rule: string;
  readonly line: number;
  readonly column: number;
  readonly message: string;
}

/** `strict` leaves out the advisory rules and `no-ignored-failure`, and `all` has them. */
type Preset = 'recommended' | 'strict' | 'all';

const CONFIGS = {
  recommended: plugin.configs.recommended,
  strict: STRICT_ON_MISTAKES,
  all: plugin.configs.strict,
};

/** What ESLint says of a program with a preset, fixes and suggestions included. */
export function messagesOf(
  code: string,
  filename: string,
  preset: Preset | Linter.Config = 'strict',
  settings: KafkaTransactionsSettings = {},
): Linter.LintMessage[] {
  return linter.verify(
    code,
    [
      {
        files: ['**/*.{js,mjs,cjs,jsx,ts,mts,cts,tsx}'],
        linterOptions: { reportUnusedDisableDirectives: 'off' },
      },
      { files: ['**/*.cjs'], languageOptions: { sourceType: 'commonjs' } },
      {
        files: ['**/*.{js,mjs,cjs,jsx,ts,mts,cts,tsx}'],
        languageOptions: {
          parser,
          parserOptions: { ecmaFeatures: { jsx: /\.[jt]sx$/.test(filename) } },
        },
      },
      { files: ['**/*'], ...(typeof preset === 'string' ? CONFIGS[preset] : preset) },
      { settings: { [SETTINGS_KEY]: settings } },
    ],
    filename,
  );
}

/** Lints a program with a preset. Throws where a program does not parse or a rule crashes. */
export function lint(
  code: string,
  filename: string,
  preset?: Preset,
  settings?: KafkaTransactionsSettings,
): Report[] {
  return messagesOf(code, filename, preset, settings).map(({ ruleId, line, column, message }) => {
    if (ruleId === null) throw new SyntaxError(`${filename}:${line} ${message}`);
    return { rule: ruleId.replace('kafka-transactions/', ''), line, column, message };
  });
}

/** The rule of each report on a program. */
export const rulesIn = (code: string, filename = 'program.js', preset?: Preset): string[] =>
  lint(code, filename, preset).map(({ rule }) => rule);

/** The program that was linted last, as the rules got it. */
export const lastSource = (): TSESLint.SourceCode => linter.getSourceCode() as unknown as TSESLint.SourceCode;

/** Does a program parse? */
export function parses(code: string, filename: string): boolean {
  try {
    parser.parse(code, { filePath: filename, jsx: /\.[jt]sx$/.test(filename) });
    return true;
  } catch {
    return false;
  }
}
