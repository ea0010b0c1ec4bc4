/* Most programs are KIP-1050's own poll loop, with one mistake at a time. */
import { describe, expect, it } from 'vitest';
import { lint, rulesIn } from '../../../../harness/lint.ts';
import { ABORTABLE } from '../../../../harness/programs/java-api.ts';

const SEEK = 'for (const part of batch.partitions()) reader.seek(part, batch.records(part)[0].offset);';

const PARTS = {
  state: '',
  work: '',
  offsets: 'batch.nextOffsets()',
  commit: 'await writer.commitTransaction();',
  fatal: 'throw error;',
  abort: 'await writer.abortTransaction();',
  rewind: SEEK,
};

function loop(changes: Partial<typeof PARTS>): string {
  const { state, work, offsets, commit, fatal, abort, rewind } = { ...PARTS, ...changes };
  return `import { KafkaProducer, OffsetAndMetadata, TransactionAbortableException } from '@shop/bus';
export async function copy(reader, store) {
  const writer = new KafkaProducer({ 'transactional.id': 'copy-0' });
  await writer.initTransactions();
  ${state}
  for (;;) {
    const batch = await reader.poll(100);
    try {
      writer.beginTransaction();
      for (const item of batch) {
        ${work}
        await writer.send({ topic: 'copies', value: encode(item) });
      }
      await writer.sendOffsetsToTransaction(${offsets}, 'copy');
      ${commit}
    } catch (error) {
      if (!(error instanceof TransactionAbortableException)) { ${fatal} }
      ${abort}
      ${rewind}
    }
  }
}`;
}

it('accepts the loop', () => {
  expect(rulesIn(loop({}))).toEqual([]);
});

describe('a missing rewind', () => {
  it('is reported at the handler', () => {
    expect(lint(loop({ rewind: '' }), 'program.js')).toMatchObject([
      {
        rule: 'require-rewind-after-abort',
        line: 16,
        message: expect.stringContaining(
          'The loop polls again after this handler has aborted, so the next commit skips the aborted input. After the abort, seek each partition back to its first record in the batch, or ',
        ) as string,
      },
    ]);
  });

  it.each([
    'console.warn(error);',
    'failures++;',
    'await sleep(100);',
    'console.warn(await reader.committed(reader.assignment()));',
  ])('is reported after `%s`', (rewind) => {
    expect(rulesIn(loop({ state: 'let failures = 0;', rewind }))).toEqual(['require-rewind-after-abort']);
  });

  it.each([
    ['a helper rewinds', { rewind: 'await resetToLastCommittedPositions(reader);' }],
    ['another object rewinds', { rewind: 'await store.restore();' }],
    ['the batch is parked', { rewind: 'await store.insert(batch);' }],
    ['the records are kept', { state: 'const kept = [];', work: 'kept.push(item);', rewind: '' }],
    ['totals are kept', { state: 'const totals = {};', work: 'totals[item.key] = 1;', rewind: '' }],
    ['the last record is kept', { state: 'let last;', work: 'last = item;', rewind: '' }],
    ['a flag is set', { state: 'let mustRewind;', rewind: 'mustRewind = true;' }],
  ])('is not reported if %s', (_name, changes) => {
    expect(rulesIn(loop(changes))).toEqual([]);
  });
});

it.each([
  '{ offset: item.offset }',
  '{ offset: item.offset() }',
  'new OffsetAndMetadata(item.offset)',
  'new OffsetAndMetadata(item.offset())',
])("reports a record's own offset in `%s`", (position) => {
  const rulesWith = (text: string): string[] =>
    rulesIn(
      loop({ work: `offsets.set(item.partition, ${text});`, offsets: 'offsets' }).replace(
        'try {',
        'const offsets = new Map(); try {',
      ),
    );

  expect(rulesWith(position)).toEqual(['require-next-offset']);
  expect(rulesWith(position.replace(/item\.offset(\(\))?/, '$& + 1'))).toEqual([]);
});

