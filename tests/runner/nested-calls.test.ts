// Calls from inside the work. The producer only has to begin and end.

import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { RUNNER_CLIENTS, runnerExports } from './runners.js';

interface Runner {
  run(work: () => unknown): Promise<unknown>;
  close(): Promise<void>;
}

/** Every method succeeds, by promise and by callback, and gives the producer. */
function idleProducer(): object {
  const method = (...args: unknown[]) => {
    const callback = args.at(-1);
    return typeof callback === 'function' ? (callback as () => unknown)() : Promise.resolve(producer);
  };
  const own = { then: undefined, on: () => undefined, brokers: new Map() };
  const producer: object = new Proxy(own, {
    get: (_, name): unknown => (name in own ? Reflect.get(own, name) : method),
  });
  return producer;
}

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout'] }));
afterEach(() => void vi.useRealTimers());

describe.each(RUNNER_CLIENTS)('the runner for %s', (client) => {
  const { createTransactionRunner } = runnerExports(client) as {
    createTransactionRunner: (createProducer: () => object) => Runner;
  };

  it.each(['run', 'close'] as const)('rejects work that waits for %s', async (method) => {
    const runner = createTransactionRunner(idleProducer);
    const inner = vi.fn();
    const failure = runner
      .run(async () => {
        await Promise.resolve();
        await runner[method](inner);
      })
      .catch((error: unknown) => error);
    await vi.runAllTimersAsync();
    await runner.close();

    expect(await failure).toEqual(
      new Error('The work of a transaction must not wait for run() or close() of its runner'),
    );
    expect(inner).not.toHaveBeenCalled();
  });

  it('runs a call that the work only starts', async () => {
    const runner = createTransactionRunner(idleProducer);
    let inner: Promise<unknown> | undefined;
    await runner.run(() => {
      inner = runner.run(() => 'inner');
    });
    await vi.runAllTimersAsync();

    expect(await inner).toBe('inner');
  });

  it('lets a call from elsewhere wait for slow work', async () => {
    const runner = createTransactionRunner(idleProducer);
    const slow = runner.run(() => new Promise((resolve) => setTimeout(resolve, 5000, 'slow')));
    await vi.advanceTimersByTimeAsync(10);
    const next = runner.run(() => 'next');
    await vi.runAllTimersAsync();

    expect(await Promise.all([slow, next])).toEqual(['slow', 'next']);
  });
});
