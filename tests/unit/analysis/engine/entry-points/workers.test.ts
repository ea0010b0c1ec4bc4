/* Job queues, decorated routes, serverless handlers and relays that read from a database. */
import { expect, it } from 'vitest';
import { lint } from '../../../../harness/lint.ts';
import { TestProject } from '../../../../harness/linted-project.ts';
import { KAFKAJS, transaction } from '../../../../harness/twins.ts';

const PUBLISHER = `${KAFKAJS}
const producer = make();
await producer.connect();
async function publish(messages) { ${transaction()} }`;
const KEPT = 'no-defunct-producer-reuse';
const OVERLAP = 'no-concurrent-transactions';
const JOB = '(job) => publish(job.data)';
const METHOD = '(job) { return publish(job.data); }';
const LISTENER = '(error) => { REACT }';
const BULLMQ = `import { Worker } from 'bullmq'; export const worker = new Worker('q', ${JOB});`;
const BULL = `import Queue from 'bull'; const queue = new Queue('q'); queue.process(${JOB});`;
const PROCESSOR = "import { Processor, WorkerHost } from '@nestjs/bullmq'; @Processor('q') export class Jobs";
const GUARD = "import { guard, Guarded } from '@acme/life';";
const OR_EXIT = '.catch(() => process.exit(1))';
const SQS = "import { Consumer } from 'sqs-consumer';";

const rulesFor = (code: string): string[] =>
  lint(`${PUBLISHER}\n${code}`, 'app.ts')
    .map(({ rule }) => rule)
    .sort();

it.each([
  `${BULLMQ} worker.on('failed', ${LISTENER});`,
  `import { Worker } from 'bullmq'; import { Logger } from '@nestjs/common';
  export class Jobs { private logger = new Logger(); private worker?: Worker; run${METHOD}
    start() { this.worker = new Worker('q', this.run.bind(this));
      this.worker.on('failed', (job, error) => { this.logger.error(\`\${job?.id}\`); REACT }); } }`,
  `import Queue from 'bull'; const queue = new Queue('q'); queue.process('a', 1, ${JOB}); queue.on('global:failed', ${LISTENER});`,
  `import { Agenda } from 'agenda'; const agenda = new Agenda(); agenda.define('a', ${JOB}, {}); agenda.on('fail:a', ${LISTENER});`,
  `${SQS} Consumer.create({ handleMessage: ${JOB} }).on('processing_error', ${LISTENER});`,
  `${SQS} const app = new Consumer({ handleMessageBatch${METHOD} }); for (const name of EVENTS) app.on(name, ${LISTENER});`,
  `import { Processor, WorkerHost, OnWorkerEvent } from '@nestjs/bullmq';
  @Processor('q') export class Jobs extends WorkerHost { process${METHOD} @OnWorkerEvent('failed') failed(error) { REACT } }`,
  `import { Process, OnQueueFailed } from '@nestjs/bull';
  export class Jobs { @Process() run${METHOD} @OnQueueFailed() failed(error) { REACT } }`,
])('reports a kept producer unless the listener exits: %s', (code) => {
  expect.soft(rulesFor(code.replace('REACT', 'console.error(error);'))).toEqual([KEPT]);
  expect.soft(rulesFor(code.replace('REACT', 'process.exit(1);'))).toEqual([]);
});

