import { describe, expect, it } from 'vitest';
import { messagesOf } from '../../../harness/lint.ts';
import { EXITING_PUBLISHER, itReports } from '../../../harness/programs/publishing.ts';
import { messageTextsOf } from '../../../harness/reports.ts';

const OVERLAP = 'no-concurrent-transactions';
const PARALLEL = 'no-parallel-sends';
const FLOATING = 'no-floating-transaction-call';

const program = (code: string): string => `import { Readable } from 'node:stream';
  import { pipeline } from 'node:stream/promises';
  import { createReadStream } from 'node:fs';
  import { createInterface } from 'node:readline';
  import { parse, rows } from 'rows';
  ${EXITING_PUBLISHER}
  function* pages(records) { yield* records; }
  export async function run(records, list: string[], other, reader) { const stream = Readable.from(records); ${code} }`;

const inTransaction = (code: string): string =>
  program(`await transact(async (tx) => { const send = (record) => tx.send(record); ${code} });`);

describe('transactions in the helpers of a stream', () => {
  itReports(program, [
    ['await stream.forEach(publish);'],
    ['await stream.forEach(publish, { concurrency: 1 });'],
    ['await stream.forEach(publish, other);'],
    ['await stream.forEach(publish, { concurrency: 4 });', OVERLAP],
    ['await stream.map(publish).toArray();'],
    ['await stream.map(publish, { concurrency: 4 }).toArray();', OVERLAP],
    ['for await (const id of stream.map(publish)) console.log(id);'],
    ['for await (const id of stream.map(publish, { concurrency: 2 })) console.log(id);', OVERLAP],
    // `map` starts its next callback while the code that reads its result runs.
    ['for await (const id of stream.map(publish)) await publish(id);', OVERLAP],
    ['await stream.map(publish).forEach(publish);', OVERLAP],
    ['await stream.map(publish).map(publish).toArray();', OVERLAP],
    ['for await (const id of stream.map(publish)) console.log(id); await publish(other);'],
    ['await stream.map(async (record) => { await publish(record); await publish(other); }).toArray();'],
    ['for await (const row of stream.map(parse)) await publish(row);'],
    ['for await (const id of list.values().map(publish)) await publish(id);'],
    ['await stream.map(async (record) => { await publish(record); return record.id; }).toArray();'],
    [
      'await stream.map(async (record) => { await publish(record); return record.id; }, { concurrency: 4 }).toArray();',
      OVERLAP,
    ],
    [
      'await stream.forEach(async (record) => { await publish(record); return record.id; }, { concurrency: 4 });',
      OVERLAP,
    ],
    [
      'await stream.filter(async (record) => { await publish(record); return record.isNew; }, { concurrency: 4 }).toArray();',
      OVERLAP,
    ],
    [
      'await stream.flatMap(async (record) => { await publish(record); return record.ids; }, { concurrency: 4 }).toArray();',
      OVERLAP,
    ],
    [
      'await Promise.all(list.map(async (record) => await (async () => { await publish(record); return record.id; })()));',
      OVERLAP,
    ],
    ['await stream.map(parse).filter(Boolean).take(9).forEach(publish);'],
    ['await stream.map(parse).drop(1).forEach(publish, { concurrency: 4 });', OVERLAP],
    ['await stream.flatMap(async (record) => [await publish(record)]).toArray();'],
    ['await stream.reduce(async (count, record) => { await publish(record); return count + 1; }, 0);'],
    ['await stream.every(async (record) => { await publish(record); return true; });'],
    ['await pipeline(stream.map(publish), other);'],
    ['await pipeline(stream.map(publish, { concurrency: 4 }), other);', OVERLAP],
    ['stream.map(publish).pipe(other);'],
    [
      'stream.map((record) => transact((tx) => tx.send(record).catch(() => tx.send(record)))).pipe(other);',
      'no-transactional-send-retry',
    ],
    ['const open = () => stream.map(publish); for await (const id of open()) console.log(id);'],
    ["await createReadStream('a').pipe(parse()).forEach(publish);"],
    ["return createReadStream('a').pipe(parse()).forEach(publish);"],
    ["await createReadStream('a').pipe(parse()).forEach(publish).catch(console.error);"],
    ['await reader.forEach(publish);'],
    ['await reader.pipe(parse()).forEach(publish);'],
    ['await other.openStream().forEach(publish);'],
    ['await other.forEach(publish, { concurrency: 1 });'],
    ['await records.forEach((record) => publish(record));', OVERLAP],
    ['await other.source.forEach((record) => publish(record));', OVERLAP],
    // RxJS has a `pipe()` too, and its `forEach()` does not await the callback.
    ['await other.source.pipe(parse()).forEach(publish);', OVERLAP],
    ['await reader.body.items.forEach((record) => publish(record));', OVERLAP],
    ['reader = await rows(); await reader.forEach((record) => publish(record));', OVERLAP],
    ['await rows().find({}).forEach((record) => publish(record));', OVERLAP],
    ['await other.map(publish).toArray();'],
    ['await reader.map((record) => parse(record)).forEach(publish);'],
    ['await other.forEach(publish, { concurrency: 4 });', OVERLAP],
    ['await list.forEach((record) => publish(record));', OVERLAP],
    ['await JSON.parse(other).forEach((record) => publish(record));', OVERLAP],
    ['if (reader.length > 0) await reader.forEach((record) => publish(record));', OVERLAP],
    ['other.forEach((record) => publish(record));', OVERLAP],
  ]);
});

