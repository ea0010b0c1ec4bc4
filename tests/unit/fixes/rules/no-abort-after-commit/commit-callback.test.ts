import { expect, it } from 'vitest';
import { offersOf } from '../../../../harness/offered.js';

const HEAD = `import Kafka from 'node-rdkafka';
const producer = new Kafka.Producer({ 'transactional.id': 'a' });`;

it.each([
  ['if (!error) return done(); producer.abortTransaction(() => done(error));', /^unsafe: Abort only if/],
  ['if (!error) return done(); producer.abortTransaction(() => done(error)); lock.release();', /^none/],
  ['if (!error) return done(); producer.abortTransaction(() => { lock.release(); done(error); });', /^none/],
  ['if (!error) return done(); producer.abortTransaction((other) => done(other ?? error));', /^none/],
  [
    "if (!error) return done(); console.error('commit failed, aborting'); producer.abortTransaction(() => done(error));",
    /^unsafe: .*still announce an abort/,
  ],
  ['producer.abortTransaction(() => done(error));', /^none/],
])('skips the abort after a commit only if that skips nothing else: %s', (body, summary) => {
  const code = `${HEAD}\nexport function end(lock, done) { producer.commitTransaction((error) => { ${body} }); }`;

  expect(offersOf(code, 'app.js', /after-commit/)[0]?.summary).toMatch(summary);
});
