import { describe } from 'vitest';
import { KAFKAJS, itLeavesAlone, itReports } from './variations.js';

describe('a send in an observable', () => {
  const program = (observable: string): string => `${KAFKAJS}
    import {
      defer,
      from,
      of,
      EMPTY,
      timer,
      throwError,
      lastValueFrom,
      forkJoin,
      concat,
      retry,
      retryWhen,
      catchError,
      concatMap,
      mergeMap,
      map,
      tap,
      delay,
      toArray,
      timeout,
      mergeAll,
      concatWith,
    } from 'rxjs';
    export async function run(messages, options) {
      const tx = await producer.transaction();
      const send = () => tx.send({ topic: 't', messages });
      try {
        await lastValueFrom(${observable});
      } catch (e) {
        await undo(tx);
        throw e;
      }
      await tx.commit();
    }`;

  itLeavesAlone(program, [
    ['defer(send).pipe(retry(0))'],
    ['defer(send).pipe(retry({ count: 0 }))'],
    ['defer(send).pipe(retry({ count: 3, delay: library.onlyDatabaseErrors }))'],
    ['defer(send).pipe(retry({ count: 3, delay: (e) => library.notifierFor(e) }))'],
    ['from(send()).pipe(retry(3))'],
    ['defer(send).pipe(retryWhen((errors) => errors.pipe(mergeMap((e) => throwError(() => e)))))'],
    ['defer(send).pipe(catchError((e) => timer(100).pipe(mergeMap(() => throwError(() => e)))))'],
    ['defer(send).pipe(catchError((e) => concat(timer(100), throwError(() => e))))'],
    ['defer(send).pipe(catchError((e) => timer(100).pipe(concatWith(throwError(() => e)))))'],
    ['defer(send).pipe(catchError((e) => library.translate(e)))'],
    ['from(messages).pipe(concatMap((m) => tx.send(m)), toArray())'],
    ['from(messages).pipe(map((m) => tx.send(m)), mergeAll())'],
    ['forkJoin([send(), tx.send(options)])'],
    ['forkJoin(messages.map((m) => from(tx.send(m))))'],
    ['from([send(), tx.send(options)]).pipe(mergeAll())'],
  ]);

  itReports('no-transactional-send-retry', program, [
    ['defer(send).pipe(retry({ count: 3, delay: options.delayMs }))'],
    ['defer(send).pipe(timeout(100), retry(3))'],
    ['defer(send).pipe(retryWhen((errors) => errors.pipe(delay(100))))'],
    ['defer(send).pipe(catchError(() => defer(send)))'],
    ['forkJoin([defer(send).pipe(retry(2))])'],
    ['concat(defer(send), of(1)).pipe(retry(2))'],
    ['from(messages).pipe(mergeMap((m) => defer(() => tx.send(m)).pipe(retry(2))))'],
  ]);

  itReports('no-commit-after-failed-send', program, [
    ['defer(send).pipe(catchError(() => EMPTY))'],
    ['defer(send).pipe(catchError(() => of(null)))'],
  ]);

  itReports('no-floating-transaction-call', program, [['from(messages).pipe(tap((m) => tx.send(m)))']]);
});

