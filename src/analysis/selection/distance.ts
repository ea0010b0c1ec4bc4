/*
 * In a large package, nearly every file imports its way to Kafka, if only through a file of types. These
 * tests tell the files that are close to a transaction from the others.
 */
import { lazy, onceByKey } from '../../support/memoize.js';
import { reachableFrom } from '../../support/work-list.js';
import { perEpoch } from '../project/epoch.js';
import { readSource } from '../project/file-system.js';
import { importersOf, sourcesNear } from '../project/package-index.js';
import { loadModule } from '../project/parse.js';
import { hasComputedImport } from '../project/scan.js';
import { importsClient, isBarrel } from '../project/source-files.js';
import { reachOf } from './reach.js';
import { dependenciesOf, isCandidate, reachesKafka } from './roots.js';
import { perScope, type ProjectScope } from './scope.js';

/** A package with more source files than this is large. */
const MAX_SMALL_FILES = 40;

/** A top level with more instructions than this holds schemas or the like. */
const MAX_TOP_LEVEL = 3_000;

const CREATES_CLIENT = /\.(?:producer|consumer)\(|\bnew [\w$.]*(?:Kafka|Producer|Consumer)\b/;

const isIndex = (file: string): boolean => isBarrel(file) || /\bindex\.\w+$/.test(file);

export const isInLargePackage = (file: string, root: string): boolean =>
  sourcesNear(file, root).length > MAX_SMALL_FILES;

/** Whether a file is in a large package, and imports no file with a transaction directly. */
export const isDistantCaller = (file: string, root: string): boolean =>
  isInLargePackage(file, root) &&
  !dependenciesOf(file, root).some((dependency) => isCandidate(dependency, root));

/** Whether a file has a very long top level, and nothing to do with Kafka. */
export const isBulkData = (file: string, { root, parser }: ProjectScope): boolean =>
  !reachesKafka(file, root) && (loadModule(file, parser)?.main.instructionCount ?? 0) > MAX_TOP_LEVEL;

/** Whether a file has a router, but no application, error handler, producer or import of a computed path. */
const isPlainRouter = perEpoch((file): boolean => {
  const text = readSource(file) ?? '';
  return (
    /\bRouter\(/.test(text) &&
    !/\bexpress\(\)|\bnew Koa\b|\(\s*_?e(?:rr|rror)?\b[^()]*,[^()]*,[^()]*,|\bawait next\(/.test(text) &&
    // A `use()` after the last route may add an imported error handler.
    /\.(?:get|post|put|patch|delete)\(\s*['"`]\//.test(text.slice(text.lastIndexOf('.use(') + 1)) &&
    !CREATES_CLIENT.test(text) &&
    !hasComputedImport(text)
  );
});

/**
 * A test of whether a file is a router that neither mounts `linted` nor is imported by it. Without it, the
 * search for a route's error handlers would execute all routers again for each route.
 */
export function otherRoutersOf(linted: string, root: string): (file: string) => boolean {
  const related = lazy(() => {
    const passesOn = (file: string): boolean => file === linted || isPlainRouter(file) || isIndex(file);
    const mounting = reachableFrom([linted], (file) => (passesOn(file) ? importersOf(file, root) : []));
    return new Set([...mounting, ...dependenciesOf(linted, root)]);
  });
  return (file) => isPlainRouter(file) && !related().has(file);
}

/**
 * A test of whether an export of a file that depends on Kafka may be a client or a publisher. Any other
 * import, such as the configuration, is executed only when an error or a producer depends on it.
 */
export const mayExportClient = perScope((scope) => {
  const { root } = scope;
  const hasClient = onceByKey((file: string): boolean => {
    const { transacts, whole, hasExport } = reachOf(file, scope);
    return (
      transacts ||
      hasExport ||
      whole !== 0 ||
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
