/* The first step of the selection: the files that begin or end a Kafka transaction, and whether a file depends on one. */
import { perProject } from '../modules/epoch.js';
import { scanFile } from '../modules/file-scan.js';
import { importsClient, providersFor } from '../modules/source-files.js';
import { reachability } from '../work-list.js';
import { implementationsIn } from './implementations.js';

/** A file's imports, and the classes that its interfaces stand for. */
export const dependenciesOf = perProject((file, root): readonly string[] => [
  ...providersFor(file, root),
  ...Array.from(implementationsIn(file, root).values(), (implementation) => implementation.file),
]);

/**
 * Whether a file may be a root, by its text. Without a client, a commit or an abort is not enough: too many other APIs have them, and a
 * helper that only ends a transaction is entered when it is handed one.
 */
export function isCandidate(file: string, root: string): boolean {
  const { isKafkaLike, hasBoundary } = scanFile(file).spelling;
  return isKafkaLike || (hasBoundary && importsClient(file, root));
}

type FileTest = (file: string, root: string) => boolean;

/** Extends a test to all that a file depends on, directly or indirectly. */
function throughDependencies(test: FileTest): FileTest {
  const inProject = perProject((_, root) =>
    reachability(
      (file: string) => dependenciesOf(file, root),
      (file) => test(file, root),
    ),
  );
  return (file, root) => inProject('', root)(file);
}

export const reachesCandidate = throughDependencies(isCandidate);
export const reachesClient = throughDependencies(importsClient);
export const reachesKafka: FileTest = (file, root) =>
  reachesClient(file, root) || reachesCandidate(file, root);

/**
 * A test of whether a file is or depends on a root. A candidate is confirmed by its own analysis. A helper may get its producer from
 * another package, which that analysis does not see, so one that reads like Kafka and not like a database needs no confirmation.
 */
export function rootTest(root: string, hasTransaction: (file: string) => boolean): (file: string) => boolean {
  return reachability(
    (file: string) => dependenciesOf(file, root),
    (file) => {
      const { isKafkaLike, rollsBack } = scanFile(file).spelling;
      return (isKafkaLike && !rollsBack) || (isCandidate(file, root) && hasTransaction(file));
    },
  );
}
