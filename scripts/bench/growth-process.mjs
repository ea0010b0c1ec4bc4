// Lints one text and prints the CPU time spent in the plugin's rules, and the peak memory that the lint adds to the process.

import { readFileSync } from 'node:fs';
import { Linter } from 'eslint';
import { builtPlugin } from '../built-plugin.mjs';
import { cpuTime, peakMemory } from './measure.mjs';

/** @type {{ warmUp: string, text: string, rule: string }} */
const job = JSON.parse(readFileSync(0, 'utf8'));
const plugin = await builtPlugin();
let time = 0;

/** @type {(fn: (...args: any[]) => any) => (...args: any[]) => any} */
const timed =
  (fn) =>
  (...args) => {
    const start = cpuTime();
    const result = fn(...args);
    time += cpuTime() - start;
    return result;
  };

/** @type {(rule: import('eslint').Rule.RuleModule) => import('eslint').Rule.RuleModule} */
const timedRule = (rule) => ({
  ...rule,
  create: (context) =>
    Object.fromEntries(
      Object.entries(timed(rule.create)(context)).map(([selector, listener]) => [selector, timed(listener)]),
    ),
});

const rules = Object.entries(/** @type {Record<string, import('eslint').Rule.RuleModule>} */ (plugin.rules));
/** @type {import('eslint').Linter.Config} */
const config = {
  plugins: { timed: { rules: Object.fromEntries(rules.map(([name, rule]) => [name, timedRule(rule)])) } },
  rules: Object.fromEntries(rules.map(([name]) => [`timed/${name}`, 'error'])),
};

const linter = new Linter();
linter.verify(job.warmUp, config);
time = 0;
const loaded = peakMemory();
const messages = linter.verify(job.text, config);
process.stdout.write(
  JSON.stringify({
    time,
    memory: peakMemory() - loaded,
    reports: messages.filter(({ ruleId }) => ruleId === `timed/${job.rule}`).length,
    unparsed: messages.filter(({ fatal }) => fatal).length,
  }),
);
