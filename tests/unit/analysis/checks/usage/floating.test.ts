import { describe, expect, it } from 'vitest';
import { lint, messagesOf } from '../../../../harness/lint.ts';
import { KAFKAJS_JOB_PRELUDE } from '../../../../harness/programs/kafkajs.ts';
import { numberedMessagesOf } from '../../../../harness/reports.ts';
import { HERE, itTellsApart, KAFKAJS, twins } from '../../../../harness/twins.ts';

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

describe('a commit that is returned', () => {
  const CLOSING = [
    'try { WORK } finally { await producer.disconnect(); }',
    'const close = () => producer.disconnect(); try { WORK } finally { await close(); }',
    'await using closer = { [Symbol.asyncDispose]: () => producer.disconnect() }; WORK',
  ];
  const job = (closing: string, result: string): string => `${KAFKAJS_JOB_PRELUDE}
export async function run() {
  const producer = make();
  await producer.connect();
  ${closing.replace('WORK', `const transaction = await producer.transaction(); return ${result};`)}
}`;

  it.each(CLOSING)('must be awaited before the producer is closed: %s', (closing) => {
    expect(
      messagesOf(job(closing, 'transaction.commit()'), 'job.ts').map(({ messageId }) => messageId),
    ).toContain('beforeClose');
    expect(numberedMessagesOf(job(closing, 'transaction.commit()'))).toEqual([
      '7 The promise from `commit()` is still pending when the producer is closed on line 7, so the commit can be lost. Await it before the function returns.',
    ]);
    expect(numberedMessagesOf(job(closing, 'await transaction.commit()'))).toEqual([]);
  });

  it('may close the producer in its own chain', () => {
    expect(
      numberedMessagesOf(job('WORK', 'transaction.commit().finally(() => producer.disconnect())')),
    ).toEqual([]);
  });
});

const PRELUDE = `${KAFKAJS}
const producer = make();
await producer.connect();`;

describe('the promise of a begin that is used as the transaction', () => {
  const using = (begin: string): string => `${PRELUDE}
    const open = async () => producer.transaction();
    export async function write(record) {
      const tx = ${begin}; ${HERE}
      try { await tx.send(record); await tx.commit(); } catch { process.exit(1); }
    }`;

  itTellsApart('no-floating-transaction-call', [
    twins('a direct call', using, 'producer.transaction()', 'await producer.transaction()'),
    twins('a helper', using, 'open()', 'await open()'),
  ]);
});

describe('in an endless loop', () => {
  const relay = (work: string, loop = 'while (true) await relay(await next());'): string => `${KAFKAJS}
const producer = make();
await producer.connect();
let last;
async function relay(record) {
  try {
    const tx = await producer.transaction();
    await tx.send(record);
    ${work}
  } catch { process.exit(1); }
}
${loop}`;

  itTellsApart(RULE, [
    twins('a commit that is not awaited', relay, `tx.commit(); ${HERE}`, 'await tx.commit();'),
    twins(
      'a commit that the next iteration does not await',
      (work) => relay(work, 'for (;;) { await last; await relay(await next()); }'),
      `tx.commit(); ${HERE}`,
      'last = tx.commit();',
    ),
  ]);

  it.each([
    'let running; while (true) { const record = await next(); await running; running = relay(record); }',
    'const all = []; for (;;) { await all.at(-1); all.push(relay(await next())); if (isDone()) break; } await Promise.all(all);',
  ])('accepts a promise that is kept for later: %s', (loop) => {
    const code = relay('await tx.commit();', loop).replace('process.exit(1);', 'throw new Error();');

    expect(lint(code, 'program.js').map(({ rule }) => rule)).not.toContain(RULE);
  });
});
