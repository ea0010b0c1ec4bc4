import { expect, it } from 'vitest';
import { validOperationOrder } from '../../../src/rules/valid-operation-order.ts';
import { confluent, kafkajs, platformatic, rdkafka } from '../../harness/client-preludes.ts';
import { KAFKA_MODULE, NEW_PRODUCER, TestProject } from '../../harness/linted-project.ts';
import { begunPublisher } from '../../harness/programs/kafkajs.ts';
import { messagesFrom } from '../../harness/reports.ts';
import { RuleTester } from '../../harness/rule-tester.ts';

const CREATE = {
  kafkajs: NEW_PRODUCER,
  confluent: "new KafkaJS.Kafka({}).producer({ kafkaJS: { transactionalId: 'orders' } })",
  rdkafka: "new Kafka.Producer({ 'transactional.id': 'orders' })",
  platformatic: "new Producer({ transactionalId: 'orders', idempotent: true })",
};
const IMPORTS = { kafkajs, confluent, rdkafka, platformatic };
type Client = keyof typeof CREATE;

/** A function that creates the producer `own` on line 2, and then has one statement on each line. */
const program = (client: Client, statements: readonly string[]): string =>
  IMPORTS[client](`
export async function run(record, consumer) { const own = ${CREATE[client]};
${statements.join('\n')}
}`);

const CONNECT = 'await own.connect();';
const BEGIN = 'const tx = await own.transaction();';
const BEGIN_PLATFORMATIC = 'const tx = await own.beginTransaction();';
const SEND = 'await tx.send(record);';
const COMMIT = 'await tx.commit();';
const native = (method: string): string => `await promisify(own.${method}.bind(own))();`;
const READY = [native('connect'), native('initTransactions')];
const PRODUCE = "own.produce('orders', null, record);";

const notConnected = (method: string) => ({
  messageId: 'notConnected',
  message: `\`${method}()\` is called before the producer is connected. Wait for \`connect()\` first.`,
});
const secondInit = (method: string) => ({
  messageId: 'secondInit',
  message: `Transactions are already initialised on this producer. Call \`${method}()\` only once.`,
});
const noTransaction = (method: string) => ({
  messageId: 'noTransaction',
  message: `\`${method}()\` is called on a transactional producer that has no open transaction. Begin a transaction first.`,
});
const endedTwice = (line: number) => ({
  messageId: 'endedTwice',
  message: `\`commit()\` is called on a transaction that ended on line ${line}. End the transaction only once: return or throw after its first commit or abort.`,
});
const ended = (method: string, line: number) => ({
  messageId: 'ended',
  message: `\`${method}()\` is called on a transaction that ended on line ${line}. Call it before the transaction ends, or begin a new one.`,
});
const NOT_INITIALISED = {
  messageId: 'notInitialised',
  message:
    '`beginTransaction()` is called before transactions are initialised. Wait for `initTransactions()` first.',
};

const valid = (name: string, client: Client, statements: readonly string[]) => ({
  name: `${client}: ${name}`,
  code: program(client, statements),
});
/** The last statement is the wrong one. */
const invalid = (
  name: string,
  client: Client,
  statements: readonly string[],
  error: typeof NOT_INITIALISED,
) => ({
  ...valid(name, client, statements),
  errors: [{ ...error, line: statements.length + 2 }],
});

