// `npm run docs`: writes the generated parts of the manual.

import { execSync } from 'node:child_process';
import { root } from '../root.ts';

const PARTS: Readonly<Record<string, () => unknown>> = {
  rules: () => execSync('eslint-doc-generator', { cwd: root, stdio: 'inherit' }),
  taxonomy: () => import('./write-taxonomy.ts'),
  // This needs Chromium, so it runs only if it is named.
  async pictures() {
    await import('./render-maps.ts');
    await import('./render-editor.ts');
  },
};

const names = process.argv.length > 2 ? process.argv.slice(2) : ['rules', 'taxonomy'];
const unknown = names.find((name) => !Object.hasOwn(PARTS, name));
if (unknown === undefined) {
  for (const name of names) await PARTS[name]?.();
} else {
  console.error(`docs: there is no part "${unknown}".\nUsage: npm run docs -- [rules] [taxonomy] [pictures]`);
  process.exitCode = 2;
}
