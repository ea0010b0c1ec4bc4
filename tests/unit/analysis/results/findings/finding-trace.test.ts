import { expect, it } from 'vitest';
import { checked } from '../../../../harness/checked.ts';
import { ABORTABLE, handlingErrorOf } from '../../../../harness/programs/java-api.ts';
import { project } from '../../../../harness/temporary-project.ts';

const TIMEOUT = 'TimeoutException';

it.each([
  [
    handlingErrorOf('send', ABORTABLE, 'await producer.abortTransaction();'),
    'this is refused, because no transaction is open',
  ],
  [
    handlingErrorOf('commit', ABORTABLE, 'await producer.commitTransaction();'),
    'this is tried again, without an abort',
  ],
  [
    handlingErrorOf('commit', TIMEOUT, 'console.warn(error);'),
    'this test chooses the branch, and the handler neither passes the error on nor ends the transaction',
  ],
])('ends the trace with the wrong action (%#)', async (code, lastStep) => {
  const { reports } = await checked(project({ 'orders.js': code }), '--preset', 'strict');

  expect(reports.map(({ trace }) => trace.at(-1)?.message)).toEqual([lastStep]);
});