new RuleTester().run('valid-operation-order', validOperationOrder, {
  valid: [
    valid('the right order', 'kafkajs', [CONNECT, BEGIN, SEND, COMMIT]),
    valid('the right order', 'confluent', [CONNECT, BEGIN, SEND, COMMIT]),
    valid('the right order', 'rdkafka', [
      ...READY,
      native('beginTransaction'),
      PRODUCE,
      native('commitTransaction'),
    ]),
    valid('no connect', 'platformatic', [BEGIN_PLATFORMATIC, SEND, COMMIT]),
    valid('a send between transactions', 'kafkajs', [CONNECT, BEGIN, COMMIT, 'await own.send(record);']),
    valid('a send between transactions', 'platformatic', [
      BEGIN_PLATFORMATIC,
      COMMIT,
      'await own.send(record);',
    ]),
    valid('a second connect', 'kafkajs', [CONNECT, CONNECT, BEGIN, COMMIT]),
    valid('a producer that unknown code has seen', 'confluent', [
      'await record.prepare(own);',
      BEGIN,
      COMMIT,
    ]),
    valid('a connect on some paths', 'confluent', [`if (record.isFirst) ${CONNECT}`, BEGIN, COMMIT]),
    valid('a guarded clean-up abort', 'confluent', [
      CONNECT,
      'await own.abort().catch(() => {});',
      BEGIN,
      COMMIT,
    ]),
    valid('an abort after the commit', 'kafkajs', [CONNECT, BEGIN, COMMIT, 'await tx.abort();']),
    {
      name: 'a producer that is a parameter',
      code: confluent(`
/** @param {KafkaJS.Producer} given */
export async function finish(given, record) { await given.send(record); await given.commit(); }`),
    },
    {
      name: 'a producer that another function connects',
      code: confluent(`
export const start = () => producer.connect();
export async function publish(record) { await producer.transaction(); await producer.send(record); await producer.commit(); }`),
    },
  ],
  invalid: [
    invalid('a send before connect', 'kafkajs', [BEGIN, SEND], notConnected('send')),
    invalid('a begin before connect', 'confluent', [BEGIN], notConnected('transaction')),
    invalid(
      'an init before connect',
      'rdkafka',
      [native('initTransactions')],
      notConnected('initTransactions'),
    ),
    invalid(
      'a begin without init',
      'rdkafka',
      [native('connect'), native('beginTransaction')],
      NOT_INITIALISED,
    ),
    invalid(
      'a begin that does not wait for init',
      'rdkafka',
      [
        native('connect'),
        'own.initTransactions(1000, (error) => error && process.exit(1));',
        native('beginTransaction'),
      ],
      NOT_INITIALISED,
    ),
    invalid(
      'a second init',
      'rdkafka',
      [...READY, native('initTransactions')],
      secondInit('initTransactions'),
    ),
    invalid('a second connect', 'confluent', [CONNECT, CONNECT], secondInit('connect')),
    invalid('a send without a begin', 'rdkafka', [...READY, PRODUCE], noTransaction('produce')),
    invalid(
      'a send without a begin',
      'confluent',
      [CONNECT, 'await own.send(record);'],
      noTransaction('send'),
    ),
    invalid(
      'a commit without a begin',
      'confluent',
      [CONNECT, 'await own.commit();'],
      noTransaction('commit'),
    ),
    invalid(
      'offsets after the commit',
      'confluent',
      [CONNECT, BEGIN, COMMIT, 'await own.sendOffsets({ consumer, topics: record.topics });'],
      noTransaction('sendOffsets'),
    ),
    invalid('a send after the commit', 'kafkajs', [CONNECT, BEGIN, COMMIT, SEND], ended('send', 5)),
    invalid(
      'a commit after the abort',
      'kafkajs',
      [CONNECT, BEGIN, 'await tx.abort();', COMMIT],
      endedTwice(5),
    ),
    invalid('a second commit', 'platformatic', [BEGIN_PLATFORMATIC, COMMIT, COMMIT], endedTwice(4)),
  ],
});

it('reports a send on a transaction that a helper in another file has committed', () => {
  const project = new TestProject({
    'kafka.js': `${KAFKA_MODULE}\nexport const finish = (tx) => tx.commit();`,
    'orders.js': `import { finish, producer } from './kafka.js';
export async function place(record) {
  const tx = await producer.transaction();
  await finish(tx);
  ${SEND}
}`,
  });

  expect(project.messages('orders.js')).toMatchObject([
    {
      line: 5,
      message:
        '`send()` is called on a transaction that ended at kafka.js:3. Call it before the transaction ends, or begin a new one.',
    },
  ]);
});

new RuleTester().run('valid-operation-order with callbacks', validOperationOrder, {
  valid: [
    program('rdkafka', [...READY, `own.beginTransaction(() => { ${PRODUCE} });`]),
    // A missing id is another rule's matter.
    program('confluent', [CONNECT, BEGIN]).replaceAll(/transactionalId: 'orders'/g, ''),
  ],
  invalid: [
    {
      code: program('rdkafka', [...READY, 'own.beginTransaction(() => {});', PRODUCE]),
      errors: [
        {
          messageId: 'notBegun',
          message:
            '`produce()` is called before the transaction has begun. Call it in the callback of `beginTransaction()`.',
          line: 6,
        },
      ],
    },
  ],
});

const routeAfterBegin = (body: string): string => `${KAFKA_MODULE}
import express from 'express';
await producer.connect();
let tx = await producer.transaction();
express().post('/', async ({ body: record }) => { ${body} });`;

new RuleTester().run('valid-operation-order on one of several paths', validOperationOrder, {
  valid: [
    {
      name: 'begins again for the next call',
      code: routeAfterBegin(`${SEND} await tx.commit(); tx = await producer.transaction();`),
    },
    {
      name: 'chooses the end by two tests',
      code: routeAfterBegin(
        'const tx = await producer.transaction(); if (record.isEmpty()) await tx.abort(); if (record.hasItems()) await tx.commit();',
      ),
    },
    {
      name: 'commits after the last record',
      code: routeAfterBegin(
        'const tx = await producer.transaction(); for (const one of record) { await tx.send(one); if (one.isLast) await tx.commit(); }',
      ),
    },
  ],
  invalid: [
    {
      name: 'uses one transaction for every request',
      code: routeAfterBegin(`${SEND} await tx.commit();`),
      errors: [
        {
          messageId: 'endedBefore',
          line: 6,
          message:
            'When this function runs again, it reuses the transaction that it ended on line 6. Begin a new transaction each time.',
        },
      ],
    },
  ],
});

it('does not advise moving a commit before the abort that precedes it', () => {
  expect(
    messagesFrom('valid-operation-order', kafkajs(begunPublisher('await tx.abort(); await tx.commit();'))),
  ).toEqual([
    '`commit()` is called on a transaction that ended on line 1. End the transaction only once: return or throw after its first commit or abort.',
  ]);
});
