/* Fixes whose result depends on a limit other than a counter, or on a declared type. */
import { expect, it } from 'vitest';
import { offersOf } from '../../../harness/offered.js';

const offerFor = (helper: string, send: string, abort = '') =>
  offersOf(
    `import { Kafka } from 'kafkajs';
${helper}
export async function publish(record) {
  const tx = await new Kafka({}).producer({ transactionalId: 't' }).transaction();
  const deadline = Date.now() + 500;
  try { ${send} } catch (error) { ${abort} throw error; }
  await tx.commit();
}`,
    'a.ts',
    /send-retry|around-abort|floating/,
  )[0];

const ATTEMPT = 'try { await tx.abort(); break; } catch';

it.each([
  `do { ${ATTEMPT} {} } while (Date.now() < deadline); if (Date.now() >= deadline) process.exit(1);`,
  `for (let n = 0; ; n++) { ${ATTEMPT} (e) { if (Date.now() > deadline) process.exit(1); if (n >= 3) throw e; } }`,
  `let wait = 1; while (wait < 99) { ${ATTEMPT} { wait *= 2; } } if (wait >= 99) process.exit(1);`,
  `const all = []; do { ${ATTEMPT} (e) { all.push(e); } } while (all.length < 3); if (all.length === 3) process.exit(1);`,
])('does not leave the exit unreachable: %s', (abort) => {
  const { summary, output } = offerFor('', 'await tx.send(record);', abort) ?? {};

  expect(summary, output).toMatch(/^none/);
});

it('exits after the only attempt if the handler tested the deadline', () => {
  const abort = `for (;;) { ${ATTEMPT} { if (Date.now() > deadline) process.exit(1); } }`;

  expect(offerFor('', 'await tx.send(record);', abort)?.output).toContain(
    'try { await tx.abort(); } catch { process.exit(1); }',
  );
});

it('keeps a counter that is compared with a constant', () => {
  const helper = `import { MAX } from 'config';
async function send(tx, record, n = 0) {
  if (n === MAX) console.warn('last');
  try { await tx.send(record); } catch (error) { if (n >= MAX) throw error; return send(tx, record, n + 1); }
}`;
  const output = offerFor(helper, 'await send(tx, record);')?.output;

  expect(output).toContain('n === MAX');
  expect(output).not.toContain('n + 1');
});

it.each([
  ['(work: () => Promise<any>): Promise<any>', /^none/],
  ['<T>(work: () => Promise<T>): Promise<any>', /^none/],
  ['<T>(work: () => Promise<T>): Promise<T>', /^unsafe/],
])('removes a helper whose result is used only if that keeps its type: %s', (signature, summary) => {
  const helper = `async function again${signature} { try { return await work(); } catch (e) { if (e.fatal === 1) throw e; return work(); } }`;

  expect(offerFor(helper, 'console.log(await again(() => tx.send(record)));')?.summary).toMatch(summary);
});

it.each(['as', 'satisfies'])('awaits a whole `%s` expression', (operator) => {
  const send = `tx.send(record) ${operator} Promise<unknown>`;

  expect(offerFor('', `${send};`)?.output).toContain(`await (${send});`);
});

it.each([
  ['id: string', /^unsafe: Set `maxInFlightRequests: 1`/],
  ['id?: string', /^none/],
  ['id: string | undefined', /^none/],
])('adds a setting only if the producer always has an id: %s', (parameter, summary) => {
  const code = `import { Kafka } from 'kafkajs';
export const begin = (${parameter}) => new Kafka({}).producer({ idempotent: true, transactionalId: id }).transaction();`;

  expect(offersOf(code, 'a.ts', /transactional-producer/)[0]?.summary).toMatch(summary);
});

it.each([
  ['second', /^(?:autofix|unsafe|editor)/],
  ['second.message', /^none/],
])('moves `%s` from a `.catch()` into a `catch` only if it compiles for `unknown`', (logged, tier) => {
  const retry = `await tx.abort().catch((second) => console.error(${logged}));`;
  const abort = `try { await tx.abort(); } catch (first) { ${retry} }`;
  const { summary, output } = offerFor('', 'await tx.send(record);', abort) ?? {};

  expect(summary, output).toMatch(tier);
});
