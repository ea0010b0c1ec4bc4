import { describe, expect, it } from 'vitest';
import { pipeline, pipelineOffsets } from '../../../../harness/programs/batches.ts';
import { idsAndMessagesFrom } from '../../../../harness/reports.ts';

const SEND = "await tx.send({ topic: 'out', messages: batch.messages });";

describe('require-matching-offsets', () => {
  const RULE = 'require-matching-offsets';

  it('reports the high watermark, unless it is a bound or the batch is skipped', () => {
    expect(idsAndMessagesFrom(RULE, pipeline(SEND + pipelineOffsets('batch.highWatermark')))).toEqual([
      [
        'watermark',
        '`highWatermark` is the end of the partition, not of the batch, so this commits records that were never processed. Send `String(BigInt(batch.lastOffset()) + 1n)` as the offset.',
      ],
    ]);
    expect(
      idsAndMessagesFrom(
        RULE,
        pipeline(SEND + pipelineOffsets('Math.min(batch.highWatermark, Number(batch.lastOffset()) + 1)')),
      ),
    ).toEqual([]);
    expect(idsAndMessagesFrom(RULE, pipeline(pipelineOffsets('batch.highWatermark')))).toEqual([]);
  });

  it('asks only for the offsets of the same cluster', () => {
    expect(idsAndMessagesFrom(RULE, pipeline(SEND))).toHaveLength(1);
    expect(idsAndMessagesFrom(RULE, pipeline(SEND, "'edge:9092'"))).toEqual([]);
    expect(idsAndMessagesFrom(RULE, pipeline(SEND, 'process.env.SOURCE'))).toEqual([]);
  });
});
