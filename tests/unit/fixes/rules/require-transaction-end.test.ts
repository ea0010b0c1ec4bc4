import { RuleTester } from '../../../harness/rule-tester.ts';
import { requireTransactionEnd } from '../../../../src/rules/require-transaction-end.ts';
import { confluent, kafkajs } from '../../../harness/client-preludes.ts';

new RuleTester().run('fixes of require-transaction-end', requireTransactionEnd, {
  valid: [],
  invalid: [
    {
      name: 'offers to abort before a return',
      diff: kafkajs(`
 export async function publish(messages) {
   const transaction = await producer.transaction();
-  if (messages.length === 0) return 0;
+  if (messages.length === 0) {
+    await transaction.abort();
+    return 0;
+  }
   try {
     await transaction.send({ topic: 'orders', messages });
   } catch (error) {
     await transaction.abort().catch(() => {});
     throw error;
   }
   await transaction.commit();
 }
`),
      errors: [
        {
          messageId: 'returns',
          suggestions: [
            {
              messageId: 'abortBefore',
              desc: 'Abort the transaction before leaving. Records can be lost if a caller skips them or reuses the producer after a failed send, and duplicated if it repeats committed work.',
            },
          ],
        },
      ],
    },
    {
      name: 'offers to abort when something fails',
      diff: kafkajs(`
 export async function publish(messages) {
   const transaction = await producer.transaction();
-  // all of them
-  await transaction.send({ topic: 'orders', messages }); // in one
-  await transaction.sendOffsets({
-    consumerGroupId: 'orders', topics: [],
-  });
+  try {
+    // all of them
+    await transaction.send({ topic: 'orders', messages }); // in one
+    await transaction.sendOffsets({
+      consumerGroupId: 'orders', topics: [],
+    });
+  } catch (error) {
+    await transaction.abort().catch((abortError: unknown) => console.error('Failed to abort the transaction:', abortError));
+    throw error;
+  }
   await transaction.commit();
 }
`),
      errors: [
        {
          messageId: 'throws',
          suggestions: [
            {
              messageId: 'wrap',
              desc: 'Abort the transaction if anything fails before the commit. Records can be lost if a caller skips them or reuses the producer after a failed send, and duplicated if it repeats committed work.',
            },
          ],
        },
      ],
    },
    {
      name: 'offers to begin before the try',
      diff: kafkajs(`
 export async function publish(messages) {
+  // one for all
+  const transaction = await producer.transaction();
   try {
-    // one for all
-    const transaction = await producer.transaction();
     await transaction.send({ topic: 'orders', messages });
     await transaction.commit();
   } catch (error) {
     await transaction.abort();
     throw error;
   }
 }
`),
      errors: [
        {
          messageId: 'stranded',
          message:
            'This transaction stays open after an error, because the handler uses a variable declared inside the `try` and throws a ReferenceError. Declare it before the `try`.',
          suggestions: [
            {
              messageId: 'beginBefore',
              desc: 'Begin the transaction before the `try`. Records can be lost if a caller skips them or reuses the producer after a failed send, and duplicated if it repeats committed work.',
            },
          ],
        },
      ],
    },
    {
      name: 'offers nothing for a shadowed transaction',
      // No fix removes a shadowing declaration.
      code: kafkajs(`
export async function publish(messages) {
  let transaction;
  try {
    const transaction = await producer.transaction();
    await transaction.send({ topic: 'orders', messages });
    await transaction.commit();
  } catch (error) {
    await transaction?.abort().catch(() => {});
    throw error;
  }
}
`),
      errors: [
        {
          messageId: 'throws',
        },
      ],
    },
    {
      name: 'offers to begin before the try, and no more where the commit comes after it',
      diff: confluent(`
 export async function publish(messages) {
+  const transaction = await producer.transaction();
   try {
-    const transaction = await producer.transaction();
     await transaction.send({ topic: 'orders', messages });
   } catch (error) {
     await transaction.abort().catch(() => {});
     throw error;
   }
   await producer.commit();
 }
`),
      errors: [
        {
          messageId: 'stranded',
          suggestions: [
            {
              messageId: 'beginBefore',
              desc: 'Begin the transaction before the `try`. Records can be lost if a caller skips them or reuses the producer after a failed send, and duplicated if it repeats committed work.',
            },
          ],
        },
      ],
    },
    {
      name: 'offers nothing for a shadowed transaction where the commit comes after the try',
      // No fix removes a shadowing declaration.
      code: confluent(`
export async function publish(messages) {
  let transaction;
  try {
    const transaction = await producer.transaction();
    await transaction.send({ topic: 'orders', messages });
  } catch (error) {
    await transaction?.abort().catch(() => {});
    throw error;
  }
  await producer.commit();
}
`),
      errors: [
        {
          messageId: 'throws',
        },
      ],
    },
    {
      name: 'offers to abort in a catch that does not',
      diff: confluent(`
 export async function publish(messages) {
   await producer.transaction();
   try {
     await producer.send({ topic: 'orders', messages });
   } catch (error) {
+    await producer.abort().catch((abortError: unknown) => console.error('Failed to abort the transaction:', abortError));
     throw error;
   }
   await producer.commit();
 }
`),
      errors: [
        {
          messageId: 'throws',
          suggestions: [
            {
              messageId: 'abortBefore',
              desc: 'Abort the transaction before leaving. Records can be lost if a caller skips them or reuses the producer after a failed send, and duplicated if it repeats committed work.',
            },
          ],
        },
      ],
    },
    {
      name: 'does not abort a transaction that another exit hands to the caller',
      diff: kafkajs(`
 export async function open(order) {
   const transaction = await producer.transaction();
   if (order.isEmpty) {
+    await transaction.abort();
     return undefined;
   }
   return transaction;
 }
`),
      errors: [{ messageId: 'returns', suggestions: [{ messageId: 'abortBefore' }] }],
    },
    {
      name: 'does not move the begin beside a variable of the same name',
      code: kafkajs(`
export async function publish(messages) {
  let transaction = null;
  try {
    const transaction = await producer.transaction();
    await transaction.send({ topic: 'orders', messages });
    await transaction.commit();
  } catch (error) {
    await transaction?.abort().catch(() => {});
    throw error;
  }
}
`),
      errors: [{ messageId: 'throws' }],
    },
    {
      name: 'does not abort at a return after a send, where the commit may be missing',
      code: kafkajs(`
export async function publish(record, digest) {
  const transaction = await producer.transaction();
  try {
    await transaction.send(record);
    if (!digest) return 'sent';
    await transaction.send(digest);
  } catch (error) {
    await transaction.abort().catch(() => {});
    throw error;
  }
  await transaction.commit();
}
`),
      errors: [{ messageId: 'returns' }],
    },
    {
      name: 'offers nothing where a variable of the work is read later',
      code: kafkajs(`
export async function publish(messages) {
  const transaction = await producer.transaction();
  const metadata = await transaction.send({ topic: 'orders', messages });
  await transaction.commit();
  return metadata;
}
`),
      errors: [{ messageId: 'throws' }],
    },
    {
      name: "offers no abort that would let a loop with the Java client's API skip the failed row",
      code: `
export async function relay(producer, rows) {
  for (const row of rows) {
    try {
      await producer.beginTransaction();
      await producer.send({ topic: 'orders', value: row.value });
      await producer.commitTransaction();
      await saveCursor(row.id);
    } catch (error) {
      if (!(error instanceof TransactionAbortableException)) throw error;
      console.warn(error);
    }
  }
}
`,
      errors: [{ messageId: 'againAfterError', suggestions: [] }, { messageId: 'refusedCommit' }],
    },
  ],
});
