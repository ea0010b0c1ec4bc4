import type { Linter } from 'eslint';
import { ADVISORY_RULES } from '../../src/cli/check/result.ts';
import plugin from '../../src/index.ts';

const { strict } = plugin.configs;

/**
 * `strict` without the two rules that say what could not be confirmed. Most test programs are fragments
 * without callers, which those rules would warn of.
 */
export const STRICT_ON_MISTAKES: Linter.Config = {
  ...strict,
  rules: Object.fromEntries(
    Object.entries(strict.rules ?? {}).filter(([id]) => !ADVISORY_RULES.some((name) => id.endsWith(name))),
  ),
};
