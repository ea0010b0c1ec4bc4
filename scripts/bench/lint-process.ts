// Lints files with one setup and prints the cost. It loads only the packages that the setup needs.

import { readFileSync } from 'node:fs';
import { ESLint, type Linter } from 'eslint';
import type TypeScriptESLint from 'typescript-eslint';
import { importPlugin } from './import-plugin.js';
import { cpuTime, peakMemory } from './measure.js';

type Config = Linter.Config;
export interface Job {
  readonly setup: keyof typeof SETUPS;
  readonly cwd: string;
  /** The checkout whose build is measured. The default is this one. */
  readonly build?: string;
  readonly files: string[];
  /** Includes all the files. */
  readonly tsconfig: string;
  /** Measure a repeated lint of the files instead of the whole process. */
  readonly isWarm: boolean;
}

const WARM_ROUNDS = 5;

const job = JSON.parse(readFileSync(0, 'utf8')) as Job;

async function typed(configsOf: (tseslint: typeof TypeScriptESLint) => unknown[]): Promise<Config[]> {
  // As on ESLint's command line: one immutable program, which is faster but cannot lint a file twice.
  process.env['TSESTREE_SINGLE_RUN'] = String(!job.isWarm);
  const { default: tseslint } = await import('typescript-eslint');
  const parserOptions = { project: job.tsconfig, tsconfigRootDir: job.cwd };
  return [...(configsOf(tseslint) as Config[]), { languageOptions: { parserOptions } }];
}

const SETUPS = {
  'no rules': () => [],
  // What ESLint itself spends on as many rules as the plugin has.
  'empty rules': () => {
    const names = Array.from({ length: 23 }, (_, index) => `rule-${index}`);
    const rules = Object.fromEntries(
      names.map((name) => [name, { meta: { schema: [] }, create: () => ({}) }]),
    );
    return [
      {
        plugins: { empty: { rules } },
        rules: Object.fromEntries(names.map((name) => [`empty/${name}`, 'error' as const])),
      },
    ];
  },
  'this plugin': async () => [(await importPlugin(job.build)).configs.strict],
  'eslint-plugin-promise': async () => [
    (await import('eslint-plugin-promise')).default.configs['flat/recommended'],
  ],
  'no-floating-promises': () =>
    typed(({ configs }) => [configs.base, { rules: { '@typescript-eslint/no-floating-promises': 'error' } }]),
};

const hasTypeScript = job.files.some((file) => /\.[cm]?tsx?$/.test(file));
const eslint = new ESLint({
  cwd: job.cwd,
  allowInlineConfig: false,
  overrideConfigFile: true,
  overrideConfig: [
    {
      files: ['**/*.{js,mjs,cjs,jsx,ts,mts,cts,tsx}'],
      languageOptions: hasTypeScript
        ? { parser: await import('@typescript-eslint/parser') }
        : { parserOptions: { ecmaFeatures: { jsx: true } } },
    },
    ...(await SETUPS[job.setup]()),
  ],
});

const messages = (await eslint.lintFiles(job.files)).flatMap((result) => result.messages);
let time = job.isWarm ? Infinity : cpuTime();
for (let round = 0; job.isWarm && round < WARM_ROUNDS; round++) {
  const start = cpuTime();
  await eslint.lintFiles(job.files);
  time = Math.min(time, cpuTime() - start);
}
process.stdout.write(
  JSON.stringify({
    time,
    memory: peakMemory(),
    reports: messages.filter(({ ruleId }) => ruleId !== null).length,
    unparsed: messages.filter(({ fatal }) => fatal).length,
  }),
);
