/*
 * What is known of the file system is kept for one epoch, which is meant to be one run of the linter. A plugin is not told when a run
 * starts, so an epoch ends after a pause, or when a file is linted a second time, as in an editor. The passes of `--fix` do not end it.
 */

const MAX_PAUSE_MS = 2000;

const caches: Map<string, unknown>[] = [];
const linted = new Set<string>();
let lastTime = 0;
/** The last lint, until control returns to the event loop. ESLint runs the passes of `--fix` synchronously. */
let running: { readonly file: string; readonly text: string } | undefined;

export function startEpoch(): void {
  for (const cache of caches) cache.clear();
  linted.clear();
}

/** Notes that a file is about to be linted. */
export function noteLint(file: string, text: string): void {
  const time = Date.now();
  const isFixPass = file === running?.file && text !== running.text;
  if ((linted.has(file) && !isFixPass) || time - lastTime > MAX_PAUSE_MS) startEpoch();
  linted.add(file);
  lastTime = time;
  if (!running) queueMicrotask(() => (running = undefined));
  running = { file, text };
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
