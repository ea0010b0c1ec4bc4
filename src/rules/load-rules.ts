/* In the bundle, deferred.ts takes the place of this module. */
import type { Rule } from './create-rule.ts';
import * as index from './index.ts';

export const loadRules = (): typeof index => index;

export const RULE_METADATA = Object.fromEntries(
  Object.entries(index.rules).map(([name, { meta }]) => [name, meta]),
) as Record<index.RuleName, Rule['meta']>;
