import type { TSESLint } from '@typescript-eslint/utils';
import type { Rule, SourceCode } from 'eslint';
import type { SourceFile } from './source-file.ts';
import { idOfRule } from './rule-ids.ts';

interface Placed {
  readonly rule: string;
  readonly place: { readonly line: number; readonly column: number };
}

/**
 * Finds the reports that comments in the file turn off (`eslint-disable` in all its forms,
 * `eslint rule: off`).
 *
 * ESLint decides: stand-in rules repeat the reports under the real rule ids, and those that do not come back
 * are suppressed.
 */
export function suppressedReports<Report extends Placed>(
  reports: readonly Report[],
  sourceCode: Readonly<TSESLint.SourceCode>,
  { text, config: { ruleIds, noInlineConfig }, configuration: { Linter } }: SourceFile,
): ReadonlySet<Report> {
  const standIn = (name: string): Rule.RuleModule => ({
    create: (context) => ({
      Program() {
        for (const [index, { rule, place }] of reports.entries()) {
          const loc = { line: place.line, column: place.column - 1 };
          if (rule === name) context.report({ loc, message: String(index) });
        }
      },
    }),
  });
  const names = [...new Set(reports.map(({ rule }) => rule))];
  const rules = Object.fromEntries(names.map((name) => [name, standIn(name)]));
  const messages = new Linter({ configType: 'flat' }).verify(sourceCode as unknown as SourceCode, {
    plugins: Object.fromEntries(ruleIds.prefixes.map((prefix) => [prefix, { rules }])),
    rules: Object.fromEntries(
      names.map((name) => [idOfRule(ruleIds, name, (id) => text.includes(id)), 'error']),
    ),
    linterOptions: { noInlineConfig },
  });
  const remaining = new Set(messages.map(({ message }) => message));
  return new Set(reports.filter((_, index) => !remaining.has(String(index))));
}
