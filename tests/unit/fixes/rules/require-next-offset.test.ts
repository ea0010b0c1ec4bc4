import { RuleTester } from '../../../harness/rule-tester.js';
import { requireNextOffset } from '../../../../src/rules/require-next-offset.js';
import { confluent, kafkajs, rdkafka } from '../../../harness/client-preludes.js';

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
              desc: 'Add one to the offset. Check that this is always the offset of a processed record.',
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
              desc: 'Add one to the offset. Check that this is always the offset of a processed record.',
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
              desc: 'Add one to the offset. Check that this is always the offset of a processed record.',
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
              desc: 'Add one to the offset. Check that this is always the offset of a processed record.',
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
              desc: 'Add one to the offset. Check that this is always the offset of a processed record.',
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
              desc: 'Add one to the offset. Check that this is always the offset of a processed record.',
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
              desc: 'Add one to the offset. Check that this is always the offset of a processed record.',
            },
          ],
        },
      ],
    },
  ],
});
