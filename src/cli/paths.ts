import { existsSync, statSync, type Stats } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';

/** A path relative to a folder, with forward slashes. */
export const nameOf = (path: string, folder: string): string => relative(folder, path).split(sep).join('/');

export function statOf(path: string): Stats | undefined {
  try {
    return statSync(path);
  } catch {
    return undefined;
  }
}

/** The root of the git repository that a folder is in. */
export function repositoryOf(folder: string): string | undefined {
  if (existsSync(join(folder, '.git'))) return folder;
  return dirname(folder) === folder ? undefined : repositoryOf(dirname(folder));
}
