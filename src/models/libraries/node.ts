/* The modules of Node.js that call, await or throw. */
import type { Library } from './library.js';

const ASSERT = ['assert:', 'assert/strict:'];

export const NODE: Library = {
  source: `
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
