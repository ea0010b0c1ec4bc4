/* The files whose change can change the findings of others. Nothing is parsed, so the result may have too many. */
import { scanFile } from '../modules/file-scan.js';
import { readSource } from '../modules/file-system.js';
import { importedFiles } from '../modules/source-files.js';
import { reachableFrom } from '../work-list.js';
import { dependenciesOf, reachesCandidate } from './roots.js';
import { surroundingsOf } from './surroundings.js';

/** The files that the analysis may read from a file, barrels included. */
export const filesUsedBy = (file: string, root: string): string[] => [
  ...importedFiles(file, root),
  ...dependenciesOf(file, root),
];

/** The files that may wire a file, and its imports if it may have a transaction. */
export function directInputsOf(file: string, root: string): string[] {
  const { importers } = surroundingsOf(file, readSource(file) ?? '', root);
  const mayTransact =
    importers.length > 0 || scanFile(file).spelling.usesTransaction || reachesCandidate(file, root);
  return mayTransact ? [...importers, ...filesUsedBy(file, root)] : [];
}

export const inputsOf = (files: readonly string[], root: string): Set<string> =>
  reachableFrom(
    files.flatMap((file) => directInputsOf(file, root)),
    (file) => filesUsedBy(file, root),
  );
