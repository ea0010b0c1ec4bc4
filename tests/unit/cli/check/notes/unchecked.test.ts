import { describe, expect, it } from 'vitest';
import { checked, CORRECT, noteTextsOn } from '../../../../harness/checked.ts';
import { invoked } from '../../../../harness/invoked.ts';
import { ATOMICALLY, KAFKA_MODULE } from '../../../../harness/linted-project.ts';
import { project } from '../../../../harness/temporary-project.ts';
import { KAFKAJS } from '../../../../harness/twins.ts';

const MANIFEST = { 'package.json': '{ "dependencies": { "kafkajs": "2" } }' };
/** A receiver that is called `producer`, or a send with one argument, would be recognised and checked. */
const BEGIN = `export async function publish(record) {
  const tx = await channel.transaction();
  await tx.send(...record);
  await tx.commit();
}`;

async function notesIn(files: Record<string, string>, ...args: string[]) {
  const { notes } = await checked(project({ ...MANIFEST, ...files }), ...args);
  return notes
    .filter(({ kind }) => kind === 'unchecked')
    .map(({ file, line, reason, setting }) => [`${file}:${line ?? ''}`, reason, setting]);
}

describe('a begin that was not traced', () => {
  const FORK = {
    'package.json': '{ "dependencies": { "@acme/kafka": "1" } }',
    'a.js': `import { channel } from '@acme/kafka';\n${BEGIN}`,
  };

  it('is named with its reason and the setting that helps', async () => {
    const { code, out } = await invoked(['check', '-f', 'concise'], project(FORK));

    expect([code, out]).toEqual([
      0,
      `note: a.js:3: This transaction is not checked, because its producer comes from '@acme/kafka', which is neither a Kafka client nor an installed package that depends on one. Install the dependencies, or describe that package in the setting \`modules\`.
Checked no transactions in 1 source file. Preset: strict.
Could not check transactions in 1 place: see the notes.
`,
    ]);
  });

  it('fails the run with --error-on-unchecked, until that setting is given', async () => {
    const modules = { '@acme/kafka': { client: 'kafkajs', exports: { channel: { is: 'producer' } } } };
    const flags = ['--error-on-unchecked', '--rule', 'require-transaction-end:off'];

    expect(await checked(project(FORK), ...flags)).toMatchObject({ code: 1, reports: [] });
    expect(await checked(project(FORK), ...flags, '--settings', JSON.stringify({ modules }))).toMatchObject({
      code: 0,
      coverage: [{ transactions: 1 }],
    });
  });

  it.each([
    ["import { channel } from '$lib/server/kafka';", 'unresolved-import', 'modules'],
    ['const { channel } = globalThis;', 'unknown-origin', 'types'],
  ])('after `%s` is %s', async (head, reason, setting) => {
    expect(await notesIn({ 'a.js': `${head}\n${BEGIN}` })).toEqual([['a.js:3', reason, setting]]);
  });

  it('is put down to `crossFile` if that is off', async () => {
    const files = { 'a.js': `import { channel } from './b.js';\n${BEGIN}`, 'b.js': '' };

    expect(await notesIn(files, '--settings', '{ "crossFile": false }')).toEqual([
      ['a.js:3', 'imports-not-followed', 'crossFile'],
    ]);
  });

  it("is not named if another package's run has traced it", async () => {
    const files = {
      'lib/package.json': '{}',
      'lib/kafka.js': BEGIN.replace('(record)', '(channel, record)'),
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

describe('a transaction whose begin was traced', () => {
  const HELPER = { 'ledger.js': `${KAFKA_MODULE} export ${ATOMICALLY}` };
  const USED = {
    ...HELPER,
    'orders.js':
      "import { atomically } from './ledger.js';\nexport const placeOrder = (record) => atomically((tx) => tx.send(record));",
  };

  async function textsIn(files: Record<string, string>) {
    const { notes, coverage } = await checked(project({ ...MANIFEST, ...files }));
    return {
      notes: notes.flatMap(({ file, line = 0, reason, message }) =>
        reason ? `${file}:${line} ${reason} ${message}` : [],
      ),
      counted: coverage.map(({ file }) => file),
    };
  }

  it('is not counted if it is lost before any other operation', async () => {
    expect(
      await textsIn({
        'a.js': `${KAFKA_MODULE} import { task } from 'tasks';\ntask(() =>\nproducer.transaction());`,
      }),
    ).toEqual({
      counted: [],
      notes: [
        'a.js:4 lost-transaction This transaction is not checked, because no send, commit or abort was reached from its begin: it is lost where the function at a.js:3 ends. Call its sends and its commit directly in the function that begins it.',
      ],
    });
  });

  it('is not counted if its work comes from callers that were not followed', async () => {
    const main =
      "import { provide } from 'injector'; import { atomically } from './ledger.js'; provide('unit', atomically);";

    expect(await textsIn({ ...HELPER, 'main.js': main })).toEqual({
      counted: [],
      notes: [
        'ledger.js:5 unknown-work The transaction is not checked inside `work()`, which was not followed. Make sure that it repeats no send or abort, and drops no error.',
      ],
    });
  });

  it('is counted if it is for the users of a library, or its callers were followed', async () => {
    expect(await textsIn({ ...HELPER, 'index.js': "export * from './ledger.js';" })).toEqual({
      counted: ['ledger.js'],
      notes: [],
    });
    expect(await notesIn(USED)).toEqual([]);
  });

  it.each([
    [
      "import { atomically } from './ledger.js'; import insist from 'insist'; export const f = (r) => atomically((tx) => insist(() => tx.send(r)));",
      "unknown-work The transaction is not checked inside `insist()`, because 'insist' is not analysed. Make sure that it does not repeat a send or an abort, or drop their errors.",
    ],
    [
      'export const f = (context, r) => context.tx.send(r);',
      "unfollowed-call This `send()` is not checked, because it was not traced to a transaction. Give its receiver the client's transaction type, in TypeScript or JSDoc.",
    ],
    [
      'export const f = (context, r) => context.services.placeOrder(r);',
      "unfollowed-call This `placeOrder()` seems to run the transaction at orders.js:2, but was not traced there, so its callback and its error handling are not checked. Import the function, or declare the receiver's class in TypeScript or JSDoc.",
    ],
  ])('has a note beside its checked callers: %s', async (text, note) => {
    expect((await textsIn({ ...USED, 'a.js': text })).notes).toEqual([`a.js:1 ${note}`]);
  });

  it.each([
    'async function* all(r) { yield await placeOrder(r); } export async function f(r) { for await (const one of all(r)); }',
    'export const f = (r) => ({ job: new Guard().schedule(() => placeOrder(r)) });',
    'const guard = new Guard(placeOrder); export async function f(r) { await guard.fire(r); }',
  ])('has a note where a library runs it for a caller: %s', async (call) => {
    const text = `import Guard from 'guard'; import { placeOrder } from './orders.js'; ${call}`;

    expect((await textsIn({ ...USED, 'a.js': text })).notes).toEqual([
      'a.js:1 unfollowed-call This call runs a transaction through code that is not analysed, so what happens to its errors from here on is not checked. Recover the producer inside the wrapped function.',
    ]);
  });

  it('does not ask a wrapped function for the recovery that it has', async () => {
    const text = `import Guard from 'guard'; import { placeOrder } from './orders.js';
export const f = (r) => ({ job: new Guard().schedule(() => placeOrder(r).catch(() => process.exit(1))) });`;

    expect((await textsIn({ ...USED, 'a.js': text })).notes).toEqual([
      'a.js:2 unfollowed-call This call runs a transaction through code that is not analysed, so what happens to its errors from here on is not checked. Make sure that nothing repeats the call after a failed commit.',
    ]);
  });

  it("is followed through a database's callback in the iteration after a failure", async () => {
    const text = `import knex from 'knex'; import { Kafka } from 'kafkajs';
const db = knex({}), producer = new Kafka({}).producer({ transactionalId: 'a' });
await producer.connect();
async function drain(trx) {
  const tx = await producer.transaction();
  await tx.send({ topic: 't', messages: await trx('outbox') });
  await tx.commit();
}
for (;;) await db.transaction((trx) => drain(trx)).catch(console.error);`;

    expect((await textsIn({ ...USED, 'a.js': text })).notes).toEqual([]);
  });

  it('is followed through a library call whose result is returned', async () => {
    const text = `import Guard from 'guard'; import { placeOrder } from './orders.js';
      export const f = (r) => new Guard().schedule(() => placeOrder(r));`;

    expect(await textsIn({ ...USED, 'a.js': text })).toEqual({
      counted: expect.arrayContaining(['a.js']) as string[],
      notes: [],
    });
  });

  it.each([
    'export const context = { order: placeOrder }; export const f = (given) => given.order(1);',
    "import { bufferTime, concatMap, from } from 'rxjs'; export const f = (all) => from(all).pipe(bufferTime(9), concatMap((r) => placeOrder(r))).subscribe();",
  ])('has a note for a call that is renamed or never reached: %s', async (text) => {
    const files = {
      'a.js': `import { placeOrder } from './orders.js'; ${text}`,
    };

    expect((await notesIn({ ...USED, ...files })).map(([, reason]) => reason)).toEqual(['unfollowed-call']);
  });

  it.each([
    'class Table { placeOrder() {} } export const f = (table) => table.placeOrder();',
    "import { placeOrder } from 'shop'; placeOrder();",
    "import { placeOrder } from './legacy/orders.js'; placeOrder();",
    'export const f = (ctx, database) => ctx.send(database.atomically());',
  ])('has none for a namesake: %s', async (text) => {
    expect(await notesIn({ ...USED, 'a.js': text })).toEqual([]);
  });
});

it('does not say that a supported client is no client', async () => {
  const { notes } = await checked(
    project({
      ...MANIFEST,
      'a.js': `import { connect } from 'kafkajs'; const channel = connect();\n${BEGIN.replace('await tx.commit();', 'return tx;')}`,
    }),
  );

  expect(notes.map(({ reason, message }) => [reason, message])).toEqual([
    [
      'unknown-origin',
      "This transaction is not checked, because its producer comes from 'kafkajs' in a way that the analysis does not follow. If the producer lacks the client's type, add it in TypeScript or JSDoc, or turn on the setting `types`.",
    ],
  ]);
});

describe('a method with the name of a function that runs a transaction', () => {
  const notesWith = (name: string, dependencies: object) =>
    notesIn({
      'package.json': '{ "workspaces": ["*"], "dependencies": { "kafkajs": "2" } }',
      'ledger/package.json': '{ "name": "ledger" }',
      'ledger/entries.js': CORRECT.replace('publish', name),
      'web/package.json': JSON.stringify({ name: 'web', dependencies }),
      'web/routes.js': `export default (app) => app.${name}('/', () => 'ok');`,
    });

  it('has a note in a package that depends on that function', async () => {
    expect(await notesWith('announce', { ledger: '*' })).toEqual([
      ['web/routes.js:1', 'unfollowed-call', undefined],
    ]);
  });

  it('has none in an unrelated package', async () => {
    expect(await notesWith('announce', {})).toEqual([]);
  });

  it('has none if web frameworks have that method too', async () => {
    expect(await notesWith('post', { ledger: '*' })).toEqual([]);
  });
});

describe('a package that sets a transactional id', () => {
  const CONFIG = {
    'package.json': '{ "dependencies": { "bus": "1" } }',
    'config.js': "export default { transactionalId: 'a' };",
  };

  it.each([
    'export const open = (link) => link.transaction();',
    'export const open = (link) => promisify(link.beginTransaction).call(link);',
  ])('has a note for a begin without any other sign of Kafka: %s', async (text) => {
    expect(await notesIn({ ...CONFIG, 'a.js': text })).toEqual([['a.js:1', 'unknown-origin', 'types']]);
    expect(await notesIn({ ...CONFIG, 'config.js': '// transactionalId', 'a.js': text })).toEqual([]);
  });

  it.each([
    'const t = await db.transaction(); await t.rollback();',
    'await db.transaction((t) => t.insert(row));',
    'export const idOf = (payment) => payment.transaction.id;',
  ])('has none for %s', async (text) => {
    expect(await notesIn({ ...CONFIG, 'a.js': text })).toEqual([]);
  });

  it('has none for such a begin once its Kafka transaction is found', async () => {
    expect(
      await notesIn({ 'a.js': CORRECT, 'b.js': 'export const open = (db) => db.transaction();' }),
    ).toEqual([]);
  });
});

describe('a decorator', () => {
  const writer = (imports: string, onMethod: string, onClass = '', call = 'send(record)') => ({
    'a.ts': `import type { Transaction } from 'kafkajs'; import ${imports};
${onClass} export class Writer {
  ${onMethod}
  async add(tx: Transaction, record: never) { await tx.${call}; }
}`,
  });

  it('from a package is named on a method that sends', async () => {
    const { notes } = await checked(
      project({ ...MANIFEST, ...writer("{ Insist } from 'insist'", '@Insist(3)') }),
    );

    expect(notes.map(({ line, reason, message }) => [line, reason, message])).toEqual([
      [
        3,
        'unknown-work',
        "What `@Insist` does with this method's sends is not checked, because 'insist' is not analysed. Make sure that it does not call the method again after an error, or drop the error.",
      ],
    ]);
  });

  it('from a framework is named if it says that it retries', async () => {
    expect(await notesIn(writer("{ Service, Retry } from 'web'", '@Retry()', '@Service()'))).toEqual([
      ['a.ts:3', 'unknown-work', undefined],
    ]);
  });

  it.each([
    ["{ Post, HttpCode } from '@nestjs/common'", '@Post() @HttpCode(202)'],
    ["{ ApiOperation } from '@nestjs/swagger'", '@ApiOperation({})'],
    ["{ Controller, Authorized } from 'web'", '@Authorized()', '@Controller()'],
    ["{ Span } from 'tracing'", '@Span()'],
    ["{ Insist } from 'insist'", '@Insist(3)', '', 'isActive()'],
  ])('is not named: %s', async (imports, ...parts) => {
    const [onMethod = '', onClass, call] = parts;

    expect(await notesIn(writer(imports, onMethod, onClass, call))).toEqual([]);
  });
});

it.each([
  ['a callback', '(run) => run()', 'call(() => producer.transaction())', 'tx.commit()'],
  [
    "a method's name",
    '(target, name) => target[name]()',
    "call(producer, 'transaction')",
    "call(tx, 'commit')",
  ],
])('a general helper that gets %s is not said to run a transaction', async (_, helper, begin, commit) => {
  const main = CORRECT.replace('producer.transaction()', begin).replace('tx.commit()', commit);

  expect(
    await notesIn({
      'call.js': `export const call = ${helper};\nexport const ping = (db) => call(db, 'ping');`,
      'a.js': `import { call } from './call.js';\n${main}`,
    }),
  ).toEqual([]);
});

it('leaves a discarded transaction to its report', async () => {
  const notes = await noteTextsOn({
    'bus.js': `${KAFKAJS} const producer = make(); export async function open() { await producer.transaction(); }`,
  });

  expect(notes).toBe('');
});
