/*
 * Limits the search for injected publishers in a package. Which files may be executed depends only on the
 * import graph, and so not on which files are linted, or in which order.
 */
import { oncePer } from '../../../support/memoize.ts';
import { MAX_SEARCHED_FILES } from '../../coverage-limits.ts';
import { perProject } from '../../project/snapshot.ts';
import { sourcesNear } from '../../project/package-index.ts';
import { importsClient } from '../../project/source-files.ts';
import {
  dependenciesOf,
  isTransactionFile,
  reachesTransactionFile,
  reachesKafka,
} from '../transaction-files.ts';
import { reachableFrom } from '../../../support/work-list.ts';

/** For each file, the length of its shortest chain of imports to a transaction or a client, plus one. */
function distancesOf(files: readonly string[], root: string): Map<string, number> {
  const importers = new Map<string, string[]>();
  const distances = new Map<string, number>();
  reachableFrom(files, (file) => {
    if (isTransactionFile(file, root) || importsClient(file, root)) distances.set(file, 1);
    const dependencies = dependenciesOf(file, root).filter((next) => reachesKafka(next, root));
    for (const dependency of dependencies) importers.getOrInsert(dependency, []).push(file);
    return dependencies;
  });

  // A breadth-first search: the loop also visits the entries that it adds.
  for (const [file, distance] of distances) {
    for (const importer of importers.get(file) ?? []) {
      if (!distances.has(importer)) distances.set(importer, distance + 1);
    }
  }
  return distances;
}

/**
 * The files that the limit leaves out. Those that reach a transaction are kept first. Within a rank, files
 * with many imports and a short distance are preferred, because such files construct the services.
 */
const excludedAmong = oncePer((sources: readonly string[], root: string): ReadonlySet<string> => {
  const files = sources.filter((file) => reachesKafka(file, root));
  if (files.length <= MAX_SEARCHED_FILES) return new Set();
  const distances = distancesOf(files, root);
  const scoreOf = (file: string): number =>
    dependenciesOf(file, root).length / 2 ** (distances.get(file) ?? Infinity);
  const rankOf = (file: string): number => (reachesTransactionFile(file, root) ? 0 : 1);
  files.sort((a, b) => rankOf(a) - rankOf(b) || scoreOf(b) - scoreOf(a));
  return new Set(files.slice(MAX_SEARCHED_FILES));
});

export const isBeyondSearchLimit = (file: string, root: string): boolean =>
  excludedAmong(sourcesNear(file, root), root).has(file);

/** The files that the limit has kept out of the search for a file's dependencies. `check` notes them. */
export const unsearchedImportersOf = perProject(() => new Set<string>());

/** The files that were searched for a file's dependencies, but not to their end. */
export const partlySearchedImportersOf = perProject(() => new Set<string>());
