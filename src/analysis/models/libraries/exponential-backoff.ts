import type { Library } from './library.ts';

export const EXPONENTIAL_BACKOFF: Library = {
  source: `
async function backOff(request, { numOfAttempts = 10, retry } = {}) {
  for (let attempt = 1; ; attempt++) {
    try {
      return await request();
    } catch (error) {
      if (retry && !(await retry(error, attempt))) throw error;
      if (numOfAttempts !== Infinity && attempt >= numOfAttempts) throw error;
    }
  }
}
`,
  exports: { 'exponential-backoff:backOff': 'backOff' },
};
