/* Decides which paths a search leaves out. Git is asked if possible, as only it knows what is tracked. */
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { listsAbove, listsFor, type Ignored } from '../analysis/project/ignore-lists.ts';
import { listedByGit } from './git-files.ts';
import { repositoryOf } from './paths.ts';

/** Undefined if git cannot be asked, or ignores the whole folder. */
function ignoredByGit(folder: string): Set<string> | undefined {
  const names = listedByGit(folder, ['--others', '--ignored', '--exclude-standard', '--directory']);
  return !names || names.includes('./') ? undefined : new Set(names.map((name) => resolve(folder, name)));
}

/** What is ignored in a folder. `outer` is what is ignored in its parent, if the search comes from there. */
export function ignoredIn(folder: string, cwd: string, outer?: Ignored): Ignored {
  // Inside the same repository, git's answer (a Set of paths) covers the subfolders too. Without git,
  // `outer` has the patterns of the .gitignore files above, and this folder's are added.
  if (outer && !existsSync(join(folder, '.git'))) {
    return outer instanceof Set ? outer : listsFor(folder, outer);
  }
  const listed = repositoryOf(folder) === undefined ? undefined : ignoredByGit(folder);
  return listed ?? listsFor(folder, listsAbove(folder, repositoryOf(folder) ?? cwd));
}
