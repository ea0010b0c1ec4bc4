import { expect, it } from 'vitest';
import { QUEUED_PUBLISHER } from '../../../../harness/publisher-program.ts';
import { messageTextsOf } from '../../../../harness/reports.ts';
import { HERE, itTellsApart, twins } from '../../../../harness/twins.ts';
import { verdictOf, WARNING } from './receipt-programs.ts';

const SAVE = 'await db.saveCursor(row.id);';
const LOG = 'console.error(error);';

const relay = (receipt: string, handler: string): string => `${QUEUED_PUBLISHER}
import { db } from 'acme';
let hasFailed = false;
for (const row of await db.rowsAfterCursor()) {
  try { await publish(row); ${receipt} } catch (error) { ${HERE} ${handler} }
}`;
const withHandler = (handler: string): string => relay(SAVE, handler);
const withReceipt = (receipt: string): string => relay(receipt, LOG);

itTellsApart('require-transaction-end', [
  twins(
    'a loop that skips after any error',
    withHandler,
    LOG,
    "if (error.type !== 'MESSAGE_TOO_LARGE') throw error;",
  ),
  twins(
    'a cursor without a time for each row',
    withReceipt,
    SAVE,
    'await db.setWatermark(row.id, Date.now());',
  ),
  twins(
    'a cursor over the records themselves',
    (record) => withHandler(LOG).replace('await publish(row);', `await publish(${record});`),
    'row',
    'await db.changesOf(row.id)',
  ),
  twins('a loop that goes on', withHandler, LOG, 'break;'),
  twins('a loop that does not keep the row', withHandler, LOG, 'await db.saveForRetry(row);'),
  twins(
    'a cursor that ignores a flag',
    (receipt) => relay(receipt, 'hasFailed = true;'),
    SAVE,
    `if (!hasFailed) ${SAVE}`,
  ),
  twins('a cursor, unlike a mark on each row', withReceipt, SAVE, 'await db.markSent(row.id);'),
  twins('one cursor for all rows', withReceipt, SAVE, 'await db.saveCursor(row.shard, row.id);'),
  twins(
    'a cursor under a key',
    withReceipt,
    "await db.set('cursor', row.id);",
    "await db.query('UPDATE feeds SET cursor = now() WHERE id = $1', [row.id]);",
  ),
]);

it('asks to read the failed record again', () => {
  expect(messageTextsOf(withHandler(LOG))).toEqual([
    'This handler drops errors from `commit()` (line 8), so `saveCursor()` on line 16 moves past the failed records in the next iteration. After a failure, go on to no later record: read again from the last saved position, now or in the next run (readers must skip duplicates).',
  ]);
});

it.each([
  ['before the transaction', 'await db.archive(row); await publish(row);'],
  ['after the transaction', 'await publish(row); await db.index(row);'],
  ['that makes the record', 'await publish({ text: row.id + (await db.encrypt(row.text)) });'],
])('only warns if the row has other work %s', (_, work) => {
  const verdictWith = (handler: string): string[] =>
    verdictOf(withHandler(handler).replace('await publish(row);', work));

  expect([LOG, 'break;', 'await db.saveForRetry(row);'].map(verdictWith)).toEqual([[WARNING], [], []]);
});

// knownMiss: with further data, each row may have a cursor of its own.
it.fails('reports a cursor that is saved with a time', () => {
  expect(messageTextsOf(withReceipt('await db.saveCursor({ id: row.id, at: new Date() });'))).toHaveLength(1);
});