it.each([
  [`${BULLMQ} worker.on('error', () => process.exit(1));`, [KEPT]],
  [`${BULLMQ} for (const signal of SIGNALS) process.on(signal, () => worker.close());`, [KEPT]],
  [`${BULLMQ} import pg from 'pg'; new pg.Pool().on('failed', () => process.exit(1));`, [KEPT]],
  [`${BULLMQ} worker.on('failed', () => worker.close());`, []],
  ["import Boss from 'pg-boss'; await new Boss().work('q', () => publish([]));", [KEPT]],
  [`import { Worker } from '@acme/tasks'; new Worker('q', ${JOB});`, []],
  [`${BULLMQ} import { once } from 'node:events'; await once(worker, 'failed'); process.exit(1);`, []],
  [`${SQS} Consumer.create({ handleMessage: ${JOB} }).on('error', () => process.exit(1));`, [KEPT]],
  [`${BULLMQ} import { supervise } from '@acme/life'; supervise(worker);`, []],
  [`${BULLMQ} import { fromEvent } from 'rxjs'; fromEvent(worker, 'failed').subscribe(stop);`, []],
  [`${GUARD} import { Worker } from 'bullmq'; new Worker('q', guard(${JOB}));`, []],
  [`${GUARD} import Boss from 'pg-boss'; await new Boss().work('q', guard(${JOB}));`, []],
  [`${GUARD} ${BULL} guard(queue);`, []],
  [`${BULL} const job = await queue.add({}); await job.finished();`, []],
  [`${BULL} const job = await queue.add({}); track(job.id);`, [KEPT]],
  [`${GUARD} ${PROCESSOR} extends Guarded { process${METHOD} }`, []],
  [`${GUARD} ${PROCESSOR} extends WorkerHost { @guard() process${METHOD} }`, []],
  [`class Base extends WorkerHost {} ${PROCESSOR} extends Base { process${METHOD} }`, [KEPT]],
  [`export const lambdaHandler = ${JOB}, handler = (job) => lambdaHandler(job)${OR_EXIT};`, []],
  [`const handler = ${JOB}; module.exports = { handler, main: (job) => handler(job)${OR_EXIT} };`, []],
  [`exports.handler = ${JOB}; exports.main = (job) => exports.handler(job)${OR_EXIT};`, []],
  [
    `const wrap = (run) => (job) => run(job)${OR_EXIT}; export const handler = ${JOB}, main = wrap(handler);`,
    [],
  ],
  [`const handler = ${JOB}; module.exports = { handler };`, [KEPT]],
  [
    `import { Post, UseBefore } from 'routing-controllers'; @UseBefore(turn) export class Orders { @Post() add${METHOD} }`,
    [KEPT],
  ],
  [`export const handler = ${JOB};`, [KEPT]],
  [`exports.handler = function ${METHOD}`, [KEPT]],
  [`export const command = 'send', handler = ${JOB};`, []],
  [`export const handler = ${JOB}; await handler(input);`, []],
  [
    `import { Post, Tags } from 'tsoa'; export class Orders { @Post() @Tags('a') add${METHOD} }`,
    [OVERLAP, KEPT],
  ],
  [
    `import { Post, UseBefore } from 'routing-controllers'; export class Orders { @Post() @UseBefore(turn) add${METHOD} }`,
    [KEPT],
  ],
])('knows whether the next call follows in %s', (code, rules) => {
  expect(rulesFor(code)).toEqual(rules);
});

it.each([
  [BULLMQ, `import { worker } from './jobs.js'; worker.on(Events.Failed, ${LISTENER});`],
  [BULLMQ, `import { worker } from './jobs.js'; for (const name of EVENTS) worker.on(name, ${LISTENER});`],
  [BULLMQ, `import { worker } from './jobs.js'; worker.on('failed', ${LISTENER});`],
  [
    `import { Post } from 'routing-controllers'; export class Orders { @Post() add${METHOD} }`,
    `import { Middleware } from 'routing-controllers';
    @Middleware({ type: 'after' }) export class Errors { error(error, request, response) { response.end(); REACT } }`,
  ],
])('reads the error handler in another file of %s', (jobs, main) => {
  const rulesWith = (reaction: string): string[] =>
    new TestProject({ 'jobs.ts': `${PUBLISHER}\n${jobs}`, 'main.ts': main.replace('REACT', reaction) }).lint(
      'jobs.ts',
    );

  expect.soft(rulesWith('console.error(error);')).toContain(KEPT);
  expect.soft(rulesWith('process.exit(1);')).not.toContain(KEPT);
});

