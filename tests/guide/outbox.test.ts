/* The outbox recipe on a virtual clock, with a fake publisher. tests/broker runs it with the clients. */
import { EventEmitter } from 'node:events';
import { readFileSync } from 'node:fs';
import { compileFunction } from 'node:vm';
import ts from 'typescript';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { OutboxTable, type Relay } from '../harness/outbox-table.js';
import { blocksUnder } from '../manual/rule-documents.js';

const page = readFileSync(new URL('../../docs/recipes/outbox.md', import.meta.url), 'utf8');
const code = ts.transpile(blocksUnder(page, 'The relay')[0]?.code ?? '', {
  module: ts.ModuleKind.CommonJS,
  target: ts.ScriptTarget.ES2022,
});
const TOO_LARGE = Object.assign(new Error('too large'), { code: 10 });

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
  const globals = { exports, process, console: { error: log }, require: () => ({ publish, close }) };
  Reflect.apply(compileFunction(code, Object.keys(globals)), undefined, Object.values(globals));
  return { table, published, publish, close, log, process, ...exports, ended: exports.relay(table) };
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
    await vi.advanceTimersByTimeAsync(3000);

    expect([published, table.idsSetAside, table.rows]).toEqual([['a', 'b'], [1], []]);
    expect(log).toHaveBeenCalledTimes(2);
  },
);

it('returns to full batches after an oversized row', async () => {
  const { publish } = start(['large', ...Array<string>(199).fill('a')]);
  await vi.advanceTimersByTimeAsync(3000);

  expect(publish.mock.lastCall?.[0]).toHaveLength(100);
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
  ['markSent', 'a'],
  ['setAside', 'large'],
] as const)('backs off while %s leaves a row pending', async (method, value) => {
  const { table, publish, published, log } = start([value]);
  vi.spyOn(table, method).mockResolvedValueOnce();
  await vi.advanceTimersByTimeAsync(3000);

  expect(publish).toHaveBeenCalledOnce();
  expect(log).toHaveBeenCalledTimes(3);
  expect(log).toHaveBeenCalledWith(new Error('Row 0 is still pending after markSent() or setAside()'));

  table.rows = [{ id: 1, topic: 'orders', value: 'b' }];
  await vi.advanceTimersByTimeAsync(1000);
  expect(published.at(-1)).toBe('b');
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

  await expect(relay(table)).rejects.toThrow('Call relay() only once');
});
