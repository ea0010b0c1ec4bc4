/*
 * In a large package, nearly every file imports its way to Kafka, if only through a file of types. These
 * tests tell the files that are close to a transaction from the others.
 */
import { onceByKey, oncePer } from '../../../support/memoize.ts';
import { reachableFrom } from '../../../support/work-list.ts';
import {
  MAX_SMALL_CODE,
  MAX_SMALL_FILES,
  MAX_TOP_LEVEL_CALLS,
  MAX_TOP_LEVEL_INSTRUCTIONS,
} from '../../coverage-limits.ts';
import type { IrModule } from '../../ir/instructions.ts';
import { instructionsOf } from '../../ir/uses.ts';
import { readSource } from '../../project/file-system.ts';
import { isLeftOutOfIndex } from '../../project/package-index.ts';
import { loadModule } from '../../project/parse.ts';
import { importsClient, isBarrel } from '../../project/source-files.ts';
import { Access } from '../access.ts';
import { commonMethodsIn } from './spreading-names.ts';
import { reachOf } from '../reach.ts';
import { relatedFilesNear, wordsOfFile } from './related-code.ts';
import { dependenciesOf, isTransactionFile, reachesKafka } from '../transaction-files.ts';
import { perScope, type ProjectScope } from '../scope.ts';

export const CREATES_CLIENT = /\.(?:producer|consumer)\(|\bnew [\w$.]*(?:Kafka|Producer|Consumer)\b/;

export const isIndex = (file: string): boolean => isBarrel(file) || /\bindex\.\w+$/.test(file);

/** Many files (`MAX_SMALL_FILES`) are much code, and so are a few if they are long (`MAX_SMALL_CODE`). */
const isMuchCode = oncePer(
  (files: readonly string[]): boolean =>
    files.length > MAX_SMALL_FILES ||
    (files.length > MAX_SMALL_CODE.files &&
      files.reduce((sum, file) => sum + wordsOfFile(file).count, 0) > MAX_SMALL_CODE.words),
);

export const isInLargePackage = (file: string, root: string): boolean =>
  isLeftOutOfIndex(file, root) || isMuchCode(relatedFilesNear(file, root));

/** Whether a file is in a large package, and imports no file with a transaction directly. */
export const isDistantCaller = (file: string, root: string): boolean =>
  isInLargePackage(file, root) &&
  !dependenciesOf(file, root).some((dependency) => isTransactionFile(dependency, root));

/** Whether a file has a very long top level, and nothing to do with Kafka. */
export const isBulkData = (file: string, { root, parser }: ProjectScope): boolean =>
  !reachesKafka(file, root) &&
  (loadModule(file, parser)?.main.instructionCount ?? 0) > MAX_TOP_LEVEL_INSTRUCTIONS;

/** A top level with more calls than this for each function of its file builds data. */
const MAX_CALLS_PER_FUNCTION = 20;

const isMostlyCalls = oncePer(
  ({ main, functions }: IrModule): boolean =>
    instructionsOf([main], 'call').length >
    Math.max(MAX_TOP_LEVEL_CALLS, MAX_CALLS_PER_FUNCTION * functions.length),
);

/** Whether a file is bulk data with few functions, and builds its values with calls like `Type.String()`. */
export function hasOnlySchemas(file: string, scope: ProjectScope): boolean {
  const module = isBulkData(file, scope) ? loadModule(file, scope.parser) : undefined;
  return module !== undefined && isMostlyCalls(module);
}

/**
 * A test of whether an export of a file that depends on Kafka may be a client or a publisher. Any other
 * import, such as the configuration, is executed only when an error or a producer depends on it.
 */
export const mayExportClient = perScope((scope) => {
  const { root } = scope;
  const mayHaveClientValue = onceByKey((file: string): boolean => {
    const { transacts, whole, hasExport, names } = reachOf(file, scope);
    return (
      transacts || // the file's code may run a transaction
      hasExport || // a named export leads to one
      (whole & ~Access.SetUp) !== 0 || // the default export does, other than by only storing a publisher
      commonMethodsIn(names).size > 0 || // a method with a common name does, such as `invoices.update()`
      isTransactionFile(file, root) || // the file's text seems to begin or end one
      CREATES_CLIENT.test(readSource(file) ?? '') // `new Kafka(…)` or `kafka.producer(…)`
    );
  });
  return onceByKey((file: string): boolean => {
    if (!isInLargePackage(file, root) || importsClient(file, root)) return true;
    // The file and its direct imports, and the imports of each barrel or index file that is reached.
    const near = reachableFrom([file], (at) => (at === file || isIndex(at) ? dependenciesOf(at, root) : []));
    return [...near].some(mayHaveClientValue);
  });
});
