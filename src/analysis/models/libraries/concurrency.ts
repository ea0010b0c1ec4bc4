/*
 * Limiters, queues and locks. The analysis has no interleavings, so that each runs its tasks at once and in
 * order.
 */
import type { Library } from './library.ts';

const LOCKS = ['Mutex', 'MutexInterface', 'Semaphore', 'SemaphoreInterface', 'withTimeout', 'tryAcquire'];

/** The function of the model that runs a task which can overlap with the next only after a timeout. */
export const RUN_UNTIL_TIMEOUT = 'runUntilTimeout';

/** The function of the model that runs a task of a limiter or a queue whose concurrency is above one. */
export const RUN_IN_PARALLEL = 'runInParallel';

export const CONCURRENCY: Library = {
  source: `
async function callInTurn(fn, ...args) {
  return await fn(...args);
}
async function run(task) {
  return await task({});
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
    callInTurn: 'callInTurn',
    mapInTurn: 'mapInTurn',
    ...Object.fromEntries(LOCKS.map((name) => [`async-mutex:${name}().runExclusive`, 'run'])),
  },
};

/**
 * A map, limiter or queue whose concurrency is known to be above one starts several tasks at once, like
 * `Promise.all(items.map(mapper))`. Any other runs them in turn.
 */
export const PARALLEL_TASKS: Library = {
  source: `
function isAboveOne(concurrency) {
  const isUnlimited = concurrency === Infinity;
  return isUnknown(concurrency) ? !isUnknown(isUnlimited) && isUnlimited : isGiven(concurrency) && concurrency > 1;
}
function isParallel(options) {
  if (isUnknown(options)) return false;
  const concurrency = asWritten(options?.concurrency);
  return !isGiven(concurrency) || isAboveOne(concurrency);
}
async function map(items, mapper, options) {
  if (!isParallel(options)) return await mapInTurn(await items, mapper, options);
  // Awaiting an unknown value would count as waiting for a lock.
  const list = isUnknown(items) ? items : await items;
  const results = list.map(async (item, index) => await mapper(isUnknown(item) ? item : await item, index));
  if (options?.stopOnError !== false) return await Promise.all(results);
  return await mapInTurn(results, (result) => result, options);
}
function ${RUN_IN_PARALLEL}(task, ...args) {
  return task(...args);
}
async function limit(fn, ...args) {
  const isShared = isAboveOne(optionOf(this)) || isAboveOne(optionOf(this, 'concurrency'));
  return await (isShared ? ${RUN_IN_PARALLEL}(fn, ...args) : callInTurn(fn, ...args));
}
function limitEach(items, mapper) {
  return Promise.all(Array.from(items).map((item, index) => limit.call(this, mapper, item, index)));
}
function lacks(queue, name) {
  const option = optionOf(queue, name);
  return !isUnknown(option) && option === null;
}
function optionFor(queue, options, name) {
  // It is unknown whether { ...rest } has the option.
  const isWritten = !isUnknown(options) && isGiven(options) && name in options;
  return !isUnknown(isWritten) && isWritten ? options[name] : optionOf(queue, name);
}
function timeoutOf(queue, options) {
  const timeout = optionFor(queue, options, 'timeout');
  if (isUnknown(options) || !isGiven(options) || isOlderThan('p-queue', '7.3.3')) return timeout;
  // Since 7.3.3, a task's options are spread over the queue's, so { timeout: undefined } lifts the timeout.
  return asWritten({ timeout, ...options }.timeout);
}
function hasDeadline(queue, options) {
  const timeout = timeoutOf(queue, options);
  const isEndless = timeout === Infinity;
  if (!isGiven(timeout) || (!isUnknown(isEndless) && isEndless)) return false;
  // A timeout of 0 ends at once before 7.3.3. From then on it is ignored, and version 9 refuses it.
  const isZero = timeout === 0;
  return isUnknown(isZero) || !isZero || isOlderThan('p-queue', '7.3.3') === true;
}
// Before version 9, a task that times out is fulfilled, unless throwOnTimeout is set.
function isQuiet(queue, options) {
  const throws = optionFor(queue, options, 'throwOnTimeout');
  return isOlderThan('p-queue', 9) && !isUnknown(throws) && (throws === null || throws === false);
}
function ${RUN_UNTIL_TIMEOUT}(task) {
  return task({});
}
async function enqueue(task, options) {
  const isUnlimited = lacks(this, 'concurrency') && lacks(this, 'intervalCap');
  const other = alternativeTo(this);
  const mayTimeOut = hasDeadline(this, options) || hasDeadline(other, options);
  let result;
  if (isUnlimited || isAboveOne(optionOf(this, 'concurrency'))) {
    // With a timeout, a concurrency of 1 would not keep the tasks apart either, so no message advises it.
    result = mayTimeOut ? task({}) : ${RUN_IN_PARALLEL}(task, {});
  } else if (mayTimeOut && !isInTransaction()) {
    // A task that times out frees its slot. If it is part of a transaction, the overlap is harmless, because
    // that transaction must be aborted anyway.
    result = ${RUN_UNTIL_TIMEOUT}(task);
  } else {
    result = callInTurn(task, {});
  }
  if (mayTimeOut) result = pTimeout(result, isQuiet(this, options) ? { message: false } : {});
  if (!hasActiveListener(this, 'error')) return await result;
  try {
    return await result;
  } catch (error) {
    this.emit('error', error);
    throw error;
  }
}
function enqueueAll(tasks, options) {
  return Promise.all(tasks.map((task) => enqueue.call(this, task, options)));
}
async function onIdle() {
  waitForCallsOf(enqueue);
}
`,
  exports: {
    'p-map:': 'map',
    'bluebird:map': 'map',
    'p-limit:()': 'limit',
    'p-limit:LimitFunction()': 'limit',
    'p-limit:().map': 'limitEach',
    'p-limit:LimitFunction().map': 'limitEach',
    'p-queue:().add': 'enqueue',
    'p-queue:().addAll': 'enqueueAll',
    'p-queue:().onIdle': 'onIdle',
    'p-queue:().onPendingZero': 'onIdle',
    isAboveOne: 'isAboveOne',
  },
  isParallel: true,
};
