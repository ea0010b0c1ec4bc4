import { expect, it } from 'vitest';
import { rulesIn } from '../../../../harness/lint.ts';
import { KAFKAJS } from '../../../../harness/twins.ts';

const isReported = (code: string): boolean =>
  rulesIn(`${KAFKAJS} const producer = make(); ${code}`, 'program.ts').includes('no-abort-after-commit');

it.each([
  ["return 'failed';", false],
  ['', true],
])('reports an abort after a commit unless a known caller gets a status: %s', (status, expected) => {
  const code = `async function publish(record) {
      const tx = await producer.transaction();
      try { await tx.send(record); await tx.commit(); await audit(record); }
      catch { await tx.abort().catch(() => {}); ${status} }
      finally { await producer.disconnect(); }
    }
    export async function main(record) { console.log(await publish(record)); }`;

  expect(isReported(code)).toBe(expected);
});

it.each([
  ['await tx.abort().catch(console.warn);', false],
  ['await tx.abort();', true],
])(
  'reports an abort whose error replaces the first one before a status is returned: %s',
  (abort, expected) => {
    const code = `export async function publish(record) {
    try {
      const tx = await producer.transaction();
      try { await tx.send(record); await tx.commit(); await audit(record); } catch (error) { ${abort} throw error; }
    } catch { await producer.disconnect(); return 'failed'; }
  }`;

    expect(isReported(code)).toBe(expected);
  },
);