describe('an end without `await`', () => {
  it.each([
    ['commit', { commit: 'writer.commitTransaction();', abort: 'await writer.abortTransaction();' }],
    ['abort', { abort: 'writer.abortTransaction();' }],
  ])('is reported for the %s, if the code awaits the other calls', (_name, changes) => {
    expect(rulesIn(loop(changes))).toContain('no-floating-transaction-call');
  });

  it('blocks if the code awaits none of them', () => {
    expect(rulesIn(loop({}).replaceAll('await writer', 'writer'))).toEqual([]);
  });
});

describe('a call on the consumer after a fatal error', () => {
  const after = (calls: string): string[] =>
    rulesIn(loop({ fatal: `await writer.close(); ${calls} continue;` }));

  it.each([SEEK, 'await reader.commitSync();', 'await seekBack(reader);'])(
    'does not hide the closed producer: `%s`',
    (calls) => {
      expect(after(calls)).toEqual(['no-defunct-producer-reuse']);
    },
  );

  it('does not hide the skipped records, if it only reads', () => {
    expect(after('reader.assignment();')).toEqual(['require-rewind-after-abort']);
  });

  it.each(['reader.wakeup();', 'await reader.close();'])('ends the loop at its next poll: `%s`', (calls) => {
    expect(after(calls)).toEqual([]);
  });

  it('does not end a loop that creates another consumer', () => {
    const code = loop({ fatal: 'await reader.close(); await writer.close(); continue;' }).replace(
      'const batch',
      'const reader = new store.Consumer(); const batch',
    );

    expect(rulesIn(code)).toEqual(['no-defunct-producer-reuse']);
  });
});

describe('a loop that a received controller ends', () => {
  const ended = (handler: string): string => `export async function relay(producer, source, stop) {
    while (!stop.signal.aborted) {
      const record = await source.next();
      try {
        await producer.beginTransaction();
        await producer.send(record);
        await producer.commitTransaction();
      } catch (error) {
        console.error(error);
        ${handler}
      }
    }
    await producer.close();
  }`;

  it.each([
    'stop.abort();',
    'process.exitCode = 1; stop.abort(error);',
    'await producer.close(); stop.abort();',
  ])('is accepted with `%s`', (handler) => {
    expect(rulesIn(ended(handler))).toEqual([]);
  });

  it('is reported without the abort', () => {
    expect(rulesIn(ended('process.exitCode = 1;'))).toContain('no-defunct-producer-reuse');
  });
});

// knownMiss: it cannot be told whether an unknown `poll()` replaces the aborted records, or adds to them.
it("accepts KIP-1050's poll loop only with a rewind", () => {
  const loop = (rewind: string): string => `export async function copy(consumer, producer) {
  while (true) {
    const records = await consumer.poll(500);
    try {
      await producer.beginTransaction();
      for (const record of records) await producer.send(transformed(record));
      await producer.sendOffsetsToTransaction(nextOffsets(records), consumer.groupMetadata());
      await producer.commitTransaction();
    } catch (error) {
      if (!(error instanceof ${ABORTABLE})) throw error;
      await producer.abortTransaction();
      ${rewind}
    }
  }
}`;

  expect(lint(loop(''), 'copy.js')).toMatchObject([{ rule: 'require-rewind-after-abort' }]);
  expect(lint(`import { reset } from '@acme/kafka';\n${loop('await reset(consumer);')}`, 'copy.js')).toEqual(
    [],
  );
  const keepingBatch = loop('pending = records;')
    .replace('while (true) {', 'let pending; while (true) {')
    .replace('await consumer.poll(500);', 'pending ?? (await consumer.poll(500)); pending = undefined;');
  expect(lint(keepingBatch, 'copy.js')).toEqual([]);
  expect(
    lint(
      loop('for (const [at, offset] of await consumer.committed()) consumer.seek(at, offset);'),
      'copy.js',
    ),
  ).toEqual([]);
});
