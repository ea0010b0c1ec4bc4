// print-reports.mjs FILE...: lints with the built plugin, and prints each report with its fixes as JSON.
// It is JavaScript because it also runs on versions of Node.js that do not erase types.

import parser from '@typescript-eslint/parser';
import { ESLint } from 'eslint';
import plugin from '../../../dist/index.js';

const eslint = new ESLint({
  overrideConfigFile: true,
  overrideConfig: [{ files: ['**/*.{ts,tsx,cts,mts}'], languageOptions: { parser } }, plugin.configs.strict],
});
const results = await eslint.lintFiles(process.argv.slice(2));
const reports = results.flatMap(({ filePath, messages }) =>
  messages.map((message) => ({ filePath, ...message })),
);
console.log(JSON.stringify(reports));
