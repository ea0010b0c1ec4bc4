/* Recoveries and locks that are not in the handler itself, each beside a similar mistake. */
import { describe, expect, it } from 'vitest';
import { lint } from '../../../../harness/lint.js';
import { HERE, itTellsApart, KAFKAJS, transaction, twins } from '../../../../harness/twins.js';

const HEAD = `${KAFKAJS}
import express from 'express';
import knex from 'knex';
import Queue from 'bull';
import { Worker } from 'bullmq';
import { isError, isString, forward } from 'toolbox';
let producer = make();
await producer.connect();`;

describe('overlapping calls', () => {
  const calling = (code: string) => (piece: string) => `${HEAD}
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

describe('a shared restart', () => {
  const restarting = (body: string) => (inHandler: string) => `${HEAD}
let restarting;
let isUp = false;
async function replace() { producer = make(); await producer.connect(); isUp = true; }
async function restart() { ${body} }
new Worker('q', async ({ data: messages }) => {
  if (!isUp) await restart();
  try { ${HERE} ${transaction()} } catch (error) { ${inHandler} throw error; }
});`;

  itTellsApart(
    'no-defunct-producer-reuse',
    [
      'await (restarting ||= replace().finally(() => { restarting = undefined; }));',
      'if (!restarting) restarting = replace().finally(() => (restarting = null)); return restarting;',
      'restarting ??= (async () => { try { await replace(); } finally { restarting = null; } })(); await restarting;',
    ].map((body) => twins(`a handler without ${body}`, restarting(body), '', 'await restart();')),
  );
});

describe('a flag', () => {
  const program = (isStale: string) => `${HEAD}
let isStale = false;
export async function publish(messages) {
  if (isStale) { producer = make(); await producer.connect(); isStale = false; }
  let tx;
  try { tx = await producer.transaction(); await tx.send({ topic: 't', messages }); await tx.commit(); }
  catch (error) { await tx?.abort().catch(console.warn); isStale = ${isStale}; throw error; } ${HERE}
}`;
  itTellsApart('no-abort-after-commit', [twins('one that causes no rebuild', program, 'false', 'true')]);
});

describe('a promise that ends the session', () => {
  const program = (inHandler: string) => `${HEAD}
await new Promise((resolve, reject) => {
  new Worker('q', async ({ data: messages }) => {
    try { ${HERE} ${transaction()} } catch (error) { ${inHandler} }
  });
}).catch(() => process.exit(1));`;
  itTellsApart('no-defunct-producer-reuse', [
    twins('one that is not rejected', program, 'throw error;', 'reject(error);'),
  ]);
});

describe("a package's function", () => {
  const program = (call: string) => `${HEAD}
export async function publish(messages) {
  try { ${transaction()} } catch (error) { if (${call}) console.error(error); } ${HERE}
}`;
  itTellsApart('require-application-recoverable-path', [
    twins('a type test', program, 'isString(error) || isError(error)', 'forward(error)'),
  ]);
});

describe('a classifier that only an abort uses', () => {
  const program = (test: string) => `import { promisify } from 'node:util';
import type { Producer } from 'node-rdkafka';
function kindOf(error) {
  if (error.isFatal) return 'fatal';
  if (error.isTxnRequiresAbort) return 'abortable';
  return error.isRetriable ? 'retriable' : 'fatal';
}
export async function rollBack(producer: Producer) {
  for (let attempt = 1; ; attempt++) { ${HERE}
    try { return await promisify(producer.abortTransaction).call(producer, 5000); }
    catch (error) { if (kindOf(error) ${test} || attempt > 3) process.exit(1); }
  }
}`;
  itTellsApart('no-abortable-handling-around-abort', [
    twins('a retry of abortable errors', program, "=== 'fatal'", "!== 'retriable'"),
  ]);
});

describe('a callback that is wrapped in once()', () => {
  const program = (reaction: string) => `import _ from 'lodash';
import type { Producer } from 'node-rdkafka';
export function publish(producer: Producer) {
  producer.beginTransaction((failure) => {
    if (failure) process.exit(1);
    producer.commitTransaction(5000, _.once((error) => { if (error) ${reaction}; })); ${HERE}
  });
}`;
  itTellsApart('require-application-recoverable-path', [
    twins('one that only logs', program, 'console.error(error)', 'process.exit(1)'),
  ]);
});

describe('an error that a package converts for async.retry', () => {
  const program = (conversion: string) => `import async from 'async';
import { internalError, onlyIfQueueFull } from 'toolbox';
import type { Producer } from 'node-rdkafka';
export function publish(producer: Producer, value, done) {
  const send = (next) => { try { producer.produce('t', null, value); } catch (error) { return next(${conversion}); } next(); };
  // The report belongs on the retry, but the callback of this call is taken for a general helper.
  producer.beginTransaction((failure) => { ${HERE}
    if (failure) process.exit(1);
    async.retry(3, send, (error) => (error ? process.exit(1) : producer.commitTransaction(5000, done)));
  });
}`;
  itTellsApart('no-transactional-send-retry', [
    twins('a new error with its message', program, 'internalError(error.message)', 'onlyIfQueueFull(error)'),
  ]);
});
