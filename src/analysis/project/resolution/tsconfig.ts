/*
 * Finds the tsconfig that a file is compiled with. get-tsconfig matches `include` and `paths`. `extends` is
 * followed here, because a base may be missing, or lie in a member of the workspace that is not linked yet;
 * the library then rejects the whole file.
 */
import { dirname, join, resolve, sep } from 'node:path';
import { reachableFrom } from '../../../support/work-list.ts';
import { fieldsOf, readConfig, stringsOf, type Fields } from './config-file.ts';
import { perProject } from '../snapshot.ts';
import { foldersUpTo, isFile, isInside, namesInFolder, realPathOf } from '../file-system.ts';
import { loadLibrary } from '../load-library.ts';
import { manifestIn, mappedTargets, splitSpecifier } from './manifest.ts';
import { findPackage, installedFolderOf } from './packages.ts';

/** The options that bear on resolution and on what a fix may write. All paths are absolute. */
export interface Tsconfig {
  readonly file: string;
  readonly references: readonly string[];
  readonly baseUrl: string | undefined;
  readonly rootDirs: readonly string[];
  /** `outDir` and `declarationDir`. */
  readonly outDirs: readonly string[];
  /** `rootDir`, or else the folders that TypeScript may infer for it. */
  readonly sourceDirs: readonly string[];
  readonly conditions: readonly string[];
  /** Whether an import is compiled to `require` in a package that is not of type `module`. */
  readonly emitsRequire: boolean;
  readonly target: string | undefined;
  readonly lib: readonly string[];
  readonly noUnusedLocals: boolean;
  /** The patterns of `paths`. */
  readonly aliases: readonly string[];
  readonly pathsOf: (specifier: string) => readonly string[];
  readonly includes: (file: string) => boolean;
}

/** The value of each option, and the folder of the file that sets it. */
type Options = ReadonlyMap<string, { readonly value: unknown; readonly folder: string }>;

function findBase(specifier: string, folder: string, root: string): string | undefined {
  const { name, subpath = '' } = splitSpecifier(specifier) ?? {};
  let paths = [resolve(folder, specifier)];
  if (name !== undefined) {
    const found = findPackage(name, folder, root);
    const base = found.kind === 'own' ? found.folder : installedFolderOf(name, folder);
    if (base === undefined) return undefined;
    const manifest = manifestIn(base);
    const exported = manifest?.['exports']
      ? mappedTargets(base, 'exports', subpath, ['require', 'types', 'node'])
      : [];
    paths = [...exported, subpath || (stringsOf(manifest?.['tsconfig'])[0] ?? '')].map((path) =>
      join(base, path),
    );
  }
  const file = paths.flatMap((path) => [path, `${path}.json`, join(path, 'tsconfig.json')]).find(isFile);
  return file && realPathOf(file);
}

const readTsconfig = perProject((file): Fields => readConfig(file, 'jsonc') ?? {});

function optionsOf(file: string, root: string, extending: readonly string[] = []): Options {
  if (extending.includes(file)) return new Map(); // `extends` forms a cycle
  const { extends: bases, compilerOptions, files, include, exclude } = readTsconfig(file, root);
  const folder = dirname(file);
  const declaredHere = Object.entries({ ...fieldsOf(compilerOptions), files, include, exclude });
  return new Map([
    ...stringsOf(bases)
      .flatMap((specifier) => findBase(specifier, folder, root) ?? [])
      .flatMap((base) => [...optionsOf(base, root, [...extending, file])]),
    ...declaredHere.flatMap(([name, value]) =>
      value === undefined ? [] : [[name, { value, folder }] as const],
    ),
  ]);
}

/** A matcher is built on first use: most referenced configurations need one of the two, or none. */
function lazily<Result>(create: () => (input: string) => Result): (input: string) => Result {
  let matcher: ((input: string) => Result) | undefined;
  return (input) => (matcher ??= create())(input);
}

const hasOneStarAtMost = (pattern: string): boolean => pattern.indexOf('*') === pattern.lastIndexOf('*');

