/* Workspaces of npm, Yarn, Bun, pnpm and Lerna. */
import { dirname, join } from 'node:path';
import { reachableFrom } from '../../../support/work-list.ts';
import { fieldsOf, readConfig, stringsOf, yamlErrorOf } from './config-file.ts';
import { observed, perSnapshot } from '../snapshot.ts';
import { isFile, realPathOf } from '../file-system.ts';
import { loadLibrary } from '../load-library.ts';
import { manifestIn } from './manifest.ts';

export const PNPM_WORKSPACE = 'pnpm-workspace.yaml';

/** Why the members of a pnpm workspace are not known. */
export const workspaceErrorOf = (root: string): string | undefined => yamlErrorOf(join(root, PNPM_WORKSPACE));

/** The globs that name the members; undefined if the folder is not the root of a workspace. */
const globsIn = perSnapshot((folder): readonly string[] | undefined => {
  const pnpm = join(folder, PNPM_WORKSPACE);
  const manifest = manifestIn(folder);
  // Yarn has an object, which a member may also have for its `nohoist` alone.
  const workspaces = fieldsOf(manifest?.['workspaces'])?.['packages'] ?? manifest?.['workspaces'];
  const declared = Array.isArray(workspaces) ? workspaces : undefined;
  if (isFile(pnpm)) return stringsOf(readConfig(pnpm, 'yaml')?.['packages'] ?? declared);
  if (declared) return stringsOf(declared);
  const lerna = manifest && readConfig(join(folder, 'lerna.json'), 'jsonc');
  return lerna && stringsOf(lerna['packages'] ?? 'packages/*');
});

export const isWorkspaceRoot = (folder: string): boolean => globsIn(folder) !== undefined;

const manifestsBelow = observed(
  (root): readonly string[] => {
    const patterns = (globsIn(root) ?? []).map((glob) => `${glob.replace(/\/$/, '')}/package.json`);
    if (patterns.length === 0) return [];
    const { globSync } = loadLibrary('tinyglobby');
    const ignore = ['**/node_modules/**', '**/bower_components/**'];
    try {
      // Of two packages with one name the upper one counts: the other is its copy in the output of a build.
      return globSync(patterns, { cwd: root, ignore, expandDirectories: false })
        .sort()
        .sort((a, b) => a.split('/').length - b.split('/').length);
    } catch {
      return [];
    }
  },
  (files) => files.join('\0'),
);

/** The folders of a workspace's members, and of the members of workspaces among them. */
export const memberFoldersOf = perSnapshot((root): ReadonlySet<string> =>
  reachableFrom([root], (folder) =>
    (isWorkspaceRoot(folder) ? manifestsBelow(folder) : []).map((file) =>
      realPathOf(dirname(join(folder, file))),
    ),
  ),
);

/** The folder of each member, by the package's name. */
export const membersByName = perSnapshot(
  (root): ReadonlyMap<unknown, string> =>
    new Map([...memberFoldersOf(root)].reverse().map((folder) => [manifestIn(folder)?.['name'], folder])),
);
