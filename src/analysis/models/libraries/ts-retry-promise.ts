import { sameNames, type Library } from './library.ts';

/** The default timeout of a minute bounds the retries too. */
export const TS_RETRY_PROMISE: Library = {
  source: `
class RetryError extends Error {
  constructor(message, lastError) {
    super(message);
    this.lastError = lastError;
  }
}
class NotRetryableError extends Error {
  constructor(message) {
    super(message);
    this.name = 'NotRetryableError';
    this.message = message;
  }
}
async function retry(fn, { retries = 10, timeout, retryIf, until } = {}) {
  const isExhausted = (attempt) => (retries !== 'INFINITELY' || timeout !== 'INFINITELY') && attempt > retries;
  for (let attempt = 1; ; attempt++) {
    try {
      const result = await fn();
      if (!until || until(result)) return result;
    } catch (error) {
      if (retryIf && !retryIf(error)) throw error;
      const isFinal = !isUnknown(error) && error instanceof NotRetryableError;
      if (isFinal || isExhausted(attempt)) throw new RetryError('Failed', error);
      continue;
    }
    if (isExhausted(attempt)) throw new RetryError('Failed');
  }
}
function retryDecorator(fn, config) {
  return (...args) => retry(() => fn(...args), config);
}
`,
  exports: sameNames('ts-retry-promise:', ['retry', 'retryDecorator', 'RetryError', 'NotRetryableError']),
};
