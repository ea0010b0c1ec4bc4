import { describe, expect, it } from 'vitest';
import { lint } from '../../../../harness/lint.ts';
import { reportCount } from '../../../../harness/reports.ts';
import { HERE, itTellsApart, KAFKAJS, transaction, twins } from '../../../../harness/twins.ts';

const ORDER = 'valid-operation-order';

it.each([
  ['INIT', 1],
  ['if (i === 0) INIT', 0],
  ['if (await needsInit()) INIT', 0],
  ['producer = make(); await call(producer.connect, {}); INIT', 0],
  ['producer = await acquire(); INIT', 0],
  ['await call(producer.disconnect); await call(producer.connect, {}); INIT', 0],
])('reports a loop only if it initialises the same producer again: %s', (start, count) => {
  expect(
    reportCount(
      ORDER,
      `import { Producer } from 'node-rdkafka'; import { promisify } from 'node:util';
const make = () => new Producer({ 'transactional.id': 'a' });
let producer: Producer = make();
const call = (method, ...args) => promisify(method).call(producer, ...args);
await call(producer.connect, {});
for (let i = 0; i < rounds; i++) {
  ${start.replace('INIT', 'await call(producer.initTransactions);')}
  await call(producer.beginTransaction); await call(producer.commitTransaction);
}`,
    ),
  ).toBe(count);
});

it.each([
  'const producers = ids.map(make);',
  'const producers = Array.from({ length }, (_, id) => make(id));',
  'const producers = []; for (const id of ids) producers.push(make(id));',
])('accepts one init for each producer of %s', (producers) => {
  expect(
    reportCount(
      ORDER,
      `import { Producer } from 'node-rdkafka'; import { promisify } from 'node:util';
const make = (id) => new Producer({ 'transactional.id': id });
const call = (producer, method, ...args) => promisify(producer[method].bind(producer))(...args);
const ids = process.env.IDS.split(','); ${producers}
for (const producer of producers) {
  await call(producer, 'connect', {}); await call(producer, 'initTransactions');
  await call(producer, 'beginTransaction'); await call(producer, 'commitTransaction');
}`,
    ),
  ).toBe(0);
});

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
