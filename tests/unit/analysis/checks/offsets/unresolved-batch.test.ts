import { describe, expect, it } from 'vitest';
import { TestProject } from '../../../../harness/linted-project.ts';
import { messageTextsFrom } from '../../../../harness/reports.ts';
import { KAFKAJS } from '../../../../harness/twins.ts';

const consuming = (
  setting: string,
  afterCommit: string,
): string => `${KAFKAJS} import { done } from 'batches';
  const producer = make(); const consumer = kafka.consumer({ groupId: 'g' });
  await consumer.run({ autoCommit: false, eachBatchAutoResolve: ${setting}, async eachBatch(payload) {
    const { batch } = payload;
    const tx = await producer.transaction();
    await tx.send({ topic: 'out', messages: batch.messages });
    const partitions = [{ partition: batch.partition, offset: String(BigInt(batch.lastOffset()) + 1n) }];
    await tx.sendOffsets({ consumerGroupId: 'g', topics: [{ topic: batch.topic, partitions }] });
    await tx.commit();
    ${afterCommit}
  } });`;

describe('a batch without automatic resolution', () => {
  it('is reported if nothing resolves it', () => {
    expect(messageTextsFrom('require-matching-offsets', consuming('false', ''))).toEqual([
      'Nothing resolves the offsets of a batch, so the consumer fetches it again and its output is committed again. Call `resolveOffset()` for each record once it and all earlier ones are committed or skipped on purpose, and for no other record.',
    ]);
  });

  it.each([
    ['true', ''],
    ['process.env.RESOLVE', ''],
    ['false', 'payload.resolveOffset(batch.lastOffset());'],
    [
      'false',
      'const { resolveOffset } = payload; batch.messages.forEach(({ offset }) => resolveOffset(offset));',
    ],
    ['false', 'consumer.seek({ topic: batch.topic, ...partitions[0] });'],
    ['false', 'done(payload);'],
  ])('is accepted with the setting %s and `%s`', (setting, afterCommit) => {
    expect(messageTextsFrom('require-matching-offsets', consuming(setting, afterCommit))).toEqual([]);
  });
});

it('accepts a batch that another package of the workspace resolves', () => {
  const project = new TestProject({
    'package.json': JSON.stringify({ workspaces: ['packages/*'] }),
    'packages/batches/package.json': JSON.stringify({ name: 'batches', main: 'index.js' }),
    'packages/batches/index.js':
      'export function done({ resolveOffset, batch }) { resolveOffset(batch.lastOffset()); }',
    'packages/app/package.json': JSON.stringify({ dependencies: { batches: '*', kafkajs: '^2.2.4' } }),
    'packages/app/app.js': consuming('false', 'done(payload);'),
  });

  expect(project.lint('packages/app/app.js')).not.toContain('require-matching-offsets');
});
