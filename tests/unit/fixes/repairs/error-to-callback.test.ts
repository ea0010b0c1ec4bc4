/* Where the suggestions for node-rdkafka's error-first callbacks stop. */
import { expect, it } from 'vitest';
import { offersOf } from '../../../harness/offered.js';

const HEAD = `import Kafka from 'node-rdkafka';
const producer = new Kafka.Producer({ 'transactional.id': 'a' });`;
const COMMIT = 'producer.commitTransaction((error) => { if (error) console.error(error); done(); });';

it.each([
  ['app.js', `(done) { ${COMMIT} }`, /^editor: Pass.*still cleans up/],
  ['app.ts', `(done: (error?: unknown) => void) { ${COMMIT} }`, /^editor: Pass.*still cleans up/],
  ['app.ts', `(done: () => void) { ${COMMIT} }`, /^none/],
  ['app.js', `() { return new Promise((done) => { ${COMMIT} }); }`, /^none/],
])('passes the error only to a callback that takes one: %s, %s', (file, fn, summary) => {
  expect(offersOf(`${HEAD}\nexport function end${fn}`, file, /recoverable-path/)[0]?.summary).toMatch(
    summary,
  );
});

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

it.each(['', 'producer.poll();'])('leaves a retry that a full queue reaches to the editor: %s', (drain) => {
  const send = "producer.produce('t', null, value);";
  const code = `${HEAD}\nexport function write(value) { try { ${send} } catch (error) { ${drain} ${send} } }
export const end = (done) => producer.commitTransaction(done);`;

  expect(offersOf(code, 'app.js', /send-retry/)[0]?.summary).toBe(
    'editor: Remove the retry, and send once. A timeout will now fail the call. Check that you do not need the retry to wait for a full local queue (`ERR__QUEUE_FULL`). You still need to abort the transaction after a failed send.',
  );
});
