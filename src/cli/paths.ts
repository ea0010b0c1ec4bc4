import { existsSync, statSync, type Stats } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { foldersUpTo, isInside, realPathOf } from '../analysis/project/file-system.ts';
import { projectRootOf } from '../analysis/project/resolution/project-root.ts';

/**
 * The path of an argument. One that reaches the working directory through a link, as `$PWD` can, is spelled
 * from that directory.
 */
export function argumentPathOf(argument: string, cwd: string): string {
  const path = resolve(cwd, argument);
  if (isInside(cwd, path)) return path;
  const real = realPathOf(cwd);
  const entry = [...foldersUpTo(path)].findLast((folder) => isInside(real, realPathOf(folder)));
  return entry === undefined ? path : join(cwd, relative(real, realPathOf(entry)), relative(entry, path));
}

export function statOf(path: string): Stats | undefined {
  try {
    return statSync(path);
  } catch {
    return undefined;
  }
}

/** The root of the git repository that a folder is in. */
export const repositoryOf = (folder: string): string | undefined =>
  [...foldersUpTo(folder)].find((ancestor) => existsSync(join(ancestor, '.git')));

/** The root of the working directory's project. `projectRootOf` takes a file, which need not exist. */
export const workingRootOf = (cwd: string): string => projectRootOf(join(cwd, 'package.json'), cwd);
