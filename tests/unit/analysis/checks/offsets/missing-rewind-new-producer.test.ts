import { describe, expect, it } from 'vitest';
import { messageTextsFrom, reportCount } from '../../../../harness/reports.ts';

const RULE = 'require-rewind-after-abort';
const EXIT =
  'After any error, even from the begin or the abort, call `process.exit(1)`, and have a supervisor restart the process.';

const LAZY = { open: 'producer ??= await create();', reset: 'await close(); producer = undefined;' };
const RECOVERIES = {
  'forgets its producer': LAZY,
  'replaces its producer': { open: LAZY.open, reset: 'await close(); producer = await create();' },
};

const CONSUMERS = {
  'a handler': {
    program: (open: string, handler: string) => `import { Kafka } from 'kafkajs';
      const kafka = new Kafka({});
      const consumer = kafka.consumer({ groupId: 'g' });
      const create = async () => kafka.producer({ transactionalId: 't' });
      const close = () => producer?.disconnect().catch(console.error);
      let producer;
      let isBroken = false;
      await consumer.run({ autoCommit: false, async eachMessage({ topic, partition, message }) {
        let tx;
        try {
          ${open}
          tx = await producer.transaction();
          await tx.send({ topic: 'out', messages: [message] });
          await tx.sendOffsets({ consumerGroupId: 'g', topics: offsetsAfter(topic, partition, message) });
          await tx.commit();
        } catch (error) { console.error(error); ${handler} }
      } });`,
    stop: 'void consumer.disconnect();',
    problem:
      'This handler gives up the producer and goes on to the next record, so the next commit skips the failed input.',
  },
  'a stream': {
    program: (open: string, handler: string) => `import { Consumer, Producer } from '@platformatic/kafka';
      const consumer = new Consumer({ groupId: 'g' });
      const create = async () => new Producer({ transactionalId: 't' });
      const close = () => producer?.close().catch(console.error);
      let producer;
      const stream = await consumer.consume({ topics: ['in'], autocommit: false, mode: 'committed' });
      for await (const message of stream) {
        try {
          ${open}
          const tx = await producer.beginTransaction();
          await tx.addConsumer(consumer);
          await tx.send({ messages: [{ topic: 'out', value: message.value }] });
          await tx.addOffset(message);
          await tx.commit();
        } catch (error) { console.error(error); ${handler} }
      }`,
    stop: 'await stream.close();',
    problem:
      'This handler gives up the producer and goes on to the next record, so the next commit skips the failed input.',
  },
  'a poll loop': {
    program: (open: string, handler: string) => `import { KafkaConsumer, KafkaProducer } from 'acme-kafka';
      const consumer = new KafkaConsumer({ 'group.id': 'g' });
      async function create() {
        const created = new KafkaProducer({ 'transactional.id': 't' });
        await created.initTransactions();
        return created;
      }
      const close = () => producer?.close().catch(console.error);
      let producer;
      for (;;) {
        const records = await consumer.poll(100);
        try {
          ${open}
          await producer.beginTransaction();
          for (const { value } of records) await producer.send({ topic: 'out', value });
          await producer.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());
          await producer.commitTransaction();
        } catch (error) { console.error(error); ${handler} }
      }`,
    stop: 'await consumer.close();',
    problem:
      'The loop polls again after this handler has given up the producer, so the next commit skips the failed input.',
  },
};

describe.each(Object.entries(CONSUMERS))('%s', (_, { program, stop, problem }) => {
  it.each(Object.entries(RECOVERIES))('is reported if it %s and goes on', (_, { open, reset }) => {
    expect(messageTextsFrom(RULE, program(open, reset))).toEqual([`${problem} ${EXIT}`]);
  });

  it.each([stop, 'throw error;', 'process.exit(1);', 'await consumer.seek(position);'])(
    'is accepted if it then does `%s`',
    (ending) => {
      expect(reportCount(RULE, program(LAZY.open, `${LAZY.reset} ${ending}`))).toBe(0);
    },
  );
});

describe('a flag that a handler sets', () => {
  const { program } = CONSUMERS['a handler'];
  const handler = 'await tx?.abort().catch(console.error); isBroken = true;';

  it('is reported if the next call only replaces the producer', () => {
    const open = 'if (!producer || isBroken) { await close(); producer = await create(); isBroken = false; }';

    expect(reportCount(RULE, program(open, handler))).toBe(1);
  });

  it('is accepted if the next call does nothing', () => {
    const code = program(`if (isBroken) return; ${LAZY.open}`, `${handler} ${LAZY.reset}`);

    expect(reportCount(RULE, code)).toBe(0);
  });
});

it.each([
  ['await saveForRetry(message);', 0],
  ['await db.insert({ topic, value: message.value });', 0],
  ['await db.insert({ topic, offset: message.offset });', 1],
  ['await db.push(JSON.stringify(message));', 0],
  ['await db.push(message.value.toString());', 0],
  ['audit.note(message);', 1],
  ['await tx?.abort().catch(console.error); await audit.notify({ message });', 1],
])('takes unknown code that is awaited and gets the record for a dead letter: `%s`', (call, count) => {
  const program = CONSUMERS['a handler'].program(
    LAZY.open,
    `${call} await close(); producer = await create();`,
  );
  const code = `import { audit, db, saveForRetry } from 'acme-store'; ${program}`;

  expect(reportCount(RULE, code)).toBe(count);
});
