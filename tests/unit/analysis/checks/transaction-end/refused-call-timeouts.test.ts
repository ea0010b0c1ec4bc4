/* Calls that come too early or too late for the call before them. */
import { describe, expect, it } from 'vitest';
import { lint, messagesOf } from '../../../../harness/lint.js';

const reportsIn = (code: string): string[] =>
  lint(code, 'job.ts').map(({ line, message }) => `${line} ${message}`);

const KAFKAJS = `import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: [] });
const make = () => kafka.producer({ transactionalId: 'job', idempotent: true, maxInFlightRequests: 1 });`;

const confluent = (work: string): string => `import { KafkaJS } from '@confluentinc/kafka-javascript';
const producer = new KafkaJS.Kafka({}).producer({ kafkaJS: { transactionalId: 'job' } });
export async function run(record, records) {
  try {
    const transaction = await producer.transaction();
    ${work}
  } catch {
    process.exit(1);
  }
}`;

describe('after a commit that has timed out', () => {
  const repeating = (calls: string): string =>
    confluent(`await transaction.send(record);
    await transaction.commit().catch(async (error) => {
      if (error.code !== KafkaJS.ErrorCodes.ERR__TIMED_OUT) throw error;
      ${calls}
    });`);

  it('the records must not be sent again', () => {
    expect(
      messagesOf(repeating('await transaction.send(record);'), 'job.ts').map(({ messageId }) => messageId),
    ).toContain('commit');
    expect(reportsIn(repeating('await transaction.send(record); await transaction.commit();'))).toEqual([
      '9 This repeats the send on line 9, but `commit()` (line 7) may have committed it despite a producer-retriable error such as ERR__TIMED_OUT. Repeat only the commit, and only if `error.code === KafkaJS.ErrorCodes.ERR__TIMED_OUT`.',
    ]);
  });

  it('the commit may be repeated', () => {
    expect(reportsIn(repeating('await transaction.commit();'))).toEqual([]);
  });
});

describe('after `Promise.allSettled`', () => {
  const settling = (retry: string): string =>
    confluent(`const outcomes = await Promise.allSettled(records.map((one) => transaction.send(one)));
    for (const [index, { status }] of outcomes.entries())
      if (status === 'rejected') ${retry};
    await transaction.commit();`);

  it('a record that is sent again is reported at that send', () => {
    expect(reportsIn(settling('await transaction.send(records[index])'))).toEqual([
      '8 This resends the records of `send()` (line 6) in the same transaction after a producer-retriable error such as ERR__TIMED_OUT, which can duplicate them. If a send times out, abort and repeat the whole transaction a few times. After any other error, do not resend, but rethrow the error.',
    ]);
  });

  it('a rejection that is thrown is no mistake', () => {
    expect(reportsIn(settling("throw new Error('not sent')"))).toEqual([]);
  });
});

describe('a commit that is returned', () => {
  const CLOSING = [
    'try { WORK } finally { await producer.disconnect(); }',
    'const close = () => producer.disconnect(); try { WORK } finally { await close(); }',
    'await using closer = { [Symbol.asyncDispose]: () => producer.disconnect() }; WORK',
  ];
  const job = (closing: string, result: string): string => `${KAFKAJS}
export async function run() {
  const producer = make();
  await producer.connect();
  ${closing.replace('WORK', `const transaction = await producer.transaction(); return ${result};`)}
}`;

  it.each(CLOSING)('must be awaited before the producer is closed: %s', (closing) => {
    expect(
      messagesOf(job(closing, 'transaction.commit()'), 'job.ts').map(({ messageId }) => messageId),
    ).toContain('beforeClose');
    expect(reportsIn(job(closing, 'transaction.commit()'))).toEqual([
      '7 The promise from `commit()` is still pending when the producer is closed on line 7, so the commit can be lost. Await it before the function returns.',
    ]);
    expect(reportsIn(job(closing, 'await transaction.commit()'))).toEqual([]);
  });

  it('may close the producer in its own chain', () => {
    expect(reportsIn(job('WORK', 'transaction.commit().finally(() => producer.disconnect())'))).toEqual([]);
  });
});

describe('`uncommittedOffsets()`', () => {
  const consumer = (before: string, after: string): string => `${KAFKAJS}
const producer = make();
await producer.connect();
await kafka.consumer({ groupId: 'job' }).run({
  autoCommit: false,
  async eachBatch(payload) {
    try {
      const transaction = await producer.transaction();
      await transaction.send({ topic: 'copies', messages: payload.batch.messages });
      ${before}
      const { topics } = payload.uncommittedOffsets();
      ${after}
      await transaction.sendOffsets({ consumerGroupId: 'job', topics });
      await transaction.commit();
    } catch {
      process.exit(1);
    }
  },
});`;
  const RESOLVE = 'payload.resolveOffset(payload.batch.lastOffset());';

  it.each([RESOLVE, ''])('has no offset of a batch that is not resolved yet: %s', (after) => {
    expect(messagesOf(consumer('', after), 'job.ts').map(({ messageId }) => messageId)).toContain(
      'unresolved',
    );
    expect(reportsIn(consumer('', after))).toEqual([
      '15 `uncommittedOffsets()` has only resolved offsets, so this commits none of the current batch, and a restart duplicates its output. Send `String(BigInt(batch.lastOffset()) + 1n)` as the offset.',
    ]);
  });

  it.each([
    RESOLVE,
    'payload.batch.messages.forEach(({ offset }) => payload.resolveOffset(offset));',
    'await track(payload);',
  ])('may have them after: %s', (before) => {
    expect(reportsIn(consumer(before, ''))).toEqual([]);
  });
});