describe('transactions in the helpers of an iterator', () => {
  itReports(program, [
    ['for await (const id of list.values().map(publish)) console.log(id);'],
    ['for (const done of Iterator.from(records).map(publish)) await done;'],
    ['for (const done of pages(records).map(parse).filter(Boolean).map(publish)) await done;'],
    ['const all = records.values(); for await (const id of all.take(5).map(publish)) console.log(id);'],
    ['await Array.fromAsync(list.values().map(publish));'],
    ['await Readable.from(list.values().map(publish)).toArray();'],
    ['for await (const id of list.map(publish)) console.log(id);', OVERLAP],
    ['for await (const id of Object.values(other).map(publish)) console.log(id);', OVERLAP],
    ['await Promise.all(list.values().map(publish));', OVERLAP],
    ['await Promise.all([...list.values().map(publish)]);', OVERLAP],
    ['await Promise.all(Array.from(list.values().map(publish)));', OVERLAP],
    ['await Promise.all(list.values().map(publish).toArray());', OVERLAP],
    ['await parse(list.values().map(publish));', OVERLAP],
    ['await Promise.all(parse(other).values().map(publish).value());', OVERLAP],
    ['list.values().forEach((record) => publish(record));', OVERLAP],
  ]);
});

describe('sends in the helpers', () => {
  itReports(inTransaction, [
    ['await stream.forEach(send);'],
    ['await stream.map(send).toArray();'],
    ['stream.forEach(send);', FLOATING],
    ['await records.forEach(async (record) => { await send(record); });', FLOATING],
    ['await stream.forEach(send, { concurrency: 4 });', PARALLEL],
    ['await stream.forEach(send).catch(console.error);', 'no-commit-after-failed-send'],
    ['for await (const sent of list.values().map(send)) console.log(sent);'],
    [
      'for (const sent of list.values().map(send)) await sent.catch(console.error);',
      'no-commit-after-failed-send',
    ],
    ['await Promise.all(list.values().map(send));', PARALLEL],
    ['await Promise.all(new Map(records).values().map(send).toArray());', PARALLEL],
    ['list.values().map(send);', FLOATING],
    ['const sent = other.keys().map(send);', FLOATING],
    ['await list.values().map(send);', FLOATING],
    ['await stream.map(send);', FLOATING],
    ['stream.map(send).pipe(other);', PARALLEL],
    ['await pipeline(stream.map(send), other);'],
    ['await Array.fromAsync(records, send);'],
    ['await Array.fromAsync(list.map(send));', PARALLEL],
    [
      'const all = []; for await (const row of rows()) all.push(send(row)); await Promise.all(all);',
      PARALLEL,
    ],
  ]);
});

