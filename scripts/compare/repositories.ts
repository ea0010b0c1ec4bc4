// The public repositories of repositories.json. Their mistakes are model-labelled.

import { existsSync } from 'node:fs';
import path from 'node:path';
import { CACHE, cloneOnce, git } from '../revisions.ts';

export interface Label {
  readonly file: string;
  readonly line: number;
  readonly rule: string;
  /** A report is allowed, but not required. */
  readonly optional?: boolean;
}

export interface Source {
  /** As `owner/name`. */
  readonly name: string;
  readonly url: string;
  readonly commit: string;
}

export interface Repository extends Source {
  readonly labels: readonly Label[];
}

/** The files that can change a result, as git's patterns. */
const INPUTS = ['*.[jt]s', '*.[cm][jt]s', '*.[jt]sx', '*.json', '*.yaml', '*.gitignore'];

/** Finds a repository in `checkouts`, or else clones it. Throws unless it has the pinned sources. */
export function checkoutOf(
  { name, url, commit }: Source,
  checkouts: string | undefined,
  cache = CACHE,
): string {
  const folderName = name.replace('/', '+');
  const folder =
    checkouts === undefined
      ? cloneOnce(url, commit, path.join(cache, 'repositories', `${folderName}@${commit.slice(0, 8)}`))
      : path.resolve(checkouts, folderName);
  if (!existsSync(path.join(folder, '.git'))) throw new Error(`There is no checkout at ${folder}.`);
  if (git(folder, 'rev-parse', 'HEAD') !== commit) throw new Error(`${folder} is not at commit ${commit}.`);
  if (git(folder, 'status', '--porcelain', '--', ...INPUTS)) {
    throw new Error(`${folder} has changed sources.`);
  }
  return folder;
}
