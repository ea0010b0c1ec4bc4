/*
 * The outbox recipe on a virtual clock, with a fake publisher.
 * tests/system/broker runs it with the clients.
 */
import { EventEmitter } from 'node:events';
import { compileFunction } from 'node:vm';
import ts from 'typescript';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { RELAY } from '../../harness/outbox-page.ts';
import { OutboxTable, type Relay } from '../../harness/outbox-table.ts';

const code = ts.transpile(RELAY, {
  module: ts.ModuleKind.CommonJS,
  target: ts.ScriptTarget.ES2022,
});
const TOO_LARGE = Object.assign(new Error('too large'), { code: 10 });

/** `setTimeout` of node:timers/promises, on the virtual clock. */
const sleep = (delay: number, _: unknown, { signal }: { signal: AbortSignal }): Promise<void> =>
  new Promise((resolve, reject) => {
    signal.throwIfAborted();
    signal.onabort = reject;
    setTimeout(resolve, delay);
  });

/** The relay starts when the clock does, so that a test can first change the table. */
function start(values: readonly (string | undefined)[]) {
  const table = new OutboxTable('orders', values);
  const published: string[] = [];
  const publish = vi.fn((messages: { value: string }[]) => {
    if (messages.some(({ value }) => value === 'large')) return Promise.reject(TOO_LARGE);
    published.push(...messages.map(({ value }) => value));
    return Promise.resolve();
  });
  const [close, log, process] = [vi.fn(), vi.fn(), new EventEmitter()];
  const exports = {} as { relay: Relay };
  const globals = {
    exports,
    process,
    console: { error: log },
    require: () => ({ publish, close, setTimeout: sleep }),
  };
  Reflect.apply(compileFunction(code, Object.keys(globals)), undefined, Object.values(globals));
  const ended = new Promise((resolve) => setTimeout(resolve)).then(() => exports.relay(table));
  return { table, published, publish, close, log, process, ...exports, ended };
}

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => {
  vi.useRealTimers();
});

it.each(['pending', 'markSent', 'setAside'] as const)(
  'publishes each row once if %s fails',
  async (method) => {
    const { table, published, log } = start(['a', 'large', 'b']);
    // A database may use the same error code as Kafka.
    vi.spyOn(table, method).mockRejectedValueOnce(TOO_LARGE).mockRejectedValueOnce(TOO_LARGE);
    await vi.advanceTimersByTimeAsync(5000);

    expect([published, table.idsSetAside, table.rows]).toEqual([['a', 'b'], [1], []]);
    expect(log).toHaveBeenCalledTimes(2);
  },
);

it('returns to full batches after an oversized row', async () => {
  const { publish } = start(['large', ...Array<string>(6000).fill('a')]);
  await vi.advanceTimersByTimeAsync(3000);

  expect(publish.mock.calls.at(-2)?.[0]).toHaveLength(100);
});

it('waits longer after each failure, up to 30 seconds, and sets nothing aside', async () => {
  const { table, publish } = start(['a']);
  const times: number[] = [];
  publish.mockImplementation(() => {
    times.push(performance.now());
    return Promise.reject(new Error('outage'));
  });
  await vi.advanceTimersByTimeAsync(62_000);
  const pauses = times.slice(1).map((time, index) => time - (times[index] ?? NaN));

  expect(pauses).toEqual([500, 1000, 2000, 4000, 8000, 16_000, 30_000]);
  expect(table.rows).toHaveLength(1);
});

it('starts no run during a slow one, and finishes that one after SIGTERM', async () => {
  const { table, publish, close, process, ended } = start(['a']);
  publish.mockImplementation(() => new Promise((resolve) => setTimeout(resolve, 2000)));
  await vi.advanceTimersByTimeAsync(1000);
  process.emit('SIGTERM');
  const pendingAtEnd = ended.then(() => table.rows);
  await vi.runAllTimersAsync();

  expect(await pendingAtEnd).toEqual([]);
  expect(publish).toHaveBeenCalledOnce();
  expect(close).toHaveBeenCalledOnce();
});

it.each([{ value: undefined }, { value: [{}] }, { value: {} }, { key: 7 }, { topic: null }])(
  'names a row with %o, and holds up its batch',
  async (fields) => {
    const { table, published, log } = start(['a', 'b']);
    Object.assign(table.rows[1] ?? {}, fields);
    await vi.advanceTimersByTimeAsync(100);

    expect(published).toEqual([]);
    expect(String(log.mock.lastCall)).toMatch(/^Error: Row 1\b/);
  },
);

it.each([
  ['{"type":"created"}'],
  [['created']],
  [new Map([['type', 'created']])],
  [{ version: 1 }],
  [{ version: null }],
])('sets aside a row with the headers %o, and sends the others', async (headers) => {
  const { table, published } = start(['a', 'b', 'c']);
  Object.assign(table.rows[1] ?? {}, { headers });
  await vi.advanceTimersByTimeAsync(1000);

  expect([published, table.idsSetAside, table.rows]).toEqual([['a', 'c'], [1], []]);
});

