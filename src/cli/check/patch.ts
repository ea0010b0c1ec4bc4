import { withVisibleControls } from '../../map/control-characters.js';
import type { Paint } from '../../map/terminal.js';
import type { FileChange } from './fix-files.js';

/** The changes as a unified diff, for `git apply` or `patch -p1`. */
export async function patchOf(changes: readonly FileChange[]): Promise<string> {
  const { createTwoFilesPatch, FILE_HEADERS_ONLY } = await import('diff');
  const options = { context: 3, headerOptions: FILE_HEADERS_ONLY };
  const patches = changes.map(({ file, text }) => {
    const name = withVisibleControls(file.name);
    return createTwoFilesPatch(`a/${name}`, `b/${name}`, file.text, text, undefined, undefined, options);
  });
  return patches.join('');
}

/** A patch for standard output. Tabs and line endings stay, so that it still applies. */
export const printablePatch = (patch: string, paint: Paint): string =>
  patch
    .replaceAll(/[^\t\r\n]+|\r(?!\n)/g, withVisibleControls)
    .replaceAll(/^[+-].*/gm, (line) => paint(line.startsWith('+') ? 'right' : 'wrong', line));
