import { expect, it } from 'vitest';
import { splitIntoGroups } from '../../../scripts/docs/rule-groups.ts';
import { rules } from '../../../src/rules/index.ts';
import { MAIN_RULES } from '../../harness/main-rules.ts';

it("puts the main rules in the README's first group, and every rule in some group", () => {
  const groups = splitIntoGroups(Object.entries(rules)).map((group) => group.rules.map(([name]) => name));

  expect(groups[0]).toEqual(MAIN_RULES);
  expect(groups.flat().sort()).toEqual(Object.keys(rules).sort());
});

it('refuses a rule that is in no group', () => {
  expect(() => splitIntoGroups([...Object.entries(rules), ['no-new-mistake', {}] as const])).toThrow(
    'List the rule no-new-mistake in exactly one group of scripts/docs/rule-groups.ts.',
  );
});
