import type { Library } from './library.ts';

/**
 * Since version 7 the hooks receive a context instead of the error.
 * If the version is unknown, a parameter that is named like an error serves as both: `err` and `err.error`
 * are the error.
 */
export const P_RETRY: Library = {
  source: `
class AbortError extends Error {
  constructor(reason) {
    super();
    this.name = 'AbortError';
    // Unlike instanceof, a field also finds the user's subclasses.
    this.$isAbort = true;
    this.originalError = typeof reason === 'string' ? new Error(reason) : reason;
  }
}
function argumentFor(hook, context) {
  const isOld = isOlderThan('p-retry', 7);
  if (!(isOld ?? takesError(hook))) return context;
  if (!isOld) context.error.error = context.error;
  return context.error;
}
async function pRetry(input, options = {}) {
  const { retries = 10 } = options;
  for (let attemptNumber = 1; ; attemptNumber++) {
    try {
      return await input(attemptNumber);
    } catch (error) {
      if (!isUnknown(error.$isAbort) && error.$isAbort) throw error.originalError;
      const retriesLeft = retries - attemptNumber + 1;
      const context = { error, attemptNumber, retriesLeft };
      await options.onFailedAttempt?.(argumentFor(options.onFailedAttempt, context));
      const isUnlimited = (options.forever || retries === Infinity) && !options.maxRetryTime;
      if (!isUnlimited && attemptNumber > retries) throw error;
      if (options.shouldRetry && !(await options.shouldRetry(argumentFor(options.shouldRetry, context)))) throw error;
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
