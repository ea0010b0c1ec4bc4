import { join } from 'node:path';
import { MAX_INDEXED_FILES } from '../coverage-limits.js';
import { entriesIn } from './file-system.js';
import { isIgnored, listsAbove, listsFor, type IgnoreList } from './ignore-lists.js';
import { hasTestName, isTestFolder } from './test-files.js';

type Filter = (path: string, isFolder: boolean) => boolean;

/** The files below a folder, without tests and what git ignores. Stops once they are too many to index. */
export function codeFilesBelow(top: string, root: string, isWanted: Filter): string[] {
  const files: string[] = [];
  function addFrom(folder: string, outer: readonly IgnoreList[]): void {
    const lists = listsFor(folder, outer);
    if (files.length > MAX_INDEXED_FILES) return;
    for (const entry of entriesIn(folder)) {
      const name = entry.replace(/\/$/, '');
      const path = join(folder, name);
      const isFolder = entry.endsWith('/');
      const isSkipped = isFolder ? name === 'node_modules' || isTestFolder(name) : hasTestName(name);
      if (isSkipped || isIgnored(path, isFolder, lists) || !isWanted(path, isFolder)) continue;
      if (isFolder) addFrom(path, lists);
      else files.push(path);
    }
  }
  addFrom(top, listsAbove(top, root));
  return files;
}
