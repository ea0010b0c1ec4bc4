import { join } from 'node:path';
import { MAX_INDEXED_FILES } from '../coverage-limits.ts';
import { entriesIn } from './file-system.ts';
import { isIgnored, listsAbove, listsFor, type IgnoreList } from './ignore-lists.ts';
import { hasTestName, isTestFolder } from './test-files.ts';

type Filter = (path: string, isFolder: boolean) => boolean;

/**
 * The files below a folder, without tests and what git ignores. If they are too many to index, the list has
 * one more than the limit. It then prefers small folders, so that a huge `assets` does not displace `src`.
 *
 * @param skippedFolders - Gets the folders that git ignores or that are not wanted.
 */
export function codeFilesBelow(
  top: string,
  root: string,
  isWanted: Filter,
  skippedFolders: string[] = [],
): string[] {
  function filesIn(folder: string, outer: readonly IgnoreList[]): string[] {
    const lists = listsFor(folder, outer);
    const groups: string[][] = [];
    const ownFiles: string[] = [];
    const files = entriesIn(folder).flatMap((entry) => {
      const name = entry.replace(/\/$/, '');
      const path = join(folder, name);
      const isFolder = entry.endsWith('/');
      if (isFolder ? name === 'node_modules' || isTestFolder(name) : hasTestName(name)) return [];
      if (isIgnored(path, isFolder, lists) || !isWanted(path, isFolder)) {
        if (isFolder) skippedFolders.push(path);
        return [];
      }
      const found = isFolder ? filesIn(path, lists) : [path];
      if (isFolder) groups.push(found);
      else ownFiles.push(path);
      return found;
    });
    if (files.length <= MAX_INDEXED_FILES) return files;
    const bySize = [ownFiles, ...groups].sort((a, b) => a.length - b.length);
    return bySize.flat().slice(0, MAX_INDEXED_FILES + 1);
  }
  return filesIn(top, listsAbove(top, root));
}
