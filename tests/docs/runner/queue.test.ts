// Nested calls, deadlines and the other options, on a producer that only records its calls.

import { AsyncLocalStorage } from 'node:async_hooks';
import { getEventListeners } from 'node:events';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { Runner } from '../../../runners/core.ts';
import { RUNNER_CLIENTS, runnerExports, type RunnerClient } from '../../harness/runner/runners.ts';

type Methods = Record<'sendOffsets' | 'addOffset', () => Promise<unknown>>;
type Answer = (method: string, args: unknown[]) => unknown;

const STEPS: Readonly<Record<string, string>> = {
  transaction: 'begin',
  beginTransaction: 'begin',
  sendOffsets: 'offsets',
  sendOffsetsToTransaction: 'offsets',
  addOffset: 'offsets',
  commit: 'commit',
  commitTransaction: 'commit',
  abort: 'abort',
  abortTransaction: 'abort',
  disconnect: 'close',
  close: 'close',
};

const sleep = (milliseconds: number) => new Promise((resolve) => setTimeout(resolve, milliseconds));
const never = () => new Promise<never>(() => undefined);
const failureOf = (call: Promise<unknown>) => call.catch((error: unknown) => error);

/** Every method waits for `answer`, and then gives the producer, by promise or by callback. */
function start(client: RunnerClient, options?: object, answer?: Answer) {
  const steps: string[] = [];
  function createProducer(): object {
    const method =
      (name: string) =>
      (...args: unknown[]) => {
        const step = STEPS[name];
        if (step) steps.push(step);
        const result = Promise.resolve(answer?.(step ?? name, args));
        const callback = args.at(-1) as (error?: unknown) => void;
        if (typeof callback !== 'function') return result.then(() => producer);
        return void result.then(callback.bind(null, null), callback);
      };
    const own = { then: undefined, on: () => undefined, logger: undefined, connections: new Map() };
    const producer: object = new Proxy(own, {
      get: (_, name: string): unknown => (name in own ? Reflect.get(own, name) : method(name)),
    });
    return producer;
  }
  const { createTransactionRunner } = runnerExports(client) as {
    createTransactionRunner: (createProducer: () => object, options?: object) => Runner<Methods>;
  };
  const sendOffsets = (transaction: Methods) =>
    transaction[client === 'platformatic' ? 'addOffset' : 'sendOffsets']();
  return { runner: createTransactionRunner(createProducer, options), steps, sendOffsets };
}

/** The outcomes of calls once no timer is left. */
async function outcomesOf(...calls: Promise<unknown>[]): Promise<unknown[]> {
  const outcomes = Promise.all(calls.map(failureOf));
  await vi.runAllTimersAsync();
  return outcomes;
}

const TIMED_OUT = expect.objectContaining({
  name: 'TimeoutError',
  message: 'The transaction did not reach its commit within 100 ms',
}) as unknown;

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date'] }));
afterEach(() => void vi.useRealTimers());

