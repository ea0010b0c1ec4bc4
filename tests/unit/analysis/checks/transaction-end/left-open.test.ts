import { describe, expect, it } from 'vitest';
import type { Files } from '../../../../harness/linted-project.ts';
import { exportedFunction } from '../../../../harness/programs/kafkajs.ts';
import { idsAndMessagesFrom, strictRulesIn } from '../../../../harness/reports.ts';
import { ABORT, HERE, itTellsApart, KAFKAJS, twins } from '../../../../harness/twins.ts';

const SET_UP = `${KAFKAJS}
  import { database, withLock, runWithTransaction } from 'infrastructure';
  const producer = make();
  await producer.connect();`;

// knownFalse: a wrapper that only sets a context cannot fail, but its name is that of one that can.
itTellsApart('require-transaction-end', [
  twins(
    'a lock that may fail before the transaction ends',
    (wrapper) => `${SET_UP}
      export async function run() {
        const tx = await producer.transaction(); ${HERE}
        return ${wrapper}('orders', async () => { await tx.commit(); });
      }`,
    'withLock',
    'runWithTransaction',
    'correct',
  ),
]);

const OPEN = 'require-transaction-end';

describe('a transaction that an error of `produce()` leaves open', () => {
  const withCaller = (caller: string): Files => ({
    'package.json': JSON.stringify({ dependencies: { 'node-rdkafka': '3' } }),
    'bus.js': `import { promisify } from 'node:util'; import Kafka from 'node-rdkafka';
      const producer = new Kafka.Producer({ 'transactional.id': 't' });
      await promisify(producer.connect).call(producer, {});
      await promisify(producer.initTransactions).call(producer, 1000);
      export async function publish(value) {
        await promisify(producer.beginTransaction).call(producer);
        producer.produce('t', null, value);
        await promisify(producer.commitTransaction).call(producer, 1000);
      }`,
    'main.js': `import { publish } from './bus.js'; ${caller}`,
  });

  it.each([
    'publish(value).catch(() => process.exit(1));',
    'await publish(value);',
    'await publish(config.publish.value);',
    'await publish(value); // A failure of publish ends the script.',
  ])('ends with `%s`', (caller) => {
    expect(strictRulesIn(withCaller(caller))).toEqual([]);
  });

  it.each([
    "const { publish } = require('./bus.js'); publish(value).catch(() => process.exit(1));",
    "import * as bus from './bus.js'; await bus.publish(value);",
  ])('ends with the importer `%s`', (importer) => {
    expect(strictRulesIn({ ...withCaller(''), 'main.js': importer })).toEqual([]);
  });

  it.each([
    'export const save = (value) => publish(value);',
    'publish(value).catch(() => { process.exitCode = 1; });',
    "await publish(first); subscribe('orders', publish);",
    'await publish(first); export const handlers = { publish };',
    'await publish(first); export { publish };',
    'await publish(first); topic.publish(publish);',
    'await publish(first); export { publish as save };',
    'await publish(first); export default publish;',
    'await publish(first); export const save = (value) => publish(value);',
    'setInterval(() => publish(next()).catch(console.error), 1000);',
    'setInterval(() => publish(next()).catch((error) => { if (!error.isTxnRequiresAbort && error.code !== -184) process.exit(1); }), 1000);',
  ])('stays open with `%s`', (caller) => {
    expect(strictRulesIn(withCaller(caller))).toContain(OPEN);
  });

  it('gets only the report of the dropped promise that causes it', () => {
    const caller =
      "process.on('unhandledRejection', console.error); setInterval(() => { void publish(next()); }, 1000);";

    expect(strictRulesIn(withCaller(caller))).toEqual(['no-floating-transaction-call']);
  });

  it('stays open if a service passes the error on, and only one of its users exits', () => {
    const files = {
      ...withCaller('export async function save(value) { await publish(value); }'),
      'cli.js': "import { save } from './main.js'; save(value).catch(() => process.exit(1));",
      'server.js': "import { save } from './main.js'; subscribe('orders', save);",
    };

    expect(strictRulesIn(files)).toContain(OPEN);
  });
});

const SEND = "await tx.send({ topic: 'out', messages: batch.messages });";

const CONFLUENT = "import { KafkaJS, Producer } from '@confluentinc/kafka-javascript';";

it.each([
  ['disconnect', 1],
  ['abort', 0],
])(
  "require-transaction-end judges Confluent's dropped handle where another function calls %s",
  (end, count) => {
    const code = `${CONFLUENT} const producer = new KafkaJS.Kafka().producer({ 'transactional.id': 't' });
    export async function publish(batch) { const tx = await producer.transaction(); ${SEND} await tx.commit(); }
    export async function stop() { await producer.${end}(); }`;

    expect(idsAndMessagesFrom('require-transaction-end', code)).toHaveLength(count);
  },
);

const sendOf = (value: string): string => `tx.send({ topic: 't', messages: [{ value: ${value} }] })`;

describe('require-transaction-end', () => {
  itTellsApart('require-transaction-end', [
    twins(
      'a missing commit after a log line that tests a counter',
      (end) =>
        exportedFunction(`const tx = await producer.transaction(); ${HERE}
let sent = 0;
try { for (const value of input) { await ${sendOf('value')}; sent += 1; } } catch (e) { ${ABORT} throw e; }
if (sent > 5) console.info('many');
${end}`),
      '',
      'await tx.commit();',
    ),
  ]);
});
