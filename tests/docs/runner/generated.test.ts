// Seeded property tests of the kafkajs runner on the real producer, and of the core that all runners share.
// SEED and RUNS choose other cases. RUNNER names a printed kafkajs runner to test in place of the current
// one.
//
// They generate records, partitioners, wrappers, faults, deadlines and overlapping calls. Every call must
// settle. If it commits, each record must be there once; if it aborts, none; and if it is in doubt, all or
// none.

import path from 'node:path';
import { pathToFileURL } from 'node:url';
import * as fc from 'fast-check';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { createRunner, type Adapter } from '../../../runners/core.ts';
import type * as Kafkajs from '../../../runners/kafkajs.ts';
import { IS_EXHAUSTIVE } from '../../harness/thoroughness.ts';
import { expectTrueOutcomes, oneIn, sleep, workloads } from './generated-calls.ts';
import {
  byKey,
  CONCURRENT_TRANSACTIONS,
  KafkajsCluster,
  MESSAGE_TOO_LARGE,
  NETWORK_EXCEPTION,
  REQUEST_TIMED_OUT,
  type Partitioner,
} from '../../harness/runner/kafkajs-cluster.ts';
import { wrapped, WRAPPERS } from '../../harness/runner/kafkajs-wrappers.ts';
import { callThenReuse, REUSES } from './reuse.ts';
import { runnerExports } from '../../harness/runner/runners.ts';

const { SEED = 1, RUNS = IS_EXHAUSTIVE ? 10_000 : 400, RUNNER } = process.env;
const { createTransactionRunner } = (
  RUNNER ? await import(pathToFileURL(path.resolve(RUNNER)).href) : runnerExports('kafkajs')
) as typeof Kafkajs;

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date'] }));
afterEach(() => void vi.useRealTimers().unstubAllGlobals());

/** The outcomes that occur in all cases. */
async function outcomesOver<T>(
  cases: fc.Arbitrary<T>,
  run: (one: T) => Promise<string[]>,
  share = 1,
): Promise<string[]> {
  const outcomes = new Set<string>();
  await fc.assert(
    fc.property(cases, async (one) => {
      for (const outcome of await run(one)) outcomes.add(outcome);
    }),
    { seed: Number(SEED), numRuns: Math.ceil(Number(RUNS) * share) },
  );
  return [...outcomes].sort();
}

const keyOf = <K extends string>(table: Readonly<Record<K, unknown>>) =>
  fc.constantFrom(...(Object.keys(table) as K[]));

const DELAYS = fc.constantFrom(0, 0, 1, 3, 12);

/** What happens at each successive step of the requests. */
const scripts = <Fault>(fault: fc.Arbitrary<Fault>) =>
  fc
    .integer({ min: 4, max: 20 })
    .chain((rarity) => fc.array(fc.tuple(DELAYS, oneIn(rarity, fault)), { maxLength: 80, size: 'max' }));

