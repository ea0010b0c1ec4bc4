/* Decides which paths a search leaves out. Git is asked where it can be, since only it knows what is tracked. */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import ignore, { type Ignore } from 'ignore';
import { foldersUpTo } from '../modules/file-system.js';
import { nameOf, repositoryOf, statOf } from './paths.js';

/** Patterns in the syntax of .gitignore, and the folder that they are relative to. */
interface IgnoreList {
  readonly folder: string;
  readonly patterns: Ignore;
}

/** The paths that git has listed, or else the patterns that apply in a folder. */
export type Ignored = Set<string> | readonly IgnoreList[];

export const listOf = (folder: string, patterns: Parameters<Ignore['add']>[0]): IgnoreList => ({
  folder,
  patterns: ignore({ ignorecase: false, allowRelativePaths: true }).add(patterns),
});

const listsIn = (folder: string): IgnoreList[] =>
  ['.git/info/exclude', '.gitignore']
    .map((name) => join(folder, name))
    .filter((file) => statOf(file)?.isFile())
    .map((file) => listOf(folder, readFileSync(file, 'utf8')));

/** As in git, the last list that mentions a path decides. */
export function isIgnored(path: string, isFolder: boolean, lists: Ignored): boolean {
  if (lists instanceof Set) return lists.has(path);
  for (const { folder, patterns } of lists.toReversed()) {
    const { ignored, unignored } = patterns.test(nameOf(path, folder) + (isFolder ? '/' : ''));
    if (ignored || unignored) return ignored;
  }
  return false;
}

/** A list for use inside a folder that a later list has brought back. Without this, it would still ignore all that is in there. */
function listInside(folder: string, list: IgnoreList): IgnoreList {
  const name = `${nameOf(folder, list.folder)}/`;
  return list.patterns.ignores(name)
    ? listOf(list.folder, [list.patterns, `!/${name.replaceAll(/[\\*?[]/g, '\\$&')}`])
    : list;
}

/** The lists of the folders above one: up to the root of its repository or, without one, to the working directory. */
function listsAbove(start: string, cwd: string): IgnoreList[] {
  const folders = [...foldersUpTo(start)];
  const lists = folders
    .slice(1, folders.indexOf(repositoryOf(start) ?? cwd) + 1)
    .reverse()
    .flatMap(listsIn);
  // An ignored folder that is named explicitly is searched anyway.
  return isIgnored(start, true, lists) ? [] : lists;
}

/** Undefined if git is missing, refuses the repository, or ignores the whole folder. */
function ignoredByGit(folder: string): Set<string> | undefined {
  // In a hook, these describe the repository of the commit, as seen from its root.
  const inherited = Object.entries(process.env).filter(
    ([name]) => !/^GIT_(?:DIR|COMMON_DIR|WORK_TREE|INDEX_FILE)$/.test(name),
  );
  const list = ['ls-files', '-z', '--others', '--ignored', '--exclude-standard', '--directory'];
  // The project must not get to run a program: as a file monitor, as a transport or, on Windows, as git.exe in the working directory.
  const { status, stdout } = spawnSync('git', ['-C', folder, '-c', 'core.fsmonitor=', ...list], {
    cwd: dirname(process.execPath),
    env: { ...Object.fromEntries(inherited), GIT_ALLOW_PROTOCOL: '' },
    encoding: 'utf8',
    maxBuffer: Infinity,
  });
  if (status !== 0) return undefined;
  const names = stdout.split('\0').slice(0, -1);
  return names.includes('./') ? undefined : new Set(names.map((name) => resolve(folder, name)));
}

/** What is ignored in a folder. `outer` is what is ignored in its parent, if the search comes from there. */
export function ignoredIn(folder: string, cwd: string, outer?: Ignored): Ignored {
  if (outer && !existsSync(join(folder, '.git')))
    return outer instanceof Set
      ? outer
      : [...outer.map((list) => listInside(folder, list)), ...listsIn(folder)];
  const listed = repositoryOf(folder) === undefined ? undefined : ignoredByGit(folder);
  return listed ?? [...listsAbove(folder, cwd), ...listsIn(folder)];
}
