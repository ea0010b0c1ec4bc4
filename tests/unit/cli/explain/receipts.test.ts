import { expect, it } from 'vitest';
import { invoked } from '../../../harness/invoked.ts';
import { QUEUED_PUBLISHER } from '../../../harness/publisher-program.ts';
import { project } from '../../../harness/temporary-project.ts';

const relay = (handler: string, next: string): string => `${QUEUED_PUBLISHER}
import { db } from 'acme';
export async function relay(row) {
  try { await publish(row); } catch (error) { ${handler} }
  ${next}
}`;

it.each([
  [
    'console.error(error);',
    'await db.markSent(row);',
    '`markSent()` on line 16 runs as if the records were committed',
  ],
  [
    'await db.saveForRetry(row);',
    'await db.markSent(row);',
    'a.js:16  require-transaction-end: `db.markSent` is a receipt for the records, but only the failure leads to code that gets them or the error',
  ],
  [
    'console.error(error);',
    'await db.refresh(row);',
    'a.js:15:31  no-ignored-failure: This handler drops errors from `commit()` (line 8)',
  ],
])('says what it took for a receipt after `%s` and `%s`', async (handler, next, text) => {
  const { out } = await invoked(['explain', 'a.js'], project({ 'a.js': relay(handler, next) }));

  expect(out).toContain(text);
});
