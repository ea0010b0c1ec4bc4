import { sameNames, type Library } from './library.js';

/** The static functions. They give native promises, on which Bluebird's own methods are unknown calls. */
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
async function delay(milliseconds, value) {
  return await value;
}
`,
  exports: {
    ...sameNames('bluebird:', ['resolve', 'reject', 'all', 'attempt', 'mapSeries', 'each', 'delay']),
    'bluebird:try': 'attempt',
  },
};
