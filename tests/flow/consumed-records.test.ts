import { describe } from 'vitest';
import { itLeavesAlone, itReports, PLATFORMATIC, RDKAFKA } from './variations.js';

describe("a record that node-rdkafka's consumer hands over, of which nothing else is read", () => {
  const program = (more: string) => (handed: string) => `${RDKAFKA}
export function listen(consumer: Kafka.KafkaConsumer, other, done) {
  ${handed.replace('SEND', `producer.sendOffsetsToTransaction([{ topic: m.topic, partition: m.partition, offset: m.offset${more} }], consumer, done)`)}
}`;
  const ways = [
    ["consumer.on('data', (m) => SEND);"],
    ["const onRecord = (m) => SEND; consumer.on('data', onRecord);"],
    ['consumer.consume((error, m) => { if (error) done(error); else SEND; });'],
    [
      'consumer.consume(100, (error, all) => { if (error) return done(error); const m = all.at(-1); SEND; });',
    ],
  ];

  itReports('require-next-offset', program(''), ways);
  itLeavesAlone(program(' + 1'), ways);
  // These need not be records.
  itLeavesAlone(program(''), [
    ["other.on('data', (m) => SEND);"],
    ["consumer.on('partition.eof', (m) => SEND);"],
  ]);
});

describe("a record of Platformatic's stream", () => {
  const program = (record: string) => `${PLATFORMATIC}
export async function relay(consumer: import('@platformatic/kafka').Consumer) {
  for await (const m of await consumer.consume({ topics: ['t'], autocommit: false })) {
    const tx = await producer.beginTransaction();
    try { await tx.addConsumer(consumer); await tx.addOffset(${record}); } catch (e) { await undo(tx); throw e; }
    await tx.commit();
  }
}`;

  itLeavesAlone(program, [['m'], ['{ ...m, offset: m.offset }']]);
  itReports('valid-transaction-call', program, [['{ ...m, offset: m.offset + 1n }']]);
});

describe('an offset that is committed beside a transaction', () => {
  itReports(
    'no-operation-outside-transaction',
    (parameter, commit) => `${PLATFORMATIC}
      import type { Message, MessagesStream } from '@platformatic/kafka';
      export async function relay(${parameter}) {
        const tx = await producer.beginTransaction();
        try { await tx.send(library.records); ${commit} } catch (e) { await undo(tx); throw e; }
        await tx.commit();
      }`,
    [
      ['message: Message', 'await message.commit();'],
      ['messages: Message[]', 'await messages[0].commit();'],
      ['messages: Message[]', 'for (const message of messages) await message.commit();'],
      ['stream: MessagesStream', 'for await (const message of stream) await message.commit();'],
    ],
  );
  itReports(
    'no-operation-outside-transaction',
    (making) => `${RDKAFKA}
      const stream = ${making}({}, {}, { topics: ['in'] });
      export async function relay(record) {
        await begin();
        stream.consumer.commitMessage(record);
        await commit();
      }`,
    [['Kafka.KafkaConsumer.createReadStream'], ['Kafka.createReadStream']],
  );
});

describe('what the file makes of a record, with its contents', () => {
  const program = (offset: string): string => `${RDKAFKA}
    const sendOffsets = promisify(producer.sendOffsetsToTransaction.bind(producer));
    const buffer = [];
    export const take = (record) => buffer.push({ value: record.value, offset: ${offset} });
    export async function flush(consumer) {
      for (const item of buffer.splice(0)) {
        producer.produce('out', null, item.value);
        await sendOffsets([{ topic: 't', partition: 0, offset: item.offset }], consumer);
      }
    }`;

  itLeavesAlone(program, [['record.offset + 1']]);
  itReports('require-next-offset', program, [['record.offset']]);
});

describe("a record that is known by Platformatic's type", () => {
  const program = (code: string): string => `${PLATFORMATIC}
    import type { Message } from '@platformatic/kafka';
    async function relay(message: Message) {
      const tx = await producer.beginTransaction();
      try { await tx.send({ messages: [{ topic: 't', value: message.value }] }); } catch (e) { ${code} }
      await tx.commit();
    }
    export async function run(one, other) {
      try { await relay(one); } catch (e) { await producer.close(); await relay(other); throw e; }
    }`;

  // Two of them are not the same, and who gets one has not got the transaction.
  itLeavesAlone(program, [['await undo(tx); throw e;']]);
  itReports('no-commit-after-failed-send', program, [['await library.park(message, e);']]);
});
