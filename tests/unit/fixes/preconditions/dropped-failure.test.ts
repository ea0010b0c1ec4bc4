import { expect, it } from 'vitest';
import { KAFKAJS } from '../../../harness/twins.js';
import { EXPORTED_RESEND, offersOf } from '../../../harness/offered.js';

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

const SEND = `await sender.send(record).catch((error) => {
  if (error.name !== 'TimeoutException') throw error;
  return sender.send(record);
});`;

// The commit's argument rules out a restart, so that the fix removes the resend.
/** The parameters and body of a function with a resend that loses nothing by its removal. */
const publishing = ({ before = '', send = SEND, afterClose = '' } = {}): string => `(record) {
  ${before}
  await sender.beginTransaction();
  try {
    ${send}
    await sender.commitTransaction(5000);
  } catch (error) {
    await sender.close();
    ${afterClose}
    throw error;
  }
}`;
const exported = (parts: Parameters<typeof publishing>[0]): string =>
  `export async function publish${publishing(parts)}`;
const summaryOf = (code: string): string | undefined =>
  offersOf(
    `import { connect, eventLog, pending, BatchProducer } from './elsewhere.js';
    let sender = connect(), pendingForKafka = [];
    ${code}`,
    'app.js',
    /send-retry/,
  )[0]?.summary;

it.each([
  ['the producer is cleared, whatever its name', exported({ afterClose: 'sender = undefined;' })],
  [
    'a loop over an array only sends',
    exported({ send: `for (const record of [first, second]) { ${SEND} }` }),
  ],
  ['its class is only exported', `export class Orders { async publish${publishing()} }`],
])('removing a resend depends only on unseen callers if %s', (_, code) => {
  expect(summaryOf(code)).toBe(EXPORTED_RESEND);
});

it.each([
  ['a loop may consume an iterator', exported({ send: `for (const record of pending) { ${SEND} }` })],
  ['a spread may consume an iterator', exported({ before: 'record = { messages: [...pending] };' })],
  ['a pattern may consume an iterator', exported({ before: 'const [first] = pending;' })],
  [
    'a helper may consume an iterator',
    `const take = () => Array.from(pending); ${exported({ before: 'record = take();' })}`,
  ],
  ["a buffer has a producer's name", exported({ before: 'pendingForKafka = [];' })],
  ["an unknown class has a producer's name", exported({ before: 'new BatchProducer(pending);' })],
  ["a buffer has a logger's name", exported({ before: 'record = eventLog.drain();' })],
  [
    'a loop removes its input after each send',
    exported({ send: `for (const record of pending) { ${SEND} pending.delete(record); }` }),
  ],
  [
    'a factory returns the function',
    `const create = () => async function ${publishing()}; export const flush = () => create()(pending.pop());`,
  ],
  [
    'the function is in a table',
    `const table = { async orders${publishing()} }; export const flush = (kind) => table[kind](pending.pop());`,
  ],
])('removing a resend is an editor fix if %s', (_, code) => {
  expect(summaryOf(code)).toBe(
    'editor: Remove the retry, and send once. A timeout will now fail the call. Check that no caller or handler then drops the records, or treats them as sent.',
  );
});
