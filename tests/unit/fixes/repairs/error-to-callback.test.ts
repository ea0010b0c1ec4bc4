import { expect, it } from 'vitest';
import { offersOf } from '../../../harness/offered.ts';

const HEAD = `import Kafka from 'node-rdkafka';
const producer = new Kafka.Producer({ 'transactional.id': 'a' });`;
const COMMIT = 'producer.commitTransaction((error) => { if (error) console.error(error); done(); });';

it.each([
  ['app.js', `(done) { ${COMMIT} }`, /^editor: Pass/],
  ['app.ts', `(done: (error?: unknown) => void) { ${COMMIT} }`, /^editor: Pass/],
  ['app.ts', `(done: () => void) { ${COMMIT} }`, /^none/],
  ['app.js', `() { return new Promise((done) => { ${COMMIT} }); }`, /^none/],
])('passes the error only to a callback that takes one: %s, %s', (file, fn, summary) => {
  expect(offersOf(`${HEAD}\nexport function end${fn}`, file, /recoverable-path/)[0]?.summary).toMatch(
    summary,
  );
});
