/* The modules of Node.js that call, await or throw. */
import type { Library } from './library.ts';

const ASSERT = ['assert:', 'assert/strict:'];

export const NODE: Library = {
  source: `
// The emitter does not escape: waiting for an event of a producer does nothing to its transaction.
async function once(emitter) {
  return await (exportNameOf(emitter) === 'AbortSignal.timeout()' ? sleep() : unknown());
}
function ok(value, message) {
  if (!value) throw new Error(message);
}
function fail(message) {
  throw message instanceof Error ? message : new Error(message);
}
`,
  exports: {
    'events:once': 'once',
    'util:aborted': 'once',
    'assert:strict.fail': 'fail',
    ...Object.fromEntries(
      ASSERT.flatMap((module) => [
        [module, 'ok'],
        [`${module}ok`, 'ok'],
        [`${module}fail`, 'fail'],
      ]),
    ),
  },
};