const TSOA = `import { Post } from 'tsoa'; export class Orders { @Post() add${METHOD} }`;
const APP = "import express from 'express'; const app = express();";

it.each([
  [
    "import { worker } from './jobs.js'; import { once } from 'events'; await once(worker, 'failed');",
    BULLMQ,
    [],
  ],
  [
    'const { handler } = await import(`./${name}.js`); await handler();',
    `export const handler = ${JOB};`,
    [],
  ],
  ['const { texts } = await import(`./${name}.js`);', `export const handler = ${JOB};`, [KEPT]],
  [`${APP} import queue from 'express-queue'; app.use(queue({ activeLimit: 1 }));`, TSOA, [KEPT]],
  [`${APP} app.use(express.json());`, TSOA, [OVERLAP, KEPT]],
  [
    `import { Middleware } from 'routing-controllers';
    @Middleware({ type: 'before' }) export class Turns { use(request, response, next) { enqueue(response, next); } }`,
    TSOA.replace('tsoa', 'routing-controllers'),
    [KEPT],
  ],
])('takes into account that another file has %s', (main, jobs, rules) => {
  const project = new TestProject({ 'jobs.ts': `${PUBLISHER}\n${jobs}`, 'main.ts': main });

  expect(project.lint('jobs.ts').sort()).toEqual(rules);
});

it.each([
  ['transaction', true],
  ['$transaction', true],
  ["transaction().setIsolationLevel('serializable').execute", true],
  ['startSession().withTransaction', true],
  ['subscribe', false],
])('knows whether an error leaves the callback of db.%s', (method, isPassedOn) => {
  expect(
    rulesFor(`export async function relay(db) {
  try { await db.${method}(async (trx) => publish(await trx.rows())); } catch (error) { console.error(error); }
}`),
  ).toEqual(isPassedOn ? ['require-application-recoverable-path'] : []);
});

it.each([
  ['const rows = db.prepare(SQL).all(); if (rows.length === 0) return;', [OVERLAP]],
  ['const rows = db.prepare(SQL).get(); if (!rows) return;', [OVERLAP]],
  ['const { rows } = await db.query(SQL, [100]); if (!rows.length) return;', [OVERLAP]],
  ["const rows = await db('outbox').where({ sent: false }); if (rows.length < 1) return;", [OVERLAP]],
  ['const rows = await db.outbox.findMany({ take: 9 }); if (!rows.length) return;', [OVERLAP]],
  ['const rows = db.prepare(SQL).all(); if (!rows.length || isBusy) return; isBusy = true;', []],
  ['if (db.prepare(CLAIM).run().changes === 0) return;', []],
  ["if (!db.prepare('UPDATE jobs SET busy = 1 WHERE busy = 0 RETURNING id').get()) return;", []],
  ["if (!db.prepare('SELECT id FROM outbox').get()) return;", [OVERLAP]],
  ['if (db.inTransaction) return;', []],
])('does not take an empty query for a lock: %s', (start, rules) => {
  expect(
    rulesFor(`import Database from '@acme/database'; const db = new Database({ timeout: 9 }); let isBusy = false;
async function relay() { ${start} await publish(rows); isBusy = false; }
setInterval(() => relay().catch(() => process.exit(1)), 500);`),
  ).toEqual(rules);
});

it('reports once a handler that always closes its producer and only sometimes discards it', () => {
  expect(
    rulesFor(`let cached;
export async function handler(messages) {
  if (!cached) { cached = make(); await cached.connect(); }
  const current = cached;
  try { ${transaction(undefined, 'current')} return 202; }
  catch (error) {
    if (error.name === 'KafkaJSProtocolError') cached = undefined;
    await current.disconnect();
    return 503;
  }
}`),
  ).toEqual(['require-application-recoverable-path']);
});
