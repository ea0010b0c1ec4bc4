import { inspect } from 'node:util';
import { describe, expect, it } from 'vitest';
import type { Runner } from '../../../runners/core.ts';
import { snapshot } from '../../../runners/snapshot.ts';
import { callThenReuse, REUSES } from './reuse.ts';
import { runnerExports, type RunnerClient } from '../../harness/runner/runners.ts';

type Method = (...args: unknown[]) => unknown;

const textOf = (value: unknown): string => inspect(value, { depth: null, sorted: true });

/**
 * A runner on a producer with the methods of every client, which read their arguments as soon as they are
 * called.
 */
function runnerOf(client: RunnerClient, received: string[]): Runner<Record<string, Method>> {
  const succeed: Method = (...args) => {
    const callback = args.at(-1);
    return typeof callback === 'function' ? (callback as Method)(null) : Promise.resolve(producer);
  };
  const take =
    (count: number): Method =>
    (...args) => {
      received.push(textOf(args.slice(0, count)));
      return succeed(...args);
    };
  const methods = (names: string[], method: Method) =>
    Object.fromEntries(names.map((name) => [name, method]));
  const producer = {
    ...methods(
      ['connect', 'initTransactions', 'transaction', 'beginTransaction', 'commit', 'commitTransaction'],
      succeed,
    ),
    ...methods(['send', 'sendBatch', 'sendOffsets', 'sendOffsetsToTransaction', 'addOffset'], take(1)),
    on: () => undefined,
    produce: take(3),
  };
  const { createTransactionRunner } = runnerExports(client) as { createTransactionRunner: Method };
  return createTransactionRunner(() => producer) as Runner<Record<string, Method>>;
}

const record = () => ({
  topic: 'orders',
  messages: [{ key: 'a', value: Buffer.from('b'), headers: { trace: ['c'] } }],
});
const offsets = () => ({ topics: [{ topic: 'input', partitions: [{ partition: 0, offset: '1' }] }] });

describe.each<[RunnerClient, string, () => unknown[]]>([
  ['kafkajs', 'send', () => [record()]],
  ['kafkajs', 'sendBatch', () => [{ topicMessages: [record()] }]],
  ['kafkajs', 'sendOffsets', () => [offsets()]],
  ['confluent', 'send', () => [record()]],
  ['confluent', 'sendBatch', () => [{ topicMessages: [record()] }]],
  ['confluent', 'sendOffsets', () => [offsets()]],
  ['rdkafka', 'produce', () => ['orders', 0, Buffer.from('b')]],
  ['rdkafka', 'sendOffsets', () => [[{ topic: 'input', partition: 0, offset: 1 }]]],
  [
    'platformatic',
    'send',
    () => [
      {
        messages: [
          {
            topic: 'orders',
            key: Buffer.from('a'),
            value: { items: ['b'] },
            headers: new Map([['trace', 'c']]),
          },
        ],
      },
    ],
  ],
  ['platformatic', 'addOffset', () => [{ topic: 'input', partition: 0, offset: 1n }]],
])('the %s runner passes on what %s was called with', (client, method, createArguments) => {
  it.each(REUSES)('if the work then %s', async (reuse) => {
    const received: string[] = [];
    await runnerOf(client, received).run((transaction) => {
      const call = () => callThenReuse((args) => transaction[method]?.(...args), createArguments(), reuse);
      return Promise.all([call(), call()]);
    });

    expect(received).toEqual([textOf(createArguments()), textOf(createArguments())]);
  });
});

it('a serializer gets an instance of a class at once if no earlier call is under way', async () => {
  const received: string[] = [];
  const value = new Date(0);
  await runnerOf('platformatic', received).run((transaction) => {
    const sent = transaction['send']?.({ messages: [{ value }] });
    value.setTime(1);
    return sent;
  });

  expect(received).toEqual([textOf([{ messages: [{ value: new Date(0) }] }])]);
});

describe('a snapshot', () => {
  class Order {
    readonly #id = 'a';
    get value(): string {
      return this.#id;
    }
  }

  it("reads the getters of a message's class", () => {
    expect(snapshot({ messages: [new Order()] })).toStrictEqual({ messages: [{ value: 'a' }] });
  });

  it('keeps the consumer, and an instance that is meant for a serializer', () => {
    const [consumer, value] = [{}, new Order()];

    expect(snapshot({ consumer }).consumer).toBe(consumer);
    expect(snapshot({ value }).value).toBe(value);
  });

  it('keeps a hidden toJSON of a value with a cycle', () => {
    const value = Object.defineProperty({ self: {} }, 'toJSON', { value: () => 'a' });
    value.self = value;

    expect(JSON.stringify(snapshot({ value }))).toBe('{"value":"a"}');
  });

  it.each([undefined, {}, { messages: null }, { messages: [null] }])(
    'leaves %j to be refused by the send',
    (invalid) => {
      expect(snapshot(invalid)).toStrictEqual(invalid);
    },
  );
});
