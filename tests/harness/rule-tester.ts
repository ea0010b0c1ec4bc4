/*
 * The RuleTester of typescript-eslint, run by Vitest. It cannot assert a message's id and its text together,
 * so this one lets an error have `message` and a suggestion `desc` beside `messageId`. A case may also give
 * its program and its only change together, as a `diff`.
 */
import {
  RuleTester as BaseRuleTester,
  type InvalidTestCase,
  type RunTests,
  type SuggestionOutput,
  type TestCaseError,
} from '@typescript-eslint/rule-tester';
import { afterAll, describe, expect, it } from 'vitest';
import type { Rule } from '../../src/rules/create-rule.ts';
import { rules } from '../../src/rules/index.ts';

BaseRuleTester.afterAll = afterAll;
BaseRuleTester.describe = describe;
BaseRuleTester.describeSkip = describe.skip;
BaseRuleTester.it = it;
BaseRuleTester.itOnly = it.only;
BaseRuleTester.itSkip = it.skip;

type Suggestion = Omit<SuggestionOutput<string>, 'output'> & {
  readonly output?: string;
  readonly desc?: string;
};
type Report = Omit<TestCaseError<string>, 'suggestions'> & {
  readonly message?: string;
  readonly suggestions?: readonly Suggestion[] | null;
};
type InvalidCase = Omit<InvalidTestCase<string, readonly []>, 'errors' | 'skip'> & {
  readonly errors: readonly Report[];
};
/**
 * In `diff`, each line starts with `-`, `+` or a space. It shows the suggestion if the case has one, and else
 * the autofix.
 */
type DiffCase = Omit<InvalidCase, 'code' | 'output'> & { readonly diff: string };
type Tests = Omit<RunTests<string, readonly []>, 'invalid'> & {
  readonly invalid: readonly (InvalidCase | DiffCase)[];
};

function expanded({ diff, errors, ...test }: DiffCase): InvalidCase {
  const code = diff.replaceAll(/^\+.*\n|^[- ]/gm, '');
  const output = diff.replaceAll(/^-.*\n|^[+ ]/gm, '');
  if (!errors.some(({ suggestions }) => suggestions)) return { ...test, code, output, errors };
  return {
    ...test,
    code,
    errors: errors.map((error) => ({
      ...error,
      suggestions: error.suggestions?.map((one) => ({ output, ...one })) ?? null,
    })),
  };
}

/** Matches the texts that a message template can give, with a group for each placeholder. */
function patternOf(template: string): RegExp {
  const parts = template
    .split(/\{\{(\w+)\}\}/)
    .map((part, index) => (index % 2 === 1 ? `(?<${part}>.*?)` : part.replaceAll(/[^\w ]/g, '\\$&')));
  return new RegExp(`^${parts.join('')}$`);
}

/**
 * Turns each expected text into the `data` with which its template gives that text. The base tester compares
 * the result with the report.
 */
function withData(rule: Rule, test: InvalidCase): InvalidTestCase<string, readonly []> {
  const expected: [string, RegExp][] = [];
  const dataOf = (messageId: string, text: string | undefined): { data?: Record<string, string> } => {
    if (text === undefined) return {};
    const pattern = patternOf(rule.meta.messages[messageId] ?? '');
    expected.push([text, pattern]);
    const data = pattern.exec(text)?.groups;
    return data ? { data } : {};
  };
  return {
    ...test,
    errors: test.errors.map(({ message, suggestions, ...error }) => ({
      ...error,
      ...dataOf(error.messageId, message),
      ...(suggestions && {
        suggestions: suggestions.map(({ desc, output = '', ...one }) => ({
          ...one,
          output,
          ...dataOf(one.messageId, desc),
        })),
      }),
    })),
    before() {
      for (const [text, pattern] of expected) expect(text).toMatch(pattern);
    },
  };
}

export class RuleTester {
  readonly #tester: BaseRuleTester;

  constructor(...config: ConstructorParameters<typeof BaseRuleTester>) {
    this.#tester = new BaseRuleTester(...config);
  }

  run(name: string, rule: Rule, tests: Tests): void {
    // The other rules are created too, as under `strict`, so that the more specific one speaks.
    const create: Rule['create'] = (context) => {
      for (const other of Object.values(rules)) other.create(context);
      return rule.create(context);
    };
    const invalid = tests.invalid.map((test) => withData(rule, 'diff' in test ? expanded(test) : test));
    this.#tester.run(name, { ...rule, create }, { ...tests, invalid });
  }
}
