import * as parser from '@typescript-eslint/parser';
import { Linter, type Rule } from 'eslint';
import { reportedFindings } from '../../src/analysis/index.ts';
import type { Context } from '../../src/fixes/candidate.ts';
import { rules, type RuleName } from '../../src/rules/index.ts';
import { actionText } from '../../src/rules/messages/fix-descriptions.ts';
import { STRICT_ON_MISTAKES } from './presets.ts';

/** The summaries of the suggestions for a resend. */
export const SEND_ONCE = 'editor: Remove the retry, and send once.';
export const UNSAFE_RESTART = 'unsafe: Abort the transaction and begin a new one before sending again.';
export const EDITOR_RESTART = 'editor: Abort the transaction and begin a new one before sending again.';

/** What the first report of some rules offers: the tier and the action of each fix, or why it has none. */
export function offersOf(
  code: string,
  filename: string,
  only: RegExp,
  cwd = process.cwd(),
  settings: object = {},
): { summary: string; output: string }[] {
  const contexts: Context[] = [];
  const spy: Rule.RuleModule = { create: (context) => (contexts.push(context as unknown as Context), {}) };
  const config: Linter.Config = {
    files: ['**/*.?s'],
    languageOptions: { parser },
    plugins: { test: { rules: { spy } } },
    settings: { 'kafka-transactions': settings },
    rules: { 'test/spy': 'error' },
  };
  const message = new Linter({ cwd })
    .verify(code, [config, STRICT_ON_MISTAKES], filename)
    .find(({ ruleId }) => only.test(ruleId ?? ''));
  const [context] = contexts;
  if (!message || !context) return [];
  const rule = rules[message.ruleId?.split('/')[1] as RuleName];
  const finding = reportedFindings(context.sourceCode, context).find(
    ({ kind, node }) => rule.kinds.includes(kind) && node.loc.start.line === message.line,
  );
  const { suggest = [], refusal } = (finding && rule.offerFor?.(finding)) ?? {};
  const applied = ({ range, text }: Rule.Fix): string =>
    code.slice(0, range[0]) + text + code.slice(range[1]);
  return [
    ...(message.fix ? [{ summary: 'autofix', output: applied(message.fix) }] : []),
    ...suggest.map(({ tier, description }, index) => ({
      summary: `${tier}: ${actionText(description)}`,
      output: applied(message.suggestions?.[index]?.fix ?? { range: [0, 0], text: '' }),
    })),
    ...(refusal === undefined ? [] : [{ summary: `none: ${refusal}`, output: code }]),
  ];
}

/** The program after a fix, or after the first suggestion of a report that has none. */
export function afterFirstOffer(code: string, report: Linter.LintMessage | undefined): string | undefined {
  const fix = report?.fix ?? report?.suggestions?.[0]?.fix;
  return fix && code.slice(0, fix.range[0]) + fix.text + code.slice(fix.range[1]);
}
