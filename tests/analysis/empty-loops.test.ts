import { expect, it } from 'vitest';
import { lint } from '../harness/lint.js';
import { TestProject } from './project/project.js';
import { ABORT, HERE, itTellsApart, KAFKAJS, type Twins } from './twins.js';

const relay = (loop: string, end: string, before = '', mark = ''): string => `${KAFKAJS}
const producer = make();
export async function relay(records) {
  ${before}
  const tx = await producer.transaction(); ${mark}
  let count = 0, hasSent = false;
  const receipts = [];
  try { ${loop} } catch (error) { ${ABORT} throw error; }
  ${end}
}`;

const COUNTING = 'for (const record of records) { await tx.send(record); count++; }';
const RETURN_IF_NONE = 'if (count === 0) return; await tx.commit();';

const emptyCase = (name: string, loop: string, test: string): Twins => [
  name,
  relay(loop, `if (${test}) return; await tx.commit();`, '', HERE),
  relay(loop, `if (${test}) { await tx.abort(); return; } await tx.commit();`),
];

itTellsApart('require-transaction-end', [
  emptyCase('a counter that stays at zero', COUNTING, 'count === 0'),
  emptyCase(
    'a flag that stays false',
    'for (const record of records) { await tx.send(record); hasSent = true; }',
    '!hasSent',
  ),
  emptyCase(
    'a list that stays empty',
    'for (const record of records) receipts.push(await tx.send(record));',
    'receipts.length === 0',
  ),
  emptyCase(
    'an indexed loop',
    'for (let i = 0; i < records.length; i++) { await tx.send(records[i]); count += 1; }',
    'count < 1',
  ),
  emptyCase(
    'a sum of sizes',
    'for await (const record of records) { await tx.send(record); count += record.messages.length; }',
    '!count',
  ),
  [
    'a commit that depends on the counter',
    relay(COUNTING, 'if (count > 0) await tx.commit();', '', HERE),
    relay(COUNTING, 'if (count > 0) await tx.commit(); else await tx.abort();'),
  ],
]);

it.each([
  ['has returned before the begin', relay(COUNTING, RETURN_IF_NONE, 'if (records.length === 0) return;')],
  ['has asked a library', relay(COUNTING, RETURN_IF_NONE, 'if (isEmpty(records)) return;')],
  ['has tested the size of a set', relay(COUNTING, RETURN_IF_NONE, 'if (records.size === 0) return;')],
  ['has a list that is never empty', relay(COUNTING, RETURN_IF_NONE, 'records = [header(), ...records];')],
  ['only logs the count', relay(COUNTING, "if (count === 0) console.log('empty'); await tx.commit();")],
  ['tests the count after the commit', relay(COUNTING, 'await tx.commit(); if (count === 0) return;')],
])('accepts a function that %s', (_, code) => {
  expect(lint(code, 'program.js')).toEqual([]);
});

it.each(['records.messages', 'chunk(records)'])('does not take `%s` to be empty', (source) => {
  expect(lint(relay(COUNTING.replace('of records', `of ${source}`), RETURN_IF_NONE), 'program.ts')).toEqual(
    [],
  );
});

const rulesWithImporter = (body: string): string[] =>
  new TestProject({
    'relay.js': relay(COUNTING, RETURN_IF_NONE),
    'main.js': `import { relay } from './relay.js';\nexport async function tick(rows) { ${body} }`,
  }).lint('relay.js');

it.each([
  'if (rows.length === 0) return; await relay(rows);',
  'if (!isEmpty(rows)) await relay(rows);',
  'for (const part of chunk(rows, 100)) await relay(part);',
  'await relay([rows[0]]);',
])('accepts an empty batch that the importer rules out with `%s`', (body) => {
  expect(rulesWithImporter(body)).toEqual([]);
});

it.each([
  'await relay(rows);',
  'if (isStopping) return; await relay(rows); console.log(rows.length);',
  'if (isVerbose) console.log(rows.length); await relay(rows);',
  'if (rows.length === 0) return; await relay(rows.filter(isValid));',
  'await relay([...rows]);',
  'await relay(rows); if (late.length > 0) await relay(late);',
])('reports an empty batch that the importer passes with `%s`', (body) => {
  expect(rulesWithImporter(body)).toEqual(['require-transaction-end']);
});

it('knownMiss: any test of a size is taken to rule out an empty batch', () => {
  expect(rulesWithImporter('if (rows.length > 1000) throw new Error(); await relay(rows);')).toEqual([]);
});

it('knownFalse: only a direct caller can rule out an empty batch', () => {
  const project = new TestProject({
    'relay.js': relay(COUNTING, RETURN_IF_NONE),
    'save.js': "import { relay } from './relay.js';\nexport async function save(rows) { await relay(rows); }",
    'main.js': `import { save } from './save.js';
      export async function tick(rows) { if (rows.length > 0) await save(rows); }`,
  });

  expect(project.lint('relay.js')).toEqual(['require-transaction-end']);
});