it('says so if setAside() leaves a row with malformed headers pending', async () => {
  const { table, log } = start(['a']);
  Object.assign(table.rows[0] ?? {}, { headers: { version: 1 } });
  vi.spyOn(table, 'setAside').mockResolvedValue();
  await vi.advanceTimersByTimeAsync(1000);

  expect(String(log.mock.lastCall)).toContain('Row 0 is still pending');
});

it.each([
  ['value', () => ({ value: Buffer.allocUnsafe(100 * 2 ** 20) })],
  ['headers', () => ({ headers: { trace: Buffer.allocUnsafe(100 * 2 ** 20) } })],
])('sets aside, without a send, a row whose %s would not fit a request', async (_, fields) => {
  const { table, published } = start(['a', 'b', 'c']);
  Object.assign(table.rows[1] ?? {}, fields());
  await vi.advanceTimersByTimeAsync(1000);

  expect([table.idsSetAside, published.length, table.rows.length]).toEqual([[1], 2, 0]);
});

class InvalidRecordException extends Error {}

it.each([
  ['its code', { code: 87 }],
  ['a nested code', { code: 'PLT_KFK_MULTIPLE', errors: [{ code: 'PLT_KFK_PROTOCOL', apiCode: 87 }] }],
  ['its name', { name: 'InvalidRecordException' }],
  ['the class of its cause', { cause: new InvalidRecordException() }],
])('sets aside an invalid row, whose error is known by %s', async (_, fields) => {
  const { table, publish } = start(['a']);
  publish.mockRejectedValue(Object.assign(new Error('invalid'), fields));
  await vi.advanceTimersByTimeAsync(100);

  expect(table.idsSetAside).toEqual([0]);
});

it.each([
  ['markSent', 'a'],
  ['setAside', 'large'],
] as const)('backs off while %s leaves a row pending', async (method, value) => {
  const { table, publish, published, log } = start([value]);
  vi.spyOn(table, method).mockResolvedValueOnce();
  await vi.advanceTimersByTimeAsync(3000);

  expect(publish).toHaveBeenCalledOnce();
  expect(log).toHaveBeenCalledTimes(3);
  expect(log).toHaveBeenCalledWith(
    new Error('Row 0 is still pending, and will be sent again. Make markSent() and setAside() remove it.'),
  );

  table.rows = [{ id: 1, topic: 'orders', value: 'b' }];
  await vi.advanceTimersByTimeAsync(1000);
  expect(published.at(-1)).toBe('b');
});

it('sends a row again that stays pending for half a minute', async () => {
  const { table, published } = start(['a']);
  vi.spyOn(table, 'markSent').mockResolvedValueOnce();
  await vi.advanceTimersByTimeAsync(32_000);

  expect([published, table.rows]).toEqual([['a', 'a'], []]);
});

it('keeps binary ids apart', async () => {
  const { table, publish } = start(['a', 'b']);
  for (const row of table.rows) Object.assign(row, { id: Buffer.of(0xfe + row.id) });
  await vi.advanceTimersByTimeAsync(100);

  expect(publish.mock.lastCall?.[0]).toMatchObject(
    ['fe', 'ff'].map((id) => ({ headers: { 'outbox-id': id } })),
  );
});

it.each([undefined, null, { order: 1 }])('refuses the id %o', async (id) => {
  const { table, published, log } = start(['a']);
  Object.assign(table.rows[0] ?? {}, { id });
  await vi.advanceTimersByTimeAsync(100);

  expect(published).toEqual([]);
  expect(String(log.mock.lastCall)).toContain('needs a scalar id');
});

it('narrows a refused batch down to its bad row, and ends its pause on SIGTERM', async () => {
  const { table, publish, log, process, ended } = start(['a', 'b', 'refused', 'c']);
  const cause = new Error('unknown topic');
  publish.mockImplementation((messages) =>
    messages.some(({ value }) => value === 'refused') ? Promise.reject(cause) : Promise.resolve(),
  );
  await vi.advanceTimersByTimeAsync(10_000);
  process.emit('SIGTERM');
  await ended;

  expect(log).toHaveBeenLastCalledWith(new Error('Cannot publish row 2 to orders', { cause }));
  expect(table.rows.map(({ id }) => id)).toEqual([2, 3]);
});

it('publishes a row that was set aside and has been corrected', async () => {
  const { table, published } = start(['large']);
  await vi.advanceTimersByTimeAsync(1000);
  table.rows = [{ id: 0, topic: 'orders', value: 'small' }];
  await vi.advanceTimersByTimeAsync(1000);

  expect(published).toEqual(['small']);
});

it('says so if pending() returns no array', async () => {
  const { table, log } = start([]);
  vi.spyOn(table, 'pending').mockResolvedValue({ rows: [] } as never);
  await vi.advanceTimersByTimeAsync(100);

  expect(log).toHaveBeenCalledWith(new Error('pending() must return an array'));
});

it('refuses a second call', async () => {
  const { relay, table } = start([]);
  await vi.advanceTimersByTimeAsync(100);

  await expect(relay(table)).rejects.toThrow('Call relay() only once');
});
