import { describe, expect, it } from 'vitest';
import { withSourceLinks } from '../scripts/docs/rule-sources.js';
import { RECIPE_PAGES } from '../src/cli/recipes.js';
import { rules } from '../src/rules/index.js';
import { lint } from './lint.js';
import { blocksUnder, documentOf } from './rule-documents.js';
import { exampleFile } from './runner/runners.js';

// Code that reaches a limit is too long for a page.
const withExamples = Object.keys(rules).filter((name) => name !== 'require-complete-analysis');

describe.each(withExamples)('the page of %s', (name) => {
  const text = documentOf(name);
  const incorrect = blocksUnder(text, 'Incorrect');
  const correct = blocksUnder(text, 'Correct');

  it('opens with an incorrect and a correct example, then gives the reason and the fix', () => {
    const headings = [...text.matchAll(/^## (.*)/gm)].map(([, heading]) => heading);

    expect(headings.slice(0, 4)).toEqual(['Incorrect', 'Correct', 'Why', 'Fix']);
    expect(incorrect.length).toBeGreaterThan(0);
    expect(correct.length).toBeGreaterThan(0);
  });

  it.each(incorrect)('has an incorrect example on line $line that the rule reports', ({ language, code }) => {
    expect(lint(code, exampleFile({ code, language })).map(({ rule }) => rule)).toContain(name);
  });

  it.each(correct)('has a correct example on line $line that no rule reports', ({ language, code }) => {
    expect(lint(code, exampleFile({ code, language }))).toEqual([]);
  });
});

describe('the links at the end of a page', () => {
  const name = 'no-transactional-send-retry';

  it('lead to the rule, its check and its tests, and replace older ones', () => {
    expect(
      withSourceLinks('Text\n\n## Source\n\n[old](old.ts)\n', `${name}.md`, '').match(/(?<=\]\()[^)]+/g),
    ).toEqual([
      `../../src/rules/${name}.ts`,
      '../../src/checks/resend.ts',
      `../../tests/rules/${name}.test.ts`,
      `../../tests/fixes/${name}.test.ts`,
    ]);
  });

  it('lead to the repository once package.json names one', () => {
    expect(withSourceLinks('', `${name}.md`, 'git+https://example.com/acme/plugin.git')).toContain(
      '(https://example.com/acme/plugin/blob/HEAD/src/checks/resend.ts)',
    );
  });

  it('name a check for each rule that takes findings', () => {
    for (const rule of Object.values(rules))
      expect(documentOf(rule.name).includes('- Check: '), rule.name).toBe(rule.kinds.length > 0);
  });
});

it.each(Object.keys(rules))('the page of %s links to the recipes before its first section', (name) => {
  const [top = ''] = documentOf(name).split(/^## /m);

  for (const page of Object.values(RECIPE_PAGES)) expect(top).toContain(`](../recipes/${page})`);
});
