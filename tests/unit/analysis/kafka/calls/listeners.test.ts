/* Code that listeners, callbacks, timers and servers run. */
import { describe, expect, it } from 'vitest';
import { lint } from '../../../../harness/lint.js';
import { HERE, itTellsApart, KAFKAJS, transaction, twins } from '../../../../harness/twins.js';

const RDKAFKA = `import { Producer } from 'node-rdkafka';
const must = (error) => { if (error) process.exit(1); };
const producer = new Producer({ 'transactional.id': 't', dr_msg_cb: true });`;

const PRODUCE = "try { producer.produce('t', null, Buffer.from('v')); } catch (e) { must(e); }";
const WORK = `${PRODUCE} producer.commitTransaction(must);`;
const BEGIN = `producer.beginTransaction((e) => { must(e); ${WORK} });`;

const initialised = (body: string): string => `producer.initTransactions(99, (e) => { must(e); ${body} });`;
const connected = (body: string): string => `${RDKAFKA}
producer.connect({}, (e) => { must(e); ${body} });`;

const EARLY_SEND = connected(
  initialised(`producer.beginTransaction(must);
${PRODUCE} ${HERE}`),
);

const messagesOn = (code: string, rule: string): string[] =>
  lint(code, 'program.ts').flatMap((report) => (report.rule === rule ? [report.message] : []));

describe('delivery reports', () => {
  itTellsApart('no-transactional-send-retry', [
    twins(
      'a listener that produces a failed record again',
      (reaction) => `${RDKAFKA}
producer.on('delivery-report', (failure, { topic, value }) => {
  if (failure) ${reaction}; ${HERE}
});
export function run() { ${BEGIN} }`,
      'producer.produce(topic, null, value)',
      'process.exit(1)',
    ),
  ]);
});

describe('the order of operations', () => {
  itTellsApart(
    'valid-operation-order',
    [["a send that does not wait for the begin's callback", EARLY_SEND, connected(initialised(BEGIN))]],
    ['require-transaction-end'],
  );

  itTellsApart('valid-operation-order', [
    ['a send straight after the connect', connected(`${PRODUCE} ${HERE}`), connected(initialised(BEGIN))],
    twins(
      'a ready listener that begins without an init',
      (body) => `${RDKAFKA}
producer.on('ready', () => { ${body} }); ${HERE}
producer.connect();`,
      BEGIN,
      initialised(BEGIN),
    ),
    twins(
      'a promise that a ready listener resolves without an init',
      (body) => `${RDKAFKA}
await new Promise((resolve) => { producer.once('ready', () => { ${body} }).connect(); });
${BEGIN} ${HERE}`,
      'resolve();',
      initialised('resolve();'),
    ),
    twins(
      'a connect that is not awaited',
      (wait) => `${KAFKAJS}
export async function run(messages) {
  const producer = make();
  ${wait} producer.connect();
  ${HERE} ${transaction()}
}`,
      '',
      'await',
    ),
    twins(
      'a private producer on which nothing begins',
      (modifier) => `import { KafkaJS } from '@confluentinc/kafka-javascript';
export class Audit {
  ${modifier} producer = new KafkaJS.Kafka().producer({ 'transactional.id': 't' });
  add(messages) { return this.producer.send({ topic: 't', messages }); } ${HERE}
}`,
      'private',
      'public',
    ),
  ]);

  it('names the callback to wait for', () => {
    expect(messagesOn(EARLY_SEND, 'valid-operation-order')).toMatchInlineSnapshot(`
      [
        "\`produce()\` is called before the transaction has begun. Call it in the callback of \`beginTransaction()\`.",
      ]
    `);
  });
});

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
