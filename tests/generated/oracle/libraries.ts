import asyncRetry from 'async-retry';
import pRetry from 'p-retry';

/** The packages that generated programs require. Their real code runs. */
export const LIBRARIES: Readonly<Record<string, unknown>> = {
  'async-retry': asyncRetry,
  'p-retry': { default: pRetry },
};