describe.each(RUNNER_CLIENTS)('the runner for %s', (client) => {
  it.each([0, 1100, 3_600_000])('runs calls that work of %i ms only starts', async (duration) => {
    const { runner } = start(client);
    let inner: Promise<unknown>[] = [];
    const outer = runner.run(async () => {
      inner = [(async () => await runner.run(() => 'inner'))(), runner.close()];
      await sleep(duration);
      return 'outer';
    });

    expect([await outcomesOf(outer), await outcomesOf(...inner)]).toEqual([['outer'], ['inner', undefined]]);
  });

  it.each(['run', 'close'] as const)('ends work that waits for %s at the deadline', async (method) => {
    const { runner } = start(client, { timeout: 100 });

    expect(await outcomesOf(runner.run(() => runner[method](never)))).toEqual([TIMED_OUT]);
  });

  it('aborts work that never settles, and goes on', async () => {
    const { runner, steps, sendOffsets } = start(client, { timeout: 100 });
    const stuck = failureOf(runner.run((transaction) => sendOffsets(transaction).then(never)));
    await vi.advanceTimersByTimeAsync(50);

    expect(
      await outcomesOf(
        stuck,
        runner.run(sendOffsets).then(() => 'next'),
        runner.close(),
      ),
    ).toEqual([TIMED_OUT, 'next', undefined]);
    expect(steps.filter((step) => step !== 'close').join(' ')).toBe(
      'begin offsets abort begin offsets commit',
    );
  });

  it('commits nothing of work that ends after its deadline', async () => {
    const { runner, steps, sendOffsets } = start(client, { timeout: 100 });
    let late: unknown;
    const call = runner.run(async (transaction) => {
      await sleep(200);
      late = await failureOf(sendOffsets(transaction));
    });

    expect(await outcomesOf(call)).toEqual([TIMED_OUT]);
    expect(late).toEqual(new Error('The transaction was used after its work had ended'));
    expect(steps).not.toContain('commit');
  });

  it('goes on with a new producer while the client has not answered, and then closes the old one', async () => {
    const delays = [1000, 0];
    const { runner, steps, sendOffsets } = start(client, { timeout: 100 }, (step) =>
      step === 'offsets' ? sleep(delays.shift() ?? 0) : undefined,
    );
    const stuck = failureOf(runner.run((transaction) => void sendOffsets(transaction)));
    await vi.advanceTimersByTimeAsync(50);

    expect(
      await outcomesOf(
        stuck,
        runner.run(sendOffsets).then(() => 'next'),
      ),
    ).toEqual([TIMED_OUT, 'next']);
    expect(steps.join(' ')).toMatch(/^begin offsets begin offsets commit (close )?abort close$/);
  });

  it('rejects during a slow begin, and does not start the work', async () => {
    const { runner } = start(client, { timeout: 100 }, (step) => step === 'begin' && sleep(1000));
    const [work, rejected] = [vi.fn(), vi.fn()];
    runner.run(work).catch(rejected);
    await vi.advanceTimersByTimeAsync(100);
    expect(rejected).toHaveBeenCalledWith(TIMED_OUT);
    await outcomesOf(runner.close());

    expect(work).not.toHaveBeenCalled();
  });

  it('does not interrupt a commit', async () => {
    const controller = new AbortController();
    const { runner, sendOffsets } = start(client, { timeout: 100 }, (step) => {
      if (step === 'commit') controller.abort();
      return step === 'commit' && sleep(1000);
    });

    expect(await outcomesOf(runner.run(sendOffsets, controller).then(() => 'committed'))).toEqual([
      'committed',
    ]);
  });

  it('does not commit if the signal is aborted as the work returns', async () => {
    const { runner, steps, sendOffsets } = start(client);
    const controller = new AbortController();
    const work = (transaction: Methods) =>
      sendOffsets(transaction).then(controller.abort.bind(controller, 'shutdown'));

    expect(await outcomesOf(runner.run(work, controller), runner.close())).toEqual(['shutdown', undefined]);
    expect(steps).toEqual(['begin', 'offsets', 'abort', 'close']);
  });

  it('cancels a waiting call at once, and begins nothing for it', async () => {
    const { runner, steps } = start(client);
    const controller = new AbortController();
    const slow = runner.run(() => sleep(1000));
    const waiting = [controller.signal, AbortSignal.abort('early')].map((signal) =>
      failureOf(runner.run(never, { signal })),
    );
    controller.abort('late');

    expect(await Promise.all(waiting)).toEqual(['late', 'early']);
    await outcomesOf(slow, runner.close());
    expect(steps.filter((step) => step === 'begin')).toHaveLength(1);
  });

  it('leaves no timer and no listener behind', async () => {
    const { signal } = new AbortController();
    await start(client, { timeout: 100 }).runner.run(() => undefined, { signal });

    expect([vi.getTimerCount(), getEventListeners(signal, 'abort')]).toEqual([0, []]);
  });

  it('adds one listener to a signal of many calls and runners', async () => {
    const controller = new AbortController();
    const runners = [start(client).runner, start(client).runner];
    const calls = runners.flatMap((runner) => [1, 2, 3].map(() => runner.run(never, controller)));
    await start(client).runner.run(() => undefined, controller);
    expect(getEventListeners(controller.signal, 'abort')).toHaveLength(1);
    controller.abort('shutdown');

    expect(await outcomesOf(...calls)).toEqual(Array(6).fill('shutdown'));
    expect(getEventListeners(controller.signal, 'abort')).toEqual([]);
  });

  it('does not let calls that send offsets overlap', async () => {
    const { runner, steps, sendOffsets } = start(
      client,
      {},
      (step) => step === 'offsets' && sleep(10).then(() => steps.push('sent')),
    );
    await outcomesOf(runner.run((transaction) => Promise.all([transaction, transaction].map(sendOffsets))));

    expect(steps.slice(1, 5)).toEqual(['offsets', 'sent', 'offsets', 'sent']);
  });

  it('refuses calls while the queue is full', async () => {
    const { runner } = start(client, { maxPending: 2 });
    const run = () => runner.run(() => 'done');
    const full = { name: 'QueueFullError', message: 'The transaction runner already has 2 pending calls' };

    expect(await outcomesOf(run(), run(), run())).toMatchObject(['done', 'done', full]);
    expect(await outcomesOf(run(), run())).toEqual(['done', 'done']);
  });

  it.each([0, NaN, '5000', 2 ** 31])('refuses the limit %j', (value) => {
    for (const option of ['timeout', 'maxPending']) {
      expect(() => start(client, { [option]: value })).toThrow(
        new RangeError(`${option} must be a number from 1 to 2147483647, but is ${value}`),
      );
    }
  });

  it('has errors that JSON can hold', async () => {
    const cause = Object.assign(new Error('own'), { code: 9999, offset: 1n });
    const { runner } = start(client, {}, (step) => step === 'begin' && Promise.reject(cause));
    const error = await failureOf(runner.run(never));

    expect(Object.keys(error as object)).toContain('category');
    expect(JSON.parse(JSON.stringify(error))).toEqual({
      name: 'TransactionError',
      message: 'Kafka begin failed, transaction aborted: Error: own',
      operation: 'begin',
      outcome: 'aborted',
      category: 'application-recoverable',
      cause: { name: 'Error', message: 'own', code: 9999 },
    });
  });
});

