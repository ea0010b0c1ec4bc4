// The kafkajs runner against the client's own retries, with and without a wrapper around the producer.

import { deepStrictEqual } from 'node:assert';
import type { Message, Producer } from 'kafkajs';
import { describe, expect, it, vi } from 'vitest';
import type * as Runner from '../../../runners/kafkajs.ts';
import { signal } from '../../harness/wait.ts';
import {
  CONCURRENT_TRANSACTIONS,
  KafkajsCluster,
  REQUEST_TIMED_OUT,
} from '../../harness/runner/kafkajs-cluster.ts';
import { wrapped, WRAPPERS, type Wrapper } from '../../harness/runner/kafkajs-wrappers.ts';
import { runnerExports } from '../../harness/runner/runners.ts';

const { createTransactionRunner } = runnerExports('kafkajs') as typeof Runner;

const KEYED = [
  { key: '0', value: 'a' },
  { key: '1', value: 'b' },
];
const RETRIED = 'kafkajs has retried the send, which may have lost or doubled records';
const MISSING = 'A record was not acknowledged: its topic may lack its partition';

function start(wrapper: Wrapper, change = (producer: Producer) => producer) {
  const cluster = new KafkajsCluster();
  const runner = createTransactionRunner(() => change(wrapped(cluster.producer(), wrapper)));
  return {
    cluster,
    /** Resolves to `committed`, or to the message of the cause. */
    publish: (messages: Message[]) =>
      runner
        .run((transaction) => transaction.send({ topic: 'orders', messages }))
        .then(
          () => 'committed',
          (error: unknown) => {
            expect(error).toMatchObject({
              operation: 'send',
              outcome: 'aborted',
              category: 'producer-abortable',
            });
            return ((error as Error).cause as Error).message;
          },
        ),
    values: () => cluster.committed.map((record) => record.at(-1)).sort(),
    failOnce: (request: string, node: number, code: number) => {
      cluster.respond = (...actual) => {
        if (actual.join() !== [request, node].join()) return undefined;
        cluster.respond = () => undefined;
        return code;
      };
    },
  };
}

describe.each(Object.entries(WRAPPERS))('with a wrapper that %s', (_, wrapper) => {
  it('commits on a healthy cluster', async () => {
    const { publish, values } = start(wrapper);

    expect([await publish(KEYED), await publish([]), await publish(KEYED)]).toEqual(
      Array(3).fill('committed'),
    );
    expect(values()).toEqual(['a', 'a', 'b', 'b']);
  });

  it.each([0, 2])(
    'aborts when a record beside %i others names a partition that the topic lacks',
    async (others) => {
      const { publish, values } = start(wrapper);

      expect(await publish([...KEYED.slice(0, others), { partition: 9, value: 'c' }])).toBe(MISSING);
      expect([await publish(KEYED), values()]).toEqual(['committed', ['a', 'b']]);
    },
  );

  it('aborts when a leader moves to a broker that has answered', async () => {
    const { cluster, publish, values } = start(wrapper);
    cluster.respond = () => void (cluster.leaders[1] = 0);

    expect([await publish(KEYED), values()]).toEqual([RETRIED, []]);
    expect([await publish(KEYED), values()]).toEqual(['committed', ['a', 'b']]);
  });

  it('aborts when the retry writes again to a slow broker', async () => {
    const { cluster, publish, values } = start(wrapper);
    let answer: (value?: unknown) => void = () => undefined;
    const slow = new Promise((resolve) => (answer = resolve));
    let attempts = 0;
    cluster.respond = (request, node) => {
      if (node === 0) return request === 'produce' ? slow : undefined;
      if (request === 'produce') answer();
      return request === 'addPartitions' && ++attempts === 1 ? CONCURRENT_TRANSACTIONS : undefined;
    };

    expect([await publish(KEYED), values()]).toEqual([RETRIED, []]);
  });
});

describe.each(['passes the record on', 'maps the messages', 'prefixes the topic', 'calls reduce'] as const)(
  'with a wrapper that %s',
  (name) => {
    it('keeps the partitions of keyless records, and the producer, through a retry', async () => {
      const { cluster, publish, values, failOnce } = start(WRAPPERS[name]);
      const keyless = ['a', 'b', 'c'].map((value) => ({ value }));
      failOnce('addPartitions', 1, CONCURRENT_TRANSACTIONS);

      expect([await publish(keyless), values()]).toEqual(['committed', ['a', 'b', 'c']]);
      expect([await publish(keyless), cluster.producers]).toEqual(['committed', 1]);
    });

    it('commits a lone batch once after a lost response', async () => {
      const { publish, values, failOnce } = start(WRAPPERS[name]);
      failOnce('produce', 0, REQUEST_TIMED_OUT);

      expect([await publish([{ value: 'a' }]), values()]).toEqual(['committed', ['a']]);
    });
  },
);

