/* The modules of Node.js that call, await or throw. */
import type { Library } from './library.js';

const ASSERT = ['assert:', 'assert/strict:'];

export const NODE: Library = {
  source: `
// Whatever the callback reaches can get the store back from getStore().
function runWithStore(store, fn, ...args) {
  unknown(store);
  return fn(...args);
}
// The emitter does not escape: waiting for an event of a producer does nothing to its transaction.
async function once() {
  return await unknown();
}
function ok(value, message) {
  if (!value) throw new Error(message);
}
async function rejects(subject) {
  try {
    await (typeof subject === 'function' ? subject() : subject);
  } catch (error) {
    unknown(error);
    return;
  }
  endPath();
}
`,
  exports: {
    'async_hooks:AsyncLocalStorage().run': 'runWithStore',
    'events:once': 'once',
    ...Object.fromEntries(
      ASSERT.flatMap((module) => [
        [module, 'ok'],
        [`${module}ok`, 'ok'],
        [`${module}rejects`, 'rejects'],
      ]),
    ),
  },
};
