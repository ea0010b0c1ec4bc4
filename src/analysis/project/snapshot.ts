/*
 * Caches what is known of the file system, and keeps it up to date. Each read is recorded as an observation.
 * The observations, and everything that is derived from them, make up the snapshot. Before a lint the
 * observations are repeated, and the snapshot is discarded if one of them has changed. In a large project
 * that check is reused for a short time, or the cost of linting all files would be quadratic in their number.
 */

import { cachedIn, onceByKey } from '../../support/memoize.ts';

/**
 * More observations than this discard the snapshot, so that a long-lived process does not collect every
 * project that it has seen.
 */
const MAX_OBSERVATIONS = 100_000;

/** Up to this many observations are repeated before every lint. */
const FEW_OBSERVATIONS = 200;

/** How long a check of more observations holds for the files that have not been linted since. */
const LIFETIME_MS = 2000;

/**
 * The command lines of ESLint and oxlint, and ESLint's workers, lint each file once and exit.
 *
 * `--fix` needs no exception. Each of its passes is analysed from the text that the linter passes in, which
 * enters these caches only if it equals the text on disk (see `sharedRun`). ESLint writes the fixed files
 * after the last lint, so its imports do not change meanwhile.
 */
const SEEMS_SINGLE_RUN =
  /[\\/](?:(?:\.bin|bin)[\\/](?:eslint|oxlint)(?:\.js)?|lib[\\/]eslint[\\/]worker\.js)$/.test(
    process.argv[1] ?? '',
  ) && !process.argv.includes('--lsp');

const caches: Map<string, unknown>[] = [];
/** Each repeats one observation, and says whether it still holds. */
let checks: (() => boolean)[] = [];

let checkedAt = 0;
const lintedSinceCheck = new Set<string>();

/** Discards the snapshot if the file system has changed. */
export function refresh(): void {
  checkedAt = performance.now();
  lintedSinceCheck.clear();
  if (checks.length <= MAX_OBSERVATIONS && checks.every((holds) => holds())) return;
  for (const cache of caches) cache.clear();
  checks = [];
}

let activeCommands = 0;

/**
 * Runs a command that lints many files. Its lints share one check, so it must call {@link refresh} after it
 * has written a file.
 */
export async function asOneRun<T>(command: () => T | Promise<T>): Promise<T> {
  refresh();
  activeCommands++;
  try {
    return await command();
  } finally {
    activeCommands--;
  }
}

/** Call this before each lint. It refreshes the snapshot, unless the process lints each file only once. */
export function noteLint(file: string): void {
  const singleRunSetting = process.env['KAFKA_TRANSACTIONS_SINGLE_RUN'];
  if (activeCommands > 0 || (singleRunSetting ? singleRunSetting === 'true' : SEEMS_SINGLE_RUN)) return;

  // A second lint of the same file may follow an edit.
  const isExpired = lintedSinceCheck.has(file) || performance.now() - checkedAt > LIFETIME_MS;
  if (singleRunSetting || isExpired || checks.length <= FEW_OBSERVATIONS) refresh();
  lintedSinceCheck.add(file);
}

/** Computes a value for a key once for each snapshot. It may read files only through observations. */
export function perSnapshot<V>(compute: (key: string) => V): (key: string) => V {
  const cache = new Map<string, V>();
  caches.push(cache);
  return cachedIn(cache, compute);
}

/** Like {@link perSnapshot}, for a value that also depends on the project's root. */
export function perProject<V>(compute: (key: string, root: string) => V): (key: string, root: string) => V {
  const inProject = perSnapshot((root) => onceByKey((key: string) => compute(key, root)));
  return (key, root) => inProject(root)(key);
}

/**
 * Makes an observation of a function that reads the file system. Two results with the same stamp are the
 * same.
 */
export const observed = <V>(
  read: (key: string) => V,
  stampOf: (value: V) => string | undefined,
): ((key: string) => V) =>
  perSnapshot((key) => {
    const value = read(key);
    const stamp = stampOf(value);
    checks.push(() => stampOf(read(key)) === stamp);
    return value;
  });
