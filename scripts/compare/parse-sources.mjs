// Parses each source file below the working directory once, except tests. No lint of them can be faster.

import { readdirSync, readFileSync } from 'node:fs';
import { parseForESLint } from '@typescript-eslint/parser';

const SKIPPED = /\b(?:node_modules|tests?|__tests__|spec|min)\b/;

for (const filePath of readdirSync('.', { recursive: true })) {
  if (!/\.[cm]?[jt]sx?$/.test(filePath) || SKIPPED.test(filePath)) continue;
  try {
    parseForESLint(readFileSync(filePath, 'utf8'), { filePath, range: true });
  } catch {
    // Only the time matters here. `check` names the files that it needs and cannot parse.
  }
}
