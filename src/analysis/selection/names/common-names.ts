/*
 * Finds the names that are too common in a package to identify a function, such as `update`, `options` and
 * `error` in most services.
 */
import { oncePer } from '../../../support/memoize.ts';
import { MAX_FILES_WITH_NAME } from '../../coverage-limits.ts';
import { relatedFilesNear, wordsOfFile } from './related-code.ts';

const fileCountsIn = oncePer((files: readonly string[]): ReadonlyMap<string, number> => {
  const counts = new Map<string, number>();
  // No name can be common in so few files.
  if (files.length <= MAX_FILES_WITH_NAME) return counts;
  for (const file of files) {
    for (const word of wordsOfFile(file).distinct.split(' ')) {
      counts.set(word, (counts.get(word) ?? 0) + 1);
    }
  }
  return counts;
});

/** Whether a name is common in the package of a file. */
export const isCommonName = (name: string, file: string, root: string): boolean =>
  (fileCountsIn(relatedFilesNear(file, root)).get(name) ?? 0) > MAX_FILES_WITH_NAME;
