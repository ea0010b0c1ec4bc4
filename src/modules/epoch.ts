/*
 * Keeps what is known of the file system up to date. Everything that is read from it is recorded as an observation, and everything that is
 * derived from observations is kept for one epoch. Before a lint the observations are repeated; the epoch ends if one of them has changed.
 * The lints of one run of the linter share that check, or its cost would be quadratic in the size of the project.
 */

import { cachedIn, onceByKey } from '../cache/memoize.js';

/** More observations than this end the epoch, so that a long-lived process does not collect every project that it has seen. */
const MAX_OBSERVATIONS = 100_000;

/** The command lines of ESLint and oxlint, and ESLint's workers, lint each file once and exit. */
const IS_SINGLE_RUN =
  /[\\/](?:(?:\.bin|bin)[\\/](?:eslint|oxlint)(?:\.js)?|lib[\\/]eslint[\\/]worker\.js)$/.test(
    process.argv[1] ?? '',
  ) && !process.argv.includes('--lsp');

const caches: Map<string, unknown>[] = [];
/** Each repeats one observation, and says whether it still holds. */
let checks: (() => boolean)[] = [];

/** Ends the epoch if the file system has changed. */
export function refresh(): void {
  if (checks.length <= MAX_OBSERVATIONS && checks.every((holds) => holds())) return;
  for (const cache of caches) cache.clear();
  checks = [];
}

/** The number of callbacks in this turn of the event loop that have linted a file. */
let callbacks = 0;
let isInCallback = false;

/**
 * Whether a lint was requested before the last check. `lintFiles()` reads its files concurrently and lints each in the callback of its read,
 * so that one turn of the event loop runs many. A caller that lints, changes a file and lints again either stays in one callback, or waits
 * for I/O, which ends the turn by the second time.
 */
function continuesBatch(): boolean {
  if (isInCallback) return false;
  isInCallback = true;
  // A tick that a microtask schedules runs after all microtasks.
  queueMicrotask(() => {
    process.nextTick(() => (isInCallback = false));
  });
  if (callbacks === 0) setImmediate(() => (callbacks = 0));
  return ++callbacks > 2;
}

let runs = 0;

/** Runs a command that lints many files and changes none before it has linted the last. Its lints share one check. */
export async function asOneRun<T>(command: () => T | Promise<T>): Promise<T> {
  refresh();
  runs++;
  try {
    return await command();
  } finally {
    runs--;
  }
}

/** Notes that a file is about to be linted. */
export function noteLint(): void {
  if (!IS_SINGLE_RUN && runs === 0 && !continuesBatch()) refresh();
}

/** Computes a value for a key once in each epoch. It may read the file system only through observations. */
export function perEpoch<V>(compute: (key: string) => V): (key: string) => V {
  const cache = new Map<string, V>();
  caches.push(cache);
  return cachedIn(cache, compute);
}

/** Like {@link perEpoch}, for a value that also depends on the project's root. */
export function perProject<V>(compute: (key: string, root: string) => V): (key: string, root: string) => V {
  const inProject = perEpoch((root) => onceByKey((key: string) => compute(key, root)));
  return (key, root) => inProject(root)(key);
}

/** Makes an observation of a function that reads the file system. Two results with the same stamp are the same. */
export const observed = <V>(
  read: (key: string) => V,
  stampOf: (value: V) => string | undefined,
): ((key: string) => V) =>
  perEpoch((key) => {
    const value = read(key);
    const stamp = stampOf(value);
    checks.push(() => stampOf(read(key)) === stamp);
    return value;
  });
