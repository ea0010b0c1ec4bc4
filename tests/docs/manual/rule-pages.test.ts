import { describe, expect, it } from 'vitest';
import { RECIPE_PAGES } from '../../../src/cli/recipes.ts';
import { rules } from '../../../src/rules/index.ts';
import { MAIN_RULES } from '../../harness/main-rules.ts';
import { lint } from '../../harness/lint.ts';
import { blocksUnder, brokerExamplesOf, documentOf } from '../../harness/manual/rule-documents.ts';
import { NOISY_IN_FRAGMENTS } from '../../harness/presets.ts';
import { exampleFile } from '../../harness/runner/runners.ts';

// Code that reaches a limit is too long for a page.
const withExamples = Object.keys(rules).filter((name) => name !== 'require-complete-analysis');

describe.each(withExamples)('the page of %s', (name) => {
  const text = documentOf(name);
  const preset = NOISY_IN_FRAGMENTS.includes(name) ? 'all' : 'strict';
  const examplesUnder = (heading: string) =>
    [text, brokerExamplesOf(name)].flatMap((page) => blocksUnder(page, heading));

  it('has an incorrect and a correct example, the reason, the fix and the exceptions', () => {
    const headings = [...text.matchAll(/^## (.*)/gm)].map(([, heading]) => heading);
    // The page of a main rule keeps its less common cases apart from the first examples.
    const moreCases = MAIN_RULES.includes(name) ? ['More cases'] : [];

    expect(headings).toEqual(['Incorrect', 'Correct', 'Why', 'Fix', ...moreCases, 'When not to use it']);
    expect(blocksUnder(text, 'Incorrect').length).toBeGreaterThan(0);
    expect(blocksUnder(text, 'Correct').length).toBeGreaterThan(0);
  });

  it.each(examplesUnder('Incorrect'))(
    'has an incorrect example on line $line that the rule reports',
    ({ language, code }) => {
      expect(lint(code, exampleFile({ code, language }), preset).map(({ rule }) => rule)).toContain(name);
    },
  );

  it.each(examplesUnder('Correct'))(
    'has a correct example on line $line that no rule reports',
    ({ language, code }) => {
      expect(lint(code, exampleFile({ code, language }), preset)).toEqual([]);
      expect(lint(code, exampleFile({ code, language }), 'recommended')).toEqual([]);
    },
  );
});

it.each(Object.keys(rules))(
  'the page of %s links to the remedies and recipes before its first section',
  (name) => {
    const [top = ''] = documentOf(name).split(/^## /m);

    expect(top).toContain('](../recovery.md)');
    for (const page of Object.values(RECIPE_PAGES)) expect(top).toContain(`](../recipes/${page})`);
  },
);

// kafkajs's retry can lose a record without a key, or records that go to several brokers in one send.
describe('each send in a correct example for kafkajs has one record, with a key that cannot be null', () => {
  const SEND = /\btransaction\.send(?:Batch)?\([^;]*;/g;
  const KEYED = /messages: \[\{ key(?:, |: [\w.]+ \?\? )/;
  const ONE_PARAMETER = /messages: \[\w+\]/;

  it.each(withExamples)('%s', (name) => {
    const page = documentOf(name);
    const code = blocksUnder(page, 'Correct').map((block) => block.code);
    const sends = page.includes("from 'kafkajs'") ? (code.join().match(SEND) ?? []) : [];

    for (const send of sends) {
      expect(send).toMatch(page.includes('Message & { key: string }') ? ONE_PARAMETER : KEYED);
    }
  });
});
