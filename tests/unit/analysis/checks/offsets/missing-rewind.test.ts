import { describe } from 'vitest';
import { ABORT, HERE, itTellsApart, KAFKAJS, twins } from '../../../../harness/twins.ts';

describe('a consumer after an abort', () => {
  itTellsApart('require-rewind-after-abort', [
    twins(
      'a new producer at the next record, instead of an exit',
      (recover) => `${KAFKAJS}
let producer = make(), failures = 0;
const exit = () => process.exit(1);
await kafka.consumer({ groupId: 'g' }).run({ autoCommit: false, async eachMessage({ message, topics }) {
  if (failures > 0) ${recover};
  await producer.connect();
  const tx = await producer.transaction().catch(exit);
  try { await tx.send({ topic: 't', messages: [await enrich(message)] }); await tx.sendOffsets({ consumerGroupId: 'g', topics }); }
  catch { ${ABORT} failures++; return; } ${HERE}
  await tx.commit().catch(exit);
} });`,
      'producer = make()',
      'exit()',
    ),
    twins(
      "no seek on a wrapper's consumer",
      (method) => `import { consumer, producer } from 'company-kafka';
for await (const record of consumer) {
  await producer.beginTransaction();
  try { await producer.send(record); await producer.sendOffsetsToTransaction(record.next, 'g'); await producer.commitTransaction(); }
  catch (error) { ${HERE}
    if (error.name !== 'TransactionAbortableException') throw error;
    await producer.abortTransaction();
    consumer.${method}(record.partition, record.offset);
  }
}`,
      'position',
      'seek',
    ),
  ]);

  itTellsApart(
    'require-application-recoverable-path',
    [
      twins(
        'a stream of records that is not destroyed',
        (stop) => `import { Consumer, Producer } from '@platformatic/kafka';
const producer = new Producer(settings);
const stream = await new Consumer(settings).consume(options);
for await (const message of stream) {
  try { const tx = await producer.beginTransaction(); await tx.send({ messages: [message] }); await tx.commit(); }
  catch (error) { ${stop}(error); } ${HERE}
}`,
        'console.error',
        'stream.destroy',
      ),
    ],
    ['require-transaction-end', 'require-matching-offsets'],
  );
});
