/* Decides which paths a search leaves out. Git is asked where it can be, since only it knows what is tracked. */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { listsAbove, listsFor, type Ignored } from '../modules/ignore-lists.js';
import { repositoryOf } from './paths.js';

/** Undefined if git is missing, refuses the repository, or ignores the whole folder. */
function ignoredByGit(folder: string): Set<string> | undefined {
  // In a hook, these describe the repository of the commit, as seen from its root.
  const inherited = Object.entries(process.env).filter(
    ([name]) => !/^GIT_(?:DIR|COMMON_DIR|WORK_TREE|INDEX_FILE)$/.test(name),
  );
  const list = ['ls-files', '-z', '--others', '--ignored', '--exclude-standard', '--directory'];
  // The project must not get to run a program: as a file monitor, as a transport or, on Windows, as git.exe in the working directory.
  const { status, stdout } = spawnSync('git', ['-C', folder, '-c', 'core.fsmonitor=', ...list], {
    cwd: dirname(process.execPath),
    env: { ...Object.fromEntries(inherited), GIT_ALLOW_PROTOCOL: '' },
    encoding: 'utf8',
    maxBuffer: Infinity,
  });
  if (status !== 0) return undefined;
  const names = stdout.split('\0').slice(0, -1);
  return names.includes('./') ? undefined : new Set(names.map((name) => resolve(folder, name)));
}

/** What is ignored in a folder. `outer` is what is ignored in its parent, if the search comes from there. */
export function ignoredIn(folder: string, cwd: string, outer?: Ignored): Ignored {
  if (outer && !existsSync(join(folder, '.git')))
    return outer instanceof Set ? outer : listsFor(folder, outer);
  const listed = repositoryOf(folder) === undefined ? undefined : ignoredByGit(folder);
  return listed ?? listsFor(folder, listsAbove(folder, repositoryOf(folder) ?? cwd));
}
