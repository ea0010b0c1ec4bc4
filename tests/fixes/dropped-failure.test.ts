import { expect, it } from 'vitest';
import { KAFKAJS } from '../analysis/twins.js';
import { offersOf } from './offered.js';

it.each<[string, string, string, string, string?]>([
  ['unsafe', 'messages', 'throw error;', ''],
  ['editor', 'messages = buffer.splice(0)', 'throw error;', ''],
  ['editor', 'messages', 'failure = error;', 'channel.ack(); if (failure) throw failure;'],
  ['editor', '{ messages = buffer.splice(0) } = {}', 'throw error;', ''],
  ['unsafe', '{ messages = [], ...rest } = {}', 'throw error;', ''],
  ['editor', 'messages', 'failure = error;', '} channel.ack(); if (failure) throw failure;', '{'],
])(
  'removing a resend is an %s fix with `%s`, `%s` and `%s`',
  (tier, parameter, inHandler, after, before = '') => {
    const code = `${KAFKAJS}
export async function publish(${parameter}) {
  let failure;
  const producer = make();
  await producer.connect();
  const tx = await producer.transaction();
  ${before}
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
  },
);
