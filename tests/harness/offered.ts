import * as parser from '@typescript-eslint/parser';
import { Linter, type Rule } from 'eslint';
import { reportedFindings } from '../../src/analysis/index.js';
import type { Context } from '../../src/fixes/candidate.js';
import { rules, type RuleName } from '../../src/rules/index.js';
import { presetWithWholeDescriptions } from './whole-descriptions.js';

/** The summary for a resend whose removal would be an autofix if its function were not exported. */
export const EXPORTED_RESEND =
  'unsafe: Remove the retry, and send once. A timeout will now fail the call. Other code may call the function: check that each caller awaits it, recovers the producer, and does not drop the records of a failed send.';

const RESTART =
  'Abort the transaction and begin a new one before sending again. It is not automatic, because';

const unsafeRestart = (cause: string): string =>
  `unsafe: ${RESTART} ${cause}. Check that each attempt sends the same record, that no other code uses the producer meanwhile, and that no caller gives up before the call ends.`;

/** The summaries of a restart that is only suggested. */
export const RESTARTS = {
  shared: `editor: ${RESTART} the plugin cannot tell which other code has the producer. Check that no other code sends into this transaction or aborts it, that each attempt sends the same record, and that the producer has an \`abortTransaction()\` after which it can begin again.`,
  ownProducer: `editor: ${RESTART} this file implements a producer. Check that it has an \`abortTransaction()\` without arguments and can begin again after it, that each attempt sends the same record, and that no other code sends into this transaction.`,
  delayed: `editor: ${RESTART} the begin lacks \`await\`. Check that nothing changes the records or begins a transaction during the added \`await\`, and that no other code sends into this transaction or aborts it.`,
  otherFile: unsafeRestart('another file may call this function'),
  called: unsafeRestart('this file may run this code'),
  handler: unsafeRestart('the producer is not a parameter of this function, so a framework could call it'),
};

/**
 * What the first report of some rules offers, with each tier and description, or with the reason for a
 * refusal.
 */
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
    .verify(code, [config, presetWithWholeDescriptions('strict')], filename)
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
    ...(message.suggestions ?? []).map(({ desc, fix }, index) => ({
      summary: `${suggest[index]?.tier ?? ''}: ${desc}`,
      output: applied(fix),
    })),
    ...(refusal === undefined ? [] : [{ summary: `none: ${refusal}`, output: code }]),
  ];
}

/** The program after a fix, or after the first suggestion of a report that has none. */
export function afterFirstOffer(code: string, report: Linter.LintMessage | undefined): string | undefined {
  const fix = report?.fix ?? report?.suggestions?.[0]?.fix;
  return fix && code.slice(0, fix.range[0]) + fix.text + code.slice(fix.range[1]);
}
