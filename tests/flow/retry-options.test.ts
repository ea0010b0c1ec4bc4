import { describe } from 'vitest';
import { KAFKAJS, itLeavesAlone, itReports } from './variations.js';

describe('the options of a retry library', () => {
  const program = (body = '', helpers = ''): string => `${KAFKAJS}
import pRetry, { AbortError } from 'p-retry';
import retry from 'async-retry';
import { backOff } from 'exponential-backoff';
${helpers}
export async function run(rows, options) {
  ${body}
}
`;

  itLeavesAlone(program, [
    ['return pRetry(() => producer.transaction(), { retries: 3, shouldRetry: library.again });'],
    [
      `return pRetry(() => producer.transaction(), {
        retries: 3,
        shouldRetry: ({ error }) => classify(error).retry,
      });`,
    ],
    ['return pRetry(() => producer.transaction(), options.retry);'],
    [
      `return pRetry(() => producer.transaction(), {
        retries: 3,
        onFailedAttempt: ({ error }) => library.throwIfFatal(error),
      });`,
    ],
    [
      `return pRetry(() => producer.transaction(), {
        retries: 3,
        onFailedAttempt: async () => {
          await producer.disconnect();
          producer = make();
        },
      });`,
    ],
    ['return retry(() => producer.transaction(), { retries: 3, onRetry: () => { producer = make(); } });'],
    ['return backOff(() => producer.transaction(), { retry: (error) => error.code in library.CODES });'],
    ['return pRetry(() => write(rows), { retries: 0 });'],
    ['return backOff(() => write(rows), { numOfAttempts: 1 });'],
  ]);

  itReports('no-futile-retry', program, [
    [
      `return backOff(() => producer.transaction(), {
        retry: (error, n) => {
          console.warn(error);
          return n < 3;
        },
      });`,
    ],
  ]);
});
