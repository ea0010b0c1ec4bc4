/*
 * In a large package, nearly every file imports its way to Kafka, if only through a file of types. These
 * tests tell the files that are close to a transaction from the others.
 */
import { onceByKey } from '../../support/memoize.js';
import { reachableFrom } from '../../support/work-list.js';
import { readSource } from '../project/file-system.js';
import { sourcesNear } from '../project/package-index.js';
import { loadModule } from '../project/parse.js';
import { importsClient, isBarrel } from '../project/source-files.js';
import { Access } from './access.js';
import { commonMethodsIn } from './offered-names.js';
import { reachOf } from './reach.js';
import { dependenciesOf, isCandidate, reachesKafka } from './roots.js';
import { perScope, type ProjectScope } from './scope.js';

/** A package with more source files than this is large. */
const MAX_SMALL_FILES = 40;

/** A top level with more instructions than this holds schemas or the like. */
const MAX_TOP_LEVEL = 3_000;

export const CREATES_CLIENT = /\.(?:producer|consumer)\(|\bnew [\w$.]*(?:Kafka|Producer|Consumer)\b/;

export const isIndex = (file: string): boolean => isBarrel(file) || /\bindex\.\w+$/.test(file);

export const isInLargePackage = (file: string, root: string): boolean =>
  sourcesNear(file, root).length > MAX_SMALL_FILES;

/** Whether a file is in a large package, and imports no file with a transaction directly. */
export const isDistantCaller = (file: string, root: string): boolean =>
  isInLargePackage(file, root) &&
  !dependenciesOf(file, root).some((dependency) => isCandidate(dependency, root));

/** Whether a file has a very long top level, and nothing to do with Kafka. */
export const isBulkData = (file: string, { root, parser }: ProjectScope): boolean =>
  !reachesKafka(file, root) && (loadModule(file, parser)?.main.instructionCount ?? 0) > MAX_TOP_LEVEL;

/**
 * A test of whether an export of a file that depends on Kafka may be a client or a publisher. Any other
 * import, such as the configuration, is executed only when an error or a producer depends on it.
 */
export const mayExportClient = perScope((scope) => {
  const { root } = scope;
  const hasClient = onceByKey((file: string): boolean => {
    const { transacts, whole, hasExport, names } = reachOf(file, scope);
    return (
      transacts ||
      hasExport ||
      (whole & ~Access.SetUp) !== 0 ||
      commonMethodsIn(names).size > 0 ||
      isCandidate(file, root) ||
      CREATES_CLIENT.test(readSource(file) ?? '')
    );
  });
  return onceByKey((file: string): boolean => {
    if (!isInLargePackage(file, root) || importsClient(file, root)) return true;
    const near = reachableFrom([file], (at) => (at === file || isIndex(at) ? dependenciesOf(at, root) : []));
    return [...near].some(hasClient);
  });
});
