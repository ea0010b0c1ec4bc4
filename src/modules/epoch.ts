/*
 * What is known of the file system is kept for one epoch, which is meant to be one run of the linter. A plugin is not told when a run
 * starts, so an epoch ends when a file is linted a second time, as in an editor, or when it is a few seconds old.
 */

const MAX_AGE_MS = 5000;

const caches: Map<string, unknown>[] = [];
const linted = new Set<string>();
let start = 0;

/** Notes that a file is about to be linted. */
export function noteLint(file: string): void {
  const now = Date.now();
  if (linted.has(file) || now - start > MAX_AGE_MS) {
    for (const cache of caches) cache.clear();
    linted.clear();
    start = now;
  }
  linted.add(file);
}

/** Computes a value for a key once in each epoch. Further arguments must not change the value. */
export function perEpoch<Rest extends unknown[], V>(
  compute: (key: string, ...rest: Rest) => V,
): (key: string, ...rest: Rest) => V {
  const cache = new Map<string, V>();
  caches.push(cache);
  return (key, ...rest) => {
    if (!cache.has(key)) cache.set(key, compute(key, ...rest));
    return cache.get(key) as V;
  };
}
