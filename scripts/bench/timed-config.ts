import type { ESLint, Linter, Rule } from 'eslint';
import { cpuTime } from './measure.ts';

/**
 * A configuration with every rule of a plugin, under the namespace `timed`.
 *
 * @param record - Receives the CPU time of each call into a rule, in milliseconds.
 */
export function timedConfig(
  plugin: ESLint.Plugin,
  record: (file: string, time: number) => void,
): Linter.Config {
  const timed =
    <Args extends unknown[], Result>(file: string, fn: (...args: Args) => Result) =>
    (...args: Args): Result => {
      const start = cpuTime();
      const result = fn(...args);
      record(file, cpuTime() - start);
      return result;
    };

  const timedRule = (rule: Rule.RuleModule): Rule.RuleModule => ({
    ...rule,
    create: (context) =>
      Object.fromEntries(
        Object.entries(timed(context.filename, () => rule.create(context))()).map(([selector, listener]) => [
          selector,
          timed(context.filename, listener as (...args: unknown[]) => void),
        ]),
      ),
  });

  const rules = Object.entries(plugin.rules as Record<string, Rule.RuleModule>);
  return {
    plugins: { timed: { rules: Object.fromEntries(rules.map(([name, rule]) => [name, timedRule(rule)])) } },
    rules: Object.fromEntries(rules.map(([name]) => [`timed/${name}`, 'error'])),
  };
}
