import { expect, it } from 'vitest';
import { noFloatingTransactionCall } from '../../../../src/rules/no-floating-transaction-call.ts';
import { confluent, kafkajs } from '../../../harness/client-preludes.ts';
import { offerWithHelper } from '../../../harness/fixes/first-offer.ts';
import { RuleTester } from '../../../harness/rule-tester.ts';

new RuleTester().run('fixes of no-floating-transaction-call', noFloatingTransactionCall, {
  valid: [],
  invalid: [
    {
      name: 'awaits in an async function',
      diff: kafkajs(`
 export async function publish(messages) {
   const transaction = await producer.transaction();
   try {
-    transaction.send({ topic: 'orders', messages });
+    await transaction.send({ topic: 'orders', messages });
   } catch (error) {
     await transaction.abort().catch(() => {});
     throw error;
   }
   await transaction.commit();
 }
`),
      errors: [
        {
          messageId: 'beforeEnd',
          suggestions: [
            {
              messageId: 'await',
              desc: 'Add `await`. Records can be lost or duplicated by the code that then runs, or by changes during the wait.',
            },
          ],
        },
      ],
    },
    {
      name: 'awaits instead of void',
      diff: kafkajs(`
 export async function publish(messages) {
   const transaction = await producer.transaction();
   try {
-    void transaction.send({ topic: 'orders', messages });
+    await transaction.send({ topic: 'orders', messages });
   } catch (error) {
     await transaction.abort().catch(() => {});
     throw error;
   }
   await transaction.commit();
 }
`),
      errors: [
        {
          messageId: 'beforeEnd',
          suggestions: [
            {
              messageId: 'await',
              desc: 'Add `await`. Records can be lost or duplicated by the code that then runs, or by changes during the wait.',
            },
          ],
        },
      ],
    },
    {
      name: 'awaits a chain as a whole',
      diff: kafkajs(`
 export async function publish(messages) {
   const transaction = await producer.transaction();
   try {
-    transaction
+    await transaction
       .send({ topic: 'orders', messages })
       .then(() => console.info('sent'));
   } catch (error) {
     await transaction.abort().catch(() => {});
     throw error;
   }
   await transaction.commit();
 }
`),
      errors: [
        {
          messageId: 'beforeEnd',
          suggestions: [
            {
              messageId: 'await',
              desc: 'Add `await`. Records can be lost or duplicated by the code that then runs, or by changes during the wait.',
            },
          ],
        },
      ],
    },
    {
      name: 'awaits all that a map makes, in turn',
      diff: kafkajs(`
 export async function publish(messages: Message[]) {
   const transaction = await producer.transaction();
   try {
-    messages.map(async (message) => transaction.send({ topic: 'orders', messages: [message] }));
+    for (const message of messages) {
+      await transaction.send({ topic: 'orders', messages: [message] });
+    }
   } catch (error) {
     await transaction.abort().catch(() => {});
     throw error;
   }
   await transaction.commit();
 }
`),
      errors: [
        {
          messageId: 'beforeEnd',
          suggestions: [
            {
              messageId: 'loop',
              desc: 'Replace `map` with a `for...of` loop. If other code changes the list while the loop waits, records can be lost or duplicated.',
            },
          ],
        },
      ],
    },
    {
      name: 'turns a map into a loop, even where sends may overlap',
      diff: confluent(`
 export async function publish(messages: Message[]) {
   const transaction = await producer.transaction();
   try {
-    messages.map(async (message) => transaction.send({ topic: 'orders', messages: [message] }));
+    for (const message of messages) {
+      await transaction.send({ topic: 'orders', messages: [message] });
+    }
   } catch (error) {
     await transaction.abort().catch(() => {});
     throw error;
   }
   await transaction.commit();
 }
`),
      errors: [
        {
          messageId: 'dropped',
          suggestions: [
            {
              messageId: 'loop',
              desc: 'Replace `map` with a `for...of` loop. If other code changes the list while the loop waits, records can be lost or duplicated.',
            },
          ],
        },
      ],
    },
    ...[
      'const rows = parser.parseFile(file)',
      'const rows = await parser.openFile(file)',
      'const rows = new Map(parser.entries)',
      'const rows: Map<string, string> = parser.rows',
      'const rows = parser.rows',
      'const { rows } = parser',
    ].map((declaration) => ({
      name: `offers no loop after \`${declaration}\`, which may be a Map or a stream`,
      code: kafkajs(`
export async function publish(parser, file) {
  ${declaration};
  const transaction = await producer.transaction();
  rows.forEach(async (value) => {
    await transaction.send({ topic: 'orders', messages: [{ value }] });
  });
  await transaction.commit();
}
`),
      errors: [{ messageId: 'beforeEnd' }],
    })),
    ...[
      'const rows = new Set(parser.rows)',
      'const rows: ReadonlySet<string> = parser.rows',
      'const rows = [...parser.rows].filter(Boolean)',
    ].map((declaration) => ({
      name: `offers a loop after \`${declaration}\``,
      diff: kafkajs(`
 export async function publish(parser) {
   ${declaration};
   const transaction = await producer.transaction();
   try {
-    rows.forEach(async (value) => {
+    for (const value of rows) {
       await transaction.send({ topic: 'orders', messages: [{ value }] });
-    });
+    }
   } catch (error) {
     await transaction.abort().catch(() => {});
     throw error;
   }
   await transaction.commit();
 }
`),
      errors: [
        {
          messageId: 'beforeEnd',
          suggestions: [
            {
              messageId: 'loop',
              desc: 'Replace `forEach` with a `for...of` loop. If other code changes the list while the loop waits, records can be lost or duplicated.',
            },
          ],
        },
      ],
    })),
    {
      name: 'offers to go through the items one by one',
      diff: kafkajs(`
 export async function publish(messages: Message[]) {
   const transaction = await producer.transaction();
   try {
-    messages.forEach(async ({ key, value }) => {
+    for (const { key, value } of messages) {
       await transaction.send({ topic: 'orders', messages: [{ key, value }] });
-    });
+    }
   } catch (error) {
     await transaction.abort().catch(() => {});
     throw error;
   }
   await transaction.commit();
 }
`),
      errors: [
        {
          messageId: 'beforeEnd',
          suggestions: [
            {
              messageId: 'loop',
              desc: 'Replace `forEach` with a `for...of` loop. If other code changes the list while the loop waits, records can be lost or duplicated.',
            },
          ],
        },
      ],
    },
    {
      name: "offers nothing where an item's function returns early",
      code: kafkajs(`
export async function publish(messages: Message[]) {
  const transaction = await producer.transaction();
  try {
    messages.forEach(async (message) => {
      if (!message) return;
      await transaction.send({ topic: 'orders', messages: [message] });
    });
  } catch (error) {
    await transaction.abort().catch(() => {});
    throw error;
  }
  await transaction.commit();
}
`),
      errors: [{ messageId: 'beforeEnd' }],
    },
    {
      name: 'guards an abort that it waits for in a handler',
      diff: kafkajs(`
 export async function publish(messages) {
   const transaction = await producer.transaction();
   try {
     await transaction.send({ topic: 'orders', messages });
   } catch (error) {
-    transaction.abort();
+    await transaction.abort().catch((abortError: unknown) => console.error('Failed to abort the transaction:', abortError));
     throw error;
   }
   await transaction.commit();
 }
`),
      errors: [
        {
          messageId: 'neverAwaited',
          suggestions: [
            {
              messageId: 'await',
              desc: 'Add `await`. Records can be lost or duplicated by the code that then runs, or by changes during the wait.',
            },
          ],
        },
      ],
    },
    {
      name: 'offers to make a handler async',
      diff: kafkajs(`
 export const publish = (messages) =>
   producer.transaction().then((transaction) =>
     transaction.send({ topic: 'orders', messages }).then(
       () => transaction.commit(),
-      (reason) => {
-        transaction.abort();
+      async (reason) => {
+        await transaction.abort().catch((abortError: unknown) => console.error('Failed to abort the transaction:', abortError));
         throw reason;
       },
     ),
   );
`),
      errors: [
        {
          messageId: 'neverAwaited',
          suggestions: [
            {
              messageId: 'makeAsync',
              desc: 'Make the function async and add `await`. Records can be lost or duplicated by the code that then runs, or by changes during the wait.',
            },
          ],
        },
      ],
    },
    {
      name: 'only suggests at the top level',
      diff: kafkajs(`
 const transaction = await producer.transaction();
 try {
-  transaction.send({ topic: 'orders', messages: [] });
+  await transaction.send({ topic: 'orders', messages: [] });
 } catch (error) {
   await transaction.abort().catch(() => {});
   throw error;
 }
 await transaction.commit();
`),
      errors: [
        {
          messageId: 'beforeEnd',
          suggestions: [
            {
              messageId: 'await',
              desc: 'Add `await`. Records can be lost or duplicated by the code that then runs, or by changes during the wait.',
            },
          ],
        },
      ],
    },
    {
      name: 'offers nothing in a function that is not async',
      code: kafkajs(`
export function publish(messages) {
  producer.transaction().then((transaction) => transaction.send({ topic: 'orders', messages }).then(() => transaction.commit()));
}
`),
      errors: [{ messageId: 'dropped' }],
    },
    {
      name: 'offers to wait for all at the top level, in turn',
      diff: kafkajs(`
 const transaction = await producer.transaction();
 try {
-  [1, 2].map(async (value) => transaction.send({ topic: 'orders', messages: [{ value }] }));
+  for (const value of [1, 2]) {
+    await transaction.send({ topic: 'orders', messages: [{ value }] });
+  }
 } catch (error) {
   await transaction.abort().catch(() => {});
   throw error;
 }
 await transaction.commit();
`),
      errors: [
        {
          messageId: 'beforeEnd',
          suggestions: [
            {
              messageId: 'loop',
              desc: 'Replace `map` with a `for...of` loop. If other code changes the list while the loop waits, records can be lost or duplicated.',
            },
          ],
        },
      ],
    },
    {
      name: 'turns a map into a loop at the top level, even where sends may overlap',
      diff: confluent(`
 const transaction = await producer.transaction();
 try {
-  [1, 2].map(async (value) => transaction.send({ topic: 'orders', messages: [{ value }] }));
+  for (const value of [1, 2]) {
+    await transaction.send({ topic: 'orders', messages: [{ value }] });
+  }
 } catch (error) {
   await transaction.abort().catch(() => {});
   throw error;
 }
 await transaction.commit();
`),
      errors: [
        {
          messageId: 'dropped',
          suggestions: [
            {
              messageId: 'loop',
              desc: 'Replace `map` with a `for...of` loop. If other code changes the list while the loop waits, records can be lost or duplicated.',
            },
          ],
        },
      ],
    },
  ],
});

it.each(['as', 'satisfies'])('awaits a whole `%s` expression', (operator) => {
  const send = `tx.send(record) ${operator} Promise<unknown>`;

  expect(offerWithHelper('', `${send};`)?.output).toContain(`await (${send});`);
});
