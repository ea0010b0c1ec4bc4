import { mkdtemp } from 'node:fs/promises';
import path from 'node:path';
import { succeeds } from './fresh-project.js';

const root = path.join(import.meta.dirname, '../..');

/** Lets git commit in a new repository. */
export const IDENTITY = 'git config user.name Somebody && git config user.email somebody@example.com';

/**
 * Commits the working tree to a new repository, since installers take only what is committed.
 *
 * @param parent - The folder in which to create it.
 */
export async function committedRepository(parent: string): Promise<{ folder: string; revision: string }> {
  const folder = await mkdtemp(path.join(parent, 'repository-'));
  await succeeds(
    `git ls-files -z --cached --others --exclude-standard -- . ':!tests' | xargs -0 cp --parents -t ${folder}`,
    root,
  );
  await succeeds(`git init -q && ${IDENTITY} && git add -A && git commit -qm all`, folder);
  return { folder, revision: (await succeeds('git rev-parse HEAD', folder)).trim() };
}
