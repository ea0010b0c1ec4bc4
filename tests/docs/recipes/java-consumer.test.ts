/*
 * Runs the consumer recipe for the Java client's API on a fake client.
 * tests/system/broker runs it on a real one.
 */
import { describe, expect, it, vi } from 'vitest';
import { javaRecipeCode, loadJavaRecipe, type Input } from '../../harness/java-recipes.ts';
import {
  ABORTABLE,
  ERRORS,
  FakeJavaClient,
  FENCED,
  TIMEOUT,
  WRAPPED_ABORTABLE,
  type Fault,
} from './fake-java-client.ts';
import { FakeJavaConsumer } from './fake-java-consumer.ts';

const CODE = await javaRecipeCode('consumer');

/** Two batches, of which the first has both partitions. The offsets have gaps, as on a compacted topic. */
const INPUTS: readonly Input[] = [
  { topic: 'orders', partition: 0, offset: 4n, value: 'a' },
  { topic: 'orders', partition: 1, offset: 0n, value: 'b' },
  { topic: 'orders', partition: 0, offset: 5n, value: 'c' },
  { topic: 'orders', partition: 0, offset: 9n, value: 'd' },
  { topic: 'orders', partition: 1, offset: 2n, value: 'e' },
];
const OUTPUTS = ['a', 'b', 'c', 'd', 'e'];
const NEXT_OFFSETS = new Map([
  [0, 10n],
  [1, 3n],
]);

interface Options {
  readonly code?: string;
  readonly offsetOf?: (offset: bigint) => unknown;
  readonly transform?: (input: Input) => unknown;
  readonly stop?: AbortController;
}

const copy = ({ value }: Input): { value: string }[] => [{ value }];

/** One process. It stops at the end of the input, and must close both clients however it ends. */
async function runOnce(client: FakeJavaClient, options: Options = {}): Promise<void> {
  const { code = CODE, offsetOf, transform = copy, stop = new AbortController() } = options;
  const recipe = loadJavaRecipe(code, { console: { error: vi.fn() } });
  const producer = await client.createProducer();
  const consumer = new FakeJavaConsumer(client, INPUTS, stop.abort.bind(stop), offsetOf);
  try {
    await recipe.run(producer, consumer, transform, stop.signal);
  } finally {
    if (client.openProducers() > 0 || !consumer.isClosed) client.forbiddenCalls.push('exit without a close');
  }
}

/** Runs the recipe under a supervisor, which restarts it once. */
async function expectEachOutputOnce(faults: readonly Fault[], code = CODE): Promise<FakeJavaClient> {
  const client = new FakeJavaClient(faults);
  await runOnce(client, { code }).catch(() => runOnce(client, { code }));

  expect(client.committed, 'committed outputs').toEqual(OUTPUTS);
  expect([client.offsets, client.forbiddenCalls, client.faults]).toEqual([NEXT_OFFSETS, [], []]);
  return client;
}

const FAILED_SEND: Fault = { call: 'send', error: ABORTABLE, skip: 1 };
const LOST_COMMIT: Fault = { call: 'commit', error: TIMEOUT };
const LOST_RESPONSE: Fault = { ...LOST_COMMIT, takesEffect: true };

/** Faults that lead the recipe to further calls. */
const FIRST_FAULTS: Readonly<Record<string, readonly Fault[]>> = {
  'no other fault': [],
  'an abortable send': [FAILED_SEND],
  'an abortable commit': [{ call: 'commit', error: ABORTABLE, skip: 1 }],
  'a lost commit': [LOST_COMMIT],
  'a lost commit response': [LOST_RESPONSE],
};

/** A fault for each call that the recipe makes after the first faults have struck. */
async function laterFaults(first: readonly Fault[], error: unknown): Promise<Fault[]> {
  const { calls } = await expectEachOutputOnce(first);
  const { call: struck, skip = 0 } = first[0] ?? { call: 'create' };
  const struckAt = calls.flatMap((call, index) => (call === struck ? index : []))[skip] ?? NaN;
  const later = calls.slice(struckAt + 1);
  return later.map((call, index) => ({
    call,
    error,
    skip: later.slice(0, index).filter((earlier) => earlier === call).length,
  }));
}

describe.each(Object.entries(FIRST_FAULTS))('after %s', (_, first) => {
  it.each(Object.entries(ERRORS))('commits each output once with %s at each call', async (_, error) => {
    const faults = await laterFaults(first, error);

    expect(faults.length).toBeGreaterThan(5);
    for (const fault of faults) {
      await expectEachOutputOnce([...first, fault]);
      // An abortable error proves that the commit has failed.
      const isRefused = fault.call === 'commit' && [ABORTABLE, WRAPPED_ABORTABLE].includes(error as Error);
      if (!isRefused) await expectEachOutputOnce([...first, { ...fault, takesEffect: true }]);
    }
  });
});

