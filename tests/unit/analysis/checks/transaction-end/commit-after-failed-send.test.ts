/* The reports of no-commit-after-failed-send are tested with that rule, in tests/unit/rules. */
import { expect, it } from 'vitest';
import { rulesIn } from '../../../../harness/lint.ts';

it.each([
  ['console.error(error);', true],
  ['throw error;', false],
])('reports a handler that aborts and falls through to the commit: %s', (rest, isReported) => {
  const code = `export async function publish(producer: import('kafkajs').Producer, record) {
    const tx = await producer.transaction();
    try { await tx.send(record); } catch (error) { await tx.abort(); ${rest} }
    await tx.commit();
  }`;

  expect(rulesIn(code, 'program.ts').includes('require-application-recoverable-path')).toBe(isReported);
});
