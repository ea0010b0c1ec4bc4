/* A source of records that keeps its position as a group's offset, inside the transaction. */
import { expect, it } from 'vitest';
import { rulesIn } from '../../../../harness/lint.ts';
import { ABORT, KAFKAJS } from '../../../../harness/twins.ts';

const program = (beforeLoop: string, inLoop: string): string => `${KAFKAJS}
import { file } from 'acme';
const admin = kafka.admin();
async function readCheckpoint() {
  const [{ partitions }] = await admin.fetchOffsets({ groupId: 'import', topics: ['rows'] });
  return partitions[0].offset === '-1' ? 0 : Number(partitions[0].offset);
}
async function write(producer, messages, next) {
  const tx = await producer.transaction();
  try {
    await tx.send({ topic: 'rows', messages });
    await tx.sendOffsets({ consumerGroupId: 'import', topics: [{ topic: 'rows', partitions: [{ partition: 0, offset: String(next) }] }] });
  } catch (error) { ${ABORT} throw error; }
  await tx.commit();
}
export async function importRows(rows) {
  ${beforeLoop}
  for (let attempt = 1; ; attempt++) {
    const producer = make();
    try {
      await producer.connect();
      ${inLoop}
      return await write(producer, rows.slice(done), rows.length);
    } catch (error) { if (attempt === 3) throw error; } finally { await producer.disconnect(); }
  }
}`;
const READ = 'const done = await readCheckpoint();';

it('accepts an import that reads its checkpoint again after a failure', () => {
  expect(rulesIn(program('', READ))).toEqual([]);
});

it('reports one that resumes from memory', () => {
  expect(rulesIn(program(READ, ''))).toEqual(['no-replay-after-commit']);
});

it('reports one that reads its checkpoint again, but does not use it', () => {
  expect(rulesIn(program(READ, 'console.info(await readCheckpoint());'))).toEqual(['no-replay-after-commit']);
});

it('accepts one that skips the retry if the checkpoint has moved', () => {
  expect(rulesIn(program(READ, 'if ((await readCheckpoint()) > done) return;'))).toEqual([]);
});

it('does not ask to rewind a program that has no consumer', () => {
  const code = `${program('', READ)}
import { db } from 'acme';
for (const day of await db.days()) await importRows(await db.rowsOf(day)).catch(console.error);`;

  expect(rulesIn(code)).not.toContain('require-rewind-after-abort');
});

it('reports one that goes on to the next row, which moves its checkpoint past the failed one', () => {
  const code = `${program('', READ)}
import { db } from 'acme';
for await (const row of db.stream()) {
  const producer = make();
  await producer.connect();
  await write(producer, [{ value: row.body }], row.id).catch(console.error);
  await producer.disconnect();
}`;

  expect(rulesIn(code)).toContain('require-rewind-after-abort');
});

it('reports one that downloads each row, and goes on after a failure', () => {
  const code = `${program('', READ)}
import { db } from 'acme';
for await (const row of db.stream()) {
  const response = await fetch(row.url);
  const value = await response.text();
  const producer = make();
  await producer.connect();
  await write(producer, [{ value }], row.id).catch(console.error);
  await producer.disconnect();
}`;

  expect(rulesIn(code)).toContain('require-rewind-after-abort');
});
