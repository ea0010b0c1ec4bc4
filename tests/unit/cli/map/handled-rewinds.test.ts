import { expect, it } from 'vitest';
import { mapJson } from './map-json.ts';
import { project } from '../../../harness/temporary-project.ts';

// With Confluent's client the producer is usable after an abortable error.
const program = (afterAbort: string): string => `import { KafkaJS } from '@confluentinc/kafka-javascript';
const kafka = new KafkaJS.Kafka({});
const producer = kafka.producer({ kafkaJS: { transactionalId: 't' } });
const consumer = kafka.consumer({ kafkaJS: { groupId: 'g', autoCommit: false } });
await consumer.run({
  partitionsConsumedConcurrently: 1,
  async eachMessage({ topic, partition, message }) {
    const tx = await producer.transaction();
    try {
      await tx.send({ topic: 'out', messages: [message] });
      const partitions = [{ partition, offset: String(Number(message.offset) + 1) }];
      await tx.sendOffsets({ consumer, topics: [{ topic, partitions }] });
    } catch (error) {
      await tx.abort();
      ${afterAbort}
      return;
    }
    await tx.commit();
  },
});
`;

async function abortableSend(afterAbort: string) {
  const { files } = await mapJson('a.js', project({ 'a.js': program(afterAbort) }));
  return files[0]?.tables[0]?.operations
    .find(({ operation }) => operation === 'send')
    ?.cells.find(({ category }) => category === 'producer-abortable');
}

it('counts an abort and a rewind as handling, and keeps the step within schema 1', async () => {
  expect(await abortableSend('consumer.seek({ topic, partition, offset: message.offset });')).toMatchObject({
    verdict: 'right',
    handling: [
      {
        ways: [
          [
            { kind: 'aborts' },
            { kind: 'replays', rewinds: true, words: 'rewinds the consumer', place: { line: 15 } },
          ],
        ],
      },
    ],
  });
});

it('marks an abort without a rewind as wrong', async () => {
  expect((await abortableSend(''))?.verdict).toBe('wrong');
});
