import { expect, it } from 'vitest';
import { offersOf } from '../../../harness/offered.ts';

it('removes a declared predicate that has lost its last use', () => {
  const code = `declare function isAbortable(error: unknown): boolean;
export async function cancel(producer, record) {
  await producer.beginTransaction();
  await producer.send(record);
  try { await producer.abortTransaction(); } catch (error) { if (!isAbortable(error)) throw error; }
}`;

  expect(offersOf(code, 'app.ts', /around-abort/)[0]?.output)
    .toBe(`export async function cancel(producer, record) {
  await producer.beginTransaction();
  await producer.send(record);
  await producer.abortTransaction();
}`);
});
