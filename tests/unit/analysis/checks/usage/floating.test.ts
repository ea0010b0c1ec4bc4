import { expect, it } from 'vitest';
import { lint } from '../../../../harness/lint.js';
import { HERE, itTellsApart, KAFKAJS, twins } from '../../../../harness/twins.js';

const RULE = 'no-floating-transaction-call';

const once = (work: string): string => `${KAFKAJS}
import { createInterface } from 'node:readline';
import { once } from 'node:events';
import { logger, tracer, monitor } from 'observability';
export async function publish(record, input) {
  const producer = make();
  await producer.connect();
  try {
    ${work}
  } finally { await producer.disconnect(); }
}`;
const inTransaction = (work: string): string =>
  once(`const tx = await producer.transaction();\n${work}\nawait tx.commit();`);

const LINES = 'const lines = createInterface({ input });';
const LISTEN =
  "lines.on('line', (value) => tx.send({ topic: 't', messages: [{ value }] }).catch(() => process.exit(1)));";

const mirror = (work: string): string => `import { Consumer, Producer } from '@platformatic/kafka';
const options = { clientId: 'c', bootstrapBrokers: ['b'] };
const producer = new Producer({ ...options, transactionalId: 't', idempotent: true, producerId: -1n, producerEpoch: -1 });
const consumer = new Consumer({ ...options, groupId: 'g' });
export async function run() {
  const stream = await consumer.consume({ topics: ['in'], autocommit: false, mode: 'committed' });
  const copy = async (tx, message) => {
    try {
      await tx.addConsumer(consumer);
      await tx.send({ messages: [{ topic: 'out', value: message.value }] });
      await tx.addOffset(message);
    } catch { process.exit(1); }
  };
  ${work}
}`;
const BEGIN = 'const tx = await producer.beginTransaction();';

itTellsApart(RULE, [
  twins(
    'a promise that is only logged',
    inTransaction,
    `const sent = tx.send(record); ${HERE}\nconsole.log('sent', sent);`,
    "const sent = tx.send(record); console.log('sending', sent); await sent;",
  ),
  twins(
    'a send in the arguments of a logger',
    inTransaction,
    `logger.info('sent', tx.send(record)); ${HERE}`,
    "logger.info('sent', await tx.send(record));",
  ),
  twins(
    'a promise in the fields of a log line',
    inTransaction,
    `const sent = tx.send(record); ${HERE}\nlogger.debug({ sent }, 'sent');`,
    "await tracer.trace('send', tx.send(record));",
  ),
  twins(
    "an unknown method of a begin's promise",
    (begin) => once(`${begin}\nawait tx.send(record); await tx.commit();`),
    `const tx = producer.transaction(); ${HERE}\nawait tx.start();`,
    'const tx = await producer.transaction().then((begun) => begun).finally(() => console.log(1));',
  ),
  // knownMiss: a listener runs apart from the path that adds it, and nothing orders it against the commit.
  twins(
    'a commit that overtakes a listener',
    inTransaction,
    `${LINES} ${LISTEN} ${HERE}`,
    `${LINES} for await (const value of lines) await tx.send({ topic: 't', messages: [{ value }] });`,
    'incorrect',
  ),
  twins(
    "a commit that overtakes a consumer's listener",
    mirror,
    `${BEGIN} stream.on('data', (message) => copy(tx, message)); ${HERE}\nawait tx.commit();`,
    `for await (const message of stream) { ${BEGIN} await copy(tx, message); await tx.commit(); }`,
    'incorrect',
  ),
]);

it.each([
  [
    'a promise that a monitor waits for',
    inTransaction('monitor.track(tx.send(record)); await monitor.idle();'),
  ],
  ['a tracer that runs the send', inTransaction("await tracer.trace('send', () => tx.send(record));")],
  ['a commit after the end of the input', inTransaction(`${LINES} ${LISTEN} await once(lines, 'close');`)],
  [
    'a listener whose events are emitted at once',
    inTransaction(`const lines = input; ${LISTEN} lines.write('a');`),
  ],
  ['a listener that sends nothing', inTransaction("await tx.send(record); input.on('line', console.log);")],
  [
    'a listener with transactions of its own',
    mirror(`${BEGIN} await tx.send({ messages: [] });
      stream.on('data', async (message) => { ${BEGIN} await copy(tx, message); await tx.commit().catch(() => process.exit(1)); });
      await tx.commit();`),
  ],
])('accepts %s', (_, code) => {
  expect(lint(code, 'program.js').filter(({ message }) => /pending|does not wait/.test(message))).toEqual([]);
});
