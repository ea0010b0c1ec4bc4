import { RuleTester } from '../../../harness/rule-tester.ts';
import { noOperationOutsideTransaction } from '../../../../src/rules/no-operation-outside-transaction.ts';
import { kafkajs } from '../../../harness/client-preludes.ts';

new RuleTester().run('fixes of no-operation-outside-transaction', noOperationOutsideTransaction, {
  valid: [],
  invalid: [
    {
      name: 'offers to send through the transaction',
      diff: kafkajs(`
 export async function publish(messages) {
   const transaction = await producer.transaction();
   try {
     await transaction.send({ topic: 'orders', messages });
-    await producer.send({ topic: 'audit', messages });
+    await transaction.send({ topic: 'audit', messages });
   } catch (error) {
     await transaction.abort().catch(() => {});
     throw error;
   }
   await transaction.commit();
 }
`),
      errors: [
        {
          messageId: 'outside',
          suggestions: [
            {
              messageId: 'sendInside',
              desc: 'Send through `transaction`. The record is then lost if the transaction is aborted, and duplicated if it is resent after a failed commit.',
            },
          ],
        },
      ],
    },
    {
      name: 'offers to send a batch through the transaction',
      diff: kafkajs(`
 export async function publish(messages) {
   const transaction = await producer.transaction();
   try {
     await transaction.send({ topic: 'orders', messages });
-    await producer.sendBatch({ topicMessages: [] });
+    await transaction.sendBatch({ topicMessages: [] });
   } catch (error) {
     await transaction.abort().catch(() => {});
     throw error;
   }
   await transaction.commit();
 }
`),
      errors: [
        {
          messageId: 'outside',
          suggestions: [
            {
              messageId: 'sendInside',
              desc: 'Send through `transaction`. The record is then lost if the transaction is aborted, and duplicated if it is resent after a failed commit.',
            },
          ],
        },
      ],
    },
    {
      name: 'offers nothing for offsets that go through the consumer',
      code: kafkajs(`
const consumer = new Kafka({}).consumer({ groupId: 'orders' });
export async function publish(messages) {
  const transaction = await producer.transaction();
  try {
    await transaction.send({ topic: 'orders', messages });
    await consumer.commitOffsets([]);
  } catch (error) {
    await transaction.abort().catch(() => {});
    throw error;
  }
  await transaction.commit();
}
`),
      errors: [{ messageId: 'consumer' }],
    },
    {
      name: 'offers nothing where the handle is out of scope',
      code: kafkajs(`
export async function publish(messages) {
  const transaction = await producer.transaction();
  try {
    await audit(messages);
    await transaction.send({ topic: 'orders', messages });
  } catch (error) {
    await transaction.abort().catch(() => {});
    throw error;
  }
  await transaction.commit();
}

const audit = (messages) => producer.send({ topic: 'audit', messages });
`),
      errors: [{ messageId: 'outside' }],
    },
  ],
});
