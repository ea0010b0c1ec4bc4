import { expect, it } from 'vitest';
import { fixesAndSuggestionsOf, numberedMessagesOf } from '../../../../harness/reports.ts';
import { KAFKAJS } from '../../../../harness/twins.ts';
import { ERROR, verdictOf } from './receipt-programs.ts';

interface Steps {
  readonly beforeSend?: string;
  readonly beforeCommit?: string;
  readonly afterCommit?: string;
  readonly onError?: string;
  /** The code that runs `STEP` for a `row`. */
  readonly caller?: string;
}

const LOOP = 'for (const row of await db.unsent()) { STEP }';
const MARK = 'await db.markSent(row.id);';

const relay = ({
  beforeSend = '',
  beforeCommit = '',
  afterCommit = '',
  onError = '',
  caller = LOOP,
}: Steps): string =>
  `${KAFKAJS} import { channel, db } from 'acme';\n` +
  caller.replace(
    'STEP',
    () => `const producer = make();
try {
  await producer.connect();
  const tx = await producer.transaction();
  ${beforeSend}
  await tx.send({ topic: 't', messages: [{ value: row.payload }] });
  ${beforeCommit}
  await tx.commit();
  ${afterCommit}
} catch (error) { ${onError} throw error; } finally { await producer.disconnect(); }`,
  );

it('names the receipt and the commit, and offers no fix', () => {
  const code = relay({ beforeCommit: MARK });

  expect(numberedMessagesOf(code)).toEqual([
    '10 `markSent()` confirms the records before `commit()` (line 11), so they are lost if the commit fails. Confirm them only after the commit, and make sure that the records of a failed transaction come again (readers must skip duplicates).',
  ]);
  expect(fixesAndSuggestionsOf(code)).toEqual([]);
});

it.each<[string, Steps]>([
  ['a cursor', { beforeCommit: 'await db.saveCursor(row.id);' }],
  [
    'a statement',
    { beforeCommit: "await db.query('UPDATE outbox SET sent_at = now() WHERE id = $1', [row.id]);" },
  ],
  ['a failure that is logged', { beforeCommit: MARK, onError: 'console.error(error);' }],
  [
    'an acknowledgement',
    { beforeCommit: 'channel.ack(row);', caller: "channel.consume('rows', async (row) => { STEP });" },
  ],
  [
    "a repository's method",
    {
      beforeCommit: 'await this.outbox.markSent(row.id);',
      caller: `export class Relay { constructor(outbox) { this.outbox = outbox; } async run() { ${LOOP} } }`,
    },
  ],
  [
    'a script that closes its database',
    { beforeCommit: MARK, afterCommit: 'console.info(row.id);', caller: `${LOOP} await db.end();` },
  ],
  [
    'a loop that loads its next row',
    { beforeCommit: MARK, caller: 'for (;;) { const row = await db.next(); STEP }' },
  ],
])('reports %s', (_, steps) => {
  expect(verdictOf(relay(steps))).toEqual([ERROR]);
});

it.each<[string, Steps]>([
  ['a receipt after the commit', { afterCommit: MARK }],
  ['a name that may be other work', { beforeCommit: 'await db.markDone(row.id);' }],
  ['a receipt for something else', { beforeCommit: "await db.markSent('report');" }],
  ['a receipt that may be for other work', { beforeSend: 'await db.mail(row);', beforeCommit: MARK }],
  ['a rollback', { beforeCommit: MARK, onError: "await db.query('ROLLBACK');" }],
  ['a later commit', { beforeCommit: MARK, afterCommit: "await db.query('COMMIT');" }],
  ['a write that waits in a batch', { beforeCommit: 'db.batch.update(row.id, { sent: true });' }],
  [
    "a database's transaction",
    { beforeCommit: MARK, caller: `await db.transaction(async () => { ${LOOP} });` },
  ],
  [
    "a callback's parameter",
    { beforeCommit: MARK, caller: `await channel.atomically(async (db) => { ${LOOP} });` },
  ],
  [
    'a transactional method',
    {
      beforeCommit: MARK,
      caller: `import { Transactional } from 'typeorm-transactional'; export class Relay { @Transactional() async run() { ${LOOP} } }`,
    },
  ],
  [
    "a caller's transaction",
    {
      beforeCommit: 'await row.update({ sent: true }, { transaction });',
      caller: `export async function run(transaction) { ${LOOP} }`,
    },
  ],
  [
    'a tagged template in the callback of unknown code',
    {
      beforeCommit: 'await sql`UPDATE outbox SET sent_at = now() WHERE id = ${row.id}`;',
      caller: `await db.begin(async (sql) => { ${LOOP} });`,
    },
  ],
  ['a unit of work', { beforeCommit: MARK, caller: `await db.unitOfWork.run(async () => { ${LOOP} });` }],
  [
    'a unit of work that gets a parameter',
    { beforeCommit: MARK, caller: `await db.unitOfWork.run(async (scope) => { ${LOOP} });` },
  ],
  [
    "a job's progress",
    {
      beforeCommit: "await job.updateProgress({ stage: 'sent' });",
      caller:
        "import { Worker } from 'bullmq'; new Worker('rows', async (job) => { const row = job.data; STEP });",
    },
  ],
  [
    'a lease, if the receipt follows the commit',
    { beforeCommit: 'await db.outbox.updateLease(row.id);', afterCommit: MARK },
  ],
  [
    'an acknowledgement that waits in a pipeline',
    {
      beforeCommit: "acks.xack('rows', 'relay', row.id);",
      caller: `const acks = db.pipeline(); ${LOOP} console.info(await acks.exec());`,
    },
  ],
  ['a write that is flushed after the commit', { beforeCommit: MARK, afterCommit: 'await db.flush();' }],
  ['a later commit by a method', { beforeCommit: MARK, afterCommit: 'await db.commitTransaction();' }],
])('accepts %s', (_, steps) => {
  expect(verdictOf(relay(steps))).toEqual([]);
});

// knownMiss: before the send, it is not known what the records are made of.
it.fails('reports a receipt before the send', () => {
  expect(verdictOf(relay({ beforeSend: MARK }))).toEqual([ERROR]);
});

it('accepts a state on the way, if the same call writes the final one after the commit', () => {
  const update = (state: string): string =>
    `await db.outbox.updateMany({ where: { id: row.id }, data: { state: '${state}' } });`;

  expect(numberedMessagesOf(relay({ beforeCommit: update('PUBLISHED') }))).toHaveLength(1);
  expect(
    numberedMessagesOf(relay({ beforeCommit: update('COMMITTING'), afterCommit: update('PUBLISHED') })),
  ).toEqual([]);
});

// knownMiss: only the name of unknown code makes a receipt, and this function's own calls have no such name.
it.fails('reports a cursor that a function in the same file saves with an upsert', () => {
  const save =
    "async function saveCursor(id) { await db('cursors').insert({ last_id: id }).onConflict('name').merge(); }";

  expect(verdictOf(relay({ beforeCommit: 'await saveCursor(row.id);', caller: `${save}\n${LOOP}` }))).toEqual(
    [ERROR],
  );
});
