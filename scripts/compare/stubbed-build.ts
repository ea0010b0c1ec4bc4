// A build of the working tree in which a patch has stubbed a mechanism.

import { execSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { git } from '../revisions.ts';
import { root } from '../root.ts';

const BUILD_INPUTS = [
  'src',
  'esm',
  'runners',
  'docs/recipes',
  'scripts',
  'package.json',
  'tsconfig.json',
  'tsdown.config.ts',
];

/** Builds a temporary copy of the working tree with a patch in git's format. The types are not checked. */
export async function withStubbedBuild<T>(patch: string, use: (build: string) => Promise<T>): Promise<T> {
  const copy = mkdtempSync(path.join(tmpdir(), 'stubbed-build-'));
  try {
    for (const input of BUILD_INPUTS) {
      cpSync(path.join(root, input), path.join(copy, input), { recursive: true });
    }
    // Inside another repository, `git apply` would skip the patch's files in silence.
    git(copy, 'init', '--quiet');
    git(copy, 'apply', '--', path.resolve(patch));
    symlinkSync(path.join(root, 'node_modules'), path.join(copy, 'node_modules'), 'junction');
    execSync('npm run build', { cwd: copy, stdio: ['ignore', 'ignore', 'pipe'] });
    return await use(copy);
  } finally {
    rmSync(copy, { recursive: true });
  }
}
