// Lints files with one setup and prints the cost. It loads only the packages that the setup needs.

import { readFileSync } from 'node:fs';
import { ESLint } from 'eslint';
import { cpuTime, peakMemory } from './measure.mjs';

/** @typedef {import('eslint').Linter.Config} Config */
/**
 * @typedef {object} Job
 * @property {keyof typeof SETUPS} setup
 * @property {string} cwd
 * @property {string[]} files
 * @property {string} tsconfig Includes all the files.
 * @property {boolean} isWarm Measure a repeated lint of the files instead of the whole process.
 */

const WARM_ROUNDS = 5;
const PLUGIN = 'eslint-plugin-kafka-transactions';

/** @type {Job} */
const job = JSON.parse(readFileSync(0, 'utf8'));

/**
 * @param {(tseslint: typeof import('typescript-eslint').default) => unknown[]} configsOf
 * @returns {Promise<Config[]>}
 */
async function typed(configsOf) {
  // As on ESLint's command line: one immutable program, which is faster but cannot lint a file twice.
  process.env['TSESTREE_SINGLE_RUN'] = String(!job.isWarm);
  const { default: tseslint } = await import('typescript-eslint');
  const parserOptions = { project: job.tsconfig, tsconfigRootDir: job.cwd };
  return [.../** @type {Config[]} */ (configsOf(tseslint)), { languageOptions: { parserOptions } }];
}

const SETUPS = {
  'no rules': () => [],
  // What ESLint itself spends on as many rules as the plugin has.
  'empty rules': () => {
    const names = Array.from({ length: 21 }, (_, index) => `rule-${index}`);
    const rules = Object.fromEntries(
      names.map((name) => [name, { meta: { schema: [] }, create: () => ({}) }]),
    );
    return [
      {
        plugins: { empty: { rules } },
        rules: Object.fromEntries(names.map((name) => [`empty/${name}`, 'error'])),
      },
    ];
  },
  'this plugin': async () => [(await import(PLUGIN)).default.configs.strict],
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
