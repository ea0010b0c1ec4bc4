'use strict';

const { CODES, Producer } = require('node-rdkafka');

const { ERRORS } = CODES;

/** What to do about a failed commit, by its code. */
const ON_COMMIT_ERROR = new Map([
  [ERRORS.ERR__TIMED_OUT, 'resume'],
  [ERRORS.ERR__INCONSISTENT, 'abort'],
  [ERRORS.ERR__FENCED, 'exit'],
]);

function createRoyaltyRuns({ brokers, label, log }) {
  const producer = new Producer({
    'metadata.broker.list': brokers,
    'transactional.id': `royalties-${label}`,
    'enable.idempotence': true,
  });

  function abandon(reason, done) {
    producer.abortTransaction(15_000, (abortErr) => {
      if (abortErr) {
        log.error({ err: abortErr }, 'abort failed');
        producer.disconnect();
      }
      done(reason);
    });
  }

  function finish(run, done, resumes = 4) {
    producer.commitTransaction(15_000, (err) => {
      if (!err) return done(null, run.id);
      switch (ON_COMMIT_ERROR.get(err.code)) {
        case 'resume':
          if (resumes > 0) return finish(run, done, resumes - 1);
          return producer.disconnect(() => done(err));
        case 'abort':
          return abandon(err, done);
        case 'exit':
          log.fatal({ err }, 'another instance pays the royalties now');
          return process.exit(1);
        default:
          log.warn({ err, run: run.id }, 'commit reported an error');
          return done(null, run.id);
      }
    });
  }

  function pay(run, done) {
    producer.beginTransaction((beginErr) => {
      if (beginErr) return done(beginErr);
      try {
        for (const { artist, cents } of run.shares) {
          producer.produce('royalties.shares', null, Buffer.from(String(cents)), artist, Date.now());
        }
      } catch (err) {
        return abandon(err, done);
      }
      return finish(run, done);
    });
  }

  return { producer, pay };
}

module.exports = { createRoyaltyRuns };
