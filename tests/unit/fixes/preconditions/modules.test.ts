/* Changes whose tier or clean-up depends on another file. */
import path from 'node:path';
import { expect, it } from 'vitest';
import { project } from '../../../harness/temporary-project.js';
import { kafkajs } from '../../../harness/client-preludes.js';
import { offersOf } from '../../../harness/offered.js';

function offerIn(files: Record<string, string>, head: string, work: string, end = 'process.exit(1);') {
  const code = `${head}\n${kafkajs(`
export async function publish(record) {
  const tx = await producer.transaction();
  try { ${work} } catch (error) { await tx.abort().catch(console.warn); ${end} }
  await tx.commit();
}`)}`;
  const cwd = project({
    'package.json': '{ "dependencies": { "kafkajs": "2" } }',
    'publish.js': code,
    ...files,
  });
  return offersOf(code, path.join(cwd, 'publish.js'), /send-retry/, cwd)[0];
}

it.each([
  ['publish({}).catch(() => process.exit(1));', /^editor: .*callers in other files/],
  ['setInterval(() => publish({}).catch(console.error), 10);', /^none: Removing the retry is not enough/],
  ['export const place = (record) => publish(record);', /^none: Removing the retry is not enough/],
])('removes the resend of a kept producer only if its caller exits: %s', (caller, summary) => {
  const files = { 'main.js': `import { publish } from './publish.js';\n${caller}` };

  expect(
    offerIn(files, '', 'try { await tx.send(record); } catch { await tx.send(record); }', 'throw error;')
      ?.summary,
  ).toMatch(summary);
});

it.each([
  ['throw error', /^unsafe/],
  ["throw new RangeError('unavailable')", /^editor: .*may do more than retry/],
])('reads how an imported helper gives up: %s', (end, summary) => {
  const helper = `export async function again(work) { for (let n = 0; ; n++) try { return await work(); } catch (error) { if (n > 2) ${end}; } }`;

  expect(
    offerIn(
      { 'again.js': helper },
      "import { again } from './again.js';",
      'await again(() => tx.send(record));',
    )?.summary,
  ).toMatch(summary);
});

it.each([
  ['', false],
  ["process.env.TOPIC ??= 'orders';", true],
  ["import 'dotenv/config';", true],
  ['register();', true],
  ['register`orders`;', true],
  ['await ready;', true],
  ["if (!process.env.TOPIC) throw 'no topic';", true],
  ['for (const step of steps);', true],
  ['export const ALL = [...steps];', true],
  ['export const ALL = new Set(steps);', true],
  ['const lazy = { get all() { return register(); } }; export const { all } = lazy;', true],
  ['class Registry { static { ready; } }', true],
  ['class Service { constructor(@inject bus) {} }', true],
  ['using lock = held;', true],
  ["import setup = require('./setup.js');", true],
  ['module.exports = globalThis.limits = {};', true],
  ['export class Late extends Error { code = -1; get text() { return describe(this); } }', false],
  ["export const CODES = new Set(['a']); exports.NAMES = Object.freeze({ a: `a` });", false],
])('keeps a module loaded only if it may have side effects: %s', (effect, isLoaded) => {
  const work =
    'for (let n = 0; ; n++) { try { await tx.send(record); break; } catch (error) { if (n > LIMIT) throw error; } }';
  const offer = offerIn(
    { 'limit.js': `${effect}\nexport const LIMIT = 3;` },
    "import { LIMIT } from './limit.js';",
    work,
  );

  expect(offer?.output).not.toContain('LIMIT');
  expect(offer?.output.startsWith("import './limit.js';")).toBe(isLoaded);
});

it('ranks a change no higher when a caller that retries moves to another file', () => {
  const work = 'try { await tx.send(record); } catch { await tx.send(record); }';
  const main =
    "import { publish } from './publish.js';\nexport const place = (record) => publish(record).catch(() => publish(record));";

  expect(offerIn({}, '', work)?.summary).toMatch(/^unsafe/);
  expect(offerIn({ 'main.js': main }, '', work)?.summary).toMatch(/^editor/);
});

