import type { Library } from './library.js';

/** Follows version 7, whose hooks receive a context. `forever` and `pRetry.AbortError` are those of earlier versions. */
export const P_RETRY: Library = {
  source: `
class AbortError extends Error {
  constructor(reason) {
    super();
    this.name = 'AbortError';
    this.originalError = typeof reason === 'string' ? new Error(reason) : reason;
  }
}
async function pRetry(input, options = {}) {
  const { retries = 10 } = options;
  for (let attemptNumber = 1; ; attemptNumber++) {
    try {
      return await input(attemptNumber);
    } catch (error) {
      if (error instanceof AbortError) throw error.originalError;
      const context = { error, attemptNumber, retriesLeft: retries - attemptNumber + 1 };
      await options.onFailedAttempt?.(context);
      const isUnlimited = (options.forever || retries === Infinity) && !options.maxRetryTime;
      if (!isUnlimited && attemptNumber > retries) throw error;
      if (options.shouldRetry && !(await options.shouldRetry(context))) throw error;
    }
  }
}
function makeRetriable(fn, options) {
  return function (...args) {
    return pRetry(() => fn.call(this, ...args), options);
  };
}
`,
  exports: {
    'p-retry:': 'pRetry',
    'p-retry:AbortError': 'AbortError',
    'p-retry:makeRetriable': 'makeRetriable',
  },
};
