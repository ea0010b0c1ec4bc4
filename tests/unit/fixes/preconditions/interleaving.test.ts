import { expect, it } from 'vitest';
import { offersOf } from '../../../harness/offered.js';
import { KAFKAJS } from '../../../harness/fix-preludes.js';

const ARRAY = 'Check that the loop is over an array, and that no other code changes it meanwhile.';
const WAIT =
  'Other code can then run during the wait: check that records which it adds are not dropped or sent twice.';
const LOOP = 'Replace `forEach` with a `for...of` loop.';
const IN_TURN = 'Await each send before the next.';
const EACH = 'forEach(async (record) => { await tx.send(record); });';
const sendAll = (list: string): string => `await Promise.all(${list}.map((record) => tx.send(record)));`;

it.each([
  ['tx.send(input);', 'unsafe: Add `await`.'],
  ['buffer = []; tx.send(input);', 'unsafe: Add `await`.'],
  ['tx.send(input); buffer = [];', `editor: Add \`await\`. ${WAIT}`],
  ['if (input) { tx.send(input); } buffer.splice(0);', `editor: Add \`await\`. ${WAIT}`],
  ['try { tx.send(input); } finally { buffer.length = 0; }', `editor: Add \`await\`. ${WAIT}`],
  ['for (const record of buffer) tx.send(record);', `editor: Add \`await\`. ${WAIT}`],
  ['for (const record of [...buffer]) tx.send(record);', 'unsafe: Add `await`.'],
  ['await (async () => { tx.send(input); })(); buffer = [];', `editor: Add \`await\`. ${WAIT}`],
  [`input.${EACH}`, `editor: ${LOOP} ${ARRAY}`],
  [`Object.values(input).${EACH}`, `unsafe: ${LOOP}`],
  [`[...buffer].${EACH} buffer = [];`, `editor: ${LOOP} ${WAIT}`],
  [sendAll('buffer'), `editor: ${IN_TURN} ${ARRAY}`],
  [`const copy = [...input]; ${sendAll('copy')}`, `unsafe: ${IN_TURN}`],
  [`const copy = [...input]; buffer = copy; ${sendAll('copy')}`, `editor: ${IN_TURN} ${ARRAY}`],
])('the fix for `%s` is "%s"', (sends, summary) => {
  const code = `${KAFKAJS}
let buffer = [];
export const add = (record) => buffer.push(record);
export async function flush(input) {
  try {
    const tx = await producer.transaction();
    ${sends}
    await tx.commit();
  } catch {
    process.exit(1);
  }
}`;

  expect(offersOf(code, 'app.js', /floating|parallel/)[0]?.summary).toBe(summary);
});
