import type { ESLint, Linter } from 'eslint';
import { UsageError } from './usage-error.js';

/** The flat-config API of the installed ESLint. */
export interface InstalledESLint {
  readonly ESLint: typeof ESLint;
  readonly linter: Linter;
  /** Whether `new ESLint()` takes `ruleFilter`, which came with ESLint 9. */
  readonly canFilterRules: boolean;
}

/**
 * Loads ESLint when a command needs it, so that the other commands run without it.
 *
 * @throws UsageError if ESLint is missing or too old.
 */
export async function installedESLint(): Promise<InstalledESLint> {
  const eslint = await import('eslint').catch((error: unknown) => {
    if ((error as NodeJS.ErrnoException).code !== 'ERR_MODULE_NOT_FOUND') throw error;
    throw new UsageError('map needs ESLint to find and parse files: npm install --save-dev eslint', {
      cause: error,
    });
  });
  const { version } = eslint.Linter;
  const { loadESLint } = eslint as {
    loadESLint?: (options: { useFlatConfig: true }) => Promise<typeof ESLint>;
  };
  if (loadESLint === undefined)
    throw new UsageError(`map needs ESLint 8.57 or later, but ${version} is installed.`);
  return {
    ESLint: await loadESLint({ useFlatConfig: true }),
    linter: new eslint.Linter({ configType: 'flat' }),
    canFilterRules: Number.parseInt(version, 10) >= 9,
  };
}
