/* Finds the project that a file belongs to. Nothing outside of its root is read. */
import { existsSync, readdirSync, readFileSync, realpathSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';
import { isClientPackage } from '../clients/packages.js';
import { perEpoch } from './epoch.js';
import { versionOf } from './file-version.js';

export interface Manifest {
  readonly name?: unknown;
  readonly workspaces?: unknown;
  readonly [field: string]: unknown;
}

export const manifestIn = perEpoch((folder: string): Manifest | undefined => {
  const file = join(folder, 'package.json');
  try {
    const parsed: unknown = versionOf(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined;
    return typeof parsed === 'object' && parsed !== null ? (parsed as Manifest) : undefined;
  } catch {
    return undefined;
  }
});

const isWorkspaceRoot = (folder: string): boolean =>
  manifestIn(folder)?.workspaces !== undefined || existsSync(join(folder, 'pnpm-workspace.yaml'));

/** A folder and its ancestors up to the nearest root of a workspace or a repository, which is then the last. */
const ancestry = perEpoch((folder: string): { folders: readonly string[]; hasRoot: boolean } => {
  const hasRoot = isWorkspaceRoot(folder) || existsSync(join(folder, '.git'));
  if (hasRoot || dirname(folder) === folder) return { folders: [folder], hasRoot };
  const above = ancestry(dirname(folder));
  return { folders: [folder, ...above.folders], hasRoot: above.hasRoot };
});

export function isInside(root: string, file: string): boolean {
  const path = relative(root, file);
  return !isAbsolute(path) && path.split(sep)[0] !== '..';
}

/** The root of the workspace or the repository; without one, the working directory or the nearest package, whichever is higher. */
export function projectRootOf(file: string, cwd: string): string {
  const { folders, hasRoot } = ancestry(dirname(file));
  const nearest = hasRoot ? folders.at(-1) : folders.find(manifestIn);
  if (nearest !== undefined && (hasRoot || isInside(nearest, cwd))) return nearest;
  return isInside(cwd, file) ? cwd : (nearest ?? dirname(file));
}

const WORKSPACE_DEPTH = 4;

/** The folder of each package of a workspace, by the package's name. */
export const workspacePackages = perEpoch((root: string): ReadonlyMap<string, string> => {
  const packages = new Map<string, string>();
  const visit = (folder: string, depth: number): void => {
    const name = depth === 0 ? undefined : manifestIn(folder)?.name;
    if (typeof name === 'string') packages.set(name, folder);
    else if (depth < WORKSPACE_DEPTH)
      for (const child of subfolders(folder)) visit(join(folder, child), depth + 1);
  };
  if (isWorkspaceRoot(root)) visit(root, 0);
  return packages;
});

function subfolders(folder: string): string[] {
  try {
    const entries = readdirSync(folder, { withFileTypes: true });
    return entries
      .filter((entry) => entry.isDirectory() && entry.name !== 'node_modules' && !entry.name.startsWith('.'))
      .map(({ name }) => name);
  } catch {
    return [];
  }
}

const DEPENDENCY_FIELDS = ['dependencies', 'devDependencies', 'peerDependencies', 'optionalDependencies'];

const dependenciesIn = (folder: string): [string, unknown][] =>
  DEPENDENCY_FIELDS.flatMap((field) => Object.entries(manifestIn(folder)?.[field] ?? {}));

/** The folders of a package itself and of its `file:` and `link:` dependencies inside the root, by name. */
export function linkedPackages(folder: string, root: string): Map<unknown, string> {
  const packages = new Map([[manifestIn(folder)?.name, folder]]);
  for (const [name, range] of dependenciesIn(folder)) {
    const path = typeof range === 'string' ? /^(?:file|link):(.*)/.exec(range)?.[1] : undefined;
    const linked = path === undefined ? undefined : realPathOf(resolve(folder, path));
    if (linked !== undefined && isInside(root, linked) && manifestIn(linked)) packages.set(name, linked);
  }
  return packages;
}

const dependsOnClient = perEpoch((folder: string): boolean =>
  dependenciesIn(folder).some(([name]) => isClientPackage(name)),
);

const hasClientInWorkspace = perEpoch((root: string): boolean =>
  [...workspacePackages(root).values()].some((folder) => dependsOnClient(folder)),
);

const hasClientAbove = perEpoch((_key: string, folder: string, root: string): boolean => {
  const packages = ancestry(folder).folders.filter((one) => manifestIn(one) && isInside(root, one));
  return (
    packages.length === 0 ||
    packages.some((one) =>
      [...linkedPackages(one, root).values()].some((linked) => dependsOnClient(linked)),
    ) ||
    hasClientInWorkspace(root)
  );
});

/** Whether a file's package, or its workspace, depends on a client. Without a manifest it may. */
export const hasClientDependency = (file: string, root: string): boolean =>
  hasClientAbove(`${root}\0${dirname(file)}`, dirname(file), root);

/** A path without symbolic links. The part of it that does not exist stays as it is. */
export const realPathOf = perEpoch((path: string): string => {
  try {
    return realpathSync.native(path);
  } catch {
    return dirname(path) === path ? path : join(realPathOf(dirname(path)), basename(path));
  }
});

/** The major version of a dependency, by the nearest manifest that declares a simple range for it. */
export function declaredMajorVersion(file: string, name: string): number | undefined {
  const ranges = ancestry(dirname(file)).folders.flatMap((folder) =>
    DEPENDENCY_FIELDS.map((field) => (manifestIn(folder)?.[field] as Record<string, unknown> | null)?.[name]),
  );
  const major = /^[~^]?(\d+)[^|]*$/.exec(ranges.find((range) => typeof range === 'string') ?? '')?.[1];
  return major === undefined ? undefined : Number(major);
}