it('does not turn an import of a type into an import that loads its module', () => {
  const code = `import { Failure } from './failure.js';\n${kafkajs(`
export async function publish(record: never) {
  const tx = await producer.transaction();
  try {
    try { await tx.send(record); } catch (error) { if (!(error as Failure).retriable) throw error; await tx.send(record); }
  } catch { process.exit(1); }
  await tx.commit();
}`)}`;
  const cwd = project({
    'publish.ts': code,
    'failure.ts': 'register();\nexport interface Failure { retriable: boolean }',
  });
  const offers = offersOf(code, path.join(cwd, 'publish.ts'), /send-retry/, cwd);

  expect(offers).toHaveLength(1);
  expect(offers[0]?.output).not.toContain("import './failure.js'");
});

it('keeps loading a module of which only a declaration file exists', () => {
  const code = `import { LIMIT } from './limit.js';\n${kafkajs(`
export async function publish(record: never) {
  const tx = await producer.transaction();
  try {
    for (let n = 0; ; n++) { try { await tx.send(record); break; } catch (error) { if (n > LIMIT) throw error; } }
  } catch { process.exit(1); }
  await tx.commit();
}`)}`;
  const cwd = project({ 'publish.ts': code, 'limit.d.ts': 'export declare const LIMIT: number;' });

  expect(offersOf(code, path.join(cwd, 'publish.ts'), /send-retry/, cwd)[0]?.output).toMatch(
    /^import '.\/limit.js';/,
  );
});

const ROLL_BACK = `import { TransactionAbortableException, Producer } from './client.js';
export async function rollBack(producer: Producer) {
  try { await producer.abortTransaction(); } catch (error) { if (error instanceof TransactionAbortableException) return; throw error; }
}`;

it.each([
  ["export * from './errors.js';", '', 'autofix'],
  ["export * from 'messaging';", '', 'autofix'],
  ["export * from './errors.js';\nregister();", '', 'unsafe'],
  ["export * from './errors.js';\nimport 'dotenv/config';", '', 'unsafe'],
  ["export * from './errors.js';", 'register();', 'unsafe'],
])('drops an exception class unless its module visibly has effects: %s %s', (client, effect, tier) => {
  const cwd = project({
    'main.ts': ROLL_BACK,
    'client.ts': client,
    'errors.ts': `export class TransactionAbortableException extends Error {}\n${effect}`,
  });

  expect(offersOf(ROLL_BACK, path.join(cwd, 'main.ts'), /around-abort/, cwd)).toEqual([
    {
      summary: tier === 'autofix' ? tier : 'unsafe: Remove the check and its branch.',
      output: `import { Producer } from './client.js';${tier === 'autofix' ? '' : "\nimport './client.js';"}
export async function rollBack(producer: Producer) {
  await producer.abortTransaction();
}`,
    },
  ]);
});

it.each([
  [{ main: 'publish.js' }, 'unsafe'],
  [{ exports: './publish.js', private: true }, 'unsafe'],
  [{ exports: './publish.js' }, 'editor'],
  [{ types: 'publish.d.ts' }, 'editor'],
  [{ files: ['publish.js'] }, 'editor'],
  [{ main: 'publish.js', publishConfig: { access: 'public' } }, 'editor'],
])('counts the users of a published package as callers: %j', (manifest, tier) => {
  // The commit's argument rules out a restart, so that the fix removes the resend.
  const code = `export async function publish(producer, record) {
  await producer.beginTransaction();
  try { await producer.send(record); } catch (error) { if (error.name !== 'TimeoutException') throw error; await producer.send(record); }
  await producer.commitTransaction(5000);
}`;
  const cwd = project({ 'package.json': JSON.stringify(manifest), 'publish.js': code });

  expect(offersOf(code, path.join(cwd, 'publish.js'), /send-retry/, cwd)[0]?.summary.split(':')[0]).toBe(
    tier,
  );
});