const tsconfigAt = perProject((file, root): Tsconfig => {
  const home = dirname(file);
  const options = optionsOf(file, root);
  const absolute = (path: string, folder: string): string =>
    resolve(
      folder,
      path.replace(/^\$\{configDir\}/, () => home),
    ).replaceAll(sep, '/');
  const pathsAt = (name: string): string[] | undefined => {
    const { value, folder = home } = options.get(name) ?? {};
    return value === undefined || value === null
      ? undefined
      : stringsOf(value).map((path) => absolute(path, folder));
  };
  const foldersAt = (name: string): string[] => (pathsAt(name) ?? []).map((path) => resolve(path));

  const [baseUrl] = foldersAt('baseUrl');
  const { value: aliases, folder: aliasFolder = home } = options.get('paths') ?? {};
  const paths = Object.fromEntries(
    Object.entries(fieldsOf(aliases) ?? {})
      .filter(([pattern]) => hasOneStarAtMost(pattern))
      .map(([pattern, targets]) => [
        pattern,
        stringsOf(targets)
          .map((target) => absolute(target, baseUrl ?? aliasFolder))
          .filter(hasOneStarAtMost),
      ]),
  );
  const outDirs = [...foldersAt('outDir'), ...foldersAt('declarationDir')];
  const [files, include] = [pathsAt('files'), pathsAt('include')];
  const exclude = pathsAt('exclude') ?? outDirs.map((folder) => absolute(folder, home));
  const included = [
    ...(include ?? []).map((glob) => resolve(glob.replace(/\/[^/]*[*?].*/, ''))),
    ...(files ?? []).map(dirname),
  ];

  return {
    file,
    references: [readTsconfig(file, root)['references']]
      .flat()
      .flatMap((reference) => stringsOf(fieldsOf(reference)?.['path']))
      .flatMap((path) => [resolve(home, path), resolve(home, path, 'tsconfig.json')].find(isFile) ?? [])
      .map(realPathOf)
      .filter((path) => isInside(root, path)),
    baseUrl,
    rootDirs: foldersAt('rootDirs'),
    outDirs,
    sourceDirs: pathsAt('rootDir') ? foldersAt('rootDir') : [...included, join(home, 'src'), home],
    conditions: stringsOf(options.get('customConditions')?.value),
    emitsRequire: /^(?:commonjs|node)/i.test(stringsOf(options.get('module')?.value).join()),
    target: stringsOf(options.get('target')?.value)[0],
    lib: stringsOf(options.get('lib')?.value),
    noUnusedLocals: options.get('noUnusedLocals')?.value === true,
    aliases: Object.keys(paths),
    pathsOf: lazily(() => {
      const config = { compilerOptions: { paths } };
      const match =
        Object.keys(paths).length > 0
          ? loadLibrary('get-tsconfig').createPathsMatcher({ path: file, config })
          : null;
      return (specifier) => (match?.(specifier) ?? []).map((path) => resolve(path));
    }),
    includes: lazily(() => {
      const config = {
        ...(files && { files }),
        ...(include && { include }),
        exclude,
        compilerOptions: { allowJs: true },
      };
      // Left to itself, the library may write a file to find out whether names are case-sensitive.
      const match = loadLibrary('get-tsconfig').createFilesMatcher(
        { path: file, config },
        process.platform === 'linux',
      );
      return (source) => match(source) !== undefined;
    }),
  };
});

/** Every configuration in a folder, `tsconfig.json` first. */
export const tsconfigsIn = perProject((folder, root): readonly Tsconfig[] =>
  namesInFolder(folder)
    .filter((name) => /^tsconfig\b.*\.json$/.test(name))
    .sort((a, b) => a.length - b.length)
    .map((name) => tsconfigAt(join(folder, name), root)),
);

/**
 * The configuration that includes a file: the given one, or one that it refers to, directly or indirectly.
 */
function findIncluding(file: string, config: Tsconfig, root: string): Tsconfig | undefined {
  const isIncluded = config.includes(file);
  // A configuration that includes everything may leave its files to the parts that it refers to, but not to
  // other packages.
  const partsOf = ({ references }: Tsconfig): Tsconfig[] =>
    references
      .filter((path) => path !== config.file && (!isIncluded || isInside(dirname(config.file), path)))
      .map((path) => tsconfigAt(path, root));
  const parts = [...reachableFrom(partsOf(config), partsOf)];
  return parts.find((part) => part.includes(file)) ?? (isIncluded ? config : undefined);
}

/**
 * The configuration of a file, searched as TypeScript's language server does. If none includes the file, a
 * configuration with another name at the package's root may, such as `tsconfig.build.json`; otherwise the
 * nearest applies.
 */
export const tsconfigOf = perProject((file, root): Tsconfig | undefined => {
  const names = /\.[cm]?jsx?$/.test(file)
    ? ['jsconfig.json', 'tsconfig.json']
    : ['tsconfig.json', 'jsconfig.json'];
  const folders = [...foldersUpTo(dirname(file), root)];
  let nearest: Tsconfig | undefined;
  for (const path of folders.flatMap((folder) => names.map((name) => folder + sep + name))) {
    if (!isFile(path)) continue;
    const config = tsconfigAt(realPathOf(path), root);
    const including = findIncluding(file, config, root);
    if (including) return including;
    nearest ??= config;
  }
  const others = tsconfigsIn(folders.find(manifestIn) ?? root, root);
  return others.find((config) => config.includes(file)) ?? nearest;
});
