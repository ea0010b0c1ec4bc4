/* Finds the project that a file belongs to. No source outside of its root is read. */
import { dirname, join } from 'node:path';
import { perSnapshot } from '../snapshot.ts';
import { exists, foldersUpTo, isInside } from '../file-system.ts';
import { dependenciesIn, manifestIn, manifestProblemIn } from './manifest.ts';
import { isWorkspaceRoot, memberFoldersOf } from './workspace.ts';

/** The nearest root of a repository, or of a workspace that is not itself a member of one. */
const markedRootOf = perSnapshot((folder): string | undefined => {
  if (exists(join(folder, '.git'))) return folder;
  const above = dirname(folder) === folder ? undefined : markedRootOf(dirname(folder));
  if (!isWorkspaceRoot(folder)) return above;
  return above !== undefined && memberFoldersOf(above).has(folder) ? above : folder;
});

/**
 * The root of the workspace or the repository; without one, the working directory or the nearest package,
 * whichever is higher.
 */
export function projectRootOf(file: string, cwd: string): string {
  const marked = markedRootOf(dirname(file));
  if (marked !== undefined) return marked;
  const nearest = [...foldersUpTo(dirname(file))].find(manifestIn);
  if (nearest !== undefined && isInside(nearest, cwd)) return nearest;
  return isInside(cwd, file) ? cwd : (nearest ?? dirname(file));
}

/** The path and the problem of each invalid package.json between some files and their projects' roots. */
export function invalidManifestsAbove(files: Iterable<string>, cwd: string): [string, string][] {
  const folders = new Set(
    [...files].flatMap((file) => [...foldersUpTo(dirname(file), projectRootOf(file, cwd))]),
  );
  return [...folders].flatMap((folder) => {
    const problem = manifestProblemIn(folder);
    return problem === undefined ? [] : [[join(folder, 'package.json'), problem]];
  });
}

/** The range of a dependency in the nearest manifest that declares it. */
export function declaredRange(file: string, name: string): string | undefined {
  const folders = [...foldersUpTo(dirname(file), markedRootOf(dirname(file)))];
  return folders.map((folder) => dependenciesIn(folder).get(name)).find((range) => range !== undefined);
}
