/* Resolves import specifiers to the project's source files. Installed packages are never entered. */
import * as fs from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { dirname, extname, join, resolve, sep } from 'node:path';
import type enhancedResolve from 'enhanced-resolve';
import type * as GetTsconfig from 'get-tsconfig';
import { isClientPackage } from '../clients/packages.js';
import { perEpoch } from './epoch.js';
import { versionOf } from './file-version.js';
import { isInside, linkedPackages, manifestIn, realPathOf, workspacePackages } from './project-root.js';

export type Target =
  | { readonly kind: 'file'; readonly file: string }
  | { readonly kind: 'package'; readonly name: string }
  /** A module of the project that cannot be found or read. */
  | { readonly kind: 'unresolved' };

const UNRESOLVED: Target = { kind: 'unresolved' };
const EXTENSIONS = ['.ts', '.tsx', '.mts', '.cts', '.js', '.jsx', '.mjs', '.cjs', '.d.ts'];
const PACKAGES = `${sep}node_modules${sep}`;
const SOURCE_FILE = /\.[cm]?[jt]sx?$/;
const BUILD_FOLDER = /^(?:\.\/)?(?:dist|build|lib|out)(?:\/(?:esm|cjs|types|src))?\//;

// Both libraries are loaded on first use: most runs need neither.
const load = createRequire(import.meta.url);

/** In TypeScript, an import names the compiled file. */
const SOURCES_OF: Record<string, string[]> = {
  '.js': ['.ts', '.tsx', '.js', '.d.ts'],
  '.jsx': ['.tsx', '.jsx'],
  '.mjs': ['.mts', '.mjs'],
  '.cjs': ['.cts', '.cjs'],
};

const manifestResolver = perEpoch((root: string) => {
  const { create, CachedInputFileSystem } = load('enhanced-resolve') as typeof enhancedResolve;
  // The resolver looks for manifests in all folders above a file.
  const readFileSync = (path: string): Buffer => {
    if (isInside(root, realPathOf(path))) return fs.readFileSync(path);
    throw Object.assign(new Error(`${path} is outside of the project.`), { code: 'ENOENT' });
  };
  return create.sync({
    fileSystem: new CachedInputFileSystem({ ...fs, readFileSync } as unknown as typeof fs, Infinity),
    extensions: EXTENSIONS,
    extensionAlias: SOURCES_OF,
    conditionNames: ['source', 'development', 'import', 'require', 'node'],
    mainFields: ['source', 'module', 'main'],
    modules: [],
  });
});

/** Resolves a request that a manifest decides: by `imports`, `exports` or `main`. */
function findByManifest(folder: string, request: string, root: string): string | undefined {
  try {
    const file = manifestResolver(root)(folder, request);
    return file === false ? undefined : file;
  } catch {
    return undefined;
  }
}

const isFile = (path: string): boolean => versionOf(path) !== undefined;

/** The file that a path names. Nearly every import is of this kind, and the general resolver takes ten times as long for it. */
const findByPath = perEpoch((path: string, root: string): string | undefined => {
  const extension = extname(path);
  const stem = path.slice(0, path.length - extension.length);
  const named = SOURCES_OF[extension]?.map((source) => stem + source) ?? [path];
  const file =
    [...named, ...EXTENSIONS.map((one) => path + one)].find(isFile) ??
    (isFile(join(path, 'package.json')) ? findByManifest(path, '.', root) : undefined) ??
    EXTENSIONS.map((one) => join(path, `index${one}`)).find(isFile);
  return file && realPathOf(file);
});

const configIn = (folder: string): string | undefined =>
  ['tsconfig.json', 'jsconfig.json'].map((name) => join(folder, name)).find(isFile);

type PathsMatcher = (specifier: string) => string[];

/** The `paths` of a tsconfig, or of those that it refers to if it has no files of its own. */
function matchersOf(file: string, root: string): PathsMatcher[] {
  const { createPathsMatcher, parseTsconfig } = load('get-tsconfig') as typeof GetTsconfig;
  const matcherOf = (path: string): PathsMatcher | never[] =>
    createPathsMatcher({ path, config: parseTsconfig(path) }) ?? [];
  try {
    const { files, references = [] } = parseTsconfig(file);
    const parts = (files?.length === 0 ? references : []).map(({ path }) => resolve(file, '..', path));
    return [file, ...parts.filter((part) => isFile(part) && isInside(root, part))].flatMap(matcherOf);
  } catch {
    return [];
  }
}

const pathsMatchersIn = perEpoch((folder: string, root: string): readonly PathsMatcher[] => {
  const file = configIn(folder);
  if (file !== undefined) return matchersOf(file, root);
  return folder === root || dirname(folder) === folder ? [] : pathsMatchersIn(dirname(folder), root);
});

const packageFolderOf = (folder: string, root: string): string =>
  folder === root || dirname(folder) === folder || manifestIn(folder)
    ? folder
    : packageFolderOf(dirname(folder), root);

