// `npm run release`: one step of a release, as CONTRIBUTING.md describes it.

import { execSync } from 'node:child_process';
import { root } from '../root.ts';

const run = (command: string): unknown => execSync(command, { cwd: root, stdio: 'inherit' });

const STEPS: Readonly<Record<string, () => unknown>> = {
  version: () => run('changeset version && npm install --package-lock-only'),
  pin: () => import('./pin-revision.ts'),
  publish: () => run('npm run build && changeset publish'),
};

const [step = '', ...others] = process.argv.slice(2);
if (Object.hasOwn(STEPS, step) && others.length === 0) {
  await STEPS[step]?.();
} else {
  console.error('Usage: npm run release -- version|pin|publish');
  process.exitCode = 2;
}
