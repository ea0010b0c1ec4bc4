import { mkdtemp, readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { IS_EXHAUSTIVE } from '../thoroughness.js';
import { succeeds } from './fresh-project.js';

const root = path.join(import.meta.dirname, '../..');

/** The development dependencies that `npm run build` needs. */
const BUILD_TOOLS = [
  '@oxc-node/core',
  '@types/node',
  '@typescript-eslint/utils',
  'eslint',
  'tsdown',
  'typescript',
];

/** Lets git commit in a new repository. */
export const IDENTITY = 'git config user.name Somebody && git config user.email somebody@example.com';

/**
 * Commits the working tree to a new repository, since installers take only what is committed.
 *
 * Installing all development dependencies takes half a minute each time, so only `PROVE=all` keeps them. tests/package.test.ts checks
 * that none of them has an install script.
 *
 * @param parent - The folder in which to create it.
 */
export async function committedRepository(parent: string): Promise<{ folder: string; revision: string }> {
  const folder = await mkdtemp(path.join(parent, 'repository-'));
  await succeeds(
    `git ls-files -z --cached --others --exclude-standard -- . ':!tests' | xargs -0 cp --parents -t ${folder}`,
    root,
  );
  if (!IS_EXHAUSTIVE) {
    const file = path.join(folder, 'package.json');
    const manifest = JSON.parse(await readFile(file, 'utf8')) as { devDependencies: Record<string, string> };
    const tools = Object.entries(manifest.devDependencies).filter(([name]) => BUILD_TOOLS.includes(name));
    await writeFile(file, JSON.stringify({ ...manifest, devDependencies: Object.fromEntries(tools) }));
    await succeeds('npm install --package-lock-only --ignore-scripts --prefer-offline --no-audit', folder);
  }
  await succeeds(`git init -q && ${IDENTITY} && git add -A && git commit -qm all`, folder);
  return { folder, revision: (await succeeds('git rev-parse HEAD', folder)).trim() };
}
