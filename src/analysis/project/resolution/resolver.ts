/*
 * Resolves import specifiers to the project's source files, in the order of TypeScript and Node.js. Unlike
 * them, it needs no installed dependencies and no build, prefers code to declarations, and enters an
 * installed package only if it wraps a client.
 */
import { isBuiltin } from 'node:module';
import { dirname, join, relative, resolve, sep } from 'node:path';
import { onceByKey } from '../../../support/memoize.ts';
import { isClientPackage } from '../../../clients/packages.ts';
import { stringsOf } from './config-file.ts';
import { perProject } from '../snapshot.ts';
import { isFile, isInside } from '../file-system.ts';
import { installedPackageOf } from '../installed/installed-paths.ts';
import {
  declarationsBeside,
  findUnsearchedTransaction,
  isInstalledDeclaration,
  isWrapper,
  unreadableBehind,
  type Obstacle,
  type UnreadableFile,
} from '../installed/installed-wrappers.ts';
import { dependenciesIn, manifestIn, mappedTargets, packageFolderOf, splitSpecifier } from './manifest.ts';
import { findPackage, installedFolderOf, isOwnPath } from './packages.ts';
import { archivedWrappersFor } from './plug-and-play.ts';
import {
  findFirst,
  findInPackage,
  findMain,
  findModule,
  findUnbuilt,
  preferCode,
  findByPath,
  isDeclaration,
} from './source-paths.ts';
import { tsconfigOf, type Tsconfig } from './tsconfig.ts';
import { workspaceErrorOf } from './workspace.ts';
import { hasInvalidManifest, mayWrapClient, requiresClient } from '../installed/wrapper-manifests.ts';

export type ImportTarget =
  | { readonly kind: 'file'; readonly file: string }
  /**
   * `name` is the specifier, with the package's real name in the place of an alias. `unread` is set for a
   * wrapper that cannot be read.
   */
  | { readonly kind: 'package'; readonly name: string; readonly unread?: UnreadableFile }
  /** A module of the project that is not followed. An asset is no script, such as JSON or a style sheet. */
  | {
      readonly kind: 'unresolved';
      readonly reason: 'not-found' | 'outside-root' | 'asset';
      /** Why the file that lists the workspace's packages cannot be read. */
      readonly workspaceError?: string | undefined;
    };

/** What a bare specifier's meaning depends on. Many files share one. */
interface ResolutionScope {
  readonly root: string;
  /** The folder of the importing package. */
  readonly folder: string;
  readonly tsconfig: Tsconfig | undefined;
  readonly mode: 'import' | 'require';
}

const NOT_FOUND: ImportTarget = { kind: 'unresolved', reason: 'not-found' };
const SOURCE_FILE = /\.[cm]?[jt]sx?$/;
const RELATIVE = /^\.\.?(?:\/|$)/;
const FOLDER_SPECIFIER = /(?:^|\/)\.{0,2}$/;
const OTHER_PLATFORM = /^(?:browser|react-native|react-server|deno|bun|worker|workerd|edge-light|electron)$/;

/** What a specifier stands for when files are not followed. */
export function resolveByName(specifier: string): ImportTarget {
  const name = specifier.replace(/^(?:node|npm):/, '');
  return splitSpecifier(name) ? { kind: 'package', name } : NOT_FOUND;
}

function resolvedAs(file: string | undefined, specifier: string, root: string): ImportTarget {
  if (file === undefined) return NOT_FOUND;
  if (isOwnPath(file, root)) {
    return SOURCE_FILE.test(file) ? { kind: 'file', file } : { kind: 'unresolved', reason: 'asset' };
  }
  const isInstalled = file.includes(`${sep}node_modules${sep}`) && splitSpecifier(specifier);
  return isInstalled ? resolveByName(specifier) : { kind: 'unresolved', reason: 'outside-root' };
}