describe('work that a loop or a listener starts', () => {
  const lines = "createInterface({ input: createReadStream('a') })";

  itReports(program, [
    ['for await (const row of rows()) await publish(row);'],
    ['for await (const row of rows()) void publish(row);', OVERLAP],
    ["stream.on('data', publish);", OVERLAP],
    ["createReadStream('a').pipe(parse()).pipe(other).on('data', publish);", OVERLAP],
    ["stream.once('data', publish);"],
    ["stream.on('data', async (row) => { stream.pause(); await publish(row); stream.resume(); });"],
    ["let tail = Promise.resolve(); stream.on('data', (row) => { tail = tail.then(() => publish(row)); });"],
    ["stream.on('data', async (row) => { stream.destroy(); await publish(row); });", OVERLAP],
    ["stream.on('data', async function first(row) { stream.off('data', first); await publish(row); });"],
    ["stream.on('data', async (row) => { await publish(row); stream.destroy(); });", OVERLAP],
    [
      "stream.on('data', async (row) => { if (row.isLast) return stream.destroy(); await publish(row); });",
      OVERLAP,
    ],
    ["stream.on('data', (row) => { publish(row).catch(() => stream.destroy()); });", OVERLAP],
    ["other.on('data', publish);"],
    [`${lines}.on('line', publish);`, OVERLAP],
    ["createInterface({ input: process.stdin }).on('line', publish);"],
  ]);

  it('reports a `data` listener that ends another stream', () => {
    const code = program("stream.on('data', async (row) => { other.destroy(); await publish(row); });");

    expect(messageTextsOf(code)).toHaveLength(1);
  });

  it.each([
    [
      "stream.on('data', publish);",
      'The stream can call its listener again while the previous call still has a transaction open on this producer.',
    ],
    [
      'await stream.forEach(publish, { concurrency: 4 });',
      'Concurrent calls share this producer, which allows one open transaction at a time.',
    ],
  ])('advises `for await` in place of %s', (code, problem) => {
    expect(messageTextsOf(program(code))).toEqual([
      `${problem} Read the stream with \`for await\`, and await each transaction inside the loop.`,
    ]);
  });
});

describe('a `for await` loop at the top level', () => {
  const guarded = (flag: string): string => `async function flush() {
    if (${flag}) return;
    ${flag} = true;
    try { await publish({ topic: 't', messages: buffer.splice(0) }); } finally { ${flag} = false; }
  }`;

  itReports(
    (code) => `import { setInterval } from 'node:timers/promises'; import { rows } from 'rows';
      ${EXITING_PUBLISHER} const buffer = [], state = { isBusy: false }; let isBusy = false; ${code}`,
    [
      [`${guarded('isBusy')} for await (const row of rows()) { buffer.push(row); void flush(); }`],
      [`${guarded('state.isBusy')} for await (const row of rows()) { buffer.push(row); void flush(); }`],
      [
        'for await (const row of rows()) { if (isBusy) continue; isBusy = true; publish(row).finally(() => { isBusy = false; }); }',
      ],
      ['let sent = 0; for await (const row of rows()) void publish(row).then(() => { sent++; });', OVERLAP],
      ['for await (const tick of setInterval(60 * 60 * 1000)) void publish(tick);'],
      ['for await (const tick of setInterval(1000)) void publish(tick);', OVERLAP],
    ],
  );
});

it.each(['stream', 'stream.pipe(parse())'])('awaits `%s.forEach`, and offers no `for...of`', (stream) => {
  const code = inTransaction(`${stream}.forEach(async (record) => { await tx.send(record); });`);
  const [report] = messagesOf(code, 'program.ts');

  expect(report?.message).toContain('Use a `for await` loop instead, and await each call before committing.');
  expect(report?.suggestions?.map(({ fix }) => fix.text)).toEqual(['await ']);
});
