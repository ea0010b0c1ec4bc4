import { sameNames, type Library } from './library.js';

/** The static functions give native promises, on which most of Bluebird's own methods are unknown calls. */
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
    'bluebird:fromNode': 'fromCallback',
    'bluebird:try': 'attempt',
  },
};