it.each(Object.entries(ERRORS))(
  'commits each output once if the commit shows a send with %s',
  async (_, error) => {
    const client = await expectEachOutputOnce([{ call: 'send', error, showsAtCommit: true }]);

    expect(client.calls.filter((call) => call === 'send')).toHaveLength(8);
  },
);

it('fails these tests without its rewind', async () => {
  const broken = CODE.replace('await rewind(consumer, inputs)', '');

  await expect(expectEachOutputOnce([FAILED_SEND], broken)).rejects.toThrow('committed outputs');
});

it.each([ABORTABLE, WRAPPED_ABORTABLE, TIMEOUT])(
  'commits no offset of a batch whose offsets have failed with %s',
  async (error) => {
    const client = new FakeJavaClient([{ call: 'sendOffsets', error }]);
    const stop = new AbortController();
    const consumer = new FakeJavaConsumer(client, INPUTS, stop.abort.bind(stop));
    consumer.laterInputs = (inputs) => inputs.filter(({ partition }) => partition === 0);
    const recipe = loadJavaRecipe(CODE, { console: { error: vi.fn() } });
    await Promise.allSettled([recipe.run(await client.createProducer(), consumer, copy, stop.signal)]);

    expect(client.offsets.get(1), 'the offset after the aborted record').toBeUndefined();
    await runOnce(client);
    expect([client.committed, client.forbiddenCalls]).toEqual([OUTPUTS, []]);
  },
);

it('keeps both clients through aborts that are not three in a row', async () => {
  const twice = [FAILED_SEND, FAILED_SEND];
  const client = await expectEachOutputOnce([...twice, { ...FAILED_SEND, skip: 3 }, FAILED_SEND]);

  expect(client.producers).toHaveLength(1);
});

it('rejects after three aborts in a row', async () => {
  const client = new FakeJavaClient([FAILED_SEND, FAILED_SEND, FAILED_SEND]);

  await expect(runOnce(client)).rejects.toBe(ABORTABLE);
  expect([client.committed, client.forbiddenCalls]).toEqual([[], []]);
});

it('rejects with the fencing error, also if neither client can be closed', async () => {
  const client = new FakeJavaClient([
    { call: 'send', error: FENCED },
    { call: 'close', error: TIMEOUT },
    { call: 'closeConsumer', error: TIMEOUT },
  ]);

  await expect(runOnce(client)).rejects.toBe(FENCED);
  expect([client.faults, client.forbiddenCalls]).toEqual([[], []]);
});

it('commits the offsets of inputs that have no output', async () => {
  const client = new FakeJavaClient();
  await runOnce(client, { transform: () => Promise.resolve([]) });

  expect([client.committed, client.offsets]).toEqual([[], NEXT_OFFSETS]);
});

it.each([String, Number])('adds one to an offset that the wrapper gives as a %o', async (offsetOf) => {
  const client = new FakeJavaClient();
  await runOnce(client, { offsetOf });

  expect([client.committed, client.offsets]).toEqual([OUTPUTS, NEXT_OFFSETS]);
});

it.each([
  ['rejects', () => Promise.reject(new SyntaxError('bad input'))],
  ['rejects with an abortable error', () => Promise.reject(ABORTABLE)],
  ['returns no array', () => undefined],
  ['returns an oversized output', () => [{ value: 'large' }]],
])('rejects and skips nothing if transform %s', async (_, transformLast) => {
  const client = new FakeJavaClient();
  const transform = (input: Input): unknown => (input.value === 'e' ? transformLast() : copy(input));

  await expect(runOnce(client, { transform })).rejects.toThrow();
  expect(client.committed).toEqual(['a', 'b', 'c']);
  await runOnce(client);
  expect([client.committed, client.forbiddenCalls]).toEqual([OUTPUTS, []]);
});

it('finishes its batch at a shutdown, and the next run continues after it', async () => {
  const client = new FakeJavaClient();
  const stop = new AbortController();
  const transform = (input: Input): unknown => {
    stop.abort();
    return copy(input);
  };
  await runOnce(client, { transform, stop });

  expect(client.committed).toEqual(['a', 'b', 'c']);
  await runOnce(client);
  expect([client.committed, client.forbiddenCalls]).toEqual([OUTPUTS, []]);
});

it('commits nothing twice if a second call gets the same clients', async () => {
  const client = new FakeJavaClient();
  const recipe = loadJavaRecipe(CODE, { console: { error: vi.fn() } });
  const producer = await client.createProducer();
  const consumer = new FakeJavaConsumer(client, INPUTS, vi.fn());
  const run = (): Promise<void> => recipe.run(producer, consumer, copy, new AbortController().signal);

  expect(await Promise.allSettled([run(), run()])).toMatchObject(Array(2).fill({ status: 'rejected' }));
  await runOnce(client);
  expect(client.committed).toEqual(OUTPUTS);
});