/** A path into a package's output is also found before the package is built. */
const findPath = perProject(
  (path, root): string | undefined =>
    findModule(path, root) ??
    (isInside(root, path) ? findUnbuilt(path, packageFolderOf(dirname(path), root), root) : undefined),
);

function resolveRelative(specifier: string, from: string, root: string): ImportTarget {
  const path = resolve(from, '..', specifier);
  const suffix = FOLDER_SPECIFIER.test(specifier) ? sep : '';
  let file = findPath(path + suffix, root);
  if (file === undefined) {
    const rootDirs = tsconfigOf(from, root)?.rootDirs ?? [];
    // The folders in `rootDirs` act as one, so the same relative path is tried in each.
    const [innermost] = rootDirs
      .filter((folder) => isInside(folder, path))
      .sort((a, b) => b.length - a.length);
    if (innermost !== undefined) {
      file = findFirst(rootDirs, (other) => findPath(join(other, relative(innermost, path)) + suffix, root));
    }
  }
  if (file !== undefined && isInstalledDeclaration(from)) file = declarationsBeside(file) ?? file;
  return resolvedAs(file, specifier, root);
}

/** The conditions of an `exports` or `imports` map: all keys but `./subpath`, `#name` and array indices. */
const conditionsIn = (map: unknown): string[] =>
  typeof map === 'object' && map !== null
    ? Object.entries(map).flatMap(([key, value]) => [
        ...(/^[.#\d]/.test(key) ? [] : [key]),
        ...conditionsIn(value),
      ])
    : [];

/**
 * The targets of a request, best first: TypeScript's, those of Node.js, and then those of any further
 * condition that a tool may set.
 */
function targetsOf(
  folder: string,
  field: 'exports' | 'imports',
  request: string,
  { tsconfig, mode }: ResolutionScope,
): string[] {
  const used = [...new Set(conditionsIn(manifestIn(folder)?.[field]))].filter(
    (name) => !OTHER_PLATFORM.test(name),
  );
  const base = [
    ...(tsconfig?.conditions ?? []),
    ...used.filter((name) => /\bsource$/.test(name)),
    'node',
    mode,
  ];
  const choices = [[...base, 'types'], base, ...used.map((name) => [...base, name])];
  return [...new Set(choices.flatMap((conditions) => mappedTargets(folder, field, request, conditions)))];
}

function findExported(folder: string, subpath: string, scope: ResolutionScope): string | undefined {
  const { root } = scope;
  const byConvention = (): string | undefined => findModule(join(folder, 'src', subpath), root);
  if (!manifestIn(folder)?.['exports']) {
    if (subpath === '') return findMain(folder, root);
    const path = join(folder, subpath);
    return preferCode([findUnbuilt(path, folder, root), findModule(path, root)]) ?? byConvention();
  }
  const targets = targetsOf(folder, 'exports', subpath, scope);
  if (targets.length === 0) return undefined;
  const source = subpath === '' ? manifestIn(folder)?.['source'] : undefined;
  const paths = typeof source === 'string' ? [source, ...targets] : targets;
  return preferCode([
    ...paths.map((path) => findInPackage(join(folder, path), folder, root)),
    byConvention(),
  ]);
}

/** The paths that Node.js tries for a request to an installed package. */
function builtPathsOf(folder: string, subpath: string, { mode }: Pick<ResolutionScope, 'mode'>): string[] {
  const { exports, main } = manifestIn(folder) ?? {};
  const paths = exports
    ? mappedTargets(folder, 'exports', subpath, ['node', mode])
    : stringsOf(subpath === '' ? [main, 'index'] : subpath);
  return paths.map((path) => join(folder, path));
}

/**
 * The entry of an installed wrapper: its build, or else its sources if it ships them and only they can be
 * read.
 */
function findWrapperEntry(folder: string, subpath: string, scope: ResolutionScope): string | undefined {
  const asEntry = (file: string | undefined): string | undefined => {
    if (file === undefined || !isInside(folder, file)) return undefined;
    const isScript = SOURCE_FILE.test(file) && !isDeclaration(file);
    return isScript && isWrapper(folder, file) ? file : undefined;
  };

  const built = asEntry(findFirst(builtPathsOf(folder, subpath, scope), findByPath));
  if (built !== undefined && !unreadableBehind(built)) return built;
  const source = asEntry(findExported(folder, subpath, { ...scope, root: folder }));
  return source !== undefined && !unreadableBehind(source) ? source : (built ?? source);
}

/**
 * The script that the manifest of a wrapper names for a request, if it does not exist. A package of types
 * names none.
 */
function findMissingEntry(folder: string, subpath: string, scope: ResolutionScope): string | undefined {
  const [path] = builtPathsOf(folder, subpath, scope);
  const isNamed = manifestIn(folder)?.['exports'] !== undefined || subpath === '';
  if (!isNamed || path === undefined) return undefined;
  return /\.[cm]?js$/.test(path) && !isFile(path) ? path : undefined;
}

/**
 * Resolves a request to a package that is not the project's own. `name` is what the target is called if it is
 * not entered.
 */
function resolveInstalled(
  request: { name: string; subpath: string },
  name: string,
  scope: ResolutionScope,
): ImportTarget {
  const unreadable = (file: string, obstacle: Obstacle): ImportTarget => ({
    kind: 'package',
    name,
    unread: { file, obstacle },
  });
  const folder = installedFolderOf(request.name, scope.folder);
  if (folder === undefined && archivedWrappersFor(scope.root).has(request.name)) {
    return unreadable(request.name, 'archived');
  }
  if (folder === undefined || !mayWrapClient(folder)) {
    return { kind: 'package', name };
  }
  if (hasInvalidManifest(folder)) {
    return unreadable(join(folder, 'package.json'), 'unparsable');
  }
  const entry = findWrapperEntry(folder, request.subpath, scope);
  if (entry !== undefined) {
    const unread = unreadableBehind(entry);
    return unread ? { kind: 'package', name, unread } : { kind: 'file', file: entry };
  }
  const missing = requiresClient(folder) ? findMissingEntry(folder, request.subpath, scope) : undefined;
  return missing === undefined ? { kind: 'package', name } : unreadable(missing, 'missing');
}

function resolvePackage(specifier: string, scope: ResolutionScope): ImportTarget {
  const parts = splitSpecifier(specifier);
  if (!parts || isBuiltin(specifier) || isClientPackage(specifier)) return resolveByName(specifier);
  const found = findPackage(parts.name, scope.folder, scope.root);
  if (found.kind === 'missing') {
    return { kind: 'unresolved', reason: 'not-found', workspaceError: workspaceErrorOf(scope.root) };
  }
  if (found.kind === 'own') {
    return resolvedAs(findExported(found.folder, parts.subpath, scope), specifier, scope.root);
  }
  const name = found.name + specifier.slice(parts.name.length);
  return isClientPackage(name) ? { kind: 'package', name } : resolveInstalled(parts, name, scope);
}

/** Resolves a `#name`, which stands for a file of the package or for another package. */
function resolveImported(specifier: string, scope: ResolutionScope): ImportTarget {
  const { folder, root } = scope;
  const targets = targetsOf(folder, 'imports', specifier, scope);
  const bare = targets.find((target) => !RELATIVE.test(target));
  const paths = bare === undefined ? targets : targets.slice(0, targets.indexOf(bare));
  const file = preferCode(paths.map((path) => findInPackage(join(folder, path), folder, root)));
  return file === undefined && bare !== undefined
    ? resolvePackage(bare, scope)
    : resolvedAs(file, specifier, root);
}

/**
 * Whether a specifier that names no file is meant as an alias, though it has the form of a package's name.
 */
function isBrokenAlias(specifier: string, { tsconfig, folder, root }: ResolutionScope): boolean {
  const name = splitSpecifier(specifier)?.name ?? '';
  const isAlias = tsconfig?.aliases.some((pattern) =>
    pattern.includes('*')
      ? pattern !== '*' && specifier.startsWith(pattern.slice(0, pattern.indexOf('*')))
      : pattern === specifier,
  );
  const isDeclared = dependenciesIn(folder).has(name) || dependenciesIn(root).has(name);
  return isAlias === true && !isDeclared && installedFolderOf(name, folder, root) === undefined;
}

function resolveBare(specifier: string, scope: ResolutionScope): ImportTarget {
  const { tsconfig, root } = scope;
  const aliased = tsconfig?.pathsOf(specifier) ?? [];
  const paths =
    aliased.length === 0 && tsconfig?.baseUrl !== undefined ? [join(tsconfig.baseUrl, specifier)] : aliased;
  const file = findFirst(paths, (path) => findPath(path + (specifier.endsWith('/') ? sep : ''), root));
  if (file !== undefined && isOwnPath(file, root)) return resolvedAs(file, specifier, root);

  // An alias may point to a client in `node_modules`.
  const installed = aliased[0]?.split(`${sep}node_modules${sep}`)[1]?.replaceAll(sep, '/');
  if (installed !== undefined && isClientPackage(installed)) return resolveByName(installed);
  if (specifier.startsWith('#')) return resolveImported(specifier, scope);
  const target = resolvePackage(specifier, scope);
  if (target.kind === 'file') return target;
  if (file !== undefined) return resolvedAs(file, specifier, root);
  return isBrokenAlias(specifier, scope) ? NOT_FOUND : target;
}

function scopeOf(from: string, root: string): ResolutionScope {
  const folder = packageFolderOf(dirname(from), root);
  const tsconfig = tsconfigOf(from, root);
  const isCompiledToImport = /\.tsx?$/.test(from) && tsconfig?.emitsRequire !== true;
  const isModule = /\.[cm][jt]s$/.test(from)
    ? /\.m[jt]s$/.test(from)
    : manifestIn(folder)?.['type'] === 'module' || isCompiledToImport;
  return { root, folder, tsconfig, mode: isModule ? 'import' : 'require' };
}

const targetsInScope = perProject(() => new Map<string, ImportTarget>());

const resolverOf = perProject((from, root): ((specifier: string) => ImportTarget) => {
  let scope: ResolutionScope | undefined;
  return onceByKey((specifier: string): ImportTarget => {
    if (RELATIVE.test(specifier)) return resolveRelative(specifier, from, root);
    if (isBuiltin(specifier) || isClientPackage(specifier)) return resolveByName(specifier);
    scope ??= scopeOf(from, root);
    const known = targetsInScope(`${scope.mode}\0${scope.folder}\0${scope.tsconfig?.file ?? ''}`, root);
    const target = known.get(specifier) ?? resolveBare(specifier, scope);
    known.set(specifier, target);
    return target;
  });
});

/**
 * What a specifier in a file stands for. `from` and `root` are real paths. An installed package is the root
 * of its own files.
 */
export function resolveSpecifier(specifier: string, from: string, root: string): ImportTarget {
  const installed = isOwnPath(from, root) ? undefined : installedPackageOf(from);
  return resolverOf(from, installed ?? root)(specifier);
}

/** The file with a transaction that an imported package has beyond those that were searched. */
export function findUnsearchedFileOf(specifier: string, from: string, root: string): string | undefined {
  const target = resolveSpecifier(specifier, from, root);
  const request = splitSpecifier(specifier);
  if (target.kind !== 'package' || target.unread || !request || isClientPackage(target.name)) {
    return undefined;
  }
  const scope = scopeOf(from, root);
  const folder = installedFolderOf(request.name, scope.folder);
  if (folder === undefined || !mayWrapClient(folder)) return undefined;
  const entry = findFirst(builtPathsOf(folder, request.subpath, scope), findByPath);
  return entry === undefined ? undefined : findUnsearchedTransaction(entry);
}
