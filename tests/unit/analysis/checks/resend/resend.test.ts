/* Retries that no loop over attempts shows: an index that steps back, a returned chunk, a shared helper. */
import { expect, it } from 'vitest';
import { rulesIn } from '../../../../harness/lint.js';
import { KAFKAJS, transaction } from '../../../../harness/twins.js';

const RESEND = ['no-transactional-send-retry'];
const LOST = ['no-commit-after-failed-send'];
const UP = 'let i = 0; i < rows.length; i++';
const DOWN = 'let i = rows.length - 1; i >= 0; i--';
const PAGES = 'let i = 0; i < rows.length; i += size';
const COPY = 'const rest = [...rows]; rest.length; ';
const RESTART = 'await producer.abortTransaction(); await producer.beginTransaction();';

it.each([
  [UP, 'rows[i]', 'i--;', RESEND],
  [UP, 'rows[i]', 'if (--size < 0) throw error; i -= 1;', RESEND],
  [DOWN, 'rows[i]', 'i++;', RESEND],
  [PAGES, 'rows.slice(i, i + size)', 'i -= size;', RESEND],
  [COPY, 'rest.splice(0, size)', 'rest.unshift(...messages);', RESEND],
  [COPY, 'rest.splice(0, 50)', 'rest.push(...messages);', RESEND],
  ['; rows.length; ', 'rows.splice(0, 50)', 'rows.unshift(...messages);', RESEND],
  ['; rows.length; ', 'rows.shift()', 'rows.unshift(messages);', RESEND],
  [DOWN, 'rows[i]', '', LOST],
  [UP, 'rows[i]', 'size--;', LOST],
  [COPY, 'rest.splice(0, 50)', "rest.push({ value: 'gap' });", LOST],
  [DOWN, 'rows[i]', 'throw error;', []],
  [UP, 'rows[i]', `${RESTART} i--;`, []],
  [COPY, 'rest.splice(0, 50)', `${RESTART} rest.unshift(...messages);`, []],
  [COPY, 'rest.splice(0, 50)', 'rest.unshift(...messages); throw error;', []],
])('judges for (%s), which sends %s and runs %s after a timeout', (head, messages, handler, rules) => {
  expect(
    rulesIn(`export async function publish(producer, rows, size) {
  try {
    await producer.beginTransaction();
    for (${head}) {
      const messages = ${messages};
      try { await producer.send({ topic: 't', messages }); }
      catch (error) { if (error.name !== 'TimeoutException') throw error; ${handler} }
    }
    await producer.commitTransaction();
  } catch { process.exit(1); }
}`),
  ).toEqual(rules);
});

it.each([
  'try { await call(op); } catch (error) { if (RETRIES && left > 1) return resume(op, left - 1); throw error; }',
  'for (;;) try { return await call(op); } catch (error) { if (!(RETRIES) || --left === 0) throw error; }',
  'return call(op).catch((error) => { if (RETRIES) return call(op); throw error; });',
])('reports a shared helper only if it would abort again after an abortable error: %s', (helper) => {
  const program = (test: string): string => `import Kafka from 'node-rdkafka';
const producer = new Kafka.Producer({ 'transactional.id': 'a' });
const call = (op) => new Promise((resolve, reject) => op((error) => (error ? reject(error) : resolve())));
const classify = (error) => (error.isTxnRequiresAbort ? 'abort' : error.isRetriable ? 'retry' : 'restart');
async function resume(op, left = 4) { ${helper.replace('RETRIES', `classify(error) ${test}`)} }
export async function publish(value) {
  await call((done) => producer.beginTransaction(done));
  try { producer.produce('t', null, value); await resume((done) => producer.commitTransaction(done)); }
  catch (error) {
    if (classify(error) !== 'abort') process.exit(1);
    await resume((done) => producer.abortTransaction(done)).catch(() => process.exit(1));
    throw error;
  }
}`;

  expect.soft(rulesIn(program("!== 'restart'"))).toContain('no-abortable-handling-around-abort');
  expect.soft(rulesIn(program("=== 'retry'"))).toEqual([]);
});

it.each([
  ['await handle(message, tx);', 'throw error;', true],
  ['await handle({ message, tx });', 'throw error;', true],
  ['await handle(message);', 'throw error;', false],
  ['await handle(message, tx);', 'process.exit(1);', false],
  ['await handle(message, tx);', 'consumer.seek(position); throw error;', false],
])("judges a consumer's redelivery after %s and %s", (work, end, isReplay) => {
  const rules = rulesIn(`${KAFKAJS}
let producer = make();
const consumer = kafka.consumer({ groupId: 'g' });
export const start = (handle) => consumer.run({ autoCommit: false, eachMessage: async ({ message }) => {
  try { ${transaction(`${work} await tx.sendOffsets(offsets);`)} }
  catch (error) { producer = make(); await producer.connect(); ${end} }
} });`);

  expect(rules.includes('no-replay-after-commit')).toBe(isReplay);
});
