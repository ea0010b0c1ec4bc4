/* The files whose change can change the findings of others. */
import { scanFile } from '../project/file-scan.ts';
import { readSource } from '../project/file-system.ts';
import { allImportersOf, errorHandlerFilesNear, loadersNear } from '../project/package-index.ts';
import { isQueuePackage } from '../project/job-queues.ts';
import { isEmitterPackage } from '../project/scan.ts';
import { barrelsBehind, importedFiles } from '../project/source-files.ts';
import { reachability, reachableFrom } from '../../support/work-list.ts';
import {
  dependenciesOf,
  reachesTransactionFile,
  reachesExposure,
  reachesKafka,
} from './transaction-files.ts';
import { surroundingsOf } from './injection/surroundings.ts';

/**
 * The files that the analysis may load because a file imports them, including index files that only
 * re-export.
 */
export const filesUsedBy = (file: string, root: string): string[] => [
  ...importedFiles(file, root),
  ...dependenciesOf(file, root),
];

/** The files that may add a listener to an emitter of this file, or of one that it imports. */
const listenerFilesOf = (file: string, root: string): string[] =>
  [file, ...importedFiles(file, root)]
    .filter((source) =>
      scanFile(source).imports.some(
        ({ specifier }) => isEmitterPackage(specifier) || isQueuePackage(specifier),
      ),
    )
    .flatMap((source) => allImportersOf(source, root) ?? []);

/**
 * The files that may inject dependencies into a file, handle its routes' errors or listen to its events, and
 * the files that it imports. Empty if the file cannot be involved in a transaction.
 */
function directInputsOf(file: string, root: string): string[] {
  const { importers } = surroundingsOf(file, readSource(file) ?? '', root);
  const { usesTransaction, operates } = scanFile(file).spelling;
  // A file with a send, commit or abort may also use a transaction that an import only exposes.
  const importsTransaction = operates ? reachesExposure : reachesTransactionFile;
  const mayTransact = importers.length > 0 || usesTransaction || importsTransaction(file, root);
  return mayTransact
    ? [
        ...importers,
        ...errorHandlerFilesNear(file, root),
        ...listenerFilesOf(file, root),
        ...loadersNear(file, root),
        ...filesUsedBy(file, root),
      ]
    : [];
}

/**
 * All files that can affect the findings of `files`. This is an over-approximation, since nothing is parsed.
 */
export const inputFilesOf = (files: readonly string[], root: string): Set<string> =>
  reachableFrom(
    files.flatMap((file) => directInputsOf(file, root)),
    (file) => filesUsedBy(file, root),
  );

/**
 * Returns a test of whether a file depends on one of the `changed` files: it imports one, directly or
 * indirectly, is injected with a value from one, or may have its error handler or a listener there.
 * `wiring` lists the files that inject into it; without that, any importer is assumed to.
 */
export function dependenceOn(
  changed: ReadonlySet<string>,
  root: string,
): (file: string, wiring?: () => readonly string[] | undefined) => boolean {
  const importsChanged = reachability(
    (file: string) => dependenciesOf(file, root),
    (file) =>
      [file, ...importedFiles(file, root), ...barrelsBehind(file, root)].some((used) => changed.has(used)),
  );
  const mayInjectChanged = (file: string): boolean =>
    changed.has(file) ||
    dependenciesOf(file, root).some((imported) => reachesKafka(imported, root) && importsChanged(imported));
  const mayHaveChangedHandler = (file: string): boolean =>
    reachesKafka(file, root) &&
    [...errorHandlerFilesNear(file, root), ...listenerFilesOf(file, root)].some((other) =>
      changed.has(other),
    );

  return (file, wiring) => {
    if (importsChanged(file) || mayHaveChangedHandler(file)) return true;
    // `wiring` may execute the importers, so the import graph is asked first.
    const { importers } = surroundingsOf(file, readSource(file) ?? '', root);
    if (!importers.some(mayInjectChanged)) return false;
    const injectors = wiring?.();
    return injectors === undefined || injectors.some(mayInjectChanged);
  };
}
