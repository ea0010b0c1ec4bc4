import type { Linter } from 'eslint';
import { ADVISORY_RULES } from '../../src/cli/check/result.ts';
import plugin from '../../src/index.ts';

const { strict } = plugin.configs;

/**
 * The rules that would warn of most test programs. Those are fragments without callers, and many only log a
 * failure, because their subject is the producer and not the records.
 */
export const NOISY_IN_FRAGMENTS: readonly string[] = [...ADVISORY_RULES, 'no-ignored-failure'];

/** `strict` without those rules. */
export const STRICT_ON_MISTAKES: Linter.Config = {
  ...strict,
  rules: Object.fromEntries(
    Object.entries(strict.rules ?? {}).filter(
      ([id]) => !NOISY_IN_FRAGMENTS.some((name) => id.endsWith(name)),
    ),
  ),
};
