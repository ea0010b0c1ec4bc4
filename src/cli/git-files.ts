/* Asks git about the files of a folder. */
import { spawnSync } from 'node:child_process';
import { dirname } from 'node:path';

/**
 * The names that `git ls-files` gives with some options. Undefined if git is missing or refuses the
 * repository.
 */
export function listedByGit(folder: string, options: readonly string[]): string[] | undefined {
  // In a hook, these describe the repository of the commit, as seen from its root.
  const inherited = Object.entries(process.env).filter(
    ([name]) => !/^GIT_(?:DIR|COMMON_DIR|WORK_TREE|INDEX_FILE)$/.test(name),
  );
  // The project must not get to run a program: as a file monitor, as a transport or, on Windows, as git.exe
  // in the working directory.
  const { status, stdout } = spawnSync(
    'git',
    ['-C', folder, '-c', 'core.fsmonitor=', 'ls-files', '-z', ...options],
    {
      cwd: dirname(process.execPath),
      env: { ...Object.fromEntries(inherited), GIT_ALLOW_PROTOCOL: '' },
      encoding: 'utf8',
      maxBuffer: Infinity,
    },
  );
  return status === 0 ? stdout.split('\0').slice(0, -1) : undefined;
}
