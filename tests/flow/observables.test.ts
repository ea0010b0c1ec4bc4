import { describe, expect, it } from 'vitest';
import { reports } from './reports.js';
import { itLeavesAlone, itReports, KAFKAJS } from './variations.js';

/** A program that sends what an observable gives, and handles what fails in it. */
const program = (handled: string): string => `
import { bufferCount, catchError, concatMap, from, lastValueFrom, throwError } from 'rxjs';
import { Kafka } from 'kafkajs';
const producer = new Kafka({ brokers: ['b'] }).producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 });
export async function publish(records) {
  const transaction = await producer.transaction();
  const sent = from(records).pipe(
    bufferCount(200),
    concatMap((messages) => from(transaction.send({ topic: 't', messages }))),
    catchError((reason) => ${handled}),
  );
  await lastValueFrom(sent);
  await transaction.commit();
}
`;

describe('an observable that sends', () => {
  it.each(['transaction.abort()', 'transaction.abort().catch(console.warn)'])(
    'is over when its error is handled, and is waited for with what the handler does: %s',
    (abort) => {
      const handled = `from(${abort}).pipe(concatMap(() => throwError(() => reason)))`;

      expect(reports(program(handled)).join()).not.toContain('no-floating-transaction-call');
    },
  );

  it('loses what a handler goes on after', () => {
    expect(reports(program('from([])'))).toEqual([expect.stringContaining('no-commit-after-failed-send')]);
  });
});

describe('an observable out of view', () => {
  const piped = (operators: string): string => `
import { concatMap, defer, lastValueFrom, retry } from 'rxjs';
import { Kafka } from 'kafkajs';
const producer = new Kafka({ brokers: ['b'] }).producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 });
export async function drain(samples$) {
  const tx = await producer.transaction();
  try {
    await lastValueFrom(samples$.pipe(concatMap((messages) => defer(() => tx.send({ topic: 't', messages }))${operators})));
  } catch (error) {
    await tx.abort().catch(console.warn);
    throw error;
  }
  await tx.commit();
}
`;

  it('gives the operators what it has', () => {
    const again = reports(piped('.pipe(\nretry({ count: 3 }),\n)'));

    expect(again).toEqual(['no-transactional-send-retry: retry({ count: 3 }),']);
  });

  it('tells whoever waits for it of what fails', () => {
    expect(reports(piped(''))).toEqual([]);
  });
});

describe('an observable that an asynchronous function gives, as an interceptor does', () => {
  const program = (...operators: string[]): string => `${KAFKAJS}
    import { catchError, concatMap } from 'rxjs';
    export async function intercept(next) {
      const tx = await producer.transaction();
      return next.handle().pipe(${operators.join()});
    }`;
  const COMMIT = 'concatMap(async (answer) => { await tx.commit(); return answer; })';
  const ABORT = 'catchError(async (error) => { await undo(tx); throw error; })';

  itLeavesAlone(program, [[ABORT, COMMIT]]);
  itReports('no-abort-after-commit', program, [[COMMIT, ABORT]]);
});
