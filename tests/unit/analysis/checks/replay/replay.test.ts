import { describe, expect, it } from 'vitest';
import { lint } from '../../../../harness/lint.ts';
import { KAFKAJS } from '../../../../harness/twins.ts';

const WRITE = `${KAFKAJS}
import pTimeout, { TimeoutError } from 'p-timeout';
class Late extends Error {}
async function write(value) {
  const producer = make();
  try {
    await producer.connect();
    const tx = await producer.transaction();
    await tx.send({ topic: 't', messages: [{ value }] });
    await COMMIT;
  } finally { await producer.disconnect(); }
}`;

const messagesIn = (code: string, commit = 'tx.commit()'): string[] =>
  lint(`${WRITE.replace('COMMIT', commit)}\n${code}`, 'program.ts').map(({ message }) => message);

describe('a loop that makes a producer for each transaction', () => {
  const looping = (head: string, value: string, after = ''): string => `export async function add(values) {
    let isDone = false;
    ${head} { try { await write(${value}); ${after} } catch (error) { console.error(error); } }
  }`;

  it.each([
    ['for (value of values)', 'value'],
    ['for ([key, value] of values)', 'value'],
    ['for (key in values)', 'values[key]'],
    ['for (index = 0; index < values.length; index++)', 'values[index]'],
    ['for (let round = 0; round < 5; round++)', "'ping'"],
  ])('replays nothing in `%s`', (head, value) => {
    expect(messagesIn(looping(head, value))).toEqual([]);
  });

  it.each([
    ['for (let round = 0; round < 5; round++)', 'break;'],
    ['while (!isDone)', 'isDone = true;'],
  ])('replays in `%s` if a success ends it', (head, after) => {
    expect(messagesIn(looping(head, "'ping'", after))).toEqual([
      expect.stringContaining('This can duplicate records: the commit on line 12 may have succeeded'),
    ]);
  });
});

describe.each([
  [
    'Promise.race([tx.commit(), new Promise((_, reject) => setTimeout(() => reject(new Late()), 900))])',
    'Late',
  ],
  ['pTimeout(tx.commit(), { milliseconds: 900 })', 'TimeoutError'],
])('after a timer has won in `%s`', (commit, name) => {
  const handling = (value: string): string => `export async function add(value, other) {
    try { await write(value); } catch (error) { if (!(error instanceof ${name})) throw error; await write(${value}); }
  }`;

  it('the same records are a replay', () => {
    expect(messagesIn(handling('value'), commit)).toEqual([
      'This can duplicate records: the timer does not cancel the commit on line 12, which may still succeed. Do not resend after the timer has won. Wait for the commit without a timer, or tell the caller that its outcome is unknown.',
    ]);
  });

  it('other records are not', () => {
    expect(messagesIn(handling('other'), commit)).toEqual([]);
  });
});
