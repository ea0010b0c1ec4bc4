/* Libraries that run tasks at once, or stop waiting for one that goes on. */
import { describe, expect, it } from 'vitest';
import { lint } from '../../../../harness/lint.ts';

const program = (setUp: string, work: string): string => `import { Kafka } from 'kafkajs';
import async from 'async';
import { handleType, handleWhen, isTaskCancelledError, retry, TaskCancelledError, timeout, TimeoutStrategy, wrap } from 'cockatiel';
import pLimit from 'p-limit';
import pMap from 'p-map';
import PQueue, { TimeoutError } from 'p-queue';
const kafka = new Kafka({ brokers: ['broker:9092'] });
${setUp}
export async function publish(record, records, options) {
  const producer = kafka.producer({ transactionalId: 'orders', idempotent: true, maxInFlightRequests: 1 });
  try {
    await producer.connect();
    const tx = await producer.transaction();
    try {
      ${work}
    } catch (error) {
      await tx.abort().catch(console.error);
      throw error;
    }
    await tx.commit();
  } finally {
    await producer.disconnect();
  }
}`;

const reportsIn = (setUp: string, work: string): string[] =>
  lint(program(setUp, work), 'publish.js').map(({ rule, line }) => `${line} ${rule}`);

const PARALLEL = ['15 no-parallel-sends'];

describe('sends that a library starts', () => {
  it.each([
    ['pLimit(5)', PARALLEL],
    ['pLimit(Infinity)', PARALLEL],
    ['pLimit({ concurrency: 5 })', PARALLEL],
    ['pLimit(1)', []],
    ['pLimit({ concurrency: 1 })', []],
    ['pLimit(Number(process.env.LIMIT))', []],
  ])('through %s', (limiter, reports) => {
    const work = 'await Promise.all(records.map((one) => limit(() => tx.send(one))));';

    expect(reportsIn(`const limit = ${limiter};`, work)).toEqual(reports);
    expect(reportsIn('', `const limit = ${limiter}; ${work}`)).toEqual(reports);
  });

  it.each([
    ['new PQueue({ concurrency: 4 })', PARALLEL],
    ['new PQueue()', PARALLEL],
    ['new PQueue({ concurrency: 1 })', []],
    ['new PQueue({ interval: 1000, intervalCap: 1 })', []],
    ['new PQueue({ ...JSON.parse(process.env.QUEUE) })', []],
    ['new PQueue(JSON.parse(process.env.QUEUE))', []],
    ['new PQueue(); queue.concurrency = 1', []],
  ])('through %s', (queue, reports) => {
    const setUp = `const queue = ${queue};`;

    expect(
      reportsIn(setUp, 'await Promise.all(records.map((one) => queue.add(() => tx.send(one))));'),
    ).toEqual(reports);
    expect(reportsIn(setUp, 'await queue.addAll(records.map((one) => () => tx.send(one)));')).toEqual(
      reports,
    );
    expect(reportsIn(setUp, 'for (const one of records) await queue.add(() => tx.send(one));')).toEqual([]);
  });

  it.each([
    ['await pMap(records, (one) => tx.send(one), { stopOnError: false });', PARALLEL],
    ['await pMap(records, (one) => tx.send(one), { stopOnError: false, concurrency: 1 });', []],
    ['await async.each(records, async (one) => { await tx.send(one); });', PARALLEL],
    ['await async.eachLimit(records, 5, async (one) => { await tx.send(one); });', PARALLEL],
    ['await async.eachLimit(records, 1, async (one) => { await tx.send(one); });', []],
    ['await async.eachLimit(records, options.limit, async (one) => { await tx.send(one); });', []],
    ['await async.eachSeries(records, async (one) => { await tx.send(one); });', []],
  ])('in `%s`', (work, reports) => {
    expect(reportsIn('', work)).toEqual(reports);
  });

  it.each(['each', 'eachSeries'])(
    "knownFalse: a send floats if it ends in the callback of async's %s",
    (name) => {
      const work = `await async.${name}(records, (one, done) => { tx.send(one).then(() => done(), done); });`;

      expect(reportsIn('', work)).toEqual(['15 no-floating-transaction-call']);
    },
  );
});

describe('a timeout that does not cancel the send', () => {
  const RESEND = ['15 no-transactional-send-retry'];

  it.each([
    [
      'wrap(retry(handleType(TaskCancelledError), { maxAttempts: 2 }), timeout(9, TimeoutStrategy.Aggressive))',
      RESEND,
    ],
    [
      'wrap(retry(handleWhen(isTaskCancelledError), { maxAttempts: 2 }), timeout(9, { strategy: TimeoutStrategy.Aggressive }))',
      RESEND,
    ],
    [
      "wrap(retry(handleWhen((error) => error.isTaskCancelledError), { maxAttempts: 2 }), timeout(9, 'aggressive'))",
      RESEND,
    ],
    [
      'wrap(retry(handleType(TaskCancelledError), { maxAttempts: 2 }), timeout(9, TimeoutStrategy.Cooperative))',
      [],
    ],
    ['timeout(9, TimeoutStrategy.Aggressive)', []],
  ])("with cockatiel's %s", (policy, reports) => {
    expect(reportsIn(`const policy = ${policy};`, 'await policy.execute(() => tx.send(record));')).toEqual(
      reports,
    );
  });

  it.each([
    ['{ concurrency: 1, timeout: 1000 }', '', RESEND],
    ['{ concurrency: 1, timeout: Number(process.env.TIMEOUT) }', '', RESEND],
    ['{ concurrency: 1 }', '{ timeout: 1000 }', RESEND],
    ['{ concurrency: 1 }', '', []],
  ])('with new PQueue(%s) and add(task, %s)', (settings, options, reports) => {
    const work = `await queue.add(() => tx.send(record), ${options}).catch((error) => { if (!(error instanceof TimeoutError)) throw error; return tx.send(record); });`;

    expect(reportsIn(`const queue = new PQueue(${settings});`, work)).toEqual(reports);
  });

  it('is accepted if the transaction is then aborted', () => {
    const setUp = 'const queue = new PQueue({ concurrency: 1, timeout: 1000 });';

    expect(reportsIn(setUp, 'await queue.add(() => tx.send(record));')).toEqual([]);
  });
});
