/* Tells which limit, if any, keeps the selection from connecting a file with a publisher's function. */
import { lazy } from '../../support/memoize.ts';
import { reachableFrom } from '../../support/work-list.ts';
import { scanFile } from '../project/file-scan.ts';
import { importersOf } from '../project/package-index.ts';
import { exportersFor } from '../project/source-files.ts';
import { unchosenImplementationsIn } from './injection/implementations.ts';
import { partlySearchedImportersOf } from './injection/search-limit.ts';
import { withImporters } from './injection/surroundings.ts';
import { hasSpread, Spread } from './names/spreading-names.ts';
import { reachOf } from './reach.ts';
import type { ProjectScope } from './scope.ts';
import { dependenciesOf, reachesTransactionFile } from './transaction-files.ts';

export type TracingLimit =
  /** The file imports the publisher through more files than the name of its method spreads. */
  | 'import-distance'
  /** It imports a type that the publisher implements, and that has too many implementations. */
  | 'implementations'
  /** Only an importer beyond those that are searched has the publisher, and may inject it. */
  | 'injection-distance'
  /** An importer that has the publisher was not searched to its end. */
  | 'injection-search';

/** Returns the test for one file. It gets the name of a function, and the file that defines it. */
export function tracingLimitsOf(
  file: string,
  scope: ProjectScope,
): (name: string, publisher: string) => TracingLimit | undefined {
  const { root } = scope;
  const imported = lazy(() => reachableFrom([file], (at) => dependenciesOf(at, root)));
  const importers = lazy(() =>
    [...reachableFrom([file], (at) => importersOf(at, root))].filter((other) =>
      reachesTransactionFile(other, root),
    ),
  );
  const nearImporters = lazy(() => [...withImporters([file], (at) => importersOf(at, root))]);

  return (name, publisher) => {
    const knowsName = (other: string): boolean => reachOf(other, scope).names.has(name);
    const isMethod = hasSpread(reachOf(publisher, scope).names, name, Spread.Property);
    if (isMethod && !dependenciesOf(file, root).some(knowsName) && imported().has(publisher)) {
      return 'import-distance';
    }

    const typeFiles = scanFile(publisher).derivedClasses.length > 0 ? exportersFor(publisher, root) : [];
    const hidesPublisher = (typeFile: string): boolean =>
      unchosenImplementationsIn(typeFile, root).includes(publisher) && imported().has(typeFile);
    if (isMethod && [publisher, ...typeFiles].some(hidesPublisher)) return 'implementations';

    if ([...partlySearchedImportersOf(file, root)].some(knowsName)) return 'injection-search';
    return !nearImporters().some(knowsName) && importers().some(knowsName) ? 'injection-distance' : undefined;
  };
}
