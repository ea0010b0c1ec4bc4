// Lints files with one setup and prints the cost. It loads only the packages that the setup needs.

import { readFileSync } from 'node:fs';
import { ESLint } from 'eslint';
import { importPlugin } from './import-plugin.ts';
import { cpuTime, peakMemory } from './measure.ts';

export interface Job {
  readonly setup: keyof typeof SETUPS;
  readonly cwd: string;
  /** The checkout whose build is measured. The default is this one. */
  readonly build?: string;
  readonly files: string[];
}

const job = JSON.parse(readFileSync(0, 'utf8')) as Job;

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
process.stdout.write(
  JSON.stringify({
    time: cpuTime(),
    memory: peakMemory(),
    reports: messages.filter(({ ruleId }) => ruleId !== null).length,
    unparsed: messages.filter(({ fatal }) => fatal).length,
  }),
);
