import { describe } from 'vitest';
import { KAFKAJS, RDKAFKA, inTransaction, itLeavesAlone, itReports } from './variations.js';

describe('an operation of `retry` around a send', () => {
  const program = (options: string, condition = ''): string => `${KAFKAJS}
    import retry from 'retry';
    ${inTransaction(`const operation = retry.operation(${options});
      await new Promise((resolve, reject) => operation.attempt(async () => {
        try { resolve(await tx.send(m)); } catch (error) {
          if (${condition} operation.retry(error)) return;
          reject(error);
        }
      }));`)}`;

  itLeavesAlone(program, [['{ retries: 0 }'], ['', 'classify(error) &&']]);
  itReports('no-transactional-send-retry', program, [[''], ['{ retries: 3 }'], ['{ forever: true }']]);
});

describe('an operation of `retry` around the initialisation', () => {
  const program = (options: string, callback: string): string => `${RDKAFKA}
    import retry from 'retry';
    export function open(done) {
      const operation = retry.operation(${options});
      operation.attempt(() => producer.initTransactions(1000, (error) => { ${callback} }));
    }`;
  const ON_RETRIABLE = `if (error?.isRetriable && operation.retry(error)) return; done(error);`;

  itLeavesAlone(program, [
    ['{ retries: 3 }', ON_RETRIABLE],
    [
      '',
      `if (!error?.isRetriable) return done(error); if (!operation.retry(error)) done(operation.mainError());`,
    ],
  ]);
  itReports('no-futile-retry', program, [
    ['{ forever: true }', ON_RETRIABLE],
    ['', `if (operation.retry(error)) return; done(error ? operation.mainError() : null);`],
  ]);
  itReports('require-application-recoverable-path', program, [
    ['', `if (error?.isRetriable && operation.retry(error)) return; done();`],
  ]);
});

describe('`retry` of async around a send', () => {
  const program = (options: string): string => `${KAFKAJS}
    import async from 'async';
    ${inTransaction(`await async.retry(${options} async () => tx.send(m));`)}`;

  itLeavesAlone(program, [
    ['1,'],
    ['{ times: 1 },'],
    ['{ errorFilter: classify },'],
    ['{ errorFilter: () => false },'],
  ]);
  itReports('no-transactional-send-retry', program, [[''], ['3,'], ['{ times: 3, interval: 100 },']]);
});
