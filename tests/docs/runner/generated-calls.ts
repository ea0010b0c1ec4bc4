// Generates overlapping calls of a runner, makes them on a virtual clock, and compares their outcomes with
// what is committed.

import * as fc from 'fast-check';
import { expect, vi } from 'vitest';
import type { Limits, Runner } from '../../../runners/core.ts';

export const sleep = (milliseconds: number): Promise<void> =>
  milliseconds === 0 ? Promise.resolve() : new Promise((resolve) => setTimeout(resolve, milliseconds));

/** `undefined`, but for one time in so many. */
export const oneIn = <T>(times: number, arbitrary: fc.Arbitrary<T>): fc.Arbitrary<T | undefined> =>
  fc.oneof({ withCrossShrink: true }, { weight: times - 1, arbitrary: fc.constant(undefined) }, arbitrary);

interface Call<Send> {
  readonly startsAt: number;
  readonly cancelledAfter: number | undefined;
  readonly sends: readonly Send[];
  readonly style: 'in turn' | 'at once' | 'catching errors' | 'not awaited';
  readonly end: 'throws' | 'is slow' | undefined;
}

export interface Workload<Send> {
  readonly limits: Limits;
  readonly calls: readonly Call<Send>[];
}

export const workloads = <Send>(send: fc.Arbitrary<Send>): fc.Arbitrary<Workload<Send>> =>
  fc.record({
    limits: fc.record({
      timeout: oneIn(4, fc.integer({ min: 1, max: 80 })),
      maxPending: oneIn(8, fc.integer({ min: 1, max: 3 })),
    }),
    calls: fc.array(
      fc.record({
        startsAt: fc.nat(40),
        cancelledAfter: oneIn(8, fc.nat(30)),
        sends: fc.array(send, { maxLength: 3 }),
        style: fc.constantFrom('in turn', 'at once', 'catching errors', 'not awaited'),
        end: oneIn(6, fc.constantFrom('throws', 'is slow')),
      }),
      { minLength: 1, maxLength: 5 },
    ),
  });

interface Subject<Methods, Send> {
  readonly runner: Runner<Methods>;
  /** Each record gets its value from `nextValue`. */
  readonly send: (transaction: Methods, send: Send, nextValue: () => string) => Promise<unknown>;
  readonly committed: () => readonly string[];
}

/**
 * Committed means every record once, aborted means none, and in doubt means all or none. Every call settles,
 * and so does `close`. Returns the outcomes. The timers must be fake.
 */
export async function expectTrueOutcomes<Methods, Send>(
  { runner, send, committed }: Subject<Methods, Send>,
  calls: readonly Call<Send>[],
): Promise<string[]> {
  const results = calls.map(({ startsAt, cancelledAfter, sends, style, end }, index) => {
    const result = { outcome: 'pending', values: [] as string[] };
    function nextValue(): string {
      const value = `${index}.${result.values.length}`;
      result.values.push(value);
      return value;
    }
    async function work(transaction: Methods): Promise<void> {
      const started: Promise<unknown>[] = [];
      for (const one of sends) {
        const sent = send(transaction, one, nextValue);
        const caught = sent.catch(() => undefined);
        started.push(sent);
        if (style === 'in turn') await sent;
        if (style === 'catching errors') await caught;
        if (end === 'is slow') await sleep(20);
      }
      if (style === 'at once') await Promise.all(started);
      if (end === 'throws') throw new Error('own');
    }
    const controller = new AbortController();
    if (cancelledAfter !== undefined) {
      void sleep(startsAt + cancelledAfter).then(controller.abort.bind(controller));
    }
    sleep(startsAt)
      .then(() => runner.run(work, controller))
      .then(
        () => (result.outcome = 'committed'),
        (error: unknown) => (result.outcome = (error as { outcome?: string }).outcome ?? 'aborted'),
      );
    return result;
  });
  let atClose: string[] = ['pending'];
  void sleep(41)
    .then(() => runner.close())
    .then(() => sleep(1))
    .then(() => (atClose = results.map(({ outcome }) => outcome)));
  await vi.runAllTimersAsync();

  expect(atClose).not.toContain('pending');
  for (const [index, { outcome, values }] of results.entries()) {
    const stored = committed().filter((value) => values.includes(value));
    const isCommitted = outcome === 'committed' || (outcome === 'in-doubt' && stored.length > 0);
    expect(stored.sort(), `call ${index} is ${outcome}`).toEqual(isCommitted ? values.sort() : []);
    if (calls[index]?.end === 'throws') expect(outcome).toBe('aborted');
  }
  return atClose;
}
