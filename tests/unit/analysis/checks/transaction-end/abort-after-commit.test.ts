import { expect, it } from 'vitest';
import { lint } from '../../../../harness/lint.js';
import { kafkajs } from '../../../../harness/client-preludes.js';

it('reports once an abort that can follow both a failed commit and a failed abort', () => {
  const code = kafkajs(`
export async function relay(records) {
  const transaction = await producer.transaction();
  try {
    if (records.length === 0) return await transaction.abort();
    await transaction.send({ topic: 'orders', messages: records });
    await transaction.commit();
  } catch (error) {
    await transaction.abort();
    throw error;
  }
}`);

  expect(lint(code, 'relay.js')).toMatchObject([{ line: 9, rule: 'no-abort-after-commit' }]);
});

it.each([
  ['orders.js', ['valid-transactional-producer']],
  ['orders.test.js', []],
  ['orders.spec.ts', []],
  ['orders.e2e-spec.ts', []],
  ['__tests__/orders.js', []],
])('reports for a random transactional id in %s: %j', (filename, rules) => {
  const code = `${kafkajs('').replace("'orders'", "'orders-' + Date.now()")}
export const begin = () => producer.transaction();`;

  expect(lint(code, filename).map(({ rule }) => rule)).toEqual(rules);
});
