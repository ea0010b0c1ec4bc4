/* Finds the source file behind a path that an import or a manifest names. */
import { extname, join, relative, sep } from 'node:path';
import { relativePath } from '../../../support/relative-path.ts';
import { stringsOf } from './config-file.ts';
import { perSnapshot } from '../snapshot.ts';
import { isFile, isFolder, isInside, realPathOf } from '../file-system.ts';
import { manifestIn } from './manifest.ts';
import { tsconfigsIn } from './tsconfig.ts';

const EXTENSIONS = ['.ts', '.tsx', '.js', '.jsx', '.mts', '.cts', '.mjs', '.cjs', '.d.ts'];

/** In TypeScript, an import names the compiled file. Code is preferred to its declarations. */
const SOURCES_OF: Readonly<Record<string, readonly string[]>> = {
  '.js': ['.ts', '.tsx', '.js', '.jsx', '.d.ts'],
  '.jsx': ['.tsx', '.ts', '.jsx', '.js', '.d.ts'],
  '.mjs': ['.mts', '.mjs', '.d.mts'],
  '.cjs': ['.cts', '.cjs', '.d.cts'],
};

const COMPILED_EXTENSION = /(?:\.d\.[cm]?ts|\.[cm]?js)$/;
/** Where builds put their output by convention, and the folders that they make in it for each format. */
const BUILD_FOLDER = /^(?:dist|build|lib|out)(?:\/|$)/;
const FORMAT_FOLDER = /^(?:esm?|cjs|commonjs|types|src)\//;

export const isDeclaration = (file: string): boolean => /\.d\.[cm]?ts$/.test(file);

/** The first value that a search finds among some items. */
export function findFirst<T>(items: Iterable<T>, find: (item: T) => string | undefined): string | undefined {
  for (const item of items) {
    const found = find(item);
    if (found !== undefined) return found;
  }
  return undefined;
}

function findFile(path: string): string | undefined {
  const extension = extname(path);
  const stem = path.slice(0, path.length - extension.length);
  const named = SOURCES_OF[extension]?.map((source) => stem + source) ?? (extension === '' ? [] : [path]);
  return (
    named.find(isFile) ??
    findFirst(EXTENSIONS, (suffix) => (isFile(path + suffix) ? path + suffix : undefined))
  );
}

const findIndex = (folder: string): string | undefined =>
  isFolder(folder) ? findFile(join(folder, 'index')) : undefined;

/**
 * The real path of the file that a path names, or of the folder's index. A path that ends in a separator
 * names a folder.
 */
export const findByPath = perSnapshot((path): string | undefined => {
  const file = (path.endsWith(sep) ? undefined : findFile(path)) ?? findIndex(path);
  return file && realPathOf(file);
});

/**
 * The source from which the build of the package in a folder makes a path: by its tsconfigs, or else by
 * convention.
 */
export function findUnbuilt(path: string, folder: string, root: string): string | undefined {
  const stem = path.replace(COMPILED_EXTENSION, '');
  const configured = tsconfigsIn(folder, root).flatMap(({ outDirs, sourceDirs }) =>
    outDirs
      .filter((out) => out !== folder && isInside(out, stem))
      .flatMap((out) => sourceDirs.map((sources) => join(sources, relative(out, stem)))),
  );
  const inPackage = relativePath(stem, folder);
  const built = BUILD_FOLDER.test(inPackage) ? [inPackage.replace(BUILD_FOLDER, '')] : [];
  const conventional = built
    .flatMap((rest) => [rest, rest.replace(FORMAT_FOLDER, '')])
    .map((rest) => join(folder, 'src', rest));
  return findFirst([...configured, ...conventional], findByPath);
}

/**
 * The file behind a path that a package's manifest names. The sources are preferred to what was built from
 * them.
 */
export function findInPackage(path: string, folder: string, root: string): string | undefined {
  const file = findByPath(path);
  const isSource = file !== undefined && !COMPILED_EXTENSION.test(file);
  return isSource ? file : (findUnbuilt(path, folder, root) ?? file);
}

/** The first of some files that has code, or else the first declaration file. */
export function preferCode(files: readonly (string | undefined)[]): string | undefined {
  const found = files.filter((file) => file !== undefined);
  return found.find((file) => !isDeclaration(file)) ?? found[0];
}

/** The entry of a package without `exports`. */
export function findMain(folder: string, root: string): string | undefined {
  const manifest = manifestIn(folder);
  const named = ['source', 'types', 'typings', 'main', 'module'].flatMap((field) =>
    stringsOf(manifest?.[field]),
  );
  return preferCode([
    ...named.map((path) => findInPackage(join(folder, path), folder, root)),
    findByPath(folder + sep),
    findByPath(join(folder, 'src', sep)),
  ]);
}

/** The file that a path names as a module: a file, a package's entry or an index. */
export function findModule(path: string, root: string): string | undefined {
  const file = path.endsWith(sep) ? undefined : findFile(path);
  if (file !== undefined) return realPathOf(file);
  if (!isFolder(path)) return undefined;
  const folder = realPathOf(path);
  return isInside(root, folder) && manifestIn(folder) ? findMain(folder, root) : findByPath(path);
}
