import { relativePath } from '../../../support/relative-path.ts';
import { withVisibleControls } from '../../terminal/control-characters.ts';
import type { Paint } from '../../terminal/paint.ts';
import { foldersUpTo, isInside } from '../../../analysis/project/file-system.ts';
import { repositoryOf } from '../../paths.ts';
import type { FileChange } from '../fix-files.ts';

/**
 * The folder in which a patch applies. Neither `git apply` nor `patch` takes a path with `..`, so for a file
 * outside the working directory it is the root of the repository, or else the nearest folder that contains
 * every file.
 */
export function patchRootOf(changes: readonly FileChange[], cwd: string): string {
  const containsAll = (folder: string): boolean => changes.every(({ file }) => isInside(folder, file.path));
  return [cwd, repositoryOf(cwd) ?? cwd, ...foldersUpTo(cwd)].find(containsAll) ?? cwd;
}

/** The changes as a unified diff, for `git apply` or `patch -p1` in a folder. */
export async function patchOf(changes: readonly FileChange[], root: string): Promise<string> {
  const { createTwoFilesPatch, FILE_HEADERS_ONLY } = await import('diff');
  const options = { context: 3, headerOptions: FILE_HEADERS_ONLY };
  const patches = changes.map(({ file, text }) => {
    const name = relativePath(file.path, root);
    // A blank header puts a tab after the name. Without it, `patch` ends the name at its first space.
    const header = name.includes(' ') ? ' ' : undefined;
    return createTwoFilesPatch(`a/${name}`, `b/${name}`, file.text, text, header, header, options);
  });
  return patches.join('');
}

/** A patch for standard output. Tabs, LF and CRLF stay, so that it still applies. A lone CR is escaped. */
export const printablePatch = (patch: string, paint: Paint): string =>
  patch
    .replaceAll(/[^\t\r\n]+|\r(?!\n)/g, withVisibleControls)
    .replaceAll(/^[+-].*/gm, (line) => paint(line.startsWith('+') ? 'right' : 'wrong', line));
