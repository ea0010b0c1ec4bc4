import { describe, expect, it } from 'vitest';
import { requireRewindAfterAbort } from '../../../src/rules/require-rewind-after-abort.ts';
import { lint } from '../../harness/lint.ts';
import { KAFKA_MODULE, TestProject } from '../../harness/linted-project.ts';
import { RuleTester } from '../../harness/rule-tester.ts';
import * as batches from '../../harness/programs/batches.ts';
import { confluent, kafkajs, platformatic, rdkafka } from '../../harness/client-preludes.ts';
const SKIPS =
  'This handler goes on to the next record after an abort, so the next commit skips the aborted input.';
const REWIND = `${SKIPS} After any error, even from the begin or the abort, call \`process.exit(1)\`, and have a supervisor restart the process.`;
const MESSAGE = `${SKIPS} After any error, even from the begin or the abort, call \`process.exit(1)\`, and have a supervisor restart the process.`;

const NEXT = 'topics: [{ topic, partitions: [{ partition, offset: String(BigInt(message.offset) + 1n) }] }]';
const SEND = "await tx.send({ topic: 'payments', messages: [message] });";
const SEND_OFFSETS = `await tx.sendOffsets({ consumerGroupId: 'payments', ${NEXT} });`;
const ABORT = 'await tx.abort().catch(console.error);';

// In each program the handler starts on line 7, and `reaction` runs for a time-out or an abortable error,
// after the abort.

const charge = (reaction: string, work = `${SEND} ${SEND_OFFSETS}`): string =>
  `async function charge({ topic, partition, message }) {
  const tx = await producer.transaction();
  try {
    ${work}
  } catch (error) {
    ${ABORT}
    if (error.name !== 'KafkaJSRequestTimeoutError') throw error;
    ${reaction}
  }
  await tx.commit();
}`;

const withKafkajs = (reaction: string, work?: string): string =>
  kafkajs(`
import { recover } from 'recovery'; const consumer = new Kafka({}).consumer({ groupId: 'payments' });
${charge(reaction, work)}
await consumer.run({ autoCommit: false, eachMessage: charge });`);

const withConfluent = (reaction: string): string =>
  confluent(`
const consumer = new KafkaJS.Kafka({}).consumer({ kafkaJS: { groupId: 'payments', autoCommit: false } });
async function charge({ topic, partition, message }) {
  const tx = await producer.transaction();
  try {
    ${SEND} await tx.sendOffsets({ consumer, ${NEXT} });
  } catch (error) {
    ${ABORT}
    if (error.code !== KafkaJS.ErrorCodes.ERR__MSG_TIMED_OUT) throw error;
    ${reaction}
  }
  await tx.commit();
}
await consumer.run({ eachMessage: charge });`);

const withRdkafka = (reaction: string): string =>
  rdkafka(`
const consumer = new Kafka.KafkaConsumer({ 'group.id': 'payments', 'enable.auto.commit': false }, {});
export async function run() { for (;;) { const [message] = await promisify(consumer.consume.bind(consumer))(1);
  await begin(); producer.produce('payments', null, message.value);
  try {
    await promisify(producer.sendOffsetsToTransaction.bind(producer))(consumer.position(), consumer); await commit();
  } catch (error) {
    if (!error.isTxnRequiresAbort) throw error;
    await abort().catch(console.error);
    ${reaction}
  }
} }`);

const withPlatformatic = (reaction: string): string =>
  platformatic(`
import { Consumer } from '@platformatic/kafka'; const consumer = new Consumer({ groupId: 'payments', autocommit: false });
export async function run() { restart: for (;;) for await (const message of await consumer.consume({ topics: ['orders'], mode: 'committed' })) {
  const tx = await producer.beginTransaction();
  try {
    await tx.addConsumer(consumer); await tx.send({ messages: [message] }); await tx.addOffset(message);
  } catch (error) {
    ${ABORT}
    if (!error.findBy('apiId', 'TRANSACTION_ABORTABLE')) throw error;
    ${reaction}
  }
  await tx.commit();
} }`);

