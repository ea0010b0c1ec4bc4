/* Applies .gitignore files without asking git. */
import { join } from 'node:path';
import type { Ignore } from 'ignore';
import { relativePath } from '../../support/relative-path.ts';
import { perSnapshot } from './snapshot.ts';
import { foldersUpTo, entriesIn, readSource } from './file-system.ts';
import { loadLibrary } from './load-library.ts';

/** Patterns in the syntax of .gitignore, and the folder that they are relative to. */
export interface IgnoreList {
  readonly folder: string;
  readonly patterns: Ignore;
}

/** The paths that git has listed, or else the patterns that apply in a folder. */
export type Ignored = Set<string> | readonly IgnoreList[];

export const ignoreListOf = (folder: string, patterns: Parameters<Ignore['add']>[0]): IgnoreList => ({
  folder,
  patterns: loadLibrary('ignore')({ ignorecase: false, allowRelativePaths: true }).add(patterns),
});

const listsIn = perSnapshot((folder): readonly IgnoreList[] =>
  ['.git/info/exclude', '.gitignore']
    // The folder must have the entry `.git/` or `.gitignore`.
    .filter((name) => entriesIn(folder).includes(name.replace('info/exclude', '')))
    .map((name) => ignoreListOf(folder, readSource(join(folder, name)) ?? '')),
);

/** As in git, the last list that mentions a path decides. */
export function isIgnored(path: string, isFolder: boolean, lists: Ignored): boolean {
  if (lists instanceof Set) return lists.has(path);
  for (const { folder, patterns } of lists.toReversed()) {
    const { ignored, unignored } = patterns.test(relativePath(path, folder) + (isFolder ? '/' : ''));
    if (ignored || unignored) return ignored;
  }
  return false;
}

/**
 * Adapts a list for use inside a folder. If the list ignores that folder, a later list has included it again
 * with `!folder/`. The list then gets that exception too, or it would still ignore every file in there.
 */
function listInside(folder: string, list: IgnoreList): IgnoreList {
  const name = `${relativePath(folder, list.folder)}/`;
  return list.patterns.ignores(name)
    ? ignoreListOf(list.folder, [list.patterns, `!/${name.replaceAll(/[\\*?[]/g, '\\$&')}`])
    : list;
}

/** The lists of the folders above one, up to `top`. */
export function listsAbove(start: string, top: string): IgnoreList[] {
  const folders = [...foldersUpTo(start)];
  const lists = folders
    .slice(1, folders.indexOf(top) + 1)
    .reverse()
    .flatMap(listsIn);
  // An ignored folder that is named explicitly is searched anyway.
  return isIgnored(start, true, lists) ? [] : lists;
}

/** The lists that apply in a folder, given those of its parent. */
export const listsFor = (folder: string, outer: readonly IgnoreList[]): IgnoreList[] => [
  ...outer.map((list) => listInside(folder, list)),
  ...listsIn(folder),
];
