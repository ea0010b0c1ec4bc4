import { expect, it } from 'vitest';
import { lint } from '../../../../harness/lint.js';
import { KAFKAJS } from '../../../../harness/twins.js';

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
