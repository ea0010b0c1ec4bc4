/*
 * Runs the recipes for the Java client's API on a fake client.
 * tests/system/broker runs them on a real one.
 */
import { EventEmitter } from 'node:events';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { describe, expect, it, vi } from 'vitest';
import { javaRecipeCode, loadJavaRecipe, type Publisher } from '../../harness/java-recipes.ts';
import { OutboxTable } from '../../harness/outbox-table.ts';
import {
  ABORTABLE,
  ERRORS,
  FakeJavaClient,
  FENCED,
  TIMEOUT,
  WRAPPED_ABORTABLE,
  type Fault,
} from './fake-java-client.ts';

const CODE = {
  publisher: await javaRecipeCode('publisher'),
  retry: await javaRecipeCode('retry'),
  outbox: await javaRecipeCode('outbox'),
};

const FAILED_SEND: Fault = { call: 'send', error: ABORTABLE, skip: 1 };
const LOST_COMMIT: Fault = { call: 'commit', error: TIMEOUT };
const LOST_RESPONSE: Fault = { ...LOST_COMMIT, takesEffect: true };

const placesOf = (error: unknown): Record<string, Fault[]> => ({
  'the creation': [{ call: 'create', error }],
  'the init': [{ call: 'init', error }],
  'the begin': [{ call: 'begin', error }],
  'the first send': [{ call: 'send', error }],
  'a later send, which was written': [{ call: 'send', error, skip: 1, takesEffect: true }],
  'a send, shown only by the commit': [{ call: 'send', error, showsAtCommit: true }],
  'the commit': [{ call: 'commit', error }],
  'the repeat of a commit that was lost': [LOST_COMMIT, { call: 'commit', error }],
  'the repeat of a commit that succeeded': [LOST_RESPONSE, { call: 'commit', error }],
  'the abort': [FAILED_SEND, { call: 'abort', error }],
  'the abort after a commit': [
    { call: 'commit', error: ABORTABLE },
    { call: 'abort', error },
  ],
  'the close': [
    { call: 'send', error: FENCED },
    { call: 'close', error },
  ],
  'the close after a failed init': [
    { call: 'init', error: TIMEOUT },
    { call: 'close', error },
  ],
});

const FAULTS = Object.entries(ERRORS).flatMap(([kind, error]) =>
  Object.entries(placesOf(error)).map(([place, faults]) => [`${kind} at ${place}`, faults] as const),
);

const messages = (...values: string[]): { value: string }[] => values.map((value) => ({ value }));

function start(
  code: string,
  faults: readonly Fault[] = [],
): { client: FakeJavaClient; publisher: Publisher } {
  const client = new FakeJavaClient(faults);
  const globals = { console: { error: vi.fn() }, setTimeout: (resume: () => void) => setImmediate(resume) };
  return { client, publisher: loadJavaRecipe(code, globals).createPublisher(client.createProducer) };
}

const resolves = (call: Promise<void>): Promise<boolean> =>
  call.then(
    () => true,
    () => false,
  );

/** Publishes two batches, of which the faults strike the first, and then shuts down. */
async function expectSafe(code: string, faults: readonly Fault[], callsOverlap: boolean): Promise<void> {
  const { client, publisher } = start(code, faults);
  const first = resolves(publisher.publish(messages('a', 'b')));
  if (!callsOverlap) await first;
  const second = resolves(publisher.publish(messages('c', 'd')));
  await publisher.close();

  const isCommitted = (await first) || faults.includes(LOST_RESPONSE);
  expect(client.forbiddenCalls, 'forbidden calls').toEqual([]);
  expect(await second, 'the next call works').toBe(true);
  expect(client.committed).toEqual(isCommitted ? ['a', 'b', 'c', 'd'] : ['c', 'd']);
  expect(client.faults, 'faults that never struck').toEqual([]);
  expect(client.openProducers()).toBe(0);
}

describe.each(['publisher', 'retry'] as const)('the %s recipe', (name) => {
  const code = CODE[name];

  it.each(FAULTS)('commits once or rejects, and then works again, after %s', async (_, faults) => {
    await expectSafe(code, faults, false);
    await expectSafe(code, faults, true);
  });

  it('commits overlapping calls in order, with one producer', async () => {
    const { client, publisher } = start(code);
    await Promise.all(['a', 'b', 'c'].map((value) => publisher.publish(messages(value))));

    expect(client.committed).toEqual(['a', 'b', 'c']);
    expect(client.producers).toHaveLength(1);
  });

  it('repeats a commit that timed out', async () => {
    const { client, publisher } = start(code, [LOST_RESPONSE, LOST_COMMIT]);
    await publisher.publish(messages('a'));

    expect(client.calls.join(' ')).toBe('create init begin send commit commit commit');
  });

  it('gives up after three commits, without an abort or a resend', async () => {
    const { client, publisher } = start(code, [LOST_RESPONSE, LOST_COMMIT, LOST_COMMIT]);

    await expect(publisher.publish(messages('a'))).rejects.toBe(TIMEOUT);
    expect(client.calls.join(' ')).toBe('create init begin send commit commit commit close');
  });

  it('rejects with the fencing error and does not resend, also if the close fails', async () => {
    const { client, publisher } = start(code, [
      { call: 'send', error: FENCED },
      { call: 'close', error: TIMEOUT },
    ]);

    await expect(publisher.publish(messages('a'))).rejects.toBe(FENCED);
    expect(client.calls.join(' ')).toBe('create init begin send close');
  });

  it('rejects with both errors if the abort fails', async () => {
    const { publisher } = start(code, [FAILED_SEND, { call: 'abort', error: TIMEOUT }]);

    await expect(publisher.publish(messages('a', 'b'))).rejects.toMatchObject({
      errors: [ABORTABLE, TIMEOUT],
    });
  });

  it.each([[undefined], [null], [{ value: 'a' }], [[{ value: 'a' }, null]], [messages('a', 'large')]])(
    'rejects the input %j, commits none of it, and then works again',
    async (input) => {
      const { client, publisher } = start(code);

      await expect(publisher.publish(input)).rejects.toThrow();
      await publisher.publish(messages('b'));
      expect([client.committed, client.forbiddenCalls]).toEqual([['b'], []]);
    },
  );

  it('sends what the array held at the call', async () => {
    const { client, publisher } = start(code);
    const batch = messages('a');
    const published = publisher.publish(batch);
    batch.length = 0;
    await published;

    expect(client.committed).toEqual(['a']);
  });

  it('finishes its queue at shutdown, refuses new calls, and closes the producer once', async () => {
    const { client, publisher } = start(code);
    const published = publisher.publish(messages('a'));
    const closed = Promise.all([publisher.close(), publisher.close()]);

    await expect(publisher.publish(messages('b'))).rejects.toThrow('The publisher is closed');
    await Promise.all([closed, published]);
    expect(client.calls.join(' ')).toBe('create init begin send commit close');
  });

  it('fails these tests if it keeps its closed producer', async () => {
    const broken = code.replace('producer = undefined;', '');

    await expect(expectSafe(broken, [{ call: 'send', error: FENCED }], false)).rejects.toThrow(
      'forbidden calls',
    );
  });

  it('fails these tests without its queue', async () => {
    const broken = code.replace('queue.then(() => deliver(copy))', 'deliver(copy)');

    await expect(expectSafe(broken, [], true)).rejects.toThrow('forbidden calls');
  });
});

