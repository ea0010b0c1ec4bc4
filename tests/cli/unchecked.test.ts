import { describe, expect, it } from 'vitest';
import { checked, CORRECT } from './checked.js';
import { invoked } from './invoked.js';
import { project } from './project.js';

const MANIFEST = { 'package.json': '{ "dependencies": { "kafkajs": "2" } }' };
const BEGIN = `export async function publish(record) {
  const tx = await producer.transaction();
  await tx.send(record);
  await tx.commit();
}`;

async function notesIn(files: Record<string, string>, ...args: string[]) {
  const { notes } = await checked(project({ ...MANIFEST, ...files }), ...args);
  return notes
    .filter(({ kind }) => kind === 'unchecked')
    .map(({ file, line, reason, setting }) => [`${file}:${line ?? ''}`, reason, setting]);
}

describe('a begin that was not traced', () => {
  const FORK = { 'a.js': `import { producer } from '@acme/kafka';\n${BEGIN}` };

  it('is named with its reason and the setting that helps', async () => {
    const { code, out } = await invoked(['check', '-f', 'concise'], project(FORK));

    expect([code, out]).toEqual([
      0,
      `note: a.js:3: This transaction is not checked, because its producer comes from '@acme/kafka', which is not a known Kafka client. Describe that package in the setting \`modules\`.
Checked no transactions in 1 source file.
Could not check transactions in 1 place: see the notes.
`,
    ]);
  });

  it('fails the run with --error-on-unchecked, until that setting is given', async () => {
    const modules = { '@acme/kafka': { client: 'kafkajs', exports: { producer: { is: 'producer' } } } };
    const flags = ['--error-on-unchecked', '--rule', 'require-transaction-end:off'];

    expect(await checked(project(FORK), ...flags)).toMatchObject({ code: 1, reports: [] });
    expect(await checked(project(FORK), ...flags, '--settings', JSON.stringify({ modules }))).toMatchObject({
      code: 0,
      coverage: [{ transactions: 1 }],
    });
  });

  it.each([
    ["import { producer } from '$lib/server/kafka';", 'unresolved-import', 'modules'],
    ['const { producer } = globalThis;', 'unknown-origin', 'types'],
  ])('after `%s` is %s', async (head, reason, setting) => {
    expect(await notesIn({ 'a.js': `${head}\n${BEGIN}` })).toEqual([['a.js:3', reason, setting]]);
  });

  it('is put down to `crossFile` if that is off', async () => {
    const files = { 'a.js': `import { producer } from './b.js';\n${BEGIN}`, 'b.js': '' };

    expect(await notesIn(files, '--settings', '{ "crossFile": false }')).toEqual([
      ['a.js:3', 'imports-not-followed', 'crossFile'],
    ]);
  });

  it("is not named if another package's run has traced it", async () => {
    const files = {
      'lib/package.json': '{}',
      'lib/kafka.js': BEGIN.replace('(record)', '(producer, record)'),
      'a.js': `${CORRECT.replace('publish', 'other')} import { publish } from './lib/kafka.js';
        export const place = (record) => publish(producer, record);`,
    };

    expect(await notesIn(files)).toEqual([]);
    expect(await notesIn(files, 'lib')).toEqual([['lib/kafka.js:2', 'unknown-origin', 'types']]);
  });
});

it.each([
  ['a.vue', `<template><p/></template>\n<script setup lang="ts">\n${BEGIN}</script>`, 4],
  ['a.svelte', `<script module>let a;</script>\n<script>${BEGIN}</script>`, 3],
  ['a.astro', `---\n${BEGIN}\n---\n<p>it's</p>`, 3],
])('a transaction in %s is named', async (name, text, line) => {
  const files = { [name]: text, 'b.js': '' };

  expect(await notesIn(files)).toEqual([[`${name}:${line}`, 'component', undefined]]);
  expect(await notesIn(files, '--ignore-pattern', name)).toEqual([]);
});

describe('an unresolved import', () => {
  it('is named where it gets a transaction', async () => {
    const text = `import { end } from '$lib/end'; import { title } from '$lib/title';\n${CORRECT.replace('tx.commit()', 'end(tx, title())')}`;

    expect(await notesIn({ 'a.js': text })).toEqual([['a.js:7', 'unresolved-import', 'modules']]);
  });

  it('is named if it spells the path of a file with a transaction', async () => {
    const files = {
      'src/lib/server/orders.js': CORRECT,
      'a.js': "import { title } from '$lib/title';\nimport { publish } from '$lib/server/orders';",
    };

    expect(await notesIn(files)).toEqual([['a.js:2', 'unresolved-import', 'modules']]);
  });
});

it.each([
  'const trx = await knex.transaction(); await producer.send(record); await trx.commit();',
  'await sequelize.transaction(async (t) => { await producer.send(record); });',
  'const t = await this.producerRepository.sequelize.transaction(); await t.commit();',
  'await kafkaOutbox.beginTransaction(); await kafkaOutbox.query(sql); await kafkaOutbox.commit();',
  "import { db } from './kafka/db.js'; await db.transaction((t) => t.insert(row));",
])("a database's transaction is not named: %s", async (text) => {
  expect(await notesIn({ 'a.js': text })).toEqual([]);
});

it('a transaction in a test file or a comment is not named', async () => {
  expect(await notesIn({ 'a.test.js': BEGIN, 'b.js': '// producer.transaction()' })).toEqual([]);
});
