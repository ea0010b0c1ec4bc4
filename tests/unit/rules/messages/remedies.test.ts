/* A message asks for all that there is to do, and for nothing harmful. */
import { describe, expect, it } from 'vitest';
import { askingFor } from '../../../../src/rules/messages/remedies.ts';
import { isHarmful } from '../../../harness/harmful-advice.ts';
import { invoked } from '../../../harness/invoked.ts';
import { lint } from '../../../harness/lint.ts';
import { project } from '../../../harness/temporary-project.ts';

const messagesOf = (code: string): string[] => lint(code, 'app.js', 'all').map(({ message }) => message);

describe('a shared producer without settings, which is aborted after its commit', () => {
  it('is told to set an id, and to recover after every error', () => {
    expect(
      messagesOf(`import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['kafka:9092'] });
const producer = kafka.producer();
export async function announce(record) {
  await producer.connect();
  const transaction = await producer.transaction();
  try {
    await transaction.send(record);
    await transaction.commit();
  } catch (error) {
    await transaction.abort();
    throw error;
  }
}`),
    ).toEqual([
      'This producer begins transactions but has no transactional id, so they cannot start. Give each instance its own id, which stays the same across restarts. Use another producer for sends outside a transaction.',
      "kafkajs cannot abort after the commit on line 9 fails, even with a producer-retriable error such as REQUEST_TIMED_OUT. Catch the abort's own error, and still rethrow the commit's error. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.",
    ]);
  });

  // tests/docs/manual lints the other choice, which is the publisher recipe.
  it('has no report once it follows those messages, and exits', () => {
    expect(
      messagesOf(`import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['kafka:9092'] });
const producer = kafka.producer({ transactionalId: 'news-0', idempotent: true, maxInFlightRequests: 1 });
export async function announce(record) {
  try {
    await producer.connect();
    const transaction = await producer.transaction();
    try {
      await transaction.send(record);
    } catch (error) {
      await transaction.abort().catch(console.error);
      throw error;
    }
    await transaction.commit();
  } catch (error) {
    console.error(error);
    process.exit(1);
  }
}`),
    ).toEqual([]);
  });
});

it.each([
  {
    name: 'a misplaced id lists a setting with the wrong value',
    code: `import { Producer } from '@platformatic/kafka';
const producer = new Producer({ 'transactional.id': 'a', idempotent: false, producerId: -1n, producerEpoch: -1 });
export const begin = () => producer.beginTransaction();`,
    message:
      '@platformatic/kafka does not read the transactional id from `transactional.id`. Name it `transactionalId`, and set `idempotent: true`.',
  },
  {
    name: 'a missing id lists nothing if the other settings are there',
    code: `import { Kafka } from 'kafkajs';
const producer = new Kafka({}).producer({ idempotent: true, maxInFlightRequests: 1 });
export const begin = () => producer.transaction();`,
    message:
      'This producer begins transactions but has no transactional id, so they cannot start. Give each instance its own id, which stays the same across restarts. Use another producer for sends outside a transaction.',
  },
  {
    name: 'a random id lists what Platformatic needs to reuse an id',
    code: `import { Producer } from '@platformatic/kafka';
const producer = new Producer({ transactionalId: crypto.randomUUID(), idempotent: true });
export const begin = () => producer.beginTransaction();`,
    message:
      'This transactional id changes on every start, so an earlier instance is never fenced and its open transaction blocks consumers. Give each instance its own id, which stays the same across restarts, and set `producerId: -1n, producerEpoch: -1`.',
  },
])('the report of $name', ({ code, message }) => {
  expect(lint(code, 'app.js', 'strict').map((report) => report.message)).toEqual([message]);
});

describe('a producer that each call creates', () => {
  it('is to be disconnected, not replaced', () => {
    expect(
      messagesOf(`import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['kafka:9092'] });
export async function cast(record) {
  const producer = kafka.producer({ transactionalId: 'votes-0', idempotent: true, maxInFlightRequests: 1 });
  await producer.connect();
  const transaction = await producer.transaction();
  try {
    await transaction.send(record);
    await transaction.commit();
  } catch (error) {
    console.error(error);
    if (transaction.isActive()) await transaction.abort().catch(console.error);
  }
}`),
    ).toEqual([
      'This handler swallows application-recoverable errors from `commit()` (line 9), which leave the producer unusable. Rethrow the error. After any error, even from the begin or the abort, disconnect the producer, ignoring errors.',
    ]);
  });

  it('gets no such advice if a `finally` disconnects it already', () => {
    expect(
      messagesOf(`import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['kafka:9092'] });
export async function cast(record) {
  const producer = kafka.producer({ transactionalId: 'votes-0', idempotent: true, maxInFlightRequests: 1 });
  try {
    await producer.connect();
    const transaction = await producer.transaction();
    await transaction.send(record);
    await transaction.send(record).catch(console.error);
    await transaction.commit();
  } finally {
    await producer.disconnect();
  }
}`),
    ).toEqual([
      'The commit on line 10 runs even if `send()` (line 9) fails with a producer-retriable error such as REQUEST_TIMED_OUT, so records can be lost. Abort instead of committing, and rethrow the error.',
    ]);
  });
});

it.each(['@confluentinc/kafka-javascript', 'node-rdkafka'])(
  'the messages and the summary of `check` call the callback API of %s by that name',
  async (name) => {
    const folder = project({
      'package.json': JSON.stringify({ dependencies: { [name]: '*' } }),
      'stock.js': `import { promisify } from 'node:util';
import client from '${name}';
const producer = new client.Producer({ 'transactional.id': 'stock-0', 'enable.idempotence': false });
export async function announce(line) {
  try {
    await promisify(producer.beginTransaction.bind(producer))();
    producer.produce('stock', null, line);
    await promisify(producer.commitTransaction.bind(producer))(5000);
  } catch {
    process.exit(1);
  }
}`,
    });
    const { out } = await invoked(['check'], folder, { columns: 200 });

    expect(out).toContain(`${name} documents \`enable.idempotence: true\` as required for transactions.`);
    expect(out).toContain(`Checked 1 transaction in 1 of 1 source file, with ${name}.`);
  },
);

it.each([
  ['commit', 'send', true],
  ['commit', 'sendOffsets', true],
  ['commit', 'application', false],
  ['commit', 'commit', false],
  ['resend', 'commit', true],
  ['resend', 'send', false],
  ['recreate', 'commit', false],
] as const)(
  'the test of the labelled programs judges the remedy %s after a failed %s',
  (remedy, failure, expected) => {
    expect(isHarmful(askingFor(remedy, 'Any wording.'), [failure])).toBe(expected);
  },
);