describe('the queue', () => {
  it('takes `run` as the callback of `map`', async () => {
    const { runner } = start('kafkajs');
    // eslint-disable-next-line @typescript-eslint/unbound-method -- That is the use under test.
    const results: string[] = await Promise.all([() => 'a', () => 'b'].map(runner.run));

    expect(results).toEqual(['a', 'b']);
  });

  it('runs each work in the context of its caller', async () => {
    const { runner } = start('kafkajs');
    const context = new AsyncLocalStorage();
    const calls = ['a', 'b'].map((id) => context.run(id, () => runner.run(() => context.getStore())));

    expect(await Promise.all(calls)).toEqual(['a', 'b']);
    context.disable();
  });

  it('does not hold the work of cancelled calls while the producer connects', async () => {
    const { runner } = start('kafkajs', { timeout: 100 }, (step) => step === 'connect' && sleep(1000));
    const works = Array.from({ length: 50 }, () => {
      const work = () => undefined;
      void failureOf(runner.run(work));
      return new WeakRef(work);
    });
    await vi.advanceTimersByTimeAsync(100);
    await nextTurn();
    setFlagsFromString('--expose-gc');
    (runInNewContext('gc') as () => void)();

    expect(works.filter((work) => work.deref()).length).toBeLessThan(5);
    await outcomesOf(runner.close());
  });

  it.each([
    [30, [40]],
    [4, [40]],
    [20, [5, 60, 10, 120, 30, 15]],
    [100, [600]],
  ])('commits near its capacity, in order, when calls come every %i ms and take %j', async (gap, times) => {
    let [served, useful] = [0, 0];
    const timeOf = (turn: number) => times[turn % times.length] ?? 0;
    const { runner, sendOffsets } = start('kafkajs', { timeout: 1000 }, (step) =>
      step === 'connect' ? sleep(100) : step === 'offsets' && sleep(timeOf(++served)),
    );
    const committed: number[] = [];
    const span = 500 * Math.max(gap, 20);
    for (let now = 0; now < span; now += gap) {
      const call = runner.run((transaction) => sendOffsets(transaction).then(() => timeOf(served)));
      void failureOf(call.then((time) => [committed.push(now), (useful += time)]));
      await vi.advanceTimersByTimeAsync(gap);
    }

    expect(useful / span).toBeGreaterThan(0.9);
    expect(committed).toEqual(committed.toSorted((a, b) => a - b));
  });

  it.each([
    ['a burst that just fits', 0, [300, 300, 300, 30, 30, 30]],
    ['calls behind one slow call', 100, [900, 1, 1, 1, 1, 1, 1, 1]],
  ])('drops nothing of %s', async (_, gap, times) => {
    const { runner } = start('kafkajs', { timeout: 1000 });
    const calls = times.map((time, index) =>
      sleep(index * gap).then(() => runner.run(() => sleep(time).then(() => time))),
    );

    expect(await outcomesOf(...calls)).toEqual(times);
  });
});

describe.each([
  [undefined, 5000, 3],
  [60_000, 20_000, 12],
])('an operationTimeout of %s', (operationTimeout, each, attempts) => {
  it(`gives each call of node-rdkafka ${each} ms`, async () => {
    const timeouts: Record<string, unknown> = {};
    const { runner, sendOffsets } = start('rdkafka', { operationTimeout }, (step, args) => {
      if (typeof args.at(-2) === 'number') timeouts[step] = args.at(-2);
    });
    await outcomesOf(
      runner.run(sendOffsets),
      runner.run(() => Promise.reject(new Error('own'))),
    );

    expect(timeouts).toEqual({
      initTransactions: each,
      offsets: each,
      commit: each,
      flush: each,
      abort: each,
    });
  });

  it(`gives a commit of Confluent's client ${attempts} attempts`, async () => {
    const timeOut = Object.assign(new Error('Timed out'), { code: -185 });
    const { runner, steps } = start(
      'confluent',
      { operationTimeout },
      (step) => step === 'commit' && Promise.reject(timeOut),
    );

    expect(await failureOf(runner.run(() => undefined))).toMatchObject({ outcome: 'in-doubt' });
    expect(steps.filter((step) => step === 'commit')).toHaveLength(attempts);
  });
});
