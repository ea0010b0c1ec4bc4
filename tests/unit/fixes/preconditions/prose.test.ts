/* What a fix must not leave behind or skip. */
import { expect, it } from 'vitest';
import { offersOf } from '../../../harness/offered.js';

const MAIN_RULES = /send-retry|around-abort|recoverable-path/;
const summaryOf = (code: string) => offersOf(code, 'app.js', MAIN_RULES)[0]?.summary;

it.each([
  ['', /^autofix$/],
  ['await locks.release(record.key);', /^none: A rethrow would skip clean-up/],
])('makes a branch the default only if the rethrow skips nothing: %s', (after, summary) => {
  const code = `async function store(producer, record, locks) {
  try {
    await producer.send(record);
    await producer.commitTransaction();
  } catch (error) {
    if (error.name === 'TransactionAbortableException') {
      await producer.abortTransaction();
    } else if (error.name === 'ProducerFencedException') {
      await producer.close();
      throw error;
    }
  }
  ${after}
}`;

  expect(summaryOf(code)).toMatch(summary);
});

// The commit's argument rules out a restart, so that the fix removes the resend.
const resend = (loop: string) => `async function store(producer, record) {
  await producer.beginTransaction();
  try {
    ${loop}
    await producer.commitTransaction(5000);
  } catch (failure) {
    await producer.close();
    throw failure;
  }
}`;

it.each([
  ['error', /^autofix$/],
  ['new Error(`Failure ${failures}`, { cause: error })', /^none/],
])('removes a test that counts only if nothing else reads the count: %s', (thrown, summary) => {
  const loop = `let failures = 0;
    while (true) {
      try {
        await producer.send(record);
        break;
      } catch (error) {
        if (error.name !== 'TimeoutException' || ++failures > 2) throw ${thrown};
      }
    }`;

  expect(summaryOf(resend(loop))).toMatch(summary);
});

it('removes a resend together with the assignment of its result', () => {
  const retry = `let result;
    try {
      result = await producer.send(record);
    } catch (error) {
      if (error.name !== 'TimeoutException') throw error;
      result = await producer.send(record);
    }
    console.log(result);`;

  expect(summaryOf(resend(retry))).toBe('autofix');
});

it('points to a comment that stood above a removed test', () => {
  const code = `export async function undo(producer) {
  try {
    await producer.abortTransaction();
  } catch (error) {
    // Old brokers do this.
    if (error.name === 'TransactionAbortableException') {
      await producer.abortTransaction();
    } else {
      await producer.close();
      throw error;
    }
  }
}`;

  expect(summaryOf(code)).toBe(
    'unsafe: Remove the check and its branch. Check the comment above the removed code.',
  );
});

it('names the condition of an editor fix that adds one to an offset', () => {
  const code = `import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['kafka:9092'] });
const producer = kafka.producer({ transactionalId: 'orders', idempotent: true, maxInFlightRequests: 1 });
await kafka.consumer({ groupId: 'orders' }).run({
  autoCommit: false,
  async eachBatch({ batch: { topic, partition, messages } }) {
    const tx = await producer.transaction();
    const partitions = [{ partition, offset: messages[0].offset }];
    await tx.sendOffsets({ consumerGroupId: 'orders', topics: [{ topic, partitions }] });
    await tx.commit();
  },
});`;

  expect(offersOf(code, 'app.js', /next-offset/)[0]?.summary).toBe(
    'editor: Add one to the offset. Check that this is always the offset of a processed record.',
  );
});

it.each([
  ['Not stored', /^autofix$/],
  ['Not stored after two attempts', /^unsafe: .*still mention a retry/],
])('points to a log line of the outer handler that mentions the retry: %s', (line, summary) => {
  const retry = `await producer.send(record).catch((error) => {
      if (error.name !== 'TimeoutException') throw error;
      return producer.send(record);
    });`;

  expect(summaryOf(resend(retry).replace('await producer.close', `console.error('${line}'); $&`))).toMatch(
    summary,
  );
});

it.each([
  ['Not sent', /Rethrow/],
  ['Not sent, continuing', /^none: A comment or log line says/],
])('adds no rethrow after a log line that says otherwise: %s', (line, summary) => {
  const code = resend(`await producer.send(record).catch((error) => console.warn('${line}', error));`);

  expect(offersOf(code, 'app.js', /failed-send/)[0]?.summary).toMatch(summary);
});

it('leaves it to the editor to add one in a helper that only logs its offset', () => {
  const code = `import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['kafka:9092'] });
const producer = kafka.producer({ transactionalId: 'orders', idempotent: true, maxInFlightRequests: 1 });
export async function save(topic, partition, offset) {
  console.info(offset);
  const tx = await producer.transaction();
  await tx.sendOffsets({ consumerGroupId: 'orders', topics: [{ topic, partitions: [{ partition, offset }] }] });
  await tx.commit();
}
await kafka.consumer({ groupId: 'orders' }).run({
  autoCommit: false,
  eachMessage: ({ topic, partition, message }) => save(topic, partition, message.offset),
});`;

  expect(offersOf(code, 'app.js', /next-offset/)[0]?.summary).toMatch(/^editor/);
});

it('removes a declared predicate that has lost its last use', () => {
  const code = `declare function isAbortable(error: unknown): boolean;
export async function cancel(producer, record) {
  await producer.beginTransaction();
  await producer.send(record);
  try { await producer.abortTransaction(); } catch (error) { if (!isAbortable(error)) throw error; }
}`;

  expect(offersOf(code, 'app.ts', /around-abort/)[0]?.output)
    .toBe(`export async function cancel(producer, record) {
  await producer.beginTransaction();
  await producer.send(record);
  await producer.abortTransaction();
}`);
});
