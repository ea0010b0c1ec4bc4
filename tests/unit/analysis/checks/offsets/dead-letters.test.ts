import { describe, expect, it } from 'vitest';
import { pipeline, pipelineOffsets } from '../../../../harness/programs/batches.ts';
import { idsAndMessagesFrom } from '../../../../harness/reports.ts';

const SEND = "await tx.send({ topic: 'out', messages: batch.messages });";

describe('require-rewind-after-abort', () => {
  const RULE = 'require-rewind-after-abort';
  const LETTER = "await tx.send({ topic: 'invalid', messages: batch.messages });";
  const rejecting = (handler: string): string =>
    pipeline(
      `try { await validate(batch); } catch (error) { ${handler} return; } ${SEND} ${pipelineOffsets()}`,
    );

  it('reports a dead letter that is aborted', () => {
    expect(idsAndMessagesFrom(RULE, rejecting(`${LETTER} await tx.abort();`))).toEqual([
      [
        'deadLetter',
        'The abort also discards the record that this handler sends, and the next commit skips the input. Abort first, then send the dead letter and the offset in a new transaction.',
      ],
    ]);
  });

  it.each([
    `${LETTER} await tx.commit();`,
    `${LETTER} await tx.abort(); throw error;`,
    `${LETTER} await tx.abort(); consumer.seek(batch);`,
    `${LETTER.replace('tx', 'producer')} await tx.abort();`,
    `await tx.abort(); const next = await producer.transaction(); ${LETTER.replace('tx', 'next')} await next.commit();`,
  ])('accepts %s', (handler) => {
    expect(idsAndMessagesFrom(RULE, rejecting(handler))).toEqual([]);
  });

  it.each([
    ['setTimeout(pause(), 500);', 1],
    ['consumer.pause([options]); setTimeout(() => consumer.resume([options]), 500);', 1],
    ['pause();', 0],
    ['const resume = pause(); setTimeout(() => { consumer.seek(batch); resume(); }, 500);', 0],
  ])('does not take a pause for a rewind: %s', (pause, count) => {
    const work = `try { ${SEND} resolveOffset(batch.lastOffset()); ${pipelineOffsets()} } catch (error) { await tx.abort(); ${pause} throw error; }`;

    expect(idsAndMessagesFrom(RULE, pipeline(work))).toHaveLength(count);
  });
});
