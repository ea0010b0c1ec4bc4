import type { ESLint, Linter } from 'eslint';
import { UsageError } from './usage-error.js';

/** The flat-config API of the installed ESLint. */
export interface InstalledESLint {
  readonly ESLint: typeof ESLint;
  readonly Linter: typeof Linter;
}

/**
 * Loads ESLint when a command needs it, so that the other commands run without it.
 *
 * @throws UsageError if ESLint is missing or too old.
 */
export async function installedESLint(): Promise<InstalledESLint> {
  const eslint = await import('eslint').catch((error: unknown) => {
    if ((error as NodeJS.ErrnoException).code !== 'ERR_MODULE_NOT_FOUND') throw error;
    throw new UsageError('This command needs ESLint: npm install --save-dev eslint', { cause: error });
  });
  const { loadESLint } = eslint as {
    loadESLint?: (options: { useFlatConfig: true }) => Promise<typeof ESLint>;
  };
  if (loadESLint === undefined)
    throw new UsageError(
      `This command needs ESLint 8.57 or later, but ${eslint.Linter.version} is installed.`,
    );
  return { ESLint: await loadESLint({ useFlatConfig: true }), Linter: eslint.Linter };
}
