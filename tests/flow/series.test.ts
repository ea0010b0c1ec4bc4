import { describe } from 'vitest';
import { itLeavesAlone, itReports, RDKAFKA } from './variations.js';

describe('the steps of async', () => {
  const program = (how: string, steps: string, last: string): string => `${RDKAFKA}
    import async from 'async';
    export function store(value, done) {
      async.${how}([(next) => producer.beginTransaction((error) => next(error)), ${steps}], (error) => { ${last} });
    }`;
  const SEND =
    "(next) => { try { producer.produce('t', null, value); } catch (e) { return next(e); } next(); }";
  const COMMIT = '(next) => producer.commitTransaction(100, next)';
  const ABORT = 'producer.abortTransaction(100, () => done(error));';

  itLeavesAlone(program, [
    ['series', SEND, `if (error) return ${ABORT} producer.commitTransaction(100, done);`],
    ['series', `${SEND}, ${COMMIT}`, `if (error?.isTxnRequiresAbort) return ${ABORT} done(error);`],
    ['series', `(next) => library.load(value, next), ${SEND}, ${COMMIT}`, 'done(error);'],
    [
      'waterfall',
      "(next) => next(null, value), (own, next) => { producer.produce('t', null, own); next(); }",
      `if (error) return ${ABORT} producer.commitTransaction(100, done);`,
    ],
    [
      'series',
      `(next) => library.insert(value, next), ${COMMIT}`,
      "if (error?.code === 'ER_DUP_ENTRY') console.warn('twice'); done(error);",
    ],
  ]);
  itReports('no-abort-after-commit', program, [
    ['series', `${SEND}, ${COMMIT}`, `if (error) return ${ABORT} done();`],
    ['waterfall', `${SEND}, ${COMMIT}`, `if (error) return ${ABORT} done();`],
  ]);
  itReports('require-application-recoverable-path', program, [
    ['series', COMMIT, 'if (error) console.error(error);'],
  ]);
});
