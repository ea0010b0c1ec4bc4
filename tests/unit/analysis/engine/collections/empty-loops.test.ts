import { expect, it } from 'vitest';
import { lint } from '../../../../harness/lint.ts';
import { TestProject } from '../../../../harness/linted-project.ts';
import { ABORT, HERE, itTellsApart, KAFKAJS, type Twins } from '../../../../harness/twins.ts';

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
  'if (!rows?.length) return; await relay(rows);',
  'if (rows && rows.length < 1) throw new Error(); await relay(rows);',
  'if (isStopping || 0 === rows.length) return; await relay([...rows]);',
  'if (!rows.length) process.exit(0); await relay(rows);',
  'const count = rows?.length ?? 0; if (count > 0) await relay(rows);',
  'const hasRows = rows.length !== 0; if (hasRows && isOn) await relay(rows);',
  'if (rows.length >= limit) await relay(rows.splice(0));',
  'if (rows.size) await relay(Array.from(rows.values()));',
  'rows.length && (await relay(rows));',
  'switch (rows.length) { case 0: return; default: await relay(rows); }',
  'if (!rows.length) return; const records = rows.map(toRecord); await relay(records);',
  'if (!rows.length) return; rows = rows.map(toRecord); await relay(rows);',
  'const valid = rows.filter(isValid); if (valid.length) await relay(valid);',
  'const list = (await poll()) ?? []; if (list.length) await relay(list);',
  'if (this.buffer.length === 0) return; const all = this.buffer; this.buffer = []; await relay(all);',
  'for (let i = 0; i < rows.length; i += 100) await relay(rows.slice(i, i + 100));',
  'for (;;) { const page = await poll(); if (!page.rows.length) continue; await relay(page.rows); }',
  'while (rows.length > 0) { await relay(rows); rows = await poll(); }',
  'while ((rows = await poll()).length) await relay(rows);',
  'if (!rows.length) return; await relay(toRecords(rows));',
  'if (!rows.length) return; const sorted = _.sortBy(rows, byId); await relay(toRecords(sorted));',
  'if (!rows.length) return; await relay(_.map(rows, toRecord));',
  'if (!rows.length) return; await relay(rows.flatMap(toRecords));',
  'if (!rows.length) return; await relay(await named(rows)); async function named(list) { return list.map(await namer()); }',
])('accepts an empty batch that the importer rules out with `%s`', (body) => {
  expect(rulesWithImporter(body)).toEqual([]);
});

it.each([
  'await relay(rows);',
  'if (isStopping) return; await relay(rows); console.log(rows.length);',
  'if (isVerbose) console.log(rows.length); await relay(rows);',
  'if (rows.length === 0) return; await relay(rows.filter(isValid));',
  'if (rows.length === 0) return; await relay(_.filter(rows, isValid));',
  'if (rows.length === 0) return; await relay(await pending(rows));',
  'if (!rows.length) return; await relay(await known(rows)); async function known(list) { return list.filter(await test()); }',
  'const urgent = urgentIn(rows); if (urgent.length > 0) await relay(restOf(rows));',
  'await relay([...rows]);',
  'await relay(rows); if (late.length > 0) await relay(late);',
  'if (rows.length > 0) await relay(rows); await relay(late);',
  'if (tenants.length === 0) return; await relay(rows);',
  'for (let i = 0; i < rows.length; i++) await relay(await pending(rows[i]));',
  'if (rows.sent.length > 0) await relay(rows.failed);',
  'console.log(rows.length); if (isDryRun) return; await relay(rows);',
  "if (rows.length === 0) console.log('empty'); await relay(rows);",
  'if (rows.length > 1000) throw new Error(); await relay(rows);',
  'if (rows.length > 0 || isForced) await relay(rows);',
  'if (!rows.length) return; rows = rows.filter(isValid); await relay(rows);',
  'if (!rows.length) return; rows = await refresh(); if (isOn) await relay(rows);',
  'await relay(isOn ? rows : [heartbeat()]);',
  'do { rows = await poll(); await relay(rows); } while (rows.length > 0);',
  'for (const part of chunk(rows, 100)) await relay(await load(part));',
])('reports an empty batch that the importer passes with `%s`', (body) => {
  expect(rulesWithImporter(body)).toEqual(['require-transaction-end']);
});

it.each([
  'if (!rows.length) return; const all = []; for (const row of rows) all.push(toRecord(row)); await relay(all);',
  'for (const group of Object.values(_.groupBy(rows, byTopic))) await relay(group);',
  'if (rows.length + late.length > 0) await relay([...rows, ...late]);',
])('knownFalse: a list that is built from the tested one is not traced: `%s`', (body) => {
  expect(rulesWithImporter(body)).toEqual(['require-transaction-end']);
});

it('knownMiss: a function that converts the tested list is not read, so one that drops rows is accepted', () => {
  expect(rulesWithImporter('if (rows.length === 0) return; await relay(filterValid(rows));')).toEqual([]);
});

const INDEXED = 'for (let i = 0; i < records.length; i++) { await tx.send(records[i]); count++; }';

it.each([
  ['topics, records', 'topics, rows', COUNTING],
  ['topics, records: Row[]', 'topics, rows', COUNTING],
  ['topics, records', 'topics, rows', INDEXED],
  ['{ topics, records }: Job', '{ topics, records: rows }', INDEXED],
])('asks for a test of the argument that the loop of `relay(%s)` takes', (parameters, args, loop) => {
  const rulesAfterTestOf = (list: string): string[] =>
    new TestProject({
      'relay.ts': relay(loop, RETURN_IF_NONE).replace('relay(records)', `relay(${parameters})`),
      'main.ts': `import { relay } from './relay';
        export async function tick(topics, rows) { if (${list}.length > 0) await relay(${args}); }`,
    }).lint('relay.ts');

  expect(rulesAfterTestOf('rows')).toEqual([]);
  expect(rulesAfterTestOf('topics')).toEqual(['require-transaction-end']);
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
