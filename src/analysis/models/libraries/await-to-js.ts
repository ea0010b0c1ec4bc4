import type { Library } from './library.ts';

export const AWAIT_TO_JS: Library = {
  source: `
async function to(promise) {
  try {
    return [null, await promise];
  } catch (error) {
    return [error, undefined];
  }
}
`,
  exports: { 'await-to-js:': 'to', 'await-to-js:to': 'to' },
};
