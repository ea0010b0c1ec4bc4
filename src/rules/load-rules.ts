/* The build replaces this module with one that has the metadata as a literal, and loads the rules at the first call (see tsdown.config.ts). */
import type { Rule } from './create-rule.js';
import * as index from './index.js';

export const loadRules = (): typeof index => index;

export const RULE_METADATA = Object.fromEntries(
  Object.entries(index.rules).map(([name, { meta }]) => [name, meta]),
) as Record<index.RuleName, Rule['meta']>;
