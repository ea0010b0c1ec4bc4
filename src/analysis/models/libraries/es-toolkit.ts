import type { Library } from './library.ts';

export const ES_TOOLKIT: Library = {
  source: `
async function retry(fn, options = {}) {
  const { retries = Infinity, shouldRetry } = typeof options === 'number' ? { retries: options } : options;
  for (let attempt = 0; ; attempt++) {
    try {
      return await fn();
    } catch (error) {
      if (shouldRetry && !shouldRetry(error, attempt)) throw error;
      if (retries !== Infinity && attempt >= retries) throw error;
    }
  }
}
`,
  exports: {
    'es-toolkit:retry': 'retry',
    'es-toolkit/function:retry': 'retry',
  },
};
