import { expect, it } from 'vitest';
import { noAbortableHandlingAroundAbort } from '../../../src/rules/no-abortable-handling-around-abort.ts';
import { confluent, kafkajs, nestjs, platformatic, rdkafka } from '../../harness/client-preludes.ts';
import { begunPublisher } from '../../harness/programs/kafkajs.ts';
import { messagesFrom } from '../../harness/reports.ts';
import { RuleTester } from '../../harness/rule-tester.ts';

const ruleTester = new RuleTester();

ruleTester.run('no-abortable-handling-around-abort', noAbortableHandlingAroundAbort, {
  assertionOptions: { requireData: true, requireLocation: true },
  valid: [
    {
      name: 'logs the error of the abort and throws the one of the send',
      code: kafkajs(`
export async function publish(transaction, messages) {
  try {
    await transaction.send({ messages });
  } catch (error) {
    await transaction.abort().catch((abortError) => console.error(abortError));
    throw error;
  }
}
export const begin = () => producer.transaction();
`),
    },
    {
      name: 'aborts again after a time-out alone',
      code: rdkafka(`
export async function rollBack() {
  for (let left = 3; ; left -= 1) {
    try {
      return await abort();
    } catch (error) {
      if (left === 0 || !error.isRetriable) throw error;
    }
  }
}
`),
    },
    {
      name: 'closes the producer when the abort fails',
      code: confluent(`
export async function rollBack() {
  try {
    await producer.abort();
  } catch (error) {
    await producer.disconnect();
    throw error;
  }
}
`),
    },
    {
      name: 'tests the error of a commit for an abortable error',
      code: rdkafka(`
export async function finish() {
  try {
    await commit();
  } catch (error) {
    if (error.isTxnRequiresAbort) await abort();
    throw error;
  }
}
`),
    },
    {
      name: 'tests the error of the abort for fencing',
      code: platformatic(`
export async function rollBack(transaction) {
  const own = await producer.beginTransaction();
  try {
    await own.abort();
  } catch (error) {
    if (error.findBy?.('apiId', 'PRODUCER_FENCED')) await producer.close();
    throw error;
  }
}
`),
    },
    {
      name: 'aborts every transaction of a loop once',
      code: kafkajs(`
export async function publish(batches) {
  for (const messages of batches) {
    const transaction = await producer.transaction();
    try {
      await transaction.send({ topic: 'orders', messages });
    } catch (error) {
      await transaction.abort();
      throw error;
    }
    await transaction.commit();
  }
}
`),
    },
    {
      name: 'repeats the abort of a database session',
      code: `
import 'kafkajs';
import mongoose from 'mongoose';
export async function rollBack() {
  const session = await mongoose.startSession();
  for (;;) {
    try {
      return await session.abortTransaction();
    } catch (error) {
      if (error.code !== 'TRANSACTION_ABORTABLE') throw error;
    }
  }
}
`,
    },
  ],
  invalid: [
    {
      name: 'does not advise repeating the abort where the client may be kafkajs',
      diff: ` export async function publish(producer, messages) {
   const transaction = await producer.transaction();
   await transaction.send({ topic: 'orders', messages });
-  for (;;) {
-    try {
-      return await transaction.abort();
-    } catch (error) {
-      console.warn(error);
-    }
+  try {
+    return await transaction.abort();
+  } catch (error) {
+    console.warn(error);
+    throw error;
   }
 }`,
      errors: [
        {
          messageId: 'anyClient',
          message:
            'This repeats `abort()` (line 6) even after an application-recoverable error. Abort once. After any error, even from the begin or the abort, exit the process, or replace the producer in the code that creates it.',
          line: 4,
          column: 3,
          endLine: 4,
          endColumn: 11,
          suggestions: [
            {
              messageId: 'abortOnce',
              desc: 'Remove the retry, and abort once. Records can be lost or duplicated unless a failed abort leads to a new producer, or in a consumer to an exit.',
            },
          ],
        },
      ],
    },
    {
      name: 'aborts again in a loop whatever the error',
      diff: confluent(`
 export async function rollBack() {
-  for (let left = 3; left > 0; left -= 1) {
-    try {
-      return await producer.abort();
-    } catch (error) {
-      console.warn(error);
-    }
+  try {
+    return await producer.abort();
+  } catch (error) {
+    console.warn(error);
   }
   await producer.disconnect();
 }
`),
      errors: [
        {
          messageId: 'again',
          message:
            'This repeats `abort()` (line 5) even after an application-recoverable error such as ERR__FENCED. Abort again only if `error.code === KafkaJS.ErrorCodes.ERR__TIMED_OUT`. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
          line: 3,
          column: 3,
          endLine: 3,
          endColumn: 42,
          suggestions: [
            {
              messageId: 'abortOnce',
              desc: 'Remove the retry, and abort once. Records can be lost or duplicated unless a failed abort leads to a new producer, or in a consumer to an exit.',
            },
          ],
        },
      ],
    },
    {
      name: 'aborts again in a loop with kafkajs, where a failed abort ends the transaction',
      diff: kafkajs(`
 export async function publish(messages) {
   const transaction = await producer.transaction();
   try {
     await transaction.send({ topic: 'orders', messages });
   } catch (error) {
-    for (let left = 3; left > 0; left -= 1) {
-      try {
-        await transaction.abort();
-        break;
-      } catch (abortError) {
-        console.warn(abortError);
-      }
+    try {
+      await transaction.abort();
+    } catch (abortError) {
+      console.warn(abortError);
     }
     throw error;
   }
   await transaction.commit();
 }
`),
      errors: [
        {
          messageId: 'ended',
          message:
            'kafkajs rejects a second abort once `abort()` (line 9) has failed, even with a producer-retriable error such as REQUEST_TIMED_OUT. Abort once. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
          line: 7,
          column: 5,
          endLine: 7,
          endColumn: 44,
        },
      ],
    },
    {
      name: 'aborts again by recursion',
      code: platformatic(`
async function rollBack(transaction) {
  try {
    await transaction.abort();
  } catch (error) {
    await rollBack(transaction);
  }
}
export async function publish(messages) {
  const transaction = await producer.beginTransaction();
  try {
    await transaction.send({ messages });
  } catch (error) {
    await rollBack(transaction);
    throw error;
  }
  await transaction.commit();
}
`),
      errors: [
        {
          messageId: 'again',
          message:
            "This repeats `abort()` (line 4) even after an application-recoverable error such as PRODUCER_FENCED. Abort again only if `error.findBy?.('code', 'PLT_KFK_NETWORK')`. After any error, even from the begin or the abort, replace the producer: close it, ignoring errors, and create a new one when the next transaction starts.",
          line: 6,
          column: 11,
          endLine: 6,
          endColumn: 32,
        },
      ],
    },
    {
      name: 'repeats the abort with p-retry',
      diff: rdkafka(`
-import pRetry from 'p-retry';
-export const rollBack = () => pRetry(() => abort(), { retries: 5 });
+export const rollBack = () => abort();
`),
      errors: [
        {
          messageId: 'again',
          message:
            'This repeats `abort()` (line 3) even after an application-recoverable error such as ERR__FENCED. Abort again only if `error.isRetriable`. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
          line: 3,
          column: 31,
          endLine: 3,
          endColumn: 68,
          suggestions: [
            {
              messageId: 'abortOnce',
              desc: 'Remove the retry, and abort once. Records can be lost or duplicated unless a failed abort leads to a new producer, or in a consumer to an exit.',
            },
          ],
        },
      ],
    },
    {
      name: 'tests isTxnRequiresAbort on the error of an abort',
      diff: rdkafka(`
 export function rollBack(done) {
   producer.abortTransaction(5000, (error) => {
-    if (error && error.isTxnRequiresAbort) return producer.abortTransaction(5000, done);
     done(error);
   });
 }
`),
      errors: [
        {
          messageId: 'abortableTest',
          message:
            'This checks the error from `abortTransaction()` (line 3) for `isTxnRequiresAbort`, but a failed abort must not be treated as abortable (KIP-1050). Remove the branch. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
          line: 4,
          column: 18,
          endLine: 4,
          endColumn: 42,
          suggestions: [
            {
              messageId: 'removeBranch',
              desc: 'Remove the check and its branch. Records can be lost, or a recovery skipped, if your client or a wrapper does raise that error.',
            },
          ],
        },
      ],
    },
    {
      name: 'tests the name TransactionAbortableException in the handler of an abort',
      code: kafkajs(`
export async function publish(messages) {
  const transaction = await producer.transaction();
  try {
    await transaction.send({ topic: 'orders', messages });
  } catch (error) {
    try {
      await transaction.abort();
    } catch (abortError) {
      if (abortError.name === 'TransactionAbortableException') console.warn('again?');
      throw abortError;
    }
    throw error;
  }
  await transaction.commit();
}
`),
      output: kafkajs(`
export async function publish(messages) {
  const transaction = await producer.transaction();
  try {
    await transaction.send({ topic: 'orders', messages });
  } catch (error) {
    await transaction.abort();
    throw error;
  }
  await transaction.commit();
}
`),
      errors: [
        {
          messageId: 'abortableTest',
          message:
            'This checks the error from `abort()` (line 8) for `TransactionAbortableException`, but a failed abort must not be treated as abortable (KIP-1050). Remove the branch. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
          line: 10,
          column: 11,
          endLine: 10,
          endColumn: 62,
        },
      ],
    },
    {
      name: 'tests the code 120 in a rejection handler of an abort',
      diff: confluent(`
 export const rollBack = () =>
-  producer.abort().catch((error) => {
-    if (error.code === 120) return producer.abort();
-    throw error;
-  });
+  producer.abort();
`),
      errors: [
        {
          messageId: 'abortableTest',
          message:
            'This checks the error from `abort()` (line 3) for `120`, but a failed abort must not be treated as abortable (KIP-1050). Remove the branch. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
          line: 4,
          column: 9,
          endLine: 4,
          endColumn: 27,
          suggestions: [
            {
              messageId: 'removeBranch',
              desc: 'Remove the check and its branch. Records can be lost, or a recovery skipped, if your client or a wrapper does raise that error.',
            },
          ],
        },
      ],
    },
    {
      name: 'tests the type TRANSACTION_ABORTABLE in a service of NestJS',
      code: nestjs(`
export class Orders {
  constructor(private readonly client: ClientKafka) {}
  async rollBack(transaction: Transaction) {
    try {
      await transaction.abort();
    } catch (error) {
      if ((error as { type?: string }).type === 'TRANSACTION_ABORTABLE') console.warn(error);
      throw error;
    }
  }
}
`),
      errors: [
        {
          messageId: 'abortableTest',
          message:
            'This checks the error from `abort()` (line 6) for `TRANSACTION_ABORTABLE`, but a failed abort must not be treated as abortable (KIP-1050). Remove the branch. After any error, even from the begin or the abort, exit the process, or replace the producer in the code that creates it.',
          line: 8,
          column: 11,
          endLine: 8,
          endColumn: 72,
          suggestions: [
            {
              messageId: 'removeBranch',
              desc: 'Remove the check and its branch. Records can be lost, or a recovery skipped, if your client or a wrapper does raise that error.',
              output: nestjs(`
export class Orders {
  constructor(private readonly client: ClientKafka) {}
  async rollBack(transaction: Transaction) {
    await transaction.abort();
  }
}
`),
            },
          ],
        },
      ],
    },
  ],
});

it('names the flag that a check compares with `true`', () => {
  const code = kafkajs(`const has = (field, value) => (error) => error[field] === value;
    ${begunPublisher("await tx.abort().catch((error) => { if (has('abortable', true)(error)) return tx.abort(); throw error; });")}`);

  expect(messagesFrom('no-abortable-handling-around-abort', code)).toEqual([
    'This checks the error from `abort()` (line 2) for `abortable`, but a failed abort must not be treated as abortable (KIP-1050). Remove the branch. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
  ]);
});
