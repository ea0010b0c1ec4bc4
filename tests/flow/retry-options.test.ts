import { describe } from 'vitest';
import { KAFKAJS, RDKAFKA, inTransaction, itLeavesAlone, itReports } from './variations.js';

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

describe('es-toolkit, radash and @lifeomic/attempt', () => {
  const IMPORTS = `import { retry as toolkit } from 'es-toolkit';
    import * as radash from 'radash';
    import { retry as attempt } from '@lifeomic/attempt';`;
  const around = (work: string): string => `${KAFKAJS} ${IMPORTS} ${inTransaction(`await ${work};`)}`;
  const started = (work: string): string => `${RDKAFKA} ${IMPORTS} export const start = () => ${work};`;

  itReports('no-transactional-send-retry', around, [
    ['toolkit(() => tx.send(m), 1)'],
    ['toolkit(() => tx.send(m), { retries: 3 })'],
    ['radash.retry({ times: 3 }, () => tx.send(m))'],
    ['attempt(() => tx.send(m))'],
  ]);
  itLeavesAlone(around, [
    ['toolkit(() => tx.send(m), 0)'],
    ['toolkit(() => tx.send(m), { retries: 3, shouldRetry: classify })'],
    ['radash.retry({ times: 1 }, () => tx.send(m))'],
    ['radash.retry({ times: 3 }, (exit) => tx.send(m).catch(exit))'],
    ['attempt(() => tx.send(m), { maxAttempts: 1 })'],
    ['attempt(() => tx.send(m), { handleError: (error, context) => context.abort() })'],
    ['attempt((context) => { context.abort(); return tx.send(m); })'],
  ]);
  itReports('no-futile-retry', started, [['toolkit(() => init(), { shouldRetry: (e) => e.isRetriable })']]);
  itLeavesAlone(started, [['toolkit(() => init(), { retries: 3, shouldRetry: (e) => e.isRetriable })']]);
});
