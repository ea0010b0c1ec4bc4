/*
 * The helpers of iterators and streams. An iterator's are lazy. A stream's also await each callback, up to
 * their `concurrency`. `filter`, `take` and `drop` are taken to keep every element.
 */
import { allocate } from '../engine/collections/collections.ts';
import { withStep, type SequenceKind } from '../engine/collections/lazy-sequences.ts';
import type { Native } from '../engine/interpreter.ts';
import { computing } from './intrinsics.ts';
import { sameNames, type Library } from './libraries/library.ts';

/** The function of the model that runs a callback of a stream whose concurrency is above one. */
export const RUN_IN_STREAM = 'runInStream';

/** The function of the model that computes one element of a stream's `map`. */
export const STREAM_STEP = 'streamStep';

export const ITERATORS: Library = {
  source: `
function map(callback) {
  return lazyIterator(this, (item) => callback(item, indexOf(item)));
}
function flatMap(callback) {
  return lazyIterator(this, (item) => {
    for (const inner of callback(item, indexOf(item))) return inner;
  });
}
function filter(callback) {
  return lazyIterator(this, (item) => (callback(item, indexOf(item)), item));
}
function take() {
  return this;
}
function toArray() {
  const results = [];
  for (const item of this) append(results, item);
  return sizedLike(results, this);
}
function from(items) {
  return items;
}
function concat(...parts) {
  return parts.flatMap((part) => [...part]);
}
`,
  exports: {
    ...sameNames('iterator.', ['map', 'flatMap', 'filter', 'take', 'toArray']),
    ...sameNames('Iterator.', ['from', 'concat']),
    'iterator.drop': 'take',
    'stream.take': 'take',
    'stream.drop': 'take',
  },
};

export const STREAMS: Library = {
  source: `
function ${RUN_IN_STREAM}(step, item) {
  return step(item);
}
function map(callback, options) {
  // Awaiting an unknown value would count as waiting for a lock.
  const ${STREAM_STEP} = async (item) => await callback(isUnknown(item) ? item : await item, {});
  if (!isAboveOne(asWritten(options?.concurrency))) return lazyStream(this, ${STREAM_STEP});
  return lazyStream(Array.from(this, (item) => ${RUN_IN_STREAM}(${STREAM_STEP}, item)), (result) => result);
}
function flatMap(callback, options) {
  return map.call(this, async (item) => {
    for await (const inner of await callback(item, {})) return inner;
  }, options);
}
function filter(callback, options) {
  return map.call(this, async (item) => (await callback(item, {}), item), options);
}
async function forEach(callback, options) {
  if (isAboveOne(asWritten(options?.concurrency))) await Promise.all(map.call(this, callback, options));
  else for await (const item of this) await callback(item, {});
}
async function find(callback, options) {
  await forEach.call(this, callback, options);
  return unknown();
}
async function reduce(callback, initial) {
  let result = initial;
  for await (const item of this) result = await callback(result, item, {});
  return result;
}
function toArray() {
  return Array.fromAsync(this);
}
`,
  exports: {
    ...sameNames('stream.', ['map', 'flatMap', 'filter', 'forEach', 'find', 'reduce', 'toArray']),
    'stream.some': 'find',
    'stream.every': 'find',
  },
};

const lazy = (kind: SequenceKind): Native =>
  computing((interpreter, { state, site }, input, step) =>
    allocate(interpreter, state, site, withStep(state, kind, input, step)),
  );

export const SEQUENCE_NATIVES: ReadonlyMap<string, Native> = new Map([
  ['lazyIterator', lazy('iterator')],
  ['lazyStream', lazy('stream')],
]);
