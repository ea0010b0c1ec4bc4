// The Platformatic runner against the client's own retries. The producer is the real one, without
// connections.

import * as kafka from '@platformatic/kafka';
import { expect, it, vi } from 'vitest';
import type * as Runner from '../../../runners/platformatic.ts';
import { runnerExports } from '../../harness/runner/runners.ts';

const { createTransactionRunner } = runnerExports('platformatic') as typeof Runner;

type Callback = (error: Error | null, value?: unknown) => void;

const ANSWERS: Readonly<Record<string, unknown>> = {
  FindCoordinator: { coordinators: [{ key: 'orders-0', nodeId: 1 }] },
  InitProducerId: { producerId: 1n, producerEpoch: 0 },
  Produce: { responses: [] },
};

/** Two transactions. The connection is lost during the first `lostEnds` EndTxn requests. */
async function runTwice({ lostEnds = 0, fails = false, change = {}, brokers = [1] }) {
  const refresh = vi.fn();
  const createProducer = vi.fn(() => {
    const producer = new kafka.Producer({
      clientId: 'orders',
      bootstrapBrokers: ['localhost:9092'],
      idempotent: true,
      transactionalId: 'orders-0',
      retries: 2,
      retryDelay: 0,
    });
    const connect = (...args: unknown[]) => {
      (args.at(-1) as Callback)(null, {});
    };
    Object.assign(producer, {
      [kafka.kGetConnection]: connect,
      [kafka.kGetBootstrapConnection]: connect,
      [kafka.kMetadata]({ forceUpdate }: { forceUpdate?: boolean }, callback: Callback) {
        if (forceUpdate) refresh();
        const topics = new Map([['orders', { partitions: [{ leader: 1 }], partitionsCount: 1 }]]);
        callback(null, { brokers: new Map(brokers.map((id) => [id, {}])), topics });
      },
      [kafka.kGetApi](name: string, callback: Callback) {
        callback(null, (...args: unknown[]) => {
          const isLost = name === 'EndTxn' && lostEnds-- > 0;
          setImmediate(
            args.at(-1) as Callback,
            isLost ? new kafka.NetworkError('Connection closed') : null,
            ANSWERS[name],
          );
        });
      },
    });
    return Object.defineProperties(producer, change);
  });
  const runner = createTransactionRunner(createProducer);
  const publish = (fails: boolean) =>
    runner.run(async (transaction) => {
      await transaction.send({ messages: [{ topic: 'orders', value: Buffer.from('a') }] });
      if (fails) throw new Error('own');
    });
  const first = await publish(fails).catch((error: unknown) => error);
  await publish(false);

  expect(first).toEqual(fails ? new Error('own') : undefined);
  return { producers: createProducer.mock.calls.length, refreshes: refresh.mock.calls.length };
}

it.each([
  ['commit', false],
  ['abort', true],
])('replaces the producer only if its %s was sent twice', async (_, fails) => {
  expect(await runTwice({ fails })).toMatchObject({ producers: 1 });
  expect(await runTwice({ fails, lostEnds: 1 })).toMatchObject({ producers: 2 });
});

it.each([
  ['has no `on`', undefined],
  ['emits nothing', () => undefined],
])('replaces a producer that %s, whose repeated commit would be unseen', async (_, value) => {
  expect(await runTwice({ change: { on: { value } } })).toMatchObject({ producers: 2 });
});

it('replaces a producer of version 1 whose coordinator has left', async () => {
  expect(await runTwice({ brokers: [2] })).toEqual({ producers: 2, refreshes: 1 });
});

it('refreshes no metadata if the client reports a missing broker to the callback, as since 2.4.0', async () => {
  const get = (_: unknown, callback: Callback) => {
    callback(new kafka.NetworkError('The broker is not available'));
  };

  expect(await runTwice({ change: { connections: { value: { get } } } })).toEqual({
    producers: 1,
    refreshes: 0,
  });
});
