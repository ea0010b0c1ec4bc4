import { describe, expect, it } from 'vitest';
import { lint, messagesOf } from '../../../../harness/lint.ts';
import { KAFKAJS_JOB_PRELUDE } from '../../../../harness/programs/kafkajs.ts';
import { numberedMessagesOf } from '../../../../harness/reports.ts';
import { KAFKAJS } from '../../../../harness/twins.ts';

const RESOLVE = 'resolveOffset(message.offset); offsets = uncommittedOffsets();';

const copying = (before: string, after: string) => `${KAFKAJS}
const producer = make(), consumer = kafka.consumer({ groupId: 'copy' });
await producer.connect();
let offsets = { topics: [] };
await consumer.run({
  autoCommit: false,
  async eachBatch({ batch, resolveOffset, uncommittedOffsets }) {
    try {
      for (const message of batch.messages) {
        ${before}
        const tx = await producer.transaction();
        for (const topic of ['a', 'b']) await tx.send({ topic, messages: [{ value: message.value }] });
        await tx.sendOffsets({ consumerGroupId: 'copy', topics: offsets.topics });
        await tx.commit();
        ${after}
      }
    } catch { process.exit(1); }
  },
});`;

it('reports offsets that the previous iteration has read', () => {
  expect(lint(copying('', RESOLVE), 'a.js').map(({ message }) => message)).toEqual([
    'These offsets were read from `uncommittedOffsets()` before the current record was resolved, so a restart duplicates its output. Send `String(BigInt(message.offset) + 1n)` as the offset, for the last record of this transaction.',
  ]);
});

it('accepts offsets that are read after the current record is resolved', () => {
  expect(lint(copying(RESOLVE, ''), 'a.js')).toEqual([]);
});

describe('`uncommittedOffsets()`', () => {
  const consumer = (before: string, after: string): string => `${KAFKAJS_JOB_PRELUDE}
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
    expect(numberedMessagesOf(consumer('', after))).toEqual([
      '15 `uncommittedOffsets()` has only resolved offsets, so this commits none of the current batch, and a restart duplicates its output. Send `String(BigInt(batch.lastOffset()) + 1n)` as the offset.',
    ]);
  });

  it.each([
    RESOLVE,
    'payload.batch.messages.forEach(({ offset }) => payload.resolveOffset(offset));',
    'await track(payload);',
  ])('may have them after: %s', (before) => {
    expect(numberedMessagesOf(consumer(before, ''))).toEqual([]);
  });
});
