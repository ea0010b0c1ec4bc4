import type { Library } from './library.ts';

/** A timeout does not cancel the operation, so that it is modelled as one that succeeds too late. */
export const P_TIMEOUT: Library = {
  source: `
class TimeoutError extends Error {
  constructor() {
    super();
    this.name = 'TimeoutError';
  }
}
// Before version 6, the call is pTimeout(promise, milliseconds, fallbackOrMessage).
function optionsOf(second, third) {
  if (!isUnknown(second) && typeof second === 'object') return second;
  const isFallback = !isUnknown(third) && typeof third === 'function';
  return isFallback ? { milliseconds: second, fallback: third } : { milliseconds: second, message: third };
}
async function pTimeout(promise, second, third) {
  const value = await promise;
  waitedFor(promise);
  const { milliseconds, fallback, message } = optionsOf(second, third);
  const isEndless = milliseconds === Infinity;
  if ((!isUnknown(isEndless) && isEndless) || !choose()) return value;
  giveUp(promise);
  if (fallback) {
    const result = await fallback();
    // Unknown code may always throw, so its return does not show that the operation was left pending.
    if (isUnknown(result)) waitedFor(promise);
    return result;
  }
  if (!isUnknown(message) && message === false) return undefined;
  throw message instanceof Error ? message : new TimeoutError();
}
`,
  exports: {
    'p-timeout:': 'pTimeout',
    'p-timeout:TimeoutError': 'TimeoutError',
    'p-queue:TimeoutError': 'TimeoutError',
    pTimeout: 'pTimeout',
  },
};