describe.each<[string, Fault, string]>([
  ['an abortable send', { call: 'send', error: ABORTABLE }, 'begin send abort'],
  ["a send's timeout", { call: 'send', error: TIMEOUT, takesEffect: true }, 'begin send abort'],
  ['an abortable commit', { call: 'commit', error: ABORTABLE }, 'begin send commit abort'],
  [
    'a send that fails the commit',
    { call: 'send', error: WRAPPED_ABORTABLE, showsAtCommit: true },
    'begin send commit abort',
  ],
])('after %s', (_, fault, aborted) => {
  it('the publisher aborts, keeps its producer, and rejects', async () => {
    const { client, publisher } = start(CODE.publisher, [fault]);

    await expect(publisher.publish(messages('a'))).rejects.toBe(fault.error);
    expect(client.calls.join(' ')).toBe(`create init ${aborted}`);
  });

  it('the retry repeats the transaction with the same producer', async () => {
    const { client, publisher } = start(CODE.retry, [fault]);
    await publisher.publish(messages('a'));

    expect(client.calls.join(' ')).toBe(`create init ${aborted} begin send commit`);
  });

  it('the retry gives up after three attempts', async () => {
    const { client, publisher } = start(CODE.retry, [fault, fault, fault]);

    await expect(publisher.publish(messages('a'))).rejects.toBe(fault.error);
    expect(client.calls.join(' ')).toBe(`create init ${aborted} ${aborted} ${aborted}`);
  });
});

describe.each([
  ['no name', class extends Error {}],
  [
    'the name of their base class',
    class extends Error {
      override name = 'KafkaException';
    },
  ],
])('with error classes that have %s', (_, Base) => {
  class KafkaException extends Base {}
  class TimeoutException extends KafkaException {}
  class TransactionAbortableException extends KafkaException {}
  class ProducerFencedException extends KafkaException {}

  it.each([
    ['send', new TimeoutException(), 'abort'],
    ['send', new TransactionAbortableException(), 'abort'],
    ['commit', new KafkaException('', { cause: new TransactionAbortableException() }), 'abort'],
    ['commit', new TimeoutException(), 'commit'],
    ['commit', new KafkaException(), 'close'],
    ['send', new ProducerFencedException(), 'close'],
  ] as const)('a %s that fails with %o is followed by %s', async (call, error, next) => {
    const { client, publisher } = start(CODE.publisher, [{ call, error }]);
    await resolves(publisher.publish(messages('a')));

    expect(client.calls[client.calls.indexOf(call) + 1]).toBe(next);
  });
});

describe('the outbox recipe', () => {
  /** Runs the relay until its table is empty, and then stops it with SIGTERM. */
  async function drain(table: OutboxTable, client: FakeJavaClient): Promise<void> {
    const process = new EventEmitter();
    const globals = {
      process,
      console: { error: vi.fn() },
      require: () => ({ setTimeout: () => nextTurn() }),
    };
    const ended = loadJavaRecipe(CODE.outbox, globals).relay(table, client.createProducer);
    for (let turn = 0; turn < 1000 && table.rows.length > 0; turn++) await nextTurn();
    process.emit('SIGTERM');
    await ended;
  }

  it.each(FAULTS)(
    'delivers each row, and twice only after a commit in doubt, after %s',
    async (_, faults) => {
      const client = new FakeJavaClient(faults);
      await drain(new OutboxTable('orders', ['a', 'b']), client);

      const staysInDoubt = faults.includes(LOST_RESPONSE) && faults.at(-1)?.error !== TIMEOUT;
      expect(client.committed).toEqual(staysInDoubt ? ['a', 'b', 'a', 'b'] : ['a', 'b']);
      expect([client.forbiddenCalls, client.faults, client.openProducers()]).toEqual([[], [], 0]);
    },
  );

  it('sets aside a row that is too large', async () => {
    const client = new FakeJavaClient();
    const table = new OutboxTable('orders', ['a', 'large', 'b']);
    await drain(table, client);

    expect([client.committed, table.idsSetAside]).toEqual([['a', 'b'], [1]]);
  });
});
