import { describe, expect, it } from 'vitest';
import { requireNextOffset } from '../../../../src/rules/require-next-offset.ts';
import { confluent, kafkajs, rdkafka } from '../../../harness/client-preludes.ts';
import { KAFKAJS } from '../../../harness/fix-preludes.ts';
import { inSupervisedTransaction, itFixesOnly } from '../../../harness/fixes/variations.ts';
import { messagesOf } from '../../../harness/lint.ts';
import { afterFirstOffer, offersOf } from '../../../harness/offered.ts';
import { RuleTester } from '../../../harness/rule-tester.ts';

new RuleTester().run('fixes of require-next-offset', requireNextOffset, {
  valid: [],
  invalid: [
    {
      name: 'adds one to a string of digits',
      // A record that is passed on whole does not count as processed, so the fix is an editor fix.
      diff: kafkajs(`
 export async function publish({ topic, partition, message }) {
   const transaction = await producer.transaction();
   try {
     await transaction.send({ topic: 'copy', messages: [message] });
-    await transaction.sendOffsets({ consumerGroupId: 'orders', topics: [{ topic, partitions: [{ partition, offset: message.offset }] }] });
+    await transaction.sendOffsets({ consumerGroupId: 'orders', topics: [{ topic, partitions: [{ partition, offset: (BigInt(message.offset) + 1n).toString() }] }] });
   } catch (error) {
     await transaction.abort().catch(() => {});
     throw error;
   }
   await transaction.commit();
 }
`),
      errors: [
        {
          messageId: 'rawOffset',
          suggestions: [
            {
              messageId: 'addOne',
              desc: 'Add one to the offset. A record is lost if this is already the next offset.',
            },
          ],
        },
      ],
    },
    {
      name: 'keeps String around what is a string',
      // A record that is passed on whole does not count as processed, so the fix is an editor fix.
      diff: kafkajs(`
 export async function publish({ topic, partition, message }) {
   const transaction = await producer.transaction();
   try {
     await transaction.send({ topic: 'copy', messages: [message] });
-    await transaction.sendOffsets({ consumerGroupId: 'orders', topics: [{ topic, partitions: [{ partition, offset: String(message.offset) }] }] });
+    await transaction.sendOffsets({ consumerGroupId: 'orders', topics: [{ topic, partitions: [{ partition, offset: String(BigInt(message.offset) + 1n) }] }] });
   } catch (error) {
     await transaction.abort().catch(() => {});
     throw error;
   }
   await transaction.commit();
 }
`),
      errors: [
        {
          messageId: 'rawOffset',
          suggestions: [
            {
              messageId: 'addOne',
              desc: 'Add one to the offset. A record is lost if this is already the next offset.',
            },
          ],
        },
      ],
    },
    {
      name: 'adds one to a property that is only named',
      // An offset that is destructured or built outside the call gets an editor fix.
      diff: confluent(`
 export async function publish({ topic, partition, message: { offset, value } }, consumer) {
   await producer.send({ topic: 'copy', messages: [{ value }] });
-  await producer.sendOffsets({ consumer, topics: [{ topic, partitions: [{ partition, offset }] }] });
+  await producer.sendOffsets({ consumer, topics: [{ topic, partitions: [{ partition, offset: (BigInt(offset) + 1n).toString() }] }] });
 }
`),
      errors: [
        {
          messageId: 'rawOffset',
          suggestions: [
            {
              messageId: 'addOne',
              desc: 'Add one to the offset. A record is lost if this is already the next offset.',
            },
          ],
        },
      ],
    },
    {
      name: 'offers nothing where BigInt is something else',
      code: kafkajs(`
import BigInt from 'big-integer';
export async function publish({ topic, partition, message }) {
  const transaction = await producer.transaction();
  try {
    await transaction.sendOffsets({ consumerGroupId: 'orders', topics: [{ topic, partitions: [{ partition, offset: message.offset }] }] });
  } catch (error) {
    await transaction.abort().catch(() => {});
    throw error;
  }
  await transaction.commit();
}

export const one = BigInt(1);
`),
      errors: [{ messageId: 'rawOffset' }],
    },
    {
      name: 'adds one to a number',
      // An offset that is destructured or built outside the call gets an editor fix.
      diff: rdkafka(`
 export function publish({ topic, partition, offset, value }, consumer, done) {
   console.log(value);
-  producer.sendOffsetsToTransaction([{ topic, partition, offset }], consumer, 5000, done);
+  producer.sendOffsetsToTransaction([{ topic, partition, offset: offset + 1 }], consumer, 5000, done);
 }
`),
      errors: [
        {
          messageId: 'rawOffset',
          suggestions: [
            {
              messageId: 'addOne',
              desc: 'Add one to the offset. A record is lost if this is already the next offset.',
            },
          ],
        },
      ],
    },
    {
      name: 'offers nothing for a number that was made a string',
      code: rdkafka(`
export function publish(message, consumer, done) {
  console.log(message.value);
  producer.sendOffsetsToTransaction([{ topic: message.topic, partition: message.partition, offset: String(message.offset) }], consumer, 5000, done);
}
`),
      errors: [{ messageId: 'rawOffset' }],
    },
    {
      name: 'adds one where others may read the offset, too',
      diff: kafkajs(`
-export const positionOf = ({ topic, partition, message }) => ({ topics: [{ topic, partitions: [{ partition, offset: message.offset }] }] });
+export const positionOf = ({ topic, partition, message }) => ({ topics: [{ topic, partitions: [{ partition, offset: (BigInt(message.offset) + 1n).toString() }] }] });
 export async function publish(payload) {
   const transaction = await producer.transaction();
   try {
     await transaction.sendOffsets({ consumerGroupId: 'orders', ...positionOf(payload) });
   } catch (error) {
     await transaction.abort().catch(() => {});
     throw error;
   }
   await transaction.commit();
 }
`),
      errors: [
        {
          messageId: 'rawOffset',
          suggestions: [
            {
              messageId: 'addOne',
              desc: 'Add one to the offset. A record is lost if this is already the next offset.',
            },
          ],
        },
      ],
    },
    {
      name: 'adds one where a default would get one more, too',
      code: kafkajs(`
export async function publish({ topic, partition, message }) {
  const transaction = await producer.transaction();
  await transaction.sendOffsets({ consumerGroupId: 'orders', topics: [{ topic, partitions: [{ partition, offset: message?.offset ?? '0' }] }] });
  await transaction.commit();
}
`),
      output: null,
      errors: [
        {
          messageId: 'rawOffset',
          suggestions: [
            {
              messageId: 'addOne',
              desc: 'Add one to the offset. A record is lost if this is already the next offset.',
              output: kafkajs(`
export async function publish({ topic, partition, message }) {
  const transaction = await producer.transaction();
  await transaction.sendOffsets({ consumerGroupId: 'orders', topics: [{ topic, partitions: [{ partition, offset: (BigInt(message?.offset ?? '0') + 1n).toString() }] }] });
  await transaction.commit();
}
`),
            },
          ],
        },
      ],
    },
    {
      name: 'adds one in a variable that only the call reads',
      // An offset that is destructured or built outside the call gets an editor fix.
      diff: kafkajs(`
 export async function publish({ topic, partition, message }) {
-  const partitions = [{ partition, offset: message.offset }];
+  const partitions = [{ partition, offset: (BigInt(message.offset) + 1n).toString() }];
   const transaction = await producer.transaction();
   try {
     await transaction.send({ topic: 'copy', messages: [message] });
     await transaction.sendOffsets({ consumerGroupId: 'orders', topics: [{ topic, partitions }] });
   } catch (error) {
     await transaction.abort().catch(() => {});
     throw error;
   }
   await transaction.commit();
 }
`),
      errors: [
        {
          messageId: 'rawOffset',
          suggestions: [
            {
              messageId: 'addOne',
              desc: 'Add one to the offset. A record is lost if this is already the next offset.',
            },
          ],
        },
      ],
    },
  ],
});

