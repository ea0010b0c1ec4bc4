import { expect, it } from 'vitest';
import { lint } from '../../../../harness/lint.js';
import { KAFKA_MODULE } from '../../../../harness/linted-project.js';

const rulesAfter = (call: string): unknown[] =>
  lint(
    `${KAFKA_MODULE}
    import Bluebird from 'bluebird';
    export async function publish(ids, record) {
      const tx = await producer.transaction();
      try { await ${call}; await tx.commit(); } catch (error) { await tx.abort(); throw error; }
    }`,
    'program.js',
  ).map(({ rule }) => rule);

it.each([
  'Bluebird.resolve(tx.send(record)).tap(() => {})',
  'Bluebird.resolve().delay(100)',
  'Bluebird.resolve(ids).map((id) => load(id))',
  'Bluebird.resolve(ids).each(() => tx.send(record))',
])('checks the code after %s', (call) => {
  expect(rulesAfter(call)).toContain('no-abort-after-commit');
});

// knownMiss: Bluebird's other methods have no model, so a path ends at one while an operation is pending.
it.each([
  'Bluebird.resolve(tx.send(record)).delay(5)',
  'Promise.all([tx.send(record), Bluebird.resolve().delay(5)])',
])('does not check the code after %s', (call) => {
  expect(rulesAfter(call)).toEqual([]);
});
