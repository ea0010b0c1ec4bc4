/* The package `retry`, and the two that wrap it in promises and share its options. */
import type { Library } from './library.ts';

export const NODE_RETRY: Library = {
  source: `
function isExhausted(attempt, { retries = 10, forever, maxRetryTime } = {}) {
  const isUnlimited = (forever || retries === Infinity) && !maxRetryTime;
  return !isUnlimited && attempt > retries;
}

// The analysis calls callbacks at once, so that an attempt has asked for the next one by the time it returns.
function operation(options) {
  let attempt = 1;
  let isRetrying = false;
  let lastError = null;
  return {
    attempt(fn) {
      for (; ; attempt++) {
        isRetrying = false;
        observe(fn(attempt));
        if (!isRetrying) return;
      }
    },
    retry(error) {
      if (!error) return false;
      lastError = error;
      if (isExhausted(attempt, options)) return false;
      isRetrying = true;
      return true;
    },
    attempts: () => attempt,
    mainError: () => lastError,
    errors: () => [lastError],
    stop() {
      isRetrying = false;
    },
    reset() {},
  };
}

// bail() only rejects the result: an attempt that throws afterwards is still retried.
async function asyncRetry(fn, options) {
  let bailed;
  let hasBailed = false;
  const bail = (error) => {
    bailed ??= { reason: error ?? new Error('Aborted') };
  };
  for (let attempt = 1; ; attempt++) {
    let value;
    try {
      value = await fn(bail, attempt);
    } catch (error) {
      const isFinal = !isUnknown(error.bail) && error.bail;
      if (isFinal || isExhausted(attempt, options)) throw bailed ? bailed.reason : error;
      options?.onRetry?.(error, attempt);
      hasBailed = bailed !== undefined;
      continue;
    }
    // An error that made the caller give up is taken to recur, so that no later attempt succeeds.
    if (hasBailed) endPath();
    if (bailed) throw bailed.reason;
    return value;
  }
}

class RetryRequest {
  constructor(retried) {
    this.retried = retried;
  }
}
function isRetryRequest(error) {
  return !isUnknown(error) && error instanceof RetryRequest;
}
function requestRetry(error) {
  throw isRetryRequest(error) ? error : new RetryRequest(error);
}
async function promiseRetry(first, second) {
  const isSwapped = typeof second === 'function' && typeof first !== 'function';
  const fn = isSwapped ? second : first;
  for (let attempt = 1; ; attempt++) {
    try {
      return await fn(requestRetry, attempt);
    } catch (error) {
      if (!isRetryRequest(error)) throw error;
      if (isExhausted(attempt, isSwapped ? first : second)) throw error.retried;
    }
  }
}
`,
  exports: {
    'retry:operation': 'operation',
    'async-retry:': 'asyncRetry',
    'promise-retry:': 'promiseRetry',
  },
};
