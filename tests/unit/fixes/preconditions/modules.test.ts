import path from 'node:path';
import { expect, it } from 'vitest';
import { kafkajs } from '../../../harness/client-preludes.ts';
import { offerBeside } from '../../../harness/fixes/first-offer.ts';
import { offersOf } from '../../../harness/offered.ts';
import { project } from '../../../harness/temporary-project.ts';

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
  const offer = offerBeside(
    { 'limit.js': `${effect}\nexport const LIMIT = 3;` },
    "import { LIMIT } from './limit.js';",
    work,
  );

  expect(offer?.output).not.toContain('LIMIT');
  expect(offer?.output.startsWith("import './limit.js';")).toBe(isLoaded);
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
  ["export * from './errors.js';\nregister();", '', 'editor'],
  ["export * from './errors.js';\nimport 'dotenv/config';", '', 'editor'],
  ["export * from './errors.js';", 'register();', 'editor'],
])('drops an exception class unless its module visibly has effects: %s %s', (client, effect, tier) => {
  const cwd = project({
    'main.ts': ROLL_BACK,
    'client.ts': client,
    'errors.ts': `export class TransactionAbortableException extends Error {}\n${effect}`,
  });

  expect(offersOf(ROLL_BACK, path.join(cwd, 'main.ts'), /around-abort/, cwd)).toEqual([
    {
      summary: tier === 'autofix' ? tier : 'editor: Remove the check and its branch.',
      output: `import { Producer } from './client.js';${tier === 'autofix' ? '' : "\nimport './client.js';"}
export async function rollBack(producer: Producer) {
  await producer.abortTransaction();
}`,
    },
  ]);
});
