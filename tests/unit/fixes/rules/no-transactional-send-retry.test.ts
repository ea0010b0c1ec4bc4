import { describe, expect, it } from 'vitest';
import { noTransactionalSendRetry } from '../../../../src/rules/no-transactional-send-retry.ts';
import { kafkajs } from '../../../harness/client-preludes.ts';
import {
  CONFLUENT,
  consumed,
  inTransaction,
  KAFKAJS,
  PLATFORMATIC,
  supervised,
} from '../../../harness/fix-preludes.ts';
import { onlyOfferOf } from '../../../harness/fixes/first-offer.ts';
import { offersOf } from '../../../harness/offered.ts';
import { RuleTester } from '../../../harness/rule-tester.ts';

const SEND_ONCE =
  'Remove the retry, and send once. Records are lost unless each caller keeps those of a failed send, and recovers the producer before it sends them again.';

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

describe('a resend becomes an abort', () => {
  const RETRY = 'try { await tx.send(m); } catch { await tx.send(m); }';
  const run = inTransaction(RETRY);
  const calledWith = (handler: string, end = 'return { error }'): string => `${run.replace('export ', '')}
    export async function call(m) { try { await run(m); } catch (error) { ${handler}; ${end}; } }`;
  const offer = (code: string): string | string[] => onlyOfferOf('no-transactional-send-retry', code);

  it.each([
    ['the process ends', `${KAFKAJS}\n${supervised(run)}`],
    [
      'the producer is replaced',
      `${KAFKAJS}\n${calledWith('await producer.disconnect(); producer = make()', 'throw error')}`,
    ],
    [
      'each call makes a producer',
      `${KAFKAJS}\n${calledWith('', 'throw error').replace('producer.transaction', 'make().transaction')}`,
    ],
    [
      'the process ends, with Platformatic',
      `${PLATFORMATIC}\n${supervised(run).replace('.transaction(', '.beginTransaction(')}`,
    ],
  ])('by an editor fix if it has a caller, where %s', (_, code) => {
    expect(offersOf(code, 'program.ts', /send-retry/)).toEqual([
      {
        summary: 'editor: Remove the retry, and send once.',
        output: code.replace(RETRY, 'await tx.send(m);'),
      },
    ]);
  });

  it('by a suggestion where the entry point returns the error', () => {
    expect(offer(`${KAFKAJS}\n${calledWith('await producer.disconnect(); producer = make()')}`)).toEqual([
      'Remove the retry, and send once. Records are lost unless each caller keeps those of a failed send, and recovers the producer before it sends them again.',
    ]);
  });

  it.each([
    ['a caller carries on with the producer', `${KAFKAJS}\n${calledWith('')}`],
    ['the producer is only disconnected', `${KAFKAJS}\n${calledWith('await producer.disconnect()')}`],
    ['only some errors replace it', `${KAFKAJS}\n${calledWith('if (library.isBad(m)) producer = make()')}`],
    ['a consumer delivers the record again', `${KAFKAJS}\n${consumed(run)}`],
    ['unknown callers cannot replace it', `${KAFKAJS}\n${run}`],
    [
      'Platformatic keeps it',
      `${PLATFORMATIC}\n${calledWith('').replace('.transaction(', '.beginTransaction(')}`,
    ],
    [
      'a producer of unknown origin is kept',
      `declare const producer, undo;\n${calledWith('').replaceAll('send(m)', "send({ topic: 't', messages: m })")}`,
    ],
  ])('not at all where %s', (_, code) => {
    expect(offer(code)).toEqual([]);
  });

  it("by an editor fix where the producer is the caller's", () => {
    const code = `${KAFKAJS}\n${inTransaction(RETRY, "producer: import('kafkajs').Producer, m")}`;

    expect(offer(code)).toEqual([
      'Remove the retry, and send once. Records are lost unless each caller keeps those of a failed send, and recovers the producer before it sends them again.',
    ]);
  });

  it('not at all where the retry also waits for a full queue', () => {
    const retry = (code: string): string =>
      `${CONFLUENT}\n${inTransaction(`for (;;) { try { await tx.send(m); break; } catch (e) { if (e.code !== ErrorCodes.${code} && e.code !== ErrorCodes.ERR__MSG_TIMED_OUT) throw e; } }`)}`;

    expect(offer(retry('ERR__QUEUE_FULL'))).toEqual([]);
    expect(offer(retry('ERR__TIMED_OUT'))).toEqual([
      'Remove the retry, and send once. Records are lost unless each caller keeps those of a failed send, and recovers the producer before it sends them again.',
    ]);
  });
});
