import { RuleTester } from '../../../harness/rule-tester.ts';
import { validTransactionCall } from '../../../../src/rules/valid-transaction-call.ts';
import { kafkajs } from '../../../harness/client-preludes.ts';

new RuleTester().run('fixes of valid-transaction-call', validTransactionCall, {
  valid: [],
  invalid: [
    {
      name: "offers to call the client's own method",
      diff: kafkajs(`
 export async function publish(messages) {
   const transaction = await producer.transaction();
   try {
     await transaction.send({ topic: 'orders', messages });
   } catch (error) {
     await transaction.abort().catch(() => {});
     throw error;
   }
-  await transaction.commitTransaction();
+  await transaction.commit();
 }
`),
      errors: [
        {
          messageId: 'foreignMethod',
          suggestions: [
            {
              messageId: 'rename',
              desc: 'Call `commit()` instead. Records can be lost or duplicated by the code that then runs, so review it.',
            },
          ],
        },
      ],
    },
    {
      name: 'offers nothing for a handle that is discarded',
      code: kafkajs(`
export async function publish() {
  await producer.transaction();
}
`),
      errors: [{ messageId: 'discardedHandle' }],
    },
  ],
});
