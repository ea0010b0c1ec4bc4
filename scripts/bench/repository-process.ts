// Lints a repository with typescript-eslint's `recommended` and one addition, and prints the cost of the whole process.

import { readFileSync } from 'node:fs';
import { relative } from 'node:path';
import { ESLint } from 'eslint';
import tseslint from 'typescript-eslint';
import { importPlugin } from './import-plugin.js';
import { cpuTime, peakMemory } from './measure.js';
import { timedConfig } from './timed-config.js';

const times = new Map<string, number>();

const ADDITIONS = {
  nothing: () => [],
  'this plugin': async () => [(await importPlugin()).configs.strict],
  'eslint-plugin-promise': async () => [
    (await import('eslint-plugin-promise')).default.configs['flat/recommended'],
  ],
  'this plugin, timed': async () => [
    timedConfig(await importPlugin(), (file, time) => times.set(file, (times.get(file) ?? 0) + time)),
  ],
};

const { cwd, addition } = JSON.parse(readFileSync(0, 'utf8')) as {
  cwd: string;
  addition: keyof typeof ADDITIONS;
};

const results = await new ESLint({
  cwd,
  allowInlineConfig: false,
  overrideConfigFile: true,
  errorOnUnmatchedPattern: false,
  overrideConfig: [
    { ignores: ['**/dist/**', '**/*.d.ts'] },
    ...tseslint.configs.recommended,
    { languageOptions: { parserOptions: { tsconfigRootDir: cwd } } },
    ...(await ADDITIONS[addition]()),
  ],
}).lintFiles('.');

const messages = results.flatMap((result) => result.messages);
const own = messages.filter(({ ruleId }) => ruleId?.startsWith('kafka-transactions/'));
const limits = own.filter(({ ruleId }) => ruleId?.endsWith('/require-complete-analysis')).length;
const [slowest] = [...times].sort((a, b) => b[1] - a[1]);
process.stdout.write(
  JSON.stringify({
    time: cpuTime(),
    memory: peakMemory(),
    files: results.length,
    reports: own.length - limits,
    limits,
    unparsed: messages.filter(({ fatal }) => fatal).length,
    slowest: slowest && { file: relative(cwd, slowest[0]), time: slowest[1] },
  }),
);
