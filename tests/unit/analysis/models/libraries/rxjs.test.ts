import * as rxjs from 'rxjs';
import { describe, expect, it } from 'vitest';
import { mainRulesIn, RESEND } from '../../../../harness/main-rules.ts';
import { loadModel } from './load-model.ts';
import { sending } from './real-package.ts';

describe("rxjs's timeout", () => {
  const model = loadModel('rxjs', {
    EMPTY: rxjs.EMPTY,
    choose: () => true,
    giveUp: () => undefined,
  }) as typeof rxjs;
  const late = () => new Promise((resolve) => setTimeout(resolve, 30));

  it.each([{}, { meta: 'orders' }])('describes the timeout as the package does, with %j', async (options) => {
    const infoFrom = async ({ defer, lastValueFrom, of, timeout }: typeof rxjs): Promise<unknown[]> => [
      await lastValueFrom(defer(late).pipe(timeout({ ...options, each: 1, with: (info) => of(info) }))),
      await lastValueFrom(defer(late).pipe(timeout({ ...options, each: 1 }))).catch(
        (error: unknown) => (error as rxjs.TimeoutError).info,
      ),
    ];

    expect(await infoFrom(model)).toEqual(await infoFrom(rxjs));
  });

  it('follows a `with` that reads its argument', () => {
    const send =
      'lastValueFrom(defer(() => tx.send(record)).pipe(timeout({ each: 9, with: ({ seen }) => tx.send(record) })))';

    expect(mainRulesIn(sending("import { defer, lastValueFrom, timeout } from 'rxjs';", send))).toEqual([
      RESEND,
    ]);
  });
});
