/* Mistakes in the set-up of a client that no single path shows. */
import { expect, it } from 'vitest';
import { lint } from '../../../../harness/lint.js';
import { KAFKAJS, transaction } from '../../../../harness/twins.js';

const countOf = (rule: string, code: string): number =>
  lint(code, 'app.ts').filter((report) => report.rule === rule).length;
const ORDER = 'valid-operation-order';
const CONFLUENT = "import { KafkaJS } from '@confluentinc/kafka-javascript';";
const SEND = "await producer.send({ topic: 't', messages: [message] });";

it.each([
  ['private producer = make();', 1],
  ['private producer; constructor() { this.producer = make(); }', 1],
  ['producer = make();', 0],
  ['protected producer = make();', 0],
  ['private producer = make(); start() { return this.producer.connect(); }', 0],
  ['private producer = make(); get client() { return this.producer; }', 0],
  [
    'private producer; constructor(life) { const made = make(); life.manage(made); this.producer = made; }',
    0,
  ],
])('reports a producer only if nothing can connect it: %s', (members, count) => {
  expect(
    countOf(
      ORDER,
      `${KAFKAJS}
export class Feed { ${members} async add(messages) { ${transaction(undefined, 'this.producer')} } }`,
    ),
  ).toBe(count);
});

it.each([
  [`if (!message.key) { ${SEND} return; } await producer.transaction(); await producer.commit();`, '', 1],
  [`if (!isOpen) { await producer.transaction(); isOpen = true; } else { ${SEND} }`, '', 0],
  [`if (isOn()) await producer.transaction(); ${SEND} await producer.commit();`, '', 0],
  [SEND, 'for (;;) { await producer.transaction(); await pause(); await producer.commit(); }', 0],
])("reports a consumer's send only if no transaction can be open: %s %s", (handler, rest, count) => {
  expect(
    countOf(
      ORDER,
      `${CONFLUENT} const kafka = new KafkaJS.Kafka({}); let isOpen = false;
const producer = kafka.producer({ 'transactional.id': 'a' }); await producer.connect();
await kafka.consumer({}).run({ eachMessage: async ({ message }) => { ${handler} } }); ${rest}`,
    ),
  ).toBe(count);
});

it.each([
  ['INIT', 1],
  ['if (i === 0) INIT', 0],
  ['if (await needsInit()) INIT', 0],
  ['producer = make(); await call(producer.connect, {}); INIT', 0],
  ['producer = await acquire(); INIT', 0],
  ['await call(producer.disconnect); await call(producer.connect, {}); INIT', 0],
])('reports a loop only if it initialises the same producer again: %s', (start, count) => {
  expect(
    countOf(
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
  ['', 'sendOffsets', 1],
  ['autoCommit: false,', 'sendOffsets', 0],
  ['...options,', 'sendOffsets', 0],
  ['', 'send', 0],
])(
  'reads the auto-commit of a typed kafkajs consumer from run({ %s }), with %s',
  (options, method, count) => {
    expect(
      countOf(
        'no-consumer-auto-commit',
        `import type { Consumer, Producer } from 'kafkajs';
export async function copy(consumer: Consumer, producer: Producer, options) {
  await consumer.run({ ${options} eachMessage: async (input) => { ${transaction(`await tx.${method}(convert(input));`)} } });
}`,
      ),
    ).toBe(count);
  },
);

it.each([
  ['import Kafka = KafkaJS.Kafka; const source = new Kafka({}).producer(settings);', 1],
  ['import Sink = KafkaJS.Producer; declare const source: Sink;', 1],
  ["import * as orm from 'sequelize'; import Kafka = orm.Sequelize; const source = new Kafka();", 0],
])('follows the alias in %s', (declarations, count) => {
  expect(
    countOf(
      'no-abort-after-commit',
      `${CONFLUENT} ${declarations}
export async function end() {
  const tx = await source.transaction();
  try { await tx.commit(); } catch (error) { await tx.abort(); throw error; }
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
    countOf(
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
