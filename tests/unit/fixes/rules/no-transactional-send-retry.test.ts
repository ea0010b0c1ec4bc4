import { RuleTester } from '../../../harness/rule-tester.js';
import { noTransactionalSendRetry } from '../../../../src/rules/no-transactional-send-retry.js';
import { kafkajs } from '../../../harness/client-preludes.js';
import { supervised } from '../../../harness/fix-preludes.js';

const SEND_ONCE =
  'Remove the retry, and send once. A timeout will now fail the call. Check that no caller or handler then drops the records, or treats them as sent.';

new RuleTester().run('fixes of no-transactional-send-retry', noTransactionalSendRetry, {
  valid: [],
  invalid: [
    ...[
      'await transaction.send(batches[at]); at++;',
      'await transaction.send({ ...batches[0], timeout: 1000 * at++ }); break;',
    ].map((work) => ({
      name: `leaves a loop whose counter the work needs: ${work}`,
      code: kafkajs(`
export async function publish(batches) {
  const transaction = await producer.transaction();
  try {
    for (let at = 0; at < 3; ) {
      try {
        ${work}
      } catch (error) {
        console.warn(error);
      }
    }
  } catch (error) {
    await transaction.abort().catch(() => {});
    throw error;
  }
  await transaction.commit();
}
`),
      output: null,
      errors: [{ messageId: 'loop', suggestions: [] }],
    })),
    {
      name: 'takes a loop away that counts down before it throws',
      diff: supervised(
        kafkajs(`
 export async function publish(messages) {
   const transaction = await producer.transaction();
   try {
-    let left = 3;
-    while (left > 0) {
-      try {
-        await transaction.send({ topic: 'orders', messages });
-        break;
-      } catch (error) {
-        left -= 1;
-        if (left === 0) throw error;
-        await new Promise((resolve) => setTimeout(resolve, 100));
-      }
-    }
+    await transaction.send({ topic: 'orders', messages });
   } catch (error) {
     await transaction.abort().catch(() => {});
     throw error;
   }
   await transaction.commit();
 }
`),
      ),
      errors: [
        {
          messageId: 'loop',
          suggestions: [
            {
              messageId: 'sendOnce',
              desc: SEND_ONCE,
            },
          ],
        },
      ],
    },
    {
      name: 'keeps what a loop did after its last try',
      diff: supervised(
        kafkajs(`
 export async function publish(messages) {
   const transaction = await producer.transaction();
-  for (let attempt = 0; ; attempt++) {
-    try {
-      await transaction.send({ topic: 'orders', messages });
-      break;
-    } catch (error) {
-      console.warn(error);
-      if (attempt > 2) {
-        await transaction.abort().catch(() => {});
-        throw error;
-      }
-    }
+  try {
+    await transaction.send({ topic: 'orders', messages });
+  } catch (error) {
+    console.warn(error);
+    await transaction.abort().catch(() => {});
+    throw error;
   }
   await transaction.commit();
 }
`),
      ),
      errors: [
        {
          messageId: 'loop',
          suggestions: [
            {
              messageId: 'sendOnce',
              desc: SEND_ONCE,
            },
          ],
        },
      ],
    },
    {
      name: 'throws after what a loop logged',
      diff: supervised(
        kafkajs(`
 export async function publish(messages) {
   const transaction = await producer.transaction();
   try {
-    let sent = false;
-    do {
-      try {
-        await transaction.send({ topic: 'orders', messages });
-        sent = true;
-      } catch (error) {
-        if (error.name === 'KafkaJSNonRetriableError') {
-          process.exit(1);
-        }
+    try {
+      await transaction.send({ topic: 'orders', messages });
+    } catch (error) {
+      if (error.name === 'KafkaJSNonRetriableError') {
+        process.exit(1);
       }
-    } while (!sent);
+      throw error;
+    }
   } catch (error) {
     await transaction.abort().catch(() => {});
     throw error;
   }
   await transaction.commit();
 }
`),
      ),
      errors: [
        {
          messageId: 'loop',
          suggestions: [
            {
              messageId: 'sendOnce',
              desc: SEND_ONCE,
            },
          ],
        },
      ],
    },
    {
      name: 'removes what is done after the second send',
      diff: supervised(
        kafkajs(`
 export async function publish(messages) {
   const transaction = await producer.transaction();
   try {
     try {
       await transaction.send({ topic: 'orders', messages });
     } catch (error) {
       console.warn(error);
-      await transaction.send({ topic: 'orders', messages });
-      metrics.repeated += 1;
+      throw error;
     }
   } catch (error) {
     await transaction.abort().catch(() => {});
     throw error;
   }
   await transaction.commit();
 }
`),
      ),
      errors: [
        {
          messageId: 'handler',
          suggestions: [
            {
              messageId: 'sendOnce',
              desc: SEND_ONCE,
            },
          ],
        },
      ],
    },
    {
      name: 'keeps what a handler does before it sends again',
      diff: supervised(
        kafkajs(`
 export async function publish(messages, metrics) {
   const transaction = await producer.transaction();
   try {
-    await transaction.send({ topic: 'orders', messages }).catch(async () => {
+    await transaction.send({ topic: 'orders', messages }).catch((error) => {
       metrics.repeated += 1;
-      await transaction.send({ topic: 'orders', messages });
+      throw error;
     });
   } catch (error) {
     await transaction.abort().catch(() => {});
     throw error;
   }
   await transaction.commit();
 }
`),
      ),
      errors: [
        {
          messageId: 'handler',
          suggestions: [
            {
              messageId: 'sendOnce',
              desc: SEND_ONCE,
            },
          ],
        },
      ],
    },
  ],
});