describe('a transaction in an observable', () => {
  const program = (body: string): string => `${KAFKAJS}
    import {
      defer,
      from,
      of,
      EMPTY,
      throwError,
      concat,
      catchError,
      switchMap,
      tap,
      finalize,
      concatWith,
    } from 'rxjs';
    export function run(messages, reply) {
      ${body}
    }`;

  itLeavesAlone(program, [
    [
      `defer(() => write(messages))
        .pipe(
          tap({ error: (e) => reply(e) }),
          catchError(() => EMPTY),
        )
        .subscribe();`,
    ],
    [
      `defer(() => write(messages))
        .pipe(finalize(() => producer.disconnect()))
        .subscribe({ error: (e) => console.error(e) });`,
    ],
    [
      `defer(() => write(messages))
        .pipe(catchError(library.recover))
        .subscribe({ error: (e) => console.error(e) });`,
    ],
    [
      `defer(() => write(messages))
        .pipe(library.restartOnFailure())
        .subscribe({ error: (e) => console.error(e) });`,
    ],
    ['return library.first(defer(() => write(messages)).pipe(catchError((e) => of({ ok: false }))));'],
    [
      `from(producer.transaction())
        .pipe(
          switchMap((tx) =>
            concat(
              defer(() => tx.send(messages)).pipe(
                catchError((e) => from(undo(tx)).pipe(switchMap(() => throwError(() => e)))),
              ),
              defer(() => tx.commit()),
            ),
          ),
        )
        .subscribe({ error: reply });`,
    ],
    [
      `from(producer.transaction())
        .pipe(
          switchMap((tx) =>
            defer(() => tx.send(messages)).pipe(
              catchError((e) => from(undo(tx)).pipe(switchMap(() => throwError(() => e)))),
              concatWith(defer(() => tx.commit())),
            ),
          ),
        )
        .subscribe({ error: reply });`,
    ],
    [
      `return from(producer.transaction()).pipe(
        switchMap((tx) =>
          from(tx.send(messages)).pipe(
            catchError((e) => from(undo(tx)).pipe(switchMap(() => throwError(() => e)))),
            switchMap(() => tx.commit()),
          ),
        ),
      );`,
    ],
  ]);

  itReports('require-application-recoverable-path', program, [
    ['defer(() => write(messages)).subscribe({ error: (e) => console.error(e) });'],
    ['defer(() => write(messages)).subscribe({ error: console.error });'],
    ['return defer(() => write(messages)).pipe(catchError((e) => { console.error(e); return EMPTY; }));'],
  ]);

  itReports('no-abort-after-commit', program, [
    [
      `return from(producer.transaction()).pipe(
        switchMap((tx) =>
          from(tx.send(messages)).pipe(
            switchMap(() => tx.commit()),
            catchError((e) => from(undo(tx)).pipe(switchMap(() => throwError(() => e)))),
          ),
        ),
      );`,
    ],
  ]);
});

describe('an observable that is returned or subscribed to', () => {
  const program = (body: string): string => `${KAFKAJS}
    import { defer, catchError, of, map, retry, timer, throwError, tap, from, concatMap } from 'rxjs';
    export function run(m, o) {
      ${body}
    }`;

  itLeavesAlone(program, [
    ['return defer(() => write(m)).pipe(map(() => true), catchError(() => of(false)));'],
    ['return from(write(m)).pipe(catchError((e) => throwError(() => new library.RpcException(e))));'],
    ['return o.events.pipe(concatMap((x) => write(x))).subscribe({ error: o.fail });'],
    ['return o.events.pipe(concatMap((x) => write(x))).subscribe(o.observer);'],
    ['from(write(m)).subscribe({ complete: () => o.done(), error: (e) => o.done(e) });'],
    ['return new Promise((ok, no) => from(write(m)).subscribe({ complete: ok, error: no }));'],
    [
      `return from(producer.transaction()).pipe(
        concatMap((tx) =>
          o.handle(tx).pipe(
            catchError((e) => from(undo(tx)).pipe(concatMap(() => throwError(() => e)))),
            concatMap((r) => from(tx.commit()).pipe(map(() => r))),
          ),
        ),
      );`,
    ],
    ['return from(producer.transaction()).pipe(map((tx) => ({ tx })));'],
    ['return from(producer.transaction()).pipe(concatMap(o.work));'],
    ['return from(producer.transaction()).pipe(library.inTransaction(m));'],
    [
      `return from(producer.transaction()).pipe(
        concatMap(
          (tx) =>
            new library.Observable((s) => {
              tx.commit().then(
                () => s.complete(),
                (e) => s.error(e),
              );
            }),
        ),
      );`,
    ],
  ]);

  itReports('no-futile-retry', program, [
    ['return defer(() => write(m)).pipe(tap({ error: (e) => console.warn(e) }), retry(3));'],
    ['return defer(() => write(m)).pipe(retry({ count: 3, delay: (e, n) => timer(n * 100) }));'],
    ['return defer(() => write(m)).pipe(retry({ count: 3, delay: 2 * o.base }));'],
  ]);

  itReports('require-application-recoverable-path', program, [
    ['return o.events.pipe(concatMap((x) => write(x))).subscribe({ error: o.logger.error });'],
  ]);
});
