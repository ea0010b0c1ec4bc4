import { cpuTime } from './measure.mjs';

/**
 * A configuration with every rule of a plugin, under the namespace `timed`.
 *
 * @param {import('eslint').ESLint.Plugin} plugin
 * @param {(file: string, time: number) => void} record Receives the CPU time of each call into a rule, in milliseconds.
 * @returns {import('eslint').Linter.Config}
 */
export function timedConfig(plugin, record) {
  /** @type {(file: string, fn: (...args: any[]) => any) => (...args: any[]) => any} */
  const timed =
    (file, fn) =>
    (...args) => {
      const start = cpuTime();
      const result = fn(...args);
      record(file, cpuTime() - start);
      return result;
    };

  /** @type {(rule: import('eslint').Rule.RuleModule) => import('eslint').Rule.RuleModule} */
  const timedRule = (rule) => ({
    ...rule,
    create: (context) =>
      Object.fromEntries(
        Object.entries(timed(context.filename, rule.create)(context)).map(([selector, listener]) => [
          selector,
          timed(context.filename, listener),
        ]),
      ),
  });

  const rules = Object.entries(
    /** @type {Record<string, import('eslint').Rule.RuleModule>} */ (plugin.rules),
  );
  return {
    plugins: { timed: { rules: Object.fromEntries(rules.map(([name, rule]) => [name, timedRule(rule)])) } },
    rules: Object.fromEntries(rules.map(([name]) => [`timed/${name}`, 'error'])),
  };
}
