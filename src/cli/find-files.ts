/* Finds the source files that the arguments of a command name. */
import { readdirSync } from 'node:fs';
import { join, parse, resolve } from 'node:path';
import { Minimatch } from 'minimatch';
import { realPathOf } from '../analysis/project/file-system.ts';
import { isIgnored, ignoreListOf, type Ignored } from '../analysis/project/ignore-lists.ts';
import { relativePath, withForwardSlashes } from '../support/relative-path.ts';
import { isComponent } from './component-file.ts';
import { ignoredIn } from './ignored-paths.ts';
import { argumentPathOf, statOf } from './paths.ts';
import { reasonOf, UsageError } from './usage-error.ts';

const SOURCE_FILE = /\.(?:[cm]?[jt]s|[jt]sx)$/;

export const isSourceFile = (path: string): boolean => SOURCE_FILE.test(path);

/** What git and the package managers keep in a project, often without an entry in .gitignore. */
const NOT_SOURCE = /^(?:node_modules|\.git|\.yarn|\.pnp\..*)$/;

export interface FoundFiles {
  /** Absolute paths, in the order of the arguments. */
  readonly files: readonly string[];
  /** Those that an argument names itself, not by a folder or a glob. */
  readonly named: ReadonlySet<string>;
  /** The Vue, Svelte and Astro files in the folders and globs. */
  readonly components: readonly string[];
  /** One message for each folder that could not be read. */
  readonly errors: readonly string[];
}

/** Keeps one path to each file: its own if that is among them, and otherwise the first link. */
function distinct(paths: readonly string[]): string[] {
  const chosen = new Map<string, string>();
  for (const path of paths) {
    const real = realPathOf(path);
    if (path === real || !chosen.has(real)) chosen.set(real, path);
  }
  return [...chosen.values()];
}

/**
 * The longest start of a glob that exists as it is written, such as `app/[id]`, and a test for the paths
 * below it.
 */
function globOf(pattern: string, cwd: string): { folder: string; glob: Minimatch } {
  const { root } = parse(pattern);
  const parts = withForwardSlashes(pattern.slice(root.length)).split('/');
  const firstMissing = parts.findIndex(
    (_, index) => !statOf(resolve(cwd, root, ...parts.slice(0, index + 1))),
  );
  const folderDepth = firstMissing < 0 ? parts.length - 1 : firstMissing;
  return {
    folder: argumentPathOf(resolve(cwd, root, ...parts.slice(0, folderDepth)), cwd),
    glob: new Minimatch(parts.slice(folderDepth).join('/'), { dot: true, nonegate: true, nocomment: true }),
  };
}

/**
 * Finds the JavaScript and TypeScript files of some files, folders and globs. Folders are searched as git
 * does: .gitignore applies, and links to folders are not followed.
 *
 * @param excluded - Further patterns to leave out, in the syntax of .gitignore and relative to `cwd`. They
 *   also apply to named files.
 * @throws UsageError if an argument matches no source file.
 */
export function findFiles(
  args: readonly string[],
  cwd: string,
  excluded: readonly string[] = [],
  { mayBeEmpty = false } = {},
): FoundFiles {
  const exclusions = [ignoreListOf(cwd, excluded)];
  const named = new Set<string>();
  const components = new Set<string>();
  const errors: string[] = [];

  function filesIn(folder: string, isWanted: IsWanted, outer?: Ignored): string[] {
    try {
      const ignored = ignoredIn(folder, cwd, outer);
      return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
        const path = join(folder, entry.name);
        const isFolder = entry.isDirectory();
        const isSource = SOURCE_FILE.test(entry.name);
        if (NOT_SOURCE.test(entry.name) || !(isFolder || isSource || isComponent(entry.name))) return [];
        if (!isWanted(path, isFolder)) return [];
        if (isIgnored(path, isFolder, ignored) || isIgnored(path, isFolder, exclusions)) return [];

        if (isFolder) return filesIn(path, isWanted, ignored);
        if (!isSource) components.add(path);
        return isSource && (entry.isFile() || statOf(path)?.isFile()) ? path : [];
      });
    } catch (error) {
      errors.push(`${relativePath(folder, cwd) || '.'}: Cannot read the folder: ${reasonOf(error)}`);
      return [];
    }
  }

  function filesOf(argument: string): string[] {
    const path = argumentPathOf(argument, cwd);
    const stats = statOf(path);
    if (stats?.isFile()) {
      if (!SOURCE_FILE.test(path)) {
        throw new UsageError(`'${argument}' is not a JavaScript or TypeScript file.`);
      }
      named.add(path);
      return isIgnored(path, /* isFolder */ false, exclusions) ? [] : [path];
    }
    const { folder, glob } = stats ? { folder: path, glob: undefined } : globOf(argument, cwd);
    const isWanted: IsWanted = (entry, isFolder) =>
      !glob || glob.match(relativePath(entry, folder), isFolder);
    const errorsBefore = errors.length;
    const files = statOf(folder)?.isDirectory() ? filesIn(folder, isWanted) : [];
    // A folder that could not be read has its own error, and may well contain files.
    if (!mayBeEmpty && files.length === 0 && errors.length === errorsBefore) {
      throw new UsageError(
        `No files matching '${argument}' were found.${stats ? ' Ignored files do not count.' : ''}`,
      );
    }
    return files.sort();
  }

  const files = distinct(args.flatMap(filesOf));
  return { files, named, components: [...components].sort(), errors };
}

type IsWanted = (path: string, isFolder: boolean) => boolean;