describe('with a wrapper that hides the messages', () => {
  const wrapper = WRAPPERS['copies the messages'];

  // Even a key can get another partition: from a custom partitioner, or because the topic has grown.
  it.each([{ key: '0', value: 'a' }, { value: 'a' }])(
    'the retry of the one record %j is aborted',
    async (message) => {
      const { publish, values, failOnce } = start(wrapper);
      failOnce('produce', 0, REQUEST_TIMED_OUT);

      expect([await publish([message]), values()]).toEqual([RETRIED, []]);
    },
  );

  it('each transaction has a new producer, which does not meet the end of the last one', async () => {
    const { cluster, publish } = start(wrapper);
    await publish(KEYED);
    await publish(KEYED);

    expect(cluster.producers).toBe(2);
  });

  it.each([
    ['no logger', undefined],
    ['a logger of its own', () => console],
  ])('a send is refused if the wrapper has %s', async (_, logger) => {
    const own = logger && (() => ({ ...logger() }));
    const { publish, values } = start(wrapper, (producer) => ({ ...producer, logger: own as never }));

    expect([await publish(KEYED), values()]).toEqual([
      'The send cannot be verified: a wrapper must pass on the logger() of kafkajs, and a mock needs verifySends: false',
      [],
    ]);
  });
});

it('does not let a request that is left from an earlier attempt write after the send has resolved', async () => {
  const cluster = new KafkajsCluster();
  const [answered, connected] = [signal(), signal()];
  let [attempts, requests] = [0, 0];
  // The second attempt queues a copy for the slow broker 0. The third has that broker's answer, and does not
  // wait for the copy.
  cluster.prepare = (_, node) => (node === 0 && ++requests === 2 ? connected.done : undefined);
  cluster.respond = (request, node) => {
    if (node === 0) return request === 'produce' ? answered.done : undefined;
    if (++attempts === 2) answered.fire();
    return attempts <= 2 ? CONCURRENT_TRANSACTIONS : undefined;
  };
  await createTransactionRunner(() => cluster.producer()).run(async ({ send }) => {
    await send({ topic: 'orders', messages: KEYED });
    connected.fire();
    await send({ topic: 'orders', messages: [{ key: '0', value: 'c' }] });
  });

  expect(cluster.committed).toEqual(['orders 0 a', 'orders 1 b', 'orders 0 c']);
});

it('partitions the records anew for a second topic of a wrapper', async () => {
  const { cluster, publish } = start(async (record, send) => {
    await send({ ...record, topic: 'narrow' });
    return send(record);
  });

  expect(await publish(KEYED)).toBe('committed');
  expect(cluster.committed).toEqual(['narrow 0 a', 'narrow 0 b', 'orders 0 a', 'orders 1 b']);
});

it('leaves the log of kafkajs as it is', async () => {
  const error = vi.fn();
  const { publish, failOnce } = start(WRAPPERS['passes the record on'], (producer) => {
    producer.logger().error = error;
    return producer;
  });
  failOnce('addPartitions', 1, CONCURRENT_TRANSACTIONS);
  await publish(KEYED);

  expect(error).toHaveBeenCalledExactlyOnceWith(
    expect.stringContaining('Failed to send messages'),
    expect.objectContaining({ retryCount: 0 }),
  );
});

it('commits with a mock whose `on` reports no connection, and gives it a plain record', async () => {
  const transaction = { send: vi.fn(() => []), commit: vi.fn() };
  const producer = { on: vi.fn(), connect: vi.fn(), transaction: () => transaction };
  await createTransactionRunner(() => producer as never).run(({ send }) =>
    send({ topic: 'orders', messages: KEYED }),
  );

  expect(transaction.commit).toHaveBeenCalledOnce();
  // Unlike `toStrictEqual`, this compares the prototypes of arrays.
  deepStrictEqual(transaction.send.mock.calls, [[{ topic: 'orders', messages: KEYED }]]);
});

it('does not take a wrapper for a mock once kafkajs has read its messages', async () => {
  const { publish, values } = start(
    WRAPPERS['passes the record on'],
    (producer) => ({ ...producer, on: vi.fn(), logger: undefined }) as never,
  );
  await publish([...KEYED, { partition: 9, value: 'c' }]);

  expect(values()).toEqual([]);
});

describe('with a mock that has neither `on` nor `logger`', () => {
  function mocked(send: () => unknown, options?: Runner.RunnerOptions) {
    const transaction = { send, commit: vi.fn(), abort: vi.fn() };
    const producer = { connect: vi.fn(), disconnect: vi.fn(), transaction: () => transaction };
    const runner = createTransactionRunner(() => ({ ...producer }) as never, options);
    const result = runner.run(({ send }) => send({ topic: 'orders', messages: KEYED }));
    return { result, ...transaction, ...producer };
  }

  it('rejects with the error of the send, and disconnects', async () => {
    const cause = new Error('own');
    const { result, disconnect } = mocked(() => Promise.reject(cause));

    await expect(result).rejects.toMatchObject({ operation: 'send', cause });
    expect(disconnect).toHaveBeenCalledOnce();
  });

  it('commits only with `verifySends: false`', async () => {
    await expect(mocked(() => []).result).rejects.toThrow('a mock needs verifySends: false');
    await expect(mocked(() => [], { verifySends: false }).result).resolves.toEqual([]);
  });
});
