/* A name says something only about the value that it is used on. */
import { describe } from 'vitest';
import { consumerProgram } from '../../../../harness/consumer-program.js';
import { HERE, itTellsApart, KAFKAJS, transaction, twins } from '../../../../harness/twins.js';

describe('a seek', () => {
  const inHandler = 'await producer.disconnect(); producer = make(); await producer.connect(); throw error;';
  const using = (code: string) => (value: string) =>
    consumerProgram({ inHandler, after: `import { player } from 'video'; ${code.replace('VALUE', value)}` });

  itTellsApart('no-replay-after-commit', [
    ...Object.entries({
      'a variable': 'export const back = (to) => VALUE.seek(to);',
      'an argument': 'const move = (it, to) => it.seek(to); export const back = (to) => move(VALUE, to);',
      'a field':
        'class Remote { constructor(it) { this.it = it; } back(to) { this.it.seek(to); } } new Remote(VALUE);',
      'a destructured argument':
        'const move = ({ it }) => it.seek(0); export const back = () => move({ it: VALUE });',
      'an element':
        'const all = []; all.push(VALUE); export const back = (to) => all.forEach((it) => it.seek(to));',
      'a loop variable': 'export function back(to) { for (const it of [VALUE]) it.seek(to); }',
    }).map(([name, code]) => twins(`another object in ${name}`, using(code), 'player', 'input')),
    twins(
      'an unknown parameter',
      using('export const back = VALUE.seek(0);'),
      '(video) => video',
      '(consumer) => consumer',
    ),
  ]);
});

const route = (setUp: string, before: string, inHandler: string) => `${KAFKAJS}
import fastify from 'fastify';
import { db } from 'database';
const app = fastify();
const producer = kafka.producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 });
${setUp}
app.post('/', async ({ body: messages }, response) => {
  ${before}
  try { ${HERE} ${transaction().replaceAll('\n', ' ')} } catch (error) { ${inHandler} }
});`;

describe('the state of a connection', () => {
  const reading = (status: string) =>
    route(
      `await producer.connect(); app.get('/', (request, response) => response.send(${status}));`,
      '',
      'await producer.disconnect(); response.code(500).send();',
    );
  const connecting = (value: string) =>
    route(`export const start = () => ${value}.connect();`, '', 'process.exit(1);');
  const ignored = ['no-concurrent-transactions'];

  itTellsApart(
    'no-defunct-producer-reuse',
    [
      twins('a query parameter', reading, 'request.query.closed', 'producer.closed'),
      twins('a database', reading, 'db.isConnected()', 'producer.isConnected()'),
    ],
    ignored,
  );
  itTellsApart(
    'valid-operation-order',
    [twins('the connect of a database', connecting, 'db', 'producer')],
    ignored,
  );
});

describe('a helper before the transaction', () => {
  const helper = (name: string) => (body: string) =>
    route(
      `await producer.connect(); async function ${name}() { ${body} }`,
      `await ${name}();`,
      'process.exit(1);',
    );
  const pausing = (name: string, body: string) =>
    `import { setTimeout as sleep } from 'node:timers/promises'; const held = new Set(), queue = [];
    ${helper(name)(body)}`;
  const refusing = (method: string) =>
    `if (!(await db.jobs.${method}({ id: 1 }))) throw new Error('refused');`;

  itTellsApart('no-concurrent-transactions', [
    twins(
      "one with a lock's name that only reads",
      helper('acquire'),
      "return db.query('SELECT 1');",
      "await db.insert('running');",
    ),
    twins('one that throws after a check', helper('claimJob'), refusing('compare'), refusing('update')),
    twins(
      "one with a lock's name that does not poll",
      helper('acquire'),
      'await db.get();',
      'while (await db.get());',
    ),
    twins(
      'one that updates a hash',
      helper('claimJob'),
      "if (!db.hmac().update('body')) throw new Error('refused');",
      refusing('update'),
    ),
    twins(
      "one with a lock's name that only validates",
      helper('assertNotLocked'),
      "if (process.env.READ_ONLY) throw new Error('locked');",
      refusing('get'),
    ),
    // knownFalse: only a name tells a loop that waits for a lock from one that drains a queue.
    twins(
      'one that pauses without polling shared state',
      (loop: string) => pausing('prepare', `${loop} await sleep(5); held.add('orders');`),
      'for (let round = 0; round < 30; round++)',
      "while (held.has('orders'))",
      'correct',
    ),
    [
      'one that drains a queue instead of waiting in it',
      pausing('flush', 'queue.push(5); while (queue.length) await sleep(queue.shift());'),
      pausing('acquire', 'const me = Symbol(); queue.push(me); while (queue[0] !== me) await sleep(5);'),
    ],
    twins(
      'one that updates a row, and throws if it is missing',
      (name: string) => helper(name)(refusing('findByIdAndUpdate')),
      'updateOrder',
      'claimOrder',
    ),
    // knownFalse: only a name tells an update that claims a row from any other update.
    twins(
      'one that claims a row under another name',
      helper('prepare'),
      refusing('findOne'),
      refusing('updateMany'),
      'correct',
    ),
    twins('one that fills a cache', helper('claimJob'), refusing('set'), refusing('incr')),
    twins('one that throws after a read', helper('claimJob'), refusing('findOne'), refusing('updateMany')),
    twins(
      'one that writes and tests nothing',
      helper('claimJob'),
      'await db.jobs.updateMany({});',
      refusing('findOneAndUpdate'),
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
