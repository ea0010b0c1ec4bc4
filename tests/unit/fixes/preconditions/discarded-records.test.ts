import { expect, it } from 'vitest';
import { SEND_ONCE, offersOf } from '../../../harness/offered.ts';

const SEND = `await sender.send(record).catch((error) => {
  if (error.name !== 'TimeoutException') throw error;
  return sender.send(record);
});`;

// The commit's argument rules out a restart, so that the fix removes the resend.
/** The parameters and body of a function with a resend that loses nothing by its removal. */
const publishing = ({
  parameters = 'record',
  before = '',
  send = SEND,
  afterClose = '',
} = {}): string => `(${parameters}) {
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
const unused = (parts: Parameters<typeof publishing>[0]): string =>
  `async function publish${publishing(parts)}`;
const summaryOf = (code: string): string | undefined =>
  offersOf(
    `import { connect, eventLog, pending, BatchProducer } from './elsewhere.js';
    let sender = connect(), pendingForKafka = [];
    ${code}`,
    'app.js',
    /send-retry/,
  )[0]?.summary;

it.each([
  ['the producer is cleared, whatever its name', unused({ afterClose: 'sender = undefined;' })],
  ['a loop over an array only sends', unused({ send: `for (const record of [first, second]) { ${SEND} }` })],
  ['a parameter has a constant default', unused({ parameters: '{ record = [], ...rest } = {}' })],
])('removing a resend is an autofix if %s', (_, code) => {
  expect(summaryOf(code)).toBe('autofix');
});

it.each([
  ['a parameter takes its default from a buffer', unused({ parameters: 'record = pending.splice(0)' })],
  ['the input is acknowledged first', unused({ before: 'pending.ack(record);' })],
  ['the handler rejects the input', unused({ afterClose: 'pending.nack(record);' })],
  ['the handler marks the input as done', unused({ afterClose: 'record.done = true;' })],
  ['its file calls it', `${unused({})} await publish(pending.pop());`],
  ['a loop may consume an iterator', unused({ send: `for (const record of pending) { ${SEND} }` })],
  ['a spread may consume an iterator', unused({ before: 'record = { messages: [...pending] };' })],
  ['a pattern may consume an iterator', unused({ before: 'const [first] = pending;' })],
  [
    'a helper may consume an iterator',
    `const take = () => Array.from(pending); ${unused({ before: 'record = take();' })}`,
  ],
  ["a buffer has a producer's name", unused({ before: 'pendingForKafka = [];' })],
  ["an unknown class has a producer's name", unused({ before: 'new BatchProducer(pending);' })],
  ["a buffer has a logger's name", unused({ before: 'record = eventLog.drain();' })],
  [
    'a loop removes its input after each send',
    unused({ send: `for (const record of pending) { ${SEND} pending.delete(record); }` }),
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
  expect(summaryOf(code)).toBe(SEND_ONCE);
});