/** The paths in a manifest's `exports` or `imports` entry, whatever their conditions. */
const pathsIn = (entry: unknown): string[] =>
  typeof entry === 'string'
    ? [entry]
    : typeof entry === 'object' && entry !== null
      ? Object.values(entry).flatMap(pathsIn)
      : [];

/** The paths that a manifest's `exports` or `imports` give for a key, which may match a pattern with `*`. */
function targetsIn(table: unknown, key: string): string[] {
  return Object.entries(table ?? {}).flatMap(([pattern, entry]) => {
    const [before = '', after] = pattern.split('*');
    if (after === undefined) return pattern === key ? pathsIn(entry) : [];
    const part = key.slice(before.length, key.length - after.length);
    return before + part + after === key ? pathsIn(entry).map((path) => path.replaceAll('*', part)) : [];
  });
}

/** The source of the first of a package's paths that lies in the output of a build. */
function findSource(folder: string, paths: readonly string[], root: string): string | undefined {
  return paths
    .filter((path) => BUILD_FOLDER.test(path))
    .map((path) => path.replace(BUILD_FOLDER, 'src/').replace(/(?:\.d)?\.[cm]?[jt]s$/, ''))
    .map((path) => findByPath(join(folder, path), root))
    .find((file) => file !== undefined);
}

/** A module of a workspace package by its sources, also where the manifest names the output of a build. */
function findInPackage(folder: string, name: string, subpath: string, root: string): string | undefined {
  const manifest = manifestIn(folder) ?? {};
  const { exports } = manifest as { exports?: Record<string, unknown> };
  const named =
    subpath === ''
      ? [exports?.['.'] ?? exports, manifest['source'], manifest['main']]
      : [targetsIn(exports, `.${subpath}`), subpath.slice(1)];
  return (
    findSource(folder, pathsIn(named), root) ??
    (exports ? findByManifest(folder, name + subpath, root) : undefined) ??
    findByPath(folder + subpath, root) ??
    findByPath(join(folder, 'src', subpath), root)
  );
}

/** A module that a package's manifest names under `imports`. */
const findImported = (folder: string, specifier: string, root: string): string | undefined =>
  findSource(folder, targetsIn(manifestIn(folder)?.['imports'], specifier), root) ??
  findByManifest(folder, specifier, root);

function packageNameOf(specifier: string): string | undefined {
  return /^(?:@[\w.-]+\/)?\w[\w.-]*(?=\/|$)/.exec(specifier)?.[0];
}

/** What a specifier stands for when files are not followed. */
export function resolveByName(specifier: string): Target {
  const name = specifier.replace(/^(?:node|npm):/, '');
  return packageNameOf(name) === undefined ? UNRESOLVED : { kind: 'package', name };
}

function targetOf(file: string, specifier: string, root: string): Target {
  if (!isInside(root, file)) return file.includes(PACKAGES) ? resolveByName(specifier) : UNRESOLVED;
  if (file.includes(PACKAGES, root.length)) return resolveByName(specifier);
  return SOURCE_FILE.test(file) ? { kind: 'file', file } : UNRESOLVED;
}

const resolvePath = perEpoch((_key: string, path: string, root: string): Target => {
  const file = findByPath(path, root);
  return file === undefined ? UNRESOLVED : targetOf(file, '.', root);
});

const resolveName = perEpoch((_key: string, specifier: string, folder: string, root: string): Target => {
  const name = packageNameOf(specifier);
  const own = packageFolderOf(folder, root);
  const member =
    name === undefined
      ? undefined
      : (workspacePackages(root).get(name) ?? linkedPackages(own, root).get(name));
  let file: string | undefined;
  for (const path of pathsMatchersIn(folder, root).flatMap((matcher) => matcher(specifier)))
    file ??= findByPath(resolve(path), root);
  if (specifier.startsWith('#')) file ??= findImported(own, specifier, root);
  if (name !== undefined && member !== undefined)
    file ??= findInPackage(member, name, specifier.slice(name.length), root);
  if (file !== undefined) return targetOf(file, specifier, root);
  return member === undefined ? resolveByName(specifier) : UNRESOLVED;
});

/** The nearest folder with a manifest or a tsconfig. A name resolves alike in all folders below it. */
const scopeOf = perEpoch((folder: string, root: string): string =>
  folder === root || dirname(folder) === folder || manifestIn(folder) || configIn(folder)
    ? folder
    : scopeOf(dirname(folder), root),
);

/** What a specifier in a file stands for. `from` and `root` are real paths. */
export function resolveSpecifier(specifier: string, from: string, root: string): Target {
  if (/^\.\.?(?:\/|$)/.test(specifier)) {
    const path = resolve(from, '..', specifier);
    return resolvePath(`${root}\0${path}`, path, root);
  }
  if (isBuiltin(specifier) || isClientPackage(specifier)) return resolveByName(specifier);
  const scope = scopeOf(dirname(from), root);
  return resolveName(`${root}\0${scope}\0${specifier}`, specifier, scope, root);
}
