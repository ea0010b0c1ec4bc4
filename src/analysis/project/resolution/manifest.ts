/* What a package.json declares. */
import { join } from 'node:path';
import { fieldsOf, type Fields } from './config-file.ts';
import { perSnapshot } from '../snapshot.ts';
import { foldersUpTo, readSource } from '../file-system.ts';
import { loadLibrary } from '../load-library.ts';

const RUN_TIME_FIELDS = ['peerDependencies', 'dependencies', 'optionalDependencies'];
const DEPENDENCY_FIELDS = ['peerDependencies', 'devDependencies', 'dependencies', 'optionalDependencies'];

/** An invalid manifest still marks a package. */
const readManifest = perSnapshot((folder): { fields?: Fields; problem?: string } => {
  const text = readSource(join(folder, 'package.json'));
  if (text === undefined) return {};
  try {
    const fields = fieldsOf(JSON.parse(text));
    return fields ? { fields } : { fields: {}, problem: 'It is not a JSON object.' };
  } catch (error) {
    return { fields: {}, problem: (error as SyntaxError).message.replace(/\s+/g, ' ') };
  }
});

export const manifestIn = (folder: string): Fields | undefined => readManifest(folder).fields;

/** Why the package.json in a folder is invalid, if it is. */
export const manifestProblemIn = (folder: string): string | undefined => readManifest(folder).problem;

/** The folder of the package that contains a folder; the root if there is none. */
export const packageFolderOf = (folder: string, root: string): string =>
  [...foldersUpTo(folder, root)].find(manifestIn) ?? root;

/** The range of each dependency of a package, of whatever kind. */
export const dependenciesIn = perSnapshot(
  (folder): ReadonlyMap<string, string> =>
    new Map(
      DEPENDENCY_FIELDS.flatMap((field) =>
        Object.entries(fieldsOf(manifestIn(folder)?.[field]) ?? {}),
      ).filter((entry): entry is [string, string] => typeof entry[1] === 'string'),
    ),
);

export const runTimeDependenciesIn = (folder: string): string[] =>
  RUN_TIME_FIELDS.flatMap((field) => Object.keys(fieldsOf(manifestIn(folder)?.[field]) ?? {}));

export const hasRunTimeDependencies = (folder: string): boolean => runTimeDependenciesIn(folder).length > 0;

/** The major version of a version, or of a range that allows only one. */
export function majorVersionOf(range: unknown): number | undefined {
  const major = typeof range === 'string' ? /^[~^]?(\d+)(?:\.\S*)?$/.exec(range)?.[1] : undefined;
  return major === undefined ? undefined : Number(major);
}

/** Splits a bare specifier into a package's name and a subpath without its leading slash. */
export function splitSpecifier(specifier: string): { name: string; subpath: string } | undefined {
  const name = /^(?:@[\w.-]+\/)?\w[\w.-]*(?=\/|$)/.exec(specifier)?.[0];
  return name === undefined ? undefined : { name, subpath: specifier.slice(name.length + 1) };
}

/**
 * What a package's `exports` give for a subpath, or its `imports` for a `#name`. Nothing if Node.js would
 * refuse.
 */
export function mappedTargets(
  folder: string,
  field: 'exports' | 'imports',
  request: string,
  conditions: readonly string[],
): string[] {
  const { resolveExports, resolveImports } = loadLibrary('resolve-pkg-maps');
  try {
    const map = manifestIn(folder)?.[field] as Parameters<typeof resolveImports>[0];
    return (field === 'exports' ? resolveExports : resolveImports)(map, request, conditions);
  } catch {
    return [];
  }
}
