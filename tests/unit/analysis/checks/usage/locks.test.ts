import { describe, expect, it } from 'vitest';
import { lint } from '../../../../harness/lint.ts';
import { SERVICE_PRELUDE } from '../../../../harness/programs/kafkajs.ts';
import { HERE, itTellsApart, KAFKAJS, transaction, twins } from '../../../../harness/twins.ts';

describe('overlapping calls', () => {
  const calling = (code: string) => (piece: string) => `${SERVICE_PRELUDE}
const db = knex({});
async function publish(messages) { try { ${HERE} ${transaction()} } catch { process.exit(1); } }
${code.replace('PIECE', piece)}`;
  const inDatabase = calling(`express().post('/', async (req) => {
    await db.transaction(async (trx) => { await PIECE; await publish(req.body); });
  });`);

  // knownFalse: the pool's size is not read from the options.
  it('reports a database transaction that only its pool serialises', () => {
    const code = inDatabase("trx('orders').insert(req.body)").replace(
      'knex({})',
      "knex({ client: 'sqlite3' })",
    );

    expect(lint(code, 'app.js').map(({ rule }) => rule)).toContain('no-concurrent-transactions');
  });

  // knownFalse: `increment()` is taken for a metric.
  it('reports a database transaction that increments one row', () => {
    const code = inDatabase("trx('sequence').where({ id: 1 }).increment('n')");

    expect(lint(code, 'app.js').map(({ rule }) => rule)).toContain('no-concurrent-transactions');
  });

  itTellsApart('no-concurrent-transactions', [
    twins(
      'a raw statement',
      inDatabase,
      "trx('log').insert({})",
      'trx.$executeRaw`UPDATE sequence SET n = n + 1`',
    ),
    twins(
      'a lock in a helper',
      inDatabase,
      "trx('log').insert({})",
      "(async () => trx('cursor').forUpdate().first())()",
    ),
    twins(
      'a BullMQ worker',
      calling("new Worker('q', (job) => publish(job.data), { concurrency: PIECE });"),
      '4',
      '1',
    ),
    twins(
      'a Bull worker',
      calling("new Queue('q').process('mail', PIECE, (job) => publish(job.data));"),
      '4',
      '1',
    ),
    ...[
      "trx.raw('SELECT pg_advisory_xact_lock(1)')",
      "trx('turn').forUpdate().first()",
      "trx('turn').update({ at: 1 })",
    ].map((lock) =>
      twins(`a database transaction without ${lock}`, inDatabase, "trx('orders').insert(req.body)", lock),
    ),
  ]);
});

describe('calls of one library before and after the transaction', () => {
  const around = (method: string) => `${KAFKAJS}
import express from 'express';
import { store } from 'database';
const producer = make();
await producer.connect();
express().post('/', async ({ body: messages }) => {
  await store.${method}('orders');
  try { ${HERE} ${transaction()} } catch { process.exit(1); }
  await store.finish('orders');
});`;

  itTellsApart('no-concurrent-transactions', [twins('a read by id', around, 'findById', 'getLock')]);
});

const PRELUDE = `${KAFKAJS}
const producer = make();
await producer.connect();`;

describe('what does not keep transactions apart', () => {
  const ticking = (before: string): string => `${PRELUDE}
    let count = 0;
    const totals = { ticks: 0 };
    setInterval(async () => {
      ${before}
      const messages = [{ value: String(count) }];
      try { ${HERE} ${transaction()} } catch { process.exit(1); }
    }, 100);`;
  const WAIT = 'await store.wait();';
  const mapped = (before: string, inside: string, after: string): string => `${PRELUDE}
    export async function copyAll(batches, store) {
      await Promise.all(batches.map(async (messages) => {
        ${before}
        try { ${HERE} ${transaction(`${inside} await tx.send({ topic: 't', messages });`)} } catch { process.exit(1); }
        ${after}
      }));
    }`;

  itTellsApart('no-concurrent-transactions', [
    twins('a counter', ticking, 'count++;', 'if (++count > 1) return;'),
    twins(
      'a counter in a field',
      ticking,
      'totals.ticks += 1;',
      'while (totals.ticks > 0) await null; totals.ticks += 1;',
    ),
    twins(
      'a sequence number',
      ticking,
      'const number = ++count; console.info(number);',
      'const number = ++count; if (number > 1) return;',
    ),
    ['a wait in the transaction', mapped('', WAIT, ''), mapped(WAIT, WAIT, '')],
    ['a wait after the commit', mapped('', '', WAIT), mapped(WAIT, '', WAIT)],
  ]);
});

const SHARED = `${KAFKAJS} const producer = make(); await producer.connect();`;

describe('a promise as a busy flag', () => {
  const timer = (tick: string): string => `${SHARED}
    import { readRows } from 'database';
    const state = { running: null };
    let running;
    async function relay() {
      let messages;
      try { messages = await readRows(); } catch (error) { console.warn('no rows'); throw error; }
      try { ${HERE} ${transaction()} } catch { process.exit(1); }
    }
    setInterval(() => { ${tick} }, 500);`;
  const run = (flag: string, method = 'finally'): string =>
    `relay().catch(console.error).${method}(() => { ${flag} = null; });`;

  itTellsApart('no-concurrent-transactions', [
    twins(
      'a variable that is not tested',
      timer,
      `running = ${run('running')}`,
      `if (running) return; running = ${run('running')}`,
    ),
    twins(
      '= in the place of ??=',
      timer,
      `running = ${run('running', 'then')}`,
      `running ??= ${run('running', 'then')}`,
    ),
    twins(
      'a promise that may be rejected and is not tested',
      timer,
      'running = relay().finally(() => { running = null; });',
      'running ??= relay().finally(() => { running = null; });',
    ),
    twins(
      'a field that is not tested',
      timer,
      `state.running = ${run('state.running')}`,
      `if (state.running === null) state.running = ${run('state.running')}`,
    ),
  ]);
});
