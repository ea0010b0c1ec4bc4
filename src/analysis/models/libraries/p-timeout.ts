import type { Library } from './library.js';

/** A timeout does not cancel the operation, so that it is modelled as one that succeeds too late. */
export const P_TIMEOUT: Library = {
  source: `
class TimeoutError extends Error {
  constructor() {
    super();
    this.name = 'TimeoutError';
  }
}
async function pTimeout(promise, options) {
  const value = await promise;
  if (!choose()) return value;
  giveUp(promise);
  const { fallback, message } = typeof options === 'number' ? {} : options;
  if (fallback) return await fallback();
  if (message === false) return undefined;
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
