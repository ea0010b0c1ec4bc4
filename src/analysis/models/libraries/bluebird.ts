import { sameNames, type Library } from './library.ts';

/**
 * The static functions give native promises. The methods follow finally.js and catch_filter.js of version
 * 3.7.2.
 */
export const BLUEBIRD: Library = {
  source: `
function resolve(value) {
  return Promise.resolve(value);
}
function reject(error) {
  return Promise.reject(error);
}
function all(promises) {
  return Promise.all(promises);
}
async function attempt(fn) {
  return await fn();
}
async function mapSeries(items, mapper) {
  const list = await items;
  const results = [];
  for (const item of list) append(results, await mapper(await item, indexOf(item)));
  return sizedLike(results, list);
}
async function each(items, fn) {
  await mapSeries(items, fn);
  return await items;
}
function fromCallback(start) {
  return new Promise((resolve, reject) => start((error, value) => (error ? reject(error) : resolve(value))));
}
async function thenReturn(value) {
  await this;
  return value;
}
async function thenThrow(error) {
  await this;
  throw error;
}
async function tap(handler) {
  const value = await this;
  await handler(value);
  return value;
}
function matches(error, filter) {
  if (isUnknown(filter) || isClass(filter)) return error instanceof filter;
  if (typeof filter === 'function') return filter(error);
  for (const [key, value] of Object.entries(filter)) if (error[key] !== value) return false;
  return true;
}
async function filteredCatch(handler, ...filters) {
  try {
    return await this;
  } catch (error) {
    if (!isGiven(filters[0])) return await handler(error);
    for (const filter of filters) if (matches(error, filter)) return await handler(error);
    throw error;
  }
}
function tapCatch(handler, ...filters) {
  return filteredCatch.call(this, async (error) => {
    await handler(error);
    throw error;
  }, ...filters);
}
async function delay(milliseconds, value) {
  return await value;
}
`,
  exports: {
    ...sameNames('bluebird:', [
      'resolve',
      'reject',
      'all',
      'attempt',
      'mapSeries',
      'each',
      'delay',
      'fromCallback',
    ]),
    ...sameNames('unknown.', ['thenReturn', 'thenThrow']),
    ...sameNames('bluebird#', ['tap', 'tapCatch']),
    'bluebird#catch': 'filteredCatch',
    'bluebird:fromNode': 'fromCallback',
    'bluebird:try': 'attempt',
  },
};
