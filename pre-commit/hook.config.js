// The ESLint configuration of the hooks. run-eslint.js names the preset.

import { createRequire } from 'node:module';

const require = createRequire(import.meta.url);
const plugin = require('eslint-plugin-kafka-transactions');
const parser = require('@typescript-eslint/parser');
const preset = process.env.KAFKA_TRANSACTIONS_PRESET;

if (!Object.hasOwn(plugin.configs, preset)) {
  throw new Error(`The preset is "${preset}", but must be one of ${Object.keys(plugin.configs).join(', ')}.`);
}

export default [
  // Comments that speak to the rules of the consumer's own ESLint are not unused because they are not switched on here.
  { linterOptions: { reportUnusedDisableDirectives: 'off' } },
  {
    files: ['**/*.{js,mjs,cjs,jsx,ts,mts,cts,tsx}'],
    // For JavaScript, too: this parser takes scripts as well as modules, whatever the consumer's files are.
    languageOptions: { parser, parserOptions: { ecmaFeatures: { jsx: true } } },
    ...plugin.configs[preset],
  },
];
