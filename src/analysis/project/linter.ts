import { createRequire } from 'node:module';
import type * as eslint from 'eslint';

type ESLintModule = typeof eslint;

/** What lints a text without reading a configuration file. */
export type LinterClasses = Pick<ESLintModule, 'Linter'>;

/**
 * The ESLint that a file would import; undefined if there is none, or if it is older than 8.57, which added
 * `loadESLint`.
 */
export function installedESLint(from: string = import.meta.url): ESLintModule | undefined {
  const load = createRequire(from);
  try {
    load.resolve('eslint');
  } catch {
    return undefined;
  }
  const found = load('eslint') as Partial<ESLintModule>;
  return found.loadESLint && found;
}

const bundledClasses = (): LinterClasses => createRequire(import.meta.url)('#vendor/linter') as LinterClasses;

let classes: LinterClasses | undefined;

/**
 * The classes of the installed ESLint, which a lint has loaded already, or else those of the package's own
 * copy.
 */
export const linterClasses = (): LinterClasses => (classes ??= installedESLint() ?? bundledClasses());