describe('the kafkajs runner', () => {
  const PARTITIONERS = {
    'by key': byKey,
    'round robin': ({ partition }, count, turn) => partition ?? turn % count,
    'off by one': (message, count, turn) => byKey(message, count + 1, turn),
  } satisfies Record<string, Partitioner>;

  const RETRIABLE_FAULTS = fc.oneof(
    fc.constantFrom(REQUEST_TIMED_OUT, NETWORK_EXCEPTION, CONCURRENT_TRANSACTIONS),
    fc.record({ partition: fc.nat(2), leader: fc.integer({ min: -1, max: 2 }) }),
  );

  function casesWith(partition: fc.Arbitrary<number>) {
    const message = fc.record({ key: oneIn(2, fc.nat(5).map(String)), partition: oneIn(4, partition) });
    const entry = fc.record({
      topic: fc.constantFrom('orders', 'big-orders', 'narrow', 'narrow-orders'),
      messages: fc.array(message, { maxLength: 4 }),
    });
    return fc.record({
      workload: workloads(
        fc.oneof({ weight: 3, arbitrary: entry }, fc.array(entry, { maxLength: 3 }), fc.constant('offsets')),
      ),
      wrapper: keyOf(WRAPPERS),
      partitioner: keyOf(PARTITIONERS),
      reuse: oneIn(2, fc.constantFrom(...REUSES)),
      leaders: fc.array(fc.nat(2), { minLength: 2, maxLength: 3 }),
      script: scripts(
        fc.oneof({ weight: 9, arbitrary: RETRIABLE_FAULTS }, fc.constantFrom(MESSAGE_TOO_LARGE, 'fenced')),
      ),
    });
  }
  type Case = ReturnType<typeof casesWith> extends fc.Arbitrary<infer T> ? T : never;

  function run({ workload, wrapper, partitioner, reuse, leaders, script }: Case): Promise<string[]> {
    const cluster = new KafkajsCluster();
    const steps = [...script];
    cluster.leaders = [...leaders];
    cluster.prepare =
      cluster.receive =
      cluster.respond =
        async () => {
          const [delay, fault] = steps.shift() ?? [0];
          await sleep(delay);
          if (fault === 'fenced') cluster.fence();
          // This can also add a partition.
          if (typeof fault === 'object') cluster.leaders[fault.partition] = fault.leader;
          return fault;
        };
    const createProducer = () => wrapped(cluster.producer(PARTITIONERS[partitioner]), WRAPPERS[wrapper]);
    return expectTrueOutcomes(
      {
        runner: createTransactionRunner(createProducer, workload.limits),
        committed: () => cluster.committed.map((record) => record.split(' ')[2] ?? ''),
        send(transaction, send, nextValue) {
          if (send === 'offsets') {
            const topics = [{ topic: 'input', partitions: [{ partition: 0, offset: nextValue() }] }];
            return callThenReuse(transaction.sendOffsets, { consumerGroupId: 'orders', topics }, reuse);
          }
          const recordOf = ({ topic, messages }: { topic: string; messages: object[] }) => ({
            topic,
            messages: messages.map((message) => ({ ...message, value: Buffer.from(nextValue()) })),
          });
          return Array.isArray(send)
            ? callThenReuse(transaction.sendBatch, { topicMessages: send.map(recordOf) }, reuse)
            : callThenReuse(transaction.send, recordOf(send), reuse);
        },
      },
      workload.calls,
    );
  }

  /** A limit that docs/runner.md states: nothing shows the runner what the partitioner has picked. */
  const isUnverifiable = ({ wrapper, partitioner }: Case) =>
    wrapper.startsWith('copies') && partitioner === 'off by one';

  it('reports true outcomes for any records, wrappers, faults and deadlines', async () => {
    const cases = casesWith(fc.constantFrom(0, 0, 1, 2, 9, -1)).filter((one) => !isUnverifiable(one));

    expect(await outcomesOver(cases, run)).toEqual(['aborted', 'committed', 'in-doubt']);
  });

  // Most of the cases above fail before a retry can do harm.
  it('reports true outcomes for single sends that kafkajs retries', async () => {
    const retried = fc.record({
      messages: fc.array(
        fc.record({ key: oneIn(2, fc.nat(2).map(String)), partition: fc.constant(undefined) }),
        { minLength: 1, maxLength: 3 },
      ),
      wrapper: keyOf(WRAPPERS),
      partitioner: fc.constantFrom('by key', 'round robin'),
      script: fc.array(fc.tuple(DELAYS, oneIn(4, RETRIABLE_FAULTS)), { minLength: 20, maxLength: 20 }),
    });
    const cases = retried.map(({ messages, ...rest }): Case => {
      const sends = [{ topic: 'orders', messages }] as const;
      const call = {
        startsAt: 0,
        cancelledAfter: undefined,
        sends,
        style: 'in turn',
        end: undefined,
      } as const;
      return { ...rest, reuse: undefined, leaders: [0, 1], workload: { limits: {}, calls: [call, call] } };
    });

    expect(await outcomesOver(cases, run)).toEqual(['aborted', 'committed', 'in-doubt']);
  });

  it('commits every call if nothing goes wrong', async () => {
    const cases = casesWith(fc.constant(0))
      .filter(({ partitioner }) => partitioner !== 'off by one')
      .map(({ workload: { calls }, script, ...rest }): Case => ({
        ...rest,
        script: script.map(([delay]) => [delay, undefined]),
        workload: {
          limits: {},
          calls: calls.map((call) => ({ ...call, cancelledAfter: undefined, end: undefined })),
        },
      }));

    expect(await outcomesOver(cases, run, 0.2)).toEqual(['committed']);
  });
});

it('the shared core reports true outcomes with any client, and closes each producer', async () => {
  vi.stubGlobal('categoryOf', () => 'application-recoverable');
  const cases = fc.record({
    workload: workloads(fc.record({ mayOverlap: fc.boolean() })),
    script: scripts(fc.constantFrom('refused', 'response lost', 'fenced')),
    isReusable: fc.boolean(),
  });

  const outcomes = await outcomesOver(cases, async ({ workload, script: [...steps], isReusable }) => {
    const committed: string[] = [];
    const unclosed = new Set<object>();
    let owner: object | undefined;

    function adapt(producer: object): Adapter<(value: string, mayOverlap: boolean) => Promise<void>> {
      // As on a broker, a record joins whichever transaction is open when it arrives.
      const open: string[] = [];
      async function request(handle?: () => unknown): Promise<void> {
        const [delay, fault] = steps.shift() ?? [0];
        await sleep(delay);
        if (fault === 'fenced') owner = undefined;
        if (fault === 'refused' || owner !== producer) throw new Error('refused');
        handle?.();
        if (fault) throw new Error(fault);
      }
      unclosed.add((owner = producer));
      return {
        connect: request,
        isUsable: () =>
          request().then(
            () => true,
            () => false,
          ),
        begin: (calls) =>
          request().then(() => ({
            methods: (value, mayOverlap) =>
              calls.start('send', () => request(() => open.push(value)), mayOverlap),
            commit: () => request(() => committed.push(...open.splice(0))),
            abort: () => request(() => open.splice(0)),
            requiresAbort: (error) => (error as Error).message === 'refused',
            isReusable: () => isReusable,
          })),
        close: () => request().finally(() => unclosed.delete(producer)),
      };
    }
    const result = await expectTrueOutcomes(
      {
        runner: createRunner(() => ({}), adapt, workload.limits),
        send: (send, { mayOverlap }, nextValue) => send(nextValue(), mayOverlap),
        committed: () => committed,
      },
      workload.calls,
    );
    expect(unclosed.size).toBe(0);
    return result;
  });

  expect(outcomes).toEqual(['aborted', 'committed', 'in-doubt']);
});
