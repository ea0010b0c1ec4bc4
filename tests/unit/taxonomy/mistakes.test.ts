/* The three main rules take their errors from the table: a changed row changes their reports. */
import { execFileSync } from 'node:child_process';
import path from 'node:path';
import { expect, it } from 'vitest';
import type { Category, RowId } from '../../../src/taxonomy/index.ts';
import { lint } from '../../harness/lint.ts';
import { confluent, kafkajs, platformatic } from '../../harness/client-preludes.ts';

function rulesAfterChange(row: RowId, category: Category, programs: readonly string[]): unknown {
  const script = path.join(import.meta.dirname, 'changed-row.ts');
  const args = [script, row, category, ...programs];
  return JSON.parse(execFileSync(process.execPath, args).toString());
}

const rulesOf = (programs: readonly string[]) =>
  programs.map((code) => lint(code, 'orders.js').map(({ rule }) => rule));

it('calls a resend a futile retry once a timeout is application-recoverable', () => {
  const resending = (begin: string, isTimeOut: string): string => `
export async function publish(record) {
  const tx = await producer.${begin}();
  for (let left = 3; ; left--) {
    try { await tx.send(record); break; } catch (error) { if (left === 0 || !(${isTimeOut})) process.exit(1); }
  }
  await tx.commit();
}`;
  const programs = [
    kafkajs(resending('transaction', "error.cause?.type === 'REQUEST_TIMED_OUT'")),
    confluent(resending('transaction', 'error.code === KafkaJS.ErrorCodes.ERR_REQUEST_TIMED_OUT')),
    platformatic(resending('beginTransaction', "error.findBy('apiId', 'REQUEST_TIMED_OUT')")),
  ];

  expect(rulesOf(programs)).toEqual(programs.map(() => ['no-transactional-send-retry']));
  expect(rulesAfterChange('TimeoutException', 'application-recoverable', programs)).toEqual(
    programs.map(() => ['no-futile-retry']),
  );
});

it('reports a second abort after a timeout once that is application-recoverable', () => {
  const programs = [
    `export async function rollBack(producer) {
  try { await producer.abortTransaction(); } catch (error) {
    if (error.name !== 'TimeoutException') throw error;
    await producer.abortTransaction();
  }
}`,
  ];

  expect(rulesOf(programs)).toEqual([[]]);
  expect(rulesAfterChange('TimeoutException', 'application-recoverable', programs)).toEqual([
    ['no-abortable-handling-around-abort'],
  ]);
});

it('lets a handler ignore fencing once that is no longer application-recoverable', () => {
  const programs = [
    `export async function finish(producer) {
  try { await producer.commitTransaction(); } catch (error) {
    if (error.name !== 'ProducerFencedException') throw error;
  }
}`,
  ];

  expect(rulesOf(programs)).toEqual([['require-application-recoverable-path']]);
  expect(rulesAfterChange('ProducerFencedException', 'invalid-configuration', programs)).toEqual([[]]);
});

it('accepts a second commit once its error is retriable, and so leaves the commit in doubt', () => {
  const programs = [
    `export async function finish(producer) {
  try { await producer.commitTransaction(); } catch (error) {
    if (error.name !== 'TransactionAbortableException') throw error;
    await producer.commitTransaction();
  }
}`,
  ];

  expect(rulesOf(programs)).toEqual([['no-futile-retry']]);
  expect(rulesAfterChange('TransactionAbortableException', 'producer-retriable', programs)).toEqual([[]]);
});
