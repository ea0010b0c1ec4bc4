/*
 * The first step of the selection: the files that begin or end a Kafka transaction, and whether a file
 * depends on one.
 */
import { perProject, perSnapshot } from '../project/snapshot.ts';
import { scanFile } from '../project/file-scan.ts';
import { importsClient, namesClient, exportersFor } from '../project/source-files.ts';
import { reachability } from '../../support/work-list.ts';
import { implementationsIn } from './injection/implementations.ts';

/** The files that a file imports, and the files that implement its exported interfaces. */
export const dependenciesOf = perProject((file, root): readonly string[] => [
  ...exportersFor(file, root),
  ...Array.from(implementationsIn(file, root).values(), (implementation) => implementation.file),
]);

/**
 * Whether a file's text suggests that it begins or ends a Kafka transaction. Without a client import, a
 * commit or an abort is not enough, because too many other APIs have them. The text must also show Kafka,
 * for example by naming one of its exceptions.
 */
export function isTransactionFile(file: string, root: string): boolean {
  const { spelling } = scanFile(file);
  const { isKafkaLike, hasBoundary, begins, mentionsTransaction, isDatabaseLike } = spelling;
  // A consumer has a `commit` too, so even with a client the text must have the word "transaction".
  if (hasBoundary && mentionsTransaction && importsClient(file, root)) return true;
  if (isDatabaseLike) return false;

  // For example, a helper that only calls `producer.commitTransaction()`
  const hasKafkaBoundary = hasBoundary && spelling.identifiesClient && !spelling.hasOnlyDatabaseSessions;
  return isKafkaLike || hasKafkaBoundary || (begins && reachesClient(file, root));
}

/**
 * Whether a file's text suggests that other code can get a transaction from it. This is a quick filter;
 * exposure.ts decides.
 */
export function mayExpose(file: string, root: string): boolean {
  const { spelling, imports, stars, forwarded } = scanFile(file);
  // The imports through which the file may get or re-export a `Transaction` type. Confluent's client has that
  // type in its namespace `KafkaJS`.
  const typeImports = imports.filter(({ specifier, names }) => {
    const mayReexportType = stars.includes(specifier) || forwarded.get('KafkaJS') === specifier;
    if (mayReexportType) return true;
    // An import without a list of names, such as `import * as kafka`, may take any export.
    const mayTakeType = !names || names.includes('Transaction') || names.includes('KafkaJS');
    return spelling.namesType && mayTakeType;
  });
  return (
    isTransactionFile(file, root) ||
    (spelling.declaresTransaction && reachesClient(file, root)) ||
    namesClient(typeImports, file, root)
  );
}

type FileTest = (file: string, root: string) => boolean;

/** Returns a test of whether a file, or one that it depends on directly or indirectly, passes `test`. */
function throughDependencies(test: FileTest): FileTest {
  const inProject = perSnapshot((root) =>
    reachability(
      (file: string) => dependenciesOf(file, root),
      (file) => test(file, root),
    ),
  );
  return (file, root) => inProject(root)(file);
}

export const reachesTransactionFile = throughDependencies(isTransactionFile);
export const reachesClient = throughDependencies(importsClient);
export const reachesExposure = throughDependencies(mayExpose);
export const reachesKafka: FileTest = (file, root) =>
  reachesClient(file, root) || reachesTransactionFile(file, root);
