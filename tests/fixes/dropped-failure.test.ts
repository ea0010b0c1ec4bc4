import { expect, it } from 'vitest';
import { KAFKAJS } from '../analysis/twins.js';
import { offersOf } from './offered.js';

it.each([
  ['unsafe', 'messages', 'throw error;', ''],
  ['editor', 'messages = buffer.splice(0)', 'throw error;', ''],
  ['editor', 'messages', 'failure = error;', 'channel.ack(); if (failure) throw failure;'],
])('removing a resend is an %s fix with `%s`, `%s` and `%s`', (tier, parameter, inHandler, after) => {
  const code = `${KAFKAJS}
export async function publish(${parameter}) {
  let failure;
  const producer = make();
  await producer.connect();
  const tx = await producer.transaction();
  try {
    await tx.send({ topic: 't', messages }).catch(() => tx.send({ topic: 't', messages }));
    await tx.commit();
  } catch (error) {
    if (tx.isActive()) await tx.abort().catch(console.error);
    ${inHandler}
  } finally {
    await producer.disconnect();
  }
  ${after}
}`;

  expect(offersOf(code, 'app.js', /send-retry/)[0]?.summary).toMatch(new RegExp(`^${tier}`));
});