const reported = (
  name: string,
  program: (reaction: string) => string,
  reaction: string,
  fixed: string,
  message = MESSAGE,
) => ({
  name,
  code: program(reaction),
  errors: [
    {
      messageId: 'skipped',
      message,
      line: 7,
      column: 5,
      suggestions: [
        {
          messageId: 'rethrow',
          desc: 'Rethrow `error`. Records are lost if a caller skips them, and duplicated if it resends after a failed commit, so check that each caller handles the error.',
          output: program(fixed).replace(/ +if \(error\..*\n/, ''),
        },
      ],
    },
  ],
});

new RuleTester().run('require-rewind-after-abort', requireRewindAfterAbort, {
  valid: [
    { name: 'rethrows', code: withKafkajs('throw error;') },
    { name: 'exits', code: withKafkajs('process.exit(1);') },
    {
      name: 'seeks with kafkajs',
      code: withKafkajs('consumer.seek({ topic, partition, offset: message.offset }); return;'),
    },
    {
      name: 'seeks with Confluent',
      code: withConfluent('consumer.seek({ topic, partition, offset: message.offset }); return;'),
    },
    { name: 'seeks with node-rdkafka', code: withRdkafka('consumer.seek(message, 1000, console.error);') },
    { name: 'starts a new stream', code: withPlatformatic('continue restart;') },
    {
      name: 'creates a new consumer',
      code: withKafkajs("recover(new Kafka({}).consumer({ groupId: 'payments' })); return;"),
    },
    { name: 'retries the same record', code: withKafkajs('return charge({ topic, partition, message });') },
    {
      name: 'sends a dead letter',
      code: withKafkajs(
        "await new Kafka({}).producer().send({ topic: 'dead', messages: [message] }); return;",
      ),
    },
    { name: 'passes the consumer to unknown code', code: withKafkajs('await recover(consumer); return;') },
    {
      name: 'aborts without an error',
      code: withKafkajs(
        'throw error;',
        `${SEND} ${SEND_OFFSETS} if (!message.value) return await tx.abort();`,
      ),
    },
    { name: 'sends no offsets', code: withKafkajs('return;', SEND) },
  ],
  invalid: [
    reported('returns from a kafkajs handler', withKafkajs, 'return;', 'throw error;'),
    reported('returns from a Confluent handler', withConfluent, 'return;', 'throw error;', REWIND),
    // A throw would end the loop, and reach callers that are unknown.
    {
      name: 'polls again with node-rdkafka',
      code: withRdkafka('console.warn(error);'),
      errors: [{ messageId: 'skipped' }],
    },
    {
      name: 'continues a Platformatic stream',
      code: withPlatformatic('continue;'),
      errors: [{ messageId: 'skipped' }],
    },
  ],
});

it('leaves a handler that swallows every error to require-application-recoverable-path', () => {
  const code = withKafkajs('return;').replace(/if \(error\.name.*/, '');

  // The error of the commit is rethrown, and the producer is kept.
  expect(lint(code, 'charge.js').map(({ rule }) => rule)).toEqual([
    'no-defunct-producer-reuse',
    'require-application-recoverable-path',
  ]);
});

it('reports at the consumer when the handler is in another file', () => {
  const project = new TestProject({
    'charge.js': `${KAFKA_MODULE}\nexport ${charge('return;')}`,
    'main.js': `import { Kafka } from 'kafkajs';
import { charge } from './charge.js';
await new Kafka({}).consumer({ groupId: 'payments' }).run({ autoCommit: false, eachMessage: charge });`,
  });

  expect(project.messages('main.js')).toMatchObject([
    { line: 3, ruleId: 'kafka-transactions/no-defunct-producer-reuse' },
    { line: 3, message: `${MESSAGE} (cause: charge.js:7)` },
  ]);
  expect(project.lint('charge.js')).toEqual([]);
});

describe('resolveOffset', () => {
  const { eachBatch, sendOffsets } = batches;
  const RESOLVE = 'resolveOffset(message.offset);';
  const loop = (body: string): string => `for (const message of batch.messages) { ${body} }`;
  const LATE = `${loop(batches.SEND)} ${sendOffsets()}`;
  const EARLY = `${loop(`${batches.SEND} ${RESOLVE}`)} ${sendOffsets()}`;
  const early = (name: string, code: string, line = 7) => ({
    name,
    code,
    errors: [
      {
        messageId: 'resolved',
        message:
          'This resolves an offset before the commit, so after an abort the consumer skips the aborted input, even if the handler throws. Call `resolveOffset()` after the commit.',
        line,
        suggestions: [],
      },
    ],
  });

  new RuleTester().run('require-rewind-after-abort', requireRewindAfterAbort, {
    valid: [
      ...Object.entries({
        'follows the commit': { work: LATE, after: 'resolveOffset(batch.lastOffset());' },
        'is followed by an exit': { work: EARLY, reaction: 'process.exit(1);' },
        'is undone by a seek': {
          work: EARLY,
          reaction:
            'consumer.seek({ topic: batch.topic, partition: batch.partition, offset: batch.firstOffset() }); throw error;',
        },
        'may be undone by unknown code': { work: EARLY, reaction: 'await recover(consumer); throw error;' },
        'skips a batch without a transaction': {
          before: 'if (lookUp(batch.topic)) return resolveOffset(batch.lastOffset());',
          work: LATE,
        },
        'skips a failed batch on purpose': {
          work: LATE,
          reaction:
            "if (error.name !== 'KafkaJSRequestTimeoutError') throw error; return resolveOffset(batch.lastOffset());",
        },
      }).map(([name, parts]) => ({ name, code: eachBatch(parts) })),
      {
        name: 'follows records that need no transaction, before one that does',
        code: eachBatch({
          before: `${loop(`if (message.key) await forward(message); ${RESOLVE}`)} } async function forward(message) {`,
          work: batches.SEND,
        }),
      },
      {
        name: 'follows the commit of each record, or passes an empty one',
        code: eachBatch({
          before: `for (const message of batch.messages) { if (!message.value) { ${RESOLVE} continue; }`,
          work: `${batches.SEND} ${sendOffsets('message.offset')}`,
          after: `${RESOLVE} }`,
        }),
      },
    ],
    invalid: [
      early('precedes a rethrow', eachBatch({ work: EARLY })),
      early(
        'precedes a rethrow with Confluent',
        eachBatch({ client: confluent, work: EARLY.replace("consumerGroupId: 'payments'", 'consumer') }),
      ),
      early(
        'precedes a return that would fetch the batch again',
        eachBatch({
          work: EARLY,
          options: 'eachBatchAutoResolve: false,',
          reaction: "if (error.name !== 'KafkaJSRequestTimeoutError') process.exit(1); return;",
        }),
      ),
      early(
        'precedes the begin',
        eachBatch({
          before: `const messages = []; ${loop(`messages.push({ value: message.value }); ${RESOLVE}`)}`,
          work: `await tx.send({ topic: 'payments', messages }); ${sendOffsets()}`,
        }),
        4,
      ),
    ],
  });
});

const restarting = (
  options: string,
  offsets = 'await tx.addConsumer(consumer); await tx.addOffset(message);',
) =>
  platformatic(`import { Consumer } from '@platformatic/kafka';
const consumer = new Consumer({ groupId: 'payments' });
async function run() {
  for await (const message of await consumer.consume({ topics: ['orders'], ${options} })) {
    const tx = await producer.beginTransaction();
    await tx.send({ messages: [{ topic: 'payments', value: message.value }] });
    ${offsets}
    await tx.commit();
  }
}
run().catch(() => process.exit(1));`);
const SET_MODE =
  "Set `mode: 'committed'`, and `fallbackMode: 'earliest'` for partitions without a committed offset.";

new RuleTester().run('require-rewind-after-abort with a restart of Platformatic', requireRewindAfterAbort, {
  valid: [
    ...["mode: 'committed'", "mode: 'manual', offsets", 'mode: process.env.MODE', '...loadOptions()'].map(
      (options) => ({ name: `has ${options}`, code: restarting(options) }),
    ),
    { name: 'sends no offsets', code: restarting('', '') },
    {
      name: 'leaves the error to unknown callers',
      code: restarting('').replace(/run\(\)\.catch.*/, 'export { run };'),
    },
  ],
  invalid: [
    ...['autocommit: false', "mode: 'latest'"].map((options) => ({
      name: `has only ${options}`,
      code: restarting(options),
      errors: [
        {
          messageId: 'startsAtEnd',
          message: `This stream starts at the end of the topic, so a restart after a failed transaction skips the aborted input and the backlog. ${SET_MODE}`,
        },
      ],
    })),
    ...['run();', 'await run();', 'run().catch(() => { process.exitCode = 1; });'].map((start) => ({
      name: `is started with ${start}`,
      code: restarting('').replace(/run\(\)\.catch.*/, start),
      errors: [{ messageId: 'startsAtEnd' }],
    })),
    {
      name: 'always starts at the beginning',
      code: restarting("mode: 'earliest'"),
      errors: [
        {
          messageId: 'startsAtBeginning',
          message: `This stream starts at the beginning of the topic, so a restart after a failed transaction processes committed input again. ${SET_MODE}`,
        },
      ],
    },
  ],
});