it('names the condition of an editor fix that adds one to an offset', () => {
  const code = `import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['kafka:9092'] });
const producer = kafka.producer({ transactionalId: 'orders', idempotent: true, maxInFlightRequests: 1 });
await kafka.consumer({ groupId: 'orders' }).run({
  autoCommit: false,
  async eachBatch({ batch: { topic, partition, messages } }) {
    const tx = await producer.transaction();
    const partitions = [{ partition, offset: messages[0].offset }];
    await tx.sendOffsets({ consumerGroupId: 'orders', topics: [{ topic, partitions }] });
    await tx.commit();
  },
});`;

  expect(offersOf(code, 'app.js', /next-offset/)[0]?.summary).toBe('editor: Add one to the offset.');
});

it('leaves it to the editor to add one in a helper that only logs its offset', () => {
  const code = `import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['kafka:9092'] });
const producer = kafka.producer({ transactionalId: 'orders', idempotent: true, maxInFlightRequests: 1 });
export async function save(topic, partition, offset) {
  console.info(offset);
  const tx = await producer.transaction();
  await tx.sendOffsets({ consumerGroupId: 'orders', topics: [{ topic, partitions: [{ partition, offset }] }] });
  await tx.commit();
}
await kafka.consumer({ groupId: 'orders' }).run({
  autoCommit: false,
  eachMessage: ({ topic, partition, message }) => save(topic, partition, message.offset),
});`;

  expect(offersOf(code, 'app.js', /next-offset/)[0]?.summary).toMatch(/^editor/);
});

