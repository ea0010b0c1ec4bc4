import { expect, it } from 'vitest';
import { lint, messagesOf } from '../../../../harness/lint.ts';
import { confluent, rdkafka } from '../../../../harness/client-preludes.ts';
import { HERE, itTellsApart, twins } from '../../../../harness/twins.ts';

const RULE = 'no-commit-after-failed-send';
const PRODUCE = "producer.produce('orders', null, Buffer.from(row.text))";
const ONLY_FULL = 'if (error.code !== Kafka.CODES.ERRORS.ERR__QUEUE_FULL) throw error;';

const publishing = (work: string, after = ''): string =>
  rdkafka(`
import { setTimeout as sleep } from 'node:timers/promises';
import { outbox } from 'outbox-store';
function offer(row) {
  try { ${PRODUCE}; return true; }
  catch (error) { ${work.includes('/* skips */') ? HERE : ''} ${ONLY_FULL} return false; }
}
export async function publish(rows, row) {
  const ids = [];
  let count = 0;
  await begin();
  try {
    ${work}
  } catch (error) { await abort().catch(console.error); throw error; }
  await commit();
  ${after}
}`);

const attempt = (handler: string, success = ''): string =>
  `try { ${PRODUCE}; ${success} } catch (error) { ${ONLY_FULL} ${handler} }`;
const forEachRow = (handler: string, success?: string): string =>
  `for (const row of rows) { ${attempt(handler, success)} }`;
const UNTIL_ACCEPTED = `for (;;) { ${attempt('producer.poll(); await sleep(50);', 'break;')} }`;

itTellsApart(RULE, [
  twins(
    'a loop that waits and takes the next record',
    publishing,
    forEachRow(`producer.poll(); await sleep(50); ${HERE}`),
    `for (const row of rows) { ${UNTIL_ACCEPTED} }`,
  ),
  twins('a single record', publishing, attempt(`producer.poll(); ${HERE}`), UNTIL_ACCEPTED),
  twins(
    'an indexed loop',
    (step) =>
      publishing(
        `for (let i = 0; i < rows.length; i++) { const row = rows[i]; ${attempt(`await sleep(50); ${step}`)} }`,
      ),
    `continue; ${HERE}`,
    'i--;',
  ),
  twins(
    'a callback of forEach',
    (handler) => publishing(`rows.forEach((row) => { ${attempt(handler)} });`),
    `console.warn('full', row); ${HERE}`,
    `producer.poll(); ${PRODUCE};`,
  ),
  twins(
    'a status that nobody reads',
    publishing,
    'for (const row of rows) offer(row); /* skips */',
    'for (const row of rows) while (!offer(row)) await sleep(50);',
  ),
  twins(
    'a count of the accepted records',
    (success) =>
      publishing(forEachRow(success.includes(HERE) ? HERE : '', success), 'return { count, ids };'),
    `count++; ${HERE}`,
    'ids.push(row.id);',
  ),
  twins(
    'a loop that drops what it has removed from a queue',
    publishing,
    `while (rows.length > 0) { const row = rows.shift(); ${attempt(`await sleep(50); ${HERE}`)} }`,
    `while (rows.length > 0) { const row = rows[0]; ${attempt('await sleep(50);', 'rows.shift();')} }`,
  ),
  twins(
    "a send with Confluent's client",
    (handler) =>
      confluent(`
export async function publish(records) {
  await producer.transaction();
  for (const record of records) {
    try { await producer.send(record); }
    catch (error) { if (error.code !== KafkaJS.ErrorCodes.ERR__QUEUE_FULL) process.exit(1); ${handler} }
  }
  await producer.commit();
}`),
    `await producer.flush(); ${HERE}`,
    'await producer.abort().catch(() => process.exit(1)); throw error;',
  ),
]);

it.each([
  ['stops, and tells its caller how far it got', forEachRow('break;', 'count++;'), 'return count;'],
  ['returns the refused records', forEachRow('ids.push(row.id);'), 'return ids;'],
  ['filters out the refused records', 'rows = rows.filter((row) => !offer(row));', 'return rows;'],
  ['stores the refused record', forEachRow('await outbox.postpone(row);'), ''],
  ['flags only the accepted records', forEachRow('continue;', 'row.isSent = true;'), ''],
  [
    'sends the refused records last',
    `${forEachRow('ids.push(row);')} for (const row of ids) ${PRODUCE};`,
    '',
  ],
  [
    'counts the refusals, and aborts',
    `${forEachRow('count++;')} if (count > 0) throw new Error('full');`,
    '',
  ],
  [
    'compares two counts, and aborts',
    `${forEachRow('', 'count++;')} if (count < rows.length) throw new Error('full');`,
    '',
  ],
  [
    'advances only after a success',
    `while (count < rows.length) { const row = rows[count]; ${attempt('await sleep(50);', 'count++;')} }`,
    '',
  ],
  [
    'steps back by an assignment',
    `for (let i = 0; i < rows.length; i++) { const row = rows[i]; ${attempt('i = i - 1;')} }`,
    '',
  ],
  [
    'gives up with an error',
    `for (const row of rows) for (let n = 1; n <= 5; n++) { ${attempt('if (n === 5) throw error;', 'break;')} }`,
    '',
  ],
])('accepts a loop that %s', (_, work, after) => {
  expect(lint(publishing(work, after), 'program.js')).toEqual([]);
});

it('accepts the refusals of a loop that marks only the accepted records, but not its early mark', () => {
  const code = publishing(forEachRow('continue;', 'await outbox.markSent(row.id);'));

  expect(lint(code, 'program.js')).toMatchObject([{ rule: 'require-transaction-end' }]);
});

it('asks for the same record again, and offers no fix', () => {
  const [message, ...others] = messagesOf(publishing(forEachRow('producer.poll();')), 'program.js');

  expect(message?.message).toBe(
    'If the queue is full, `produce()` (line 13) refuses a record, and the commit on line 15 runs without it. Call `poll()`, wait, and produce the same record again until it is accepted. If you give up, abort instead of committing.',
  );
  expect([message?.fix, message?.suggestions, others]).toEqual([undefined, undefined, []]);
});
