/* Resolves import specifiers to the project's source files. Installed packages are never entered. */
import * as fs from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { dirname, join, sep } from 'node:path';
import type enhancedResolve from 'enhanced-resolve';
import type * as GetTsconfig from 'get-tsconfig';
import { perEpoch } from './epoch.js';
import { isInside, manifestIn, workspacePackages } from './project-root.js';

export type Target =
  | { readonly kind: 'file'; readonly file: string }
  | { readonly kind: 'package'; readonly name: string }
  /** A module of the project that cannot be found or read. */
  | { readonly kind: 'unresolved' };

const UNRESOLVED: Target = { kind: 'unresolved' };
const EXTENSIONS = ['.ts', '.tsx', '.mts', '.cts', '.js', '.jsx', '.mjs', '.cjs', '.d.ts'];
const SOURCE_FILE = /\.[cm]?[jt]sx?$/;
const BUILD_FOLDER = /^(?:\.\/)?(?:dist|build|lib|out)(?:\/(?:esm|cjs|types|src))?\//;

// Both libraries are loaded on first use: most runs resolve nothing.
const load = createRequire(import.meta.url);

const resolverFor = perEpoch((conditions: string) => {
  const { create, CachedInputFileSystem } = load('enhanced-resolve') as typeof enhancedResolve;
  return create.sync({
    fileSystem: new CachedInputFileSystem(fs, Infinity),
    extensions: EXTENSIONS,
    extensionAlias: {
      '.js': ['.ts', '.tsx', '.js'],
      '.jsx': ['.tsx', '.jsx'],
      '.mjs': ['.mts', '.mjs'],
      '.cjs': ['.cts', '.cjs'],
    },
    conditionNames: conditions.split(' '),
    mainFields: ['source', 'module', 'main'],
    modules: [],
  });
});

function findFile(folder: string, request: string): string | undefined {
  try {
    const file = resolverFor('source development import require node')(folder, request);
    return file === false ? undefined : file;
  } catch {
    return undefined;
  }
}

const pathsMatcherIn = perEpoch(
  (folder: string, root: string): ((specifier: string) => string[]) | undefined => {
    const file = ['tsconfig.json', 'jsconfig.json']
      .map((name) => join(folder, name))
      .find((path) => fs.existsSync(path));
    if (file === undefined)
      return folder === root || dirname(folder) === folder
        ? undefined
        : pathsMatcherIn(dirname(folder), root);
    const { createPathsMatcher, parseTsconfig } = load('get-tsconfig') as typeof GetTsconfig;
    try {
      return createPathsMatcher({ path: file, config: parseTsconfig(file) }) ?? undefined;
    } catch {
      return undefined;
    }
  },
);

/** The paths in a manifest's `exports` or `imports` entry, whatever their conditions. */
const pathsIn = (entry: unknown): string[] =>
  typeof entry === 'string'
    ? [entry]
    : typeof entry === 'object' && entry !== null
      ? Object.values(entry).flatMap(pathsIn)
      : [];

/** A module of a workspace package by its sources, also where the manifest names the output of a build. */
function findInPackage(folder: string, name: string, subpath: string): string | undefined {
  const manifest = manifestIn(folder) ?? {};
  const { exports } = manifest as { exports?: Record<string, unknown> };
  const named =
    subpath === ''
      ? [exports?.['.'] ?? exports, manifest['source'], manifest['main']]
      : [exports?.[`.${subpath}`], subpath.slice(1)];
  const sources = named
    .flatMap(pathsIn)
    .filter((path) => BUILD_FOLDER.test(path))
    .map((path) => `./${path.replace(BUILD_FOLDER, 'src/').replace(/(?:\.d)?\.[cm]?[jt]s$/, '')}`);
  for (const request of [...sources, name + subpath, `.${subpath}`, `./src${subpath}`]) {
    const file = findFile(folder, request);
    if (file !== undefined) return file;
  }
  return undefined;
}

function packageNameOf(specifier: string): string | undefined {
  return /^(?:@[\w.-]+\/)?\w[\w.-]*(?=\/|$)/.exec(specifier)?.[0];
}

/** What a specifier stands for when files are not followed. */
export function resolveByName(specifier: string): Target {
  const name = specifier.replace(/^(?:node|npm):/, '');
  return packageNameOf(name) === undefined ? UNRESOLVED : { kind: 'package', name };
}

const resolveFrom = perEpoch((_key: string, specifier: string, folder: string, root: string): Target => {
  const name = packageNameOf(specifier);
  const aliases = specifier.startsWith('.') ? [] : (pathsMatcherIn(folder, root)?.(specifier) ?? []);
  const member = name === undefined ? undefined : workspacePackages(root).get(name);
  let file = aliases.map((path) => findFile(folder, path)).find((found) => found !== undefined);
  if (name === undefined) file ??= findFile(folder, specifier);
  else if (member !== undefined) file ??= findInPackage(member, name, specifier.slice(name.length));
  if (file === undefined) return member === undefined ? resolveByName(specifier) : UNRESOLVED;
  if (file.split(sep).includes('node_modules') && !root.split(sep).includes('node_modules'))
    return resolveByName(specifier);
  return SOURCE_FILE.test(file) && isInside(root, file) ? { kind: 'file', file } : UNRESOLVED;
});

export function resolveSpecifier(specifier: string, from: string, root: string): Target {
  if (isBuiltin(specifier)) return resolveByName(specifier);
  const folder = dirname(from);
  return resolveFrom(`${root}\0${folder}\0${specifier}`, specifier, folder, root);
}
