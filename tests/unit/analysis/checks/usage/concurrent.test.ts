import { describe, expect, it } from 'vitest';
import { lint } from '../../../../harness/lint.ts';
import { HERE, itTellsApart, KAFKAJS, transaction, twins } from '../../../../harness/twins.ts';

const messagesOn = (code: string, rule: string): string[] =>
  lint(code, 'program.ts').flatMap((report) => (report.rule === rule ? [report.message] : []));

describe('calls that overlap', () => {
  const program = (entry: string): string => `import express from 'express';
import http from 'node:http';
import { today } from 'block-calendar';
import { Mutex } from 'async-mutex';
${KAFKAJS}
const producer = make();
let queue = producer.connect();
const mutex = new Mutex();
async function write(messages) {
  try { ${HERE} ${transaction()} } catch { process.exit(1); }
}
${entry}`;
  const WRITE = "write([{ value: 'v' }])";
  const QUEUED = `(queue = queue.then(() => ${WRITE}))`;
  const INTERVAL = program(`setInterval(() => ${WRITE}, 50);`);

  itTellsApart('no-concurrent-transactions', [
    [
      'the ticks of an interval',
      INTERVAL,
      program(`async function tick() { await ${WRITE}; setTimeout(tick, 50); } setTimeout(tick, 50);`),
    ],
    twins(
      'the requests of node:http',
      (call) => program(`http.createServer(async (req, res) => { await ${call}; res.end(); });`),
      WRITE,
      QUEUED,
    ),
    twins(
      'a route behind middleware that only validates',
      (middleware) => program(`express().put('/a', (req, res, next) => { ${middleware} }, () => ${WRITE});`),
      'if (req.body) next(); else res.end();',
      "queue = queue.then(() => new Promise((done) => { res.on('close', done); next(); }));",
    ),
    twins(
      'a route whose middleware takes no mutex',
      (middleware) => program(`express().put('/a', (req, res, next) => { ${middleware} }, () => ${WRITE});`),
      'next();',
      "mutex.acquire().then((release) => { res.on('close', release); next(); });",
    ),
    twins(
      'a route that awaits a package with "lock" in its name',
      (call) => program(`express().put('/a', async () => { ${call}; });`),
      `await today(); await ${WRITE}`,
      `await mutex.runExclusive(() => ${WRITE})`,
    ),
  ]);

  it('says how to keep ticks apart', () => {
    expect(messagesOn(INTERVAL, 'no-concurrent-transactions')).toMatchInlineSnapshot(`
      [
        "The timer can fire while its previous run still has a transaction open on this producer. Skip a tick while the previous run is in progress: set a flag before the run reads what to send, and clear it in a \`finally\` when the run has ended.",
      ]
    `);
  });
});
