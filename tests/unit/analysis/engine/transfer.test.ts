/* Ordinary JavaScript whose values decide a report. transfer-certain-values.test.ts generates more. */
import { expect, it } from 'vitest';
import { rulesIn } from '../../../harness/lint.ts';
import { ABORT, KAFKAJS, transaction } from '../../../harness/twins.ts';

const reported = (code: string): string[] => rulesIn(`${KAFKAJS}\n${code}`, 'program.js');

it.each(['let', 'var'])('follows a transaction in a top-level `%s`', (keyword) => {
  const code = `const producer = make();
    await producer.connect();
    ${keyword} tx;
    export async function write(record) {
      try { tx = await producer.transaction(); await tx.send(record); await tx.commit(); }
      catch (error) { if (tx) ${ABORT} throw error; }
    }`;

  expect(reported(code)).toEqual(['no-abort-after-commit']);
});

it("takes a function's name for a transactional id", () => {
  const code = `export async function write(messages) {
    const producer = kafka.producer({ transactionalId: write.name, idempotent: true, maxInFlightRequests: 1 });
    await producer.connect();
    ${transaction()}
  }`;

  expect(reported(code)).toEqual([]);
});

it.each([
  ["== '47'", []],
  ["=== '47'", ['no-dead-error-check']],
])('knows whether `error.code %s` can be true', (test, rules) => {
  const handler = `if (failure.code ${test}) console.warn('fenced'); throw failure`;

  expect(
    reported(`const producer = make(); await producer.connect();
      export async function write(messages) { ${transaction().replace('throw failure', handler)} }`),
  ).toEqual(rules);
});
