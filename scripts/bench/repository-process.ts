// Lints a repository with one set-up, and prints the cost of the whole process.

import { readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { ESLint, type Linter } from 'eslint';
import tseslint from 'typescript-eslint';
import { importPlugin } from './import-plugin.ts';
import { COMPILED, cpuTime, peakMemory } from './measure.ts';
import { timedConfig } from './timed-config.ts';
import { tsconfigFor } from './tsconfig-for.ts';

export interface Job {
  readonly cwd: string;
  readonly setup: keyof typeof SETUPS;
}

const { cwd, setup } = JSON.parse(readFileSync(0, 'utf8')) as Job;
const times = new Map<string, number>();
const { recommended, recommendedTypeChecked } = tseslint.configs;

function typeChecked(): Linter.Config[] {
  // As on ESLint's command line: one immutable program.
  process.env['TSESTREE_SINGLE_RUN'] = 'true';
  const files = readdirSync(cwd, { recursive: true, encoding: 'utf8' })
    .filter((file) => /\.[cm]?[jt]sx?$/.test(file) && !/(?:^|[\\/])(?:node_modules|dist)[\\/]/.test(file))
    .map((file) => join(cwd, file));
  const parserOptions = { project: tsconfigFor(files, COMPILED) };
  return [...recommendedTypeChecked, { languageOptions: { parserOptions } }];
}

const SETUPS = {
  recommended: () => recommended,
  'recommended, this plugin': async () => [...recommended, (await importPlugin()).configs.strict],
  'type-checked': typeChecked,
  'type-checked, this plugin': async () => [...typeChecked(), (await importPlugin()).configs.strict],
  'this plugin, timed': async () => [
    tseslint.configs.base,
    { files: ['**/*.{ts,tsx,mts,cts}'] },
    timedConfig(await importPlugin(), (file, time) => times.set(file, (times.get(file) ?? 0) + time)),
  ],
};

const results = await new ESLint({
  cwd,
  allowInlineConfig: false,
  overrideConfigFile: true,
  errorOnUnmatchedPattern: false,
  overrideConfig: [
    { ignores: ['**/dist/**', '**/*.d.ts'] },
    { languageOptions: { parserOptions: { tsconfigRootDir: cwd } } },
    ...(await SETUPS[setup]()),
  ],
}).lintFiles('.');

const messages = results.flatMap((result) => result.messages);
const own = messages.filter(({ ruleId }) => /^(?:kafka-transactions|timed)\//.test(ruleId ?? ''));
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
