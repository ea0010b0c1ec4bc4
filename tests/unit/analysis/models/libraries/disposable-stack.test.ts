import { expect, it } from 'vitest';
import { strictRulesIn } from '../../../../harness/reports.ts';
import { KAFKAJS, transaction } from '../../../../harness/twins.ts';

const KEPT = 'no-unrecovered-producer';

it.each([
  ['const producer = make(); stack.defer(() => producer.disconnect());', []],
  ['const producer = stack.adopt(make(), (made) => made.disconnect());', []],
  ['const producer = make(); stack.use({ [Symbol.asyncDispose]: () => producer.disconnect() });', []],
  ["const producer = shared; stack.defer(() => console.info('done'));", [KEPT]],
])('runs the disposers of a stack after `%s`', (setUp, rules) => {
  const code = `${KAFKAJS} const shared = make(); export async function publish(messages) {
    await using stack = new AsyncDisposableStack(); ${setUp} await producer.connect(); ${transaction()}
  }`;

  expect(strictRulesIn(code)).toEqual(rules);
});
