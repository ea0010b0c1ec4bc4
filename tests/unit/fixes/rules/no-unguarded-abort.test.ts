import { describe } from 'vitest';
import { noUnguardedAbort } from '../../../../src/rules/no-unguarded-abort.ts';
import { kafkajs } from '../../../harness/client-preludes.ts';
import { KAFKAJS } from '../../../harness/fix-preludes.ts';
import { itFixesOnly } from '../../../harness/fixes/variations.ts';
import { RuleTester } from '../../../harness/rule-tester.ts';

const SEND = 'await producer.send(record);';
const COMMIT = 'await producer.commitTransaction();';
const javaApi = (test: string, attempt: string, rest = ''): string => `
export async function publish(producer, record) {
  await producer.beginTransaction();
  try { ${attempt} } catch (error) {
    if (${test}) await producer.abortTransaction();
    throw error;
  }
  ${rest}
}`;

new RuleTester().run('fixes of no-unguarded-abort', noUnguardedAbort, {
  valid: [
    {
      name: "aborts only after an abortable error, with the Java client's API",
      code: javaApi("error.name === 'TransactionAbortableException'", `${SEND} ${COMMIT}`),
    },
    {
      name: "also aborts after a send's timeout, with the Java client's API",
      code: javaApi(
        "['TransactionAbortableException', 'TimeoutException'].includes(error.name)",
        SEND,
        COMMIT,
      ),
    },
  ],
  invalid: [
    {
      name: "throws both errors, with the Java client's API",
      filename: 'file.js',
      diff: `
 export async function publish(producer, record) {
   await producer.beginTransaction();
   try {
     await producer.send(record);
   } catch (error) {
-    await producer.abortTransaction();
+    await producer.abortTransaction().catch((abortError) => {
+      throw new AggregateError([error, abortError], 'Failed to abort the transaction');
+    });
     throw error;
   }
   await producer.commitTransaction();
 }
`,
      errors: [
        {
          messageId: 'unguardedJava',
          suggestions: [
            {
              messageId: 'throwBoth',
              desc: 'If the abort fails, throw both errors in an AggregateError. Check that each caller replaces the producer after that error.',
            },
          ],
        },
      ],
    },
    {
      name: "offers no log line where AggregateError is something else, with the Java client's API",
      code: javaApi("error.name !== 'ProducerFencedException'", SEND, COMMIT) + '\nclass AggregateError {}',
      errors: [{ messageId: 'unguardedJava' }],
    },
    {
      name: 'logs the failure of the abort',
      diff: kafkajs(`
 export async function publish(messages) {
 	const transaction = await producer.transaction();
 	try {
 		await transaction.send({ topic: "orders", messages });
 	} catch (reason) {
-		await transaction.abort();
+		await transaction.abort().catch((abortError: unknown) => console.error('Failed to abort the transaction:', abortError));
 		throw reason;
 	}
 	await transaction.commit();
 }
`),
      errors: [
        {
          messageId: 'unguarded',
          suggestions: [
            {
              messageId: 'guard',
              desc: "Log the abort's error, and go on with the original one. Records can be lost or duplicated if your code then retries with the same producer.",
            },
          ],
        },
      ],
    },
    {
      name: 'finds a name that is free',
      diff: kafkajs(`
 export async function publish(messages) {
   const transaction = await producer.transaction();
   try {
     await transaction.send({ topic: 'orders', messages });
   } catch (error) {
     let abortError;
-    await transaction.abort();
+    await transaction.abort().catch((abortFailure: unknown) => console.error('Failed to abort the transaction:', abortFailure));
     throw error;
   }
   await transaction.commit();
 }
`),
      errors: [
        {
          messageId: 'unguarded',
          suggestions: [
            {
              messageId: 'guard',
              desc: "Log the abort's error, and go on with the original one. Records can be lost or duplicated if your code then retries with the same producer.",
            },
          ],
        },
      ],
    },
    {
      name: 'guards where the catch throws something else',
      diff: kafkajs(`
 export async function publish(messages) {
   const transaction = await producer.transaction();
   try {
     await transaction.send({ topic: 'orders', messages });
   } catch (error) {
-    await transaction.abort();
+    await transaction.abort().catch((abortError: unknown) => console.error('Failed to abort the transaction:', abortError));
     throw new Error('not published', { cause: error });
   }
   await transaction.commit();
 }
`),
      errors: [
        {
          messageId: 'unguarded',
          suggestions: [
            {
              messageId: 'guard',
              desc: "Log the abort's error, and go on with the original one. Records can be lost or duplicated if your code then retries with the same producer.",
            },
          ],
        },
      ],
    },
    ...[
      ['logger.warn(error)', 'logger.warn'],
      ["logger.info('rolling back')", 'logger.error'],
    ].map(([own, used]) => ({
      name: `uses the logger of ${own}`,
      filename: 'file.js',
      diff: kafkajs(`
 import { logger } from './logger.js';
 export async function publish(messages) {
   const transaction = await producer.transaction();
   try {
     await transaction.send({ topic: 'orders', messages });
   } catch (error) {
     ${own};
-    await transaction.abort();
+    await transaction.abort().catch((abortError) => ${used}(\`Failed to abort the transaction: \${String(abortError)}\`));
     throw error;
   }
   await transaction.commit();
 }
`),
      errors: [
        {
          messageId: 'unguarded',
          suggestions: [
            {
              messageId: 'guard',
              desc: "Log the abort's error, and go on with the original one. Records can be lost or duplicated if your code then retries with the same producer.",
            },
          ],
        },
      ],
    })),
    {
      name: 'offers nothing where console is something else',
      code: kafkajs(`
export const publish = async (messages, console) => {
  const transaction = await producer.transaction();
  try {
    await transaction.send({ topic: 'orders', messages });
  } catch (error) {
    await transaction.abort();
    throw error;
  }
  await transaction.commit();
};
`),
      errors: [{ messageId: 'unguarded' }],
    },
  ],
});

describe('guarding an abort', () => {
  const program = (caller: string): string => `${KAFKAJS}
    async function place(m) {
      const tx = await producer.transaction();
      try { await tx.send(m); } catch (error) { await tx.abort(); throw error; }
      await tx.commit();
    }
    export async function run(m) {
      try { await place(m); } catch (error) { ${caller} throw error; }
    }`;

  itFixesOnly('no-unguarded-abort', program, {
    suggested: [[`console.error(error);`]],
    unsafe: [[`if (error.type === 'INVALID_PRODUCER_EPOCH') await producer.disconnect();`]],
  });
});
