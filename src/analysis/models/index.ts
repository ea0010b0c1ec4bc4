/*
 * The knowledge about built-ins and libraries, keyed by module and export. A model is either a native (a
 * TypeScript function that computes a call's outcomes), or JavaScript that is analysed like the user's.
 */
import { decorate } from '../engine/entry-points/attached.ts';
import type { Model, Models } from '../engine/interpreter.ts';
import { DECORATE_METHOD } from '../engine/operators.ts';
import type { Location } from '../ir/instructions.ts';
import { lowerModule } from '../ir/lower.ts';
import { onceByKey } from '../../support/memoize.ts';
import { isNamed, type Settings } from '../../settings.ts';
import { parseJavaScript } from '../project/parse.ts';
import { MODEL_PREFIX } from '../project/project.ts';
import { ARRAY_MODELS, ARRAY_SOURCE } from './arrays.ts';
import { findStorageMethod } from './async-storage.ts';
import { findBuiltIn, isGlobal } from './built-ins.ts';
import { COLLECTION_METHODS } from './collections.ts';
import { findContainerMethod } from './containers.ts';
import { decorateMethod } from './decorators.ts';
import { EVENT_NATIVES } from './events.ts';
import {
  entryKindOf,
  isScheduler,
  isControllerPackage,
  isNonBlockingMiddleware,
  jobQueueOf,
  returnsApplication,
  routeKindOf,
} from './frameworks.ts';
import { INTRINSICS } from './intrinsics.ts';
import { exitsBeforeSettling } from './libraries/close-with-grace.ts';
import { TS_PATTERN } from './libraries/ts-pattern.ts';
import { isLogger } from './loggers.ts';
import { LIBRARIES } from './libraries/index.ts';
import type { Library } from './libraries/library.ts';
import { findPatternFunction } from './patterns.ts';
import { PROMISE_MODELS, PROMISE_NATIVES, PROMISE_SOURCE } from './promises.ts';
import { ITERATORS, SEQUENCE_NATIVES, STREAMS } from './sequences.ts';
import { resolveServices, singletonOf } from './services.ts';
import { TABLE_NATIVES } from './tables.ts';
import { findTaxonomyFunction, taxonomyDataOf } from './taxonomy.ts';

const SOURCES: readonly Library[] = [
  { source: PROMISE_SOURCE, exports: PROMISE_MODELS },
  { source: ARRAY_SOURCE, exports: ARRAY_MODELS },
  ITERATORS,
  STREAMS,
  ...LIBRARIES,
];

const fileOf = (library: Library): string => `${MODEL_PREFIX}${SOURCES.indexOf(library)}`;

const MATCHER_FILE = fileOf(TS_PATTERN);

const moduleOf = onceByKey((library: Library) =>
  lowerModule({
    file: fileOf(library),
    text: '',
    ast: parseJavaScript(library.source),
  }),
);

const JAVASCRIPT_MODELS = new Map(
  SOURCES.flatMap((library) =>
    Object.entries(library.exports).map(([key, name]) => [key, { library, name }] as const),
  ),
);

/** `lodash-es:includes`, `lodash/includes.js:` and `lodash.includes:` are all `lodash:includes`. */
const withLodashAsOnePackage = (key: string): string =>
  key
    .replace(/^lodash(?:-es)?(?:\/lodash(?:\.js)?)?:/, 'lodash:')
    .replace(/^lodash(?:-es)?[/.](\w+)(?:\.js)?:$/, 'lodash:$1');

function find(given: string): Model | undefined {
  const key = withLodashAsOnePackage(given);
  const written = JAVASCRIPT_MODELS.get(key);
  if (written) return { module: moduleOf(written.library), name: written.name };
  if (key === DECORATE_METHOD) return decorateMethod;
  // A Fastify plugin gets its instance as an argument, so the receiver may be unknown.
  if (key === 'unknown.decorate' || key === 'unknown.decorateRequest') return decorate;
  return (
    COLLECTION_METHODS.get(key) ??
    PROMISE_NATIVES.get(key) ??
    SEQUENCE_NATIVES.get(key) ??
    EVENT_NATIVES.get(key) ??
    findStorageMethod(key) ??
    findContainerMethod(key) ??
    INTRINSICS.get(key) ??
    TABLE_NATIVES.get(key) ??
    findPatternFunction(key) ??
    findTaxonomyFunction(key) ??
    findBuiltIn(key)
  );
}

export const modelsFor = (settings: Settings): Models => ({
  find: onceByKey(find),
  dataOf: taxonomyDataOf,
  isMatcher: ({ file }) => file === MATCHER_FILE,
  isGlobal,
  singletonOf,
  resolveServices,
  entryKindOf,
  isScheduler,
  jobQueueOf,
  routeKindOf,
  returnsApplication,
  isControllerPackage,
  isNonBlockingMiddleware,
  isLibraryModel,
  exitsBeforeSettling,
  isLogger: (path, library) => isLogger(path, library, settings),
  isDeclaredLogger: (path) => isNamed(path, settings.log),
  isSurfacing: (path) => isNamed(path, settings.surface),
});

/** Whether a place is in the model of a package that may make calls wait for each other, as a lock does. */
export const isLibraryModel = ({ file }: Location): boolean =>
  LIBRARIES.some((library) => !library.isParallel && file === fileOf(library));

export const isStreamModel = ({ file }: Location): boolean => file === fileOf(STREAMS);