describe('adding one to an offset', () => {
  const program = (work: string, offset = 'offset'): string => `${KAFKAJS}
    const at = (tx, offset, message) =>
      tx.sendOffsets({ consumerGroupId: 'g', topics: [{ topic: 't', partitions: [{ partition: 0, offset: ${offset} }] }] });
    ${inSupervisedTransaction(`await library.handle(message); ${work}`, '{ message }')}`;

  itFixesOnly('require-next-offset', program, {
    suggested: [
      [`await at(tx, message.offset);`],
      [`await at(tx, o.messages[o.messages.length - 1].offset);`],
    ],
    unsafe: [
      [`await at(tx, o.messages[0].offset);`],
      [`if (o.a) await at(tx, message.offset); else await at(tx, String(BigInt(message.offset) + 1n));`],
      [`await at(tx, 0, message);`, `message.offset + 1`],
      [`await at(tx, 0, message);`, `message.offset + 2`],
      [`await at(tx, 0, message);`, `message?.offset`],
      [`await at(tx, 0, message); await at(tx, 0, { offset: o.next });`, `message.offset`],
    ],
  });
});

it('does not convert an offset that is a BigInt already', () => {
  const topics = `[{ topic: 't', partitions: [{ partition: 0, offset: String(BigInt(message.offset)) }] }]`;
  const code = `${KAFKAJS} ${inSupervisedTransaction(`await library.handle(message); await tx.sendOffsets({ consumerGroupId: 'g', topics: ${topics} });`, "{ message }: import('kafkajs').EachMessagePayload")}`;

  expect(afterFirstOffer(code, messagesOf(code, 'program.ts')[0])).toContain(
    'offset: String(BigInt(message.offset) + 1n)',
  );
});

describe('adding one to an offset that may be a position', () => {
  const HANDLED = 'await library.handle(message);';
  const sent = (offset: string): string =>
    `await tx.sendOffsets({ consumerGroupId: 'g', topics: [{ topic: 't', partitions: [{ partition: 0, offset: ${offset} }] }] });`;
  const program = (work: string): string =>
    `${KAFKAJS}\n${inSupervisedTransaction(work, '{ batch, message }')}`;

  itFixesOnly('require-next-offset', program, {
    suggested: [[HANDLED + sent('message.offset')], [HANDLED + sent('(message.offset + 1).toString()')]],
    unsafe: [
      // Nothing shows that the record is done with.
      [sent('message.offset')],
      [`try { await library.handle(message); } catch { ${sent('message.offset')} }`],
      [`const [oldest] = batch.messages; ${sent('oldest.offset')}`],
      [HANDLED + sent('(message.offset + 1 /* the next one */).toString()')],
    ],
  });
  itFixesOnly(
    'require-next-offset',
    (other) => `import type { EachMessagePayload, Transaction } from 'kafkajs';
      export class Positions {
        async #store(tx: Transaction, at) { console.info(at.value); ${sent('at.offset')} }
        async done(tx: Transaction, { message }: EachMessagePayload) { await this.#store(tx, message); }
        ${other}
      }`,
    {
      suggested: [['']],
      unsafe: [['async resumeAt(tx: Transaction, offset) { await this.#store(tx, { offset }); }']],
    },
  );
});
