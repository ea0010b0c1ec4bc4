/* Finds the source files that the arguments of a command name. */
import { existsSync, readdirSync, readFileSync, statSync, type Stats } from 'node:fs';
import { dirname, join, parse, relative, resolve, sep } from 'node:path';
import ignore, { type Ignore } from 'ignore';
import { Minimatch } from 'minimatch';
import { reasonOf, UsageError } from './usage-error.js';

const SOURCE_FILE = /\.(?:[cm]?[jt]s|[jt]sx)$/;
/** What git and the package managers keep in a project, often without an entry in .gitignore. */
const NOT_SOURCE = /^(?:node_modules|\.git|\.yarn|\.pnp\..*)$/;

export interface FoundFiles {
  /** Absolute paths, in the order of the arguments. */
  readonly files: readonly string[];
  /** Those that an argument names itself, not by a folder or a glob. */
  readonly named: ReadonlySet<string>;
  /** One message for each folder that could not be read. */
  readonly errors: readonly string[];
}

/** Patterns in the syntax of .gitignore, and the folder that they are relative to. */
interface IgnoreList {
  readonly folder: string;
  readonly patterns: Ignore;
}

/** A path relative to a folder, with forward slashes. */
export const nameOf = (path: string, folder: string): string => relative(folder, path).split(sep).join('/');

function statOf(path: string): Stats | undefined {
  try {
    return statSync(path);
  } catch {
    return undefined;
  }
}

const listOf = (folder: string, patterns: Parameters<Ignore['add']>[0]): IgnoreList => ({
  folder,
  patterns: ignore({ ignorecase: false, allowRelativePaths: true }).add(patterns),
});

const listsIn = (folder: string): IgnoreList[] =>
  ['.git/info/exclude', '.gitignore']
    .map((name) => join(folder, name))
    .filter((file) => statOf(file)?.isFile())
    .map((file) => listOf(folder, readFileSync(file, 'utf8')));

/** As in git, the last list that mentions a path decides. */
function isIgnored(path: string, isFolder: boolean, lists: readonly IgnoreList[]): boolean {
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

/** The root of the git repository that a folder is in. */
export function repositoryOf(folder: string): string | undefined {
  if (existsSync(join(folder, '.git'))) return folder;
  return dirname(folder) === folder ? undefined : repositoryOf(dirname(folder));
}

/** The lists of the folders above one: up to the root of its repository or, without one, to the working directory. */
function listsAbove(start: string, cwd: string): IgnoreList[] {
  const folders = [start];
  for (let at = start; dirname(at) !== at; at = dirname(at)) folders.push(dirname(at));
  const lists = folders
    .slice(1, folders.indexOf(repositoryOf(start) ?? cwd) + 1)
    .reverse()
    .flatMap(listsIn);
  // Whoever names an ignored folder wants its files.
  return isIgnored(start, true, lists) ? [] : lists;
}

/** The folder in which a glob's first wildcard stands, and a test for the paths below it. */
function globOf(pattern: string, cwd: string): { folder: string; glob: Minimatch } {
  const { root } = parse(pattern);
  const parts = pattern.slice(root.length).split(sep).join('/').split('/');
  const first = parts.findIndex((part) => /[*?[{(]/.test(part));
  const fixed = first < 0 ? parts.length - 1 : first;
  return {
    folder: resolve(cwd, root, ...parts.slice(0, fixed)),
    glob: new Minimatch(parts.slice(fixed).join('/'), { dot: true, nonegate: true, nocomment: true }),
  };
}

/**
 * Finds the JavaScript and TypeScript files of some files, folders and globs. Folders are searched as git does: .gitignore applies, and
 * links to folders are not followed.
 *
 * @param excluded - Further patterns to leave out, in the syntax of .gitignore and relative to `cwd`. They also apply to named files.
 * @throws UsageError if an argument matches no source file.
 */
export function findFiles(
  args: readonly string[],
  cwd: string,
  excluded: readonly string[] = [],
): FoundFiles {
  const exclusions = [listOf(cwd, excluded)];
  const named = new Set<string>();
  const errors: string[] = [];

  function filesIn(folder: string, above: readonly IgnoreList[], isWanted: IsWanted): string[] {
    try {
      const lists = [...above, ...listsIn(folder)];
      return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
        const path = join(folder, entry.name);
        const isFolder = entry.isDirectory();
        if (NOT_SOURCE.test(entry.name) || !(isFolder || SOURCE_FILE.test(entry.name))) return [];
        if (!isWanted(path, isFolder) || [lists, exclusions].some((all) => isIgnored(path, isFolder, all)))
          return [];
        if (isFolder)
          return filesIn(
            path,
            lists.map((list) => listInside(path, list)),
            isWanted,
          );
        return entry.isFile() || statOf(path)?.isFile() ? path : [];
      });
    } catch (error) {
      errors.push(`${nameOf(folder, cwd) || '.'}: Cannot read the folder: ${reasonOf(error)}`);
      return [];
    }
  }

  function filesOf(argument: string): string[] {
    const path = resolve(cwd, argument);
    const stats = statOf(path);
    if (stats?.isFile()) {
      if (!SOURCE_FILE.test(path))
        throw new UsageError(`'${argument}' is not a JavaScript or TypeScript file.`);
      named.add(path);
      return isIgnored(path, false, exclusions) ? [] : [path];
    }
    const { folder, glob } = stats ? { folder: path, glob: undefined } : globOf(argument, cwd);
    const isWanted: IsWanted = (one, isFolder) => glob?.match(nameOf(one, folder), isFolder) ?? true;
    const errorsBefore = errors.length;
    const files = statOf(folder)?.isDirectory() ? filesIn(folder, listsAbove(folder, cwd), isWanted) : [];
    if (files.length === 0 && errors.length === errorsBefore)
      throw new UsageError(
        `No files matching '${argument}' were found.${stats ? ' Ignored files do not count.' : ''}`,
      );
    return files.sort();
  }

  return { files: [...new Set(args.flatMap(filesOf))], named, errors };
}

type IsWanted = (path: string, isFolder: boolean) => boolean;
