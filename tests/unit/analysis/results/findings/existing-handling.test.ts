/* Advice does not ask for what the code already does. */
import { describe, expect, it } from 'vitest';
import { lint } from '../../../../harness/lint.ts';
import { TestProject, type Files } from '../../../../harness/linted-project.ts';
import { KAFKAJS } from '../../../../harness/twins.ts';

const messagesIn = (code: string): string[] =>
  lint(code, 'worker.js', 'recommended').map(({ message }) => message);

const CONFLUENT = `import { KafkaJS } from '@confluentinc/kafka-javascript';
const kafka = new KafkaJS.Kafka({});
const make = () => kafka.producer({ kafkaJS: { transactionalId: 'worker' } });`;

describe('a consumer whose handler lists errors', () => {
  const consumer = (recovery: string): string => `${CONFLUENT}
let producer = make();
await kafka.consumer({}).run({
  async eachMessage({ message }) {
    try {
      const transaction = await producer.transaction();
      await transaction.commit();
    } catch (error) {
      if (error.code === KafkaJS.ErrorCodes.ERR__FENCED) ${recovery};
      throw error;
    }
  },
});`;
  const adviceFor = (recovery: string): string[] =>
    messagesIn(consumer(recovery)).map((message) => message.replace(/.*?\. /, ''));

  it('is told to exit, even if it replaces its producer after some errors', () => {
    expect(adviceFor('process.exit(1)')).toEqual([
      'After any error, even from the begin or the abort, call `process.exit(1)`, and have a supervisor restart the process.',
    ]);
    expect(adviceFor('producer = make()')).toEqual([
      'After any error, even from the begin or the abort, call `process.exit(1)`, and have a supervisor restart the process.',
    ]);
  });
});

it('tells a script that ends to call `process.exit(1)`', () => {
  const script = `${CONFLUENT}
const producer = make();
async function main() {
  await producer.connect();
  const transaction = await producer.transaction();
  try { await transaction.commit(); } finally { await producer.disconnect(); }
}
main().catch(console.error);`;

  expect(messagesIn(script).map((message) => message.replace(/.*?\. /, ''))).toEqual([
    'Try a timed-out commit 3 times, then throw. On any error, call `process.exit(1)` (a restart may resend committed records).',
  ]);
});

describe('a dead test beside a working one', () => {
  const publisher = (test: string): string => `${CONFLUENT}
export async function publish() {
  const producer = make();
  await producer.connect();
  try {
    await (await producer.transaction()).commit();
  } catch (error) {
    if (${test}) console.warn('replaced');
    throw error;
  }
}`;

  it.each([
    [
      '[90, -144].includes(error.code)',
      'Remove the check: the handler already checks for `KafkaJS.ErrorCodes.ERR__FENCED`.',
    ],
    ['error.fatal || error.code === -144', 'Remove this check, and rely on the check of `code`.'],
    ['error.code === 90', 'Check for `KafkaJS.ErrorCodes.ERR__FENCED`.'],
  ])('is not to be replaced by that one: %s', (test, advice) => {
    expect(messagesIn(publisher(test)).map((message) => message.replace(/.*? here\. /, ''))).toEqual([
      advice,
    ]);
  });
});

it('names the category that the client gives an error, where that differs from its row', () => {
  const code = `/** @param {import('kafkajs').Transaction} transaction */
export const add = (transaction, record) =>
  transaction.send(record).catch((error) => {
    if (error.cause?.name === 'KafkaJSError' && error.name.endsWith('Exceeded')) return transaction.send(record);
    throw error;
  });`;

  expect(messagesIn(code)).toEqual([
    'This resends the records of `send()` (line 3) in the same transaction after a producer-retriable error, which can duplicate them. Rethrow instead of resending. After any error, even from the begin or the abort, exit the process, or replace the producer in the code that creates it.',
  ]);
});

// The abort rule does not ask for a recovery that the program has.

function adviceFor(recovery: string, others?: Files): string[] {
  const bus = `${KAFKAJS}
let producer = make();
export async function publish(record) {
  try {
    await producer.connect();
    const tx = await producer.transaction();
    try { await tx.send(record); } catch (error) {
      await tx.abort().catch(() => tx.abort()).catch(console.error);
      throw error;
    }
    await tx.commit();
  } catch (error) { ${recovery}; throw error; }
}`;
  return new TestProject({ 'bus.js': bus, ...others })
    .messages('bus.js')
    .flatMap(({ message }) => /Abort once.*/.exec(message)?.[0] ?? []);
}

it.each(['producer = make()', 'process.exit(1)'])('asks only for one abort before `%s`', (recovery) => {
  expect(adviceFor(recovery)).toEqual(['Abort once.']);
});

it.each(['console.error(error)', "if (error.type === 'INVALID_PRODUCER_EPOCH') producer = make()"])(
  'asks for a new producer too before `%s`',
  (recovery) => {
    expect(adviceFor(recovery)).toEqual([
      'Abort once. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
    ]);
  },
);

it('allows for a recovery in an importer', () => {
  const main = "import { publish } from './bus.js'; publish({}).catch(() => process.exit(1));";

  expect(adviceFor('', { 'main.js': main })).toEqual([
    'Abort once. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts. A caller may do that instead.',
  ]);
});
