import { describe } from 'vitest';
import { KAFKAJS, itLeavesAlone, itReports } from './variations.js';

describe('the offset that is sent', () => {
  const program = (offset: string, before = ''): string => `${KAFKAJS}
    export async function run({ topic, partition, message, batch }) {
      const tx = await producer.transaction();
      try {
        ${before}
        await tx.sendOffsets({
          consumerGroupId: 'g',
          topics: [{ topic, partitions: [{ partition, offset: ${offset} }] }],
        });
      } catch (e) {
        await undo(tx);
        throw e;
      }
      await tx.commit();
    }`;

  itLeavesAlone(program, [
    ['library.Long.fromString(message.offset).add(1).toString()'],
    ['String(++n)', 'let n = Number(message.offset);'],
    [
      'rest.length ? rest[0].offset : String(BigInt(batch.lastOffset()) + 1n)',
      'const rest = batch.messages.slice(100);',
    ],
    ['batch.messages[i + 1].offset', 'const i = library.position;'],
    ['batch.highWatermark'],
  ]);

  itReports('require-next-offset', program, [
    ["message.offset ?? '0'"],
    ['String(n++)', 'let n = Number(message.offset);'],
    ['batch.messages.slice(-1)[0].offset'],
    ['_.last(batch.messages).offset'],
    ['last.offset', 'const [last] = batch.messages.toReversed();'],
    ['String(message.offset) + 1'],
    ["message.offset + '1'"],
    ['String(Number(message.offset + 1))'],
  ]);
});
