import type { ESLint, Linter } from 'eslint';
import { reportedFindings } from '../../src/analysis/index.js';
import plugin from '../../src/index.js';
import type { Rule } from '../../src/rules/create-rule.js';
import { rules } from '../../src/rules/index.js';
import { messagesOf } from './lint.js';
import { STRICT_ON_MISTAKES } from './presets.js';

/**
 * Makes a rule give each suggestion the whole description that `check` prints instead of its title, so that a
 * test sees every condition.
 */
export const withWholeDescriptions = (rule: Rule): Rule => ({
  ...rule,
  create(context) {
    const report: typeof context.report = (descriptor) => {
      const offered = reportedFindings(context.sourceCode, context).flatMap(
        (finding) => rule.offerFor?.(finding)?.suggest ?? [],
      );
      const suggest = descriptor.suggest?.map((suggestion) => {
        const { data, conditions = [] } =
          offered.find(({ fix }) => fix === suggestion.fix)?.description ?? {};
        return {
          ...suggestion,
          data: { ...data, remaining: conditions.map(({ text }) => ` ${text}`).join('') },
        };
      });
      context.report({ ...descriptor, suggest: suggest ?? null });
    };
    return rule.create(Object.create(context, { report: { value: report } }) as typeof context);
  },
});

const describingPlugin = {
  ...plugin,
  rules: Object.fromEntries(Object.entries(rules).map(([name, rule]) => [name, withWholeDescriptions(rule)])),
} as unknown as ESLint.Plugin;

/** A preset whose rules are {@link withWholeDescriptions}. */
export const presetWithWholeDescriptions = (name: 'recommended' | 'strict'): Linter.Config => ({
  ...(name === 'strict' ? STRICT_ON_MISTAKES : plugin.configs[name]),
  plugins: { 'kafka-transactions': describingPlugin },
});

/** Like `messagesOf`, with whole descriptions instead of titles. */
export const describedMessagesOf = (
  code: string,
  filename: string,
  preset: 'recommended' | 'strict' = 'strict',
): Linter.LintMessage[] => messagesOf(code, filename, presetWithWholeDescriptions(preset));
