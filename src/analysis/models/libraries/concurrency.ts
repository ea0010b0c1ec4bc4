/*
 * Limiters, queues and locks. The analysis has no interleavings, so that each runs its tasks at once and in
 * order.
 */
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
async function enqueue(task) {
  return await task({});
}
function enqueueAll(tasks) {
  return Promise.all(tasks.map((task) => enqueue(task)));
}
async function onIdle() {
  waitForCallsOf(enqueue);
}
async function mapInTurn(items, mapper, { stopOnError = true } = {}) {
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
    'p-queue:().add': 'enqueue',
    'p-queue:().addAll': 'enqueueAll',
    'p-queue:().onIdle': 'onIdle',
    'p-queue:().onPendingZero': 'onIdle',
    mapInTurn: 'mapInTurn',
    ...Object.fromEntries(LOCKS.map((name) => [`async-mutex:${name}().runExclusive`, 'run'])),
  },
};

/** A map without a limit of one starts several mappers at once, like `Promise.all(items.map(mapper))`. */
export const PARALLEL_MAPS: Library = {
  source: `
function isParallel(options) {
  if (isUnknown(options)) return false;
  const concurrency = asWritten(options?.concurrency);
  if (!isGiven(concurrency)) return true;
  const isUnlimited = concurrency === Infinity;
  return isUnknown(concurrency) ? !isUnknown(isUnlimited) && isUnlimited : concurrency > 1;
}
async function map(items, mapper, options) {
  if (!isParallel(options) || options?.stopOnError === false) return await mapInTurn(await items, mapper, options);
  // Awaiting an unknown value would count as waiting for a lock.
  const list = isUnknown(items) ? items : await items;
  return await Promise.all(list.map(async (item, index) => await mapper(isUnknown(item) ? item : await item, index)));
}
`,
  exports: { 'p-map:': 'map', 'bluebird:map': 'map' },
  isParallel: true,
};
