/* Limiters, queues and locks. The analysis has no interleavings, so that each runs its tasks at once and in order. */
import type { Library } from './library.js';

const LOCKS = ['Mutex', 'MutexInterface', 'Semaphore', 'SemaphoreInterface', 'withTimeout', 'tryAcquire'];

export const CONCURRENCY: Library = {
  source: `
async function limit(fn, ...args) {
  return await fn(...args);
}
async function run(task) {
  return await task({});
}
function runAll(tasks) {
  return Promise.all(tasks.map((task) => run(task)));
}
async function pMap(items, mapper, { stopOnError = true } = {}) {
  const results = [];
  const errors = [];
  for (const item of items) {
    try {
      append(results, await mapper(await item, indexOf(item)));
    } catch (error) {
      if (stopOnError) throw error;
      append(errors, error);
    }
  }
  if (errors.length > 0) throw new AggregateError(errors);
  return sizedLike(results, items);
}
`,
  exports: {
    'p-limit:()': 'limit',
    'p-limit:LimitFunction()': 'limit',
    'p-queue:().add': 'run',
    'p-queue:().addAll': 'runAll',
    'p-map:': 'pMap',

    ...Object.fromEntries(LOCKS.map((name) => [`async-mutex:${name}().runExclusive`, 'run'])),
  },
};
