// Checks out commits into a cache, and builds other revisions of this project there.

import { execSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { homedir } from 'node:os';
import path from 'node:path';
import { root } from './root.ts';

/** Outside this repository, so that the imports of a checkout do not resolve to our node_modules. */
export const CACHE = path.resolve(
  process.env['XDG_CACHE_HOME'] ?? path.join(homedir(), '.cache'),
  'eslint-plugin-kafka-transactions',
);

export function git(folder: string, ...args: string[]): string {
  const { error, status, stdout, stderr } = spawnSync('git', ['-C', folder, ...args], {
    encoding: 'utf8',
    env: { ...process.env, GIT_TERMINAL_PROMPT: '0', GIT_LFS_SKIP_SMUDGE: '1', GIT_OPTIONAL_LOCKS: '0' },
  });
  if (status !== 0) throw new Error(`git ${args.join(' ')} failed: ${error?.message ?? stderr.trim()}`);
  return stdout.trim();
}

/** Checks out one commit unless `folder` exists. The folder appears only when all steps have succeeded. */
export function cloneOnce(
  url: string,
  commit: string,
  folder: string,
  prepare?: (clone: string) => void,
): string {
  if (existsSync(folder)) return folder;
  mkdirSync(path.dirname(folder), { recursive: true });
  const clone = mkdtempSync(`${folder}.partial-`);
  try {
    git(clone, 'init', '--quiet');
    git(clone, 'fetch', '--quiet', '--depth=1', '--', url, commit);
    git(clone, 'checkout', '--quiet', 'FETCH_HEAD');
    prepare?.(clone);
    if (!existsSync(folder)) renameSync(clone, folder);
  } finally {
    rmSync(clone, { recursive: true, force: true });
  }
  return folder;
}

function commitOf(revision: string): string {
  try {
    return git(root, 'rev-parse', '--verify', '--end-of-options', `${revision}^{commit}`);
  } catch (cause) {
    throw new Error(`"${revision}" is neither a revision of this repository nor a built checkout.`, {
      cause,
    });
  }
}

/** The folder with the build of a git revision. The path of a built checkout is accepted too. */
export function buildOf(revision: string): string {
  if (revision !== '' && existsSync(path.join(revision, 'dist/index.js'))) return path.resolve(revision);
  const commit = commitOf(revision);
  return cloneOnce(root, commit, path.join(CACHE, 'builds', commit), (cwd) => {
    console.error(`Building ${revision}`);
    execSync('npm ci --ignore-scripts --include=dev --no-audit --no-fund && npm run build', {
      cwd,
      stdio: ['ignore', process.stderr, process.stderr],
    });
  });
}
