import { RuleTester } from '../../../harness/rule-tester.ts';
import { requireApplicationRecoverablePath } from '../../../../src/rules/require-application-recoverable-path.ts';
import { confluent, kafkajs, platformatic, rdkafka } from '../../../harness/client-preludes.ts';
import { relayed, supervised } from '../../../harness/fix-preludes.ts';

new RuleTester().run('fixes of require-application-recoverable-path', requireApplicationRecoverablePath, {
  valid: [],
  invalid: [
    {
      name: 'rethrows after an abort that may follow the commit',
      diff: supervised(
        kafkajs(`
 export async function publish(record, park) {
   const transaction = await producer.transaction();
   try {
     await transaction.send(record);
     await transaction.commit();
   } catch (error) {
     await transaction.abort().catch(() => {});
+    throw error;
   }
 }
`),
      ),
      errors: [
        {
          messageId: 'swallowed',
          suggestions: [
            {
              messageId: 'rethrow',
            },
          ],
        },
      ],
    },
    {
      name: 'suggests that for unknown callers',
      diff: relayed(
        kafkajs(`
 export async function publish(record, park) {
   const transaction = await new Kafka({}).producer({ transactionalId: 'own' }).transaction();
   try {
     await transaction.send(record);
     await transaction.commit();
   } catch (error) {
     await transaction.abort().catch(() => {});
+    throw error;
   }
 }
`),
      ),
      errors: [
        {
          messageId: 'swallowed',
          suggestions: [
            {
              messageId: 'rethrow',
            },
          ],
        },
      ],
    },
    {
      name: 'throws what was logged, for the consumer to deliver again',
      diff: confluent(`
 export const start = () =>
   new KafkaJS.Kafka({}).consumer({}).run({
     eachMessage: async ({ message }) => {
       const transaction = await producer.transaction();
       try {
         await transaction.send({ topic: 'orders', messages: [message] });
       } catch (error) {
         console.error(error);
         await transaction.abort().catch(() => {});
-        return;
+        throw error;
       }
       await transaction.commit();
     },
   });
`),
      errors: [
        {
          messageId: 'aborted',
          suggestions: [
            {
              messageId: 'rethrow',
              desc: 'Rethrow `error`. Records are lost if a caller skips them, and duplicated if it resends after a failed commit, so check that each caller handles the error.',
            },
          ],
        },
      ],
    },
    {
      name: 'gives the error a name that is free',
      diff: supervised(
        kafkajs(`
 export async function finish(error) {
   const transaction = await producer.transaction();
   await transaction.send({ topic: 'orders', messages: [error] });
   try {
     await transaction.commit();
-  } catch {
+  } catch (err) {
     console.warn('not committed', error);
+    throw err;
   }
 }
`),
      ),
      errors: [
        {
          messageId: 'swallowed',
          suggestions: [
            {
              messageId: 'rethrow',
              desc: 'Rethrow `err`. Records are lost if a caller skips them, and duplicated if it resends after a failed commit, so check that each caller handles the error.',
            },
          ],
        },
      ],
    },
    {
      name: 'removes a catch that does nothing',
      diff: supervised(
        kafkajs(`
 export async function finish() {
   const transaction = await producer.transaction();
   await transaction.send({ topic: 'orders', messages: [] });
-  try {
-    await transaction.commit();
-  } catch {}
+  await transaction.commit();
 }
`),
      ),
      errors: [
        {
          messageId: 'swallowed',
          suggestions: [
            {
              messageId: 'removeCatch',
              desc: 'Remove the handler so that the error propagates. Records are lost if a caller skips them, and duplicated if it resends after a failed commit, so check that each caller handles the error.',
            },
          ],
        },
      ],
    },
    {
      name: 'keeps the comment of a catch that does nothing',
      diff: supervised(
        kafkajs(`
 export async function finish() {
   const transaction = await producer.transaction();
   await transaction.send({ topic: 'orders', messages: [] });
   try {
     await transaction.commit();
   } catch (error) {
     // It will be there.
+    throw error;
   }
 }
`),
      ),
      errors: [
        {
          messageId: 'swallowed',
          suggestions: [
            {
              messageId: 'rethrow',
              desc: 'Rethrow `error`. Records are lost if a caller skips them, and duplicated if it resends after a failed commit, so check that each caller handles the error.',
            },
          ],
        },
      ],
    },
    {
      name: 'throws in a block on one line',
      diff: supervised(
        kafkajs(`
 export async function finish() {
   const transaction = await producer.transaction();
   await transaction.send({ topic: 'orders', messages: [] });
-  try { await transaction.commit(); } catch (error) { console.warn(error) }
+  try { await transaction.commit(); } catch (error) { console.warn(error); throw error; }
 }
`),
      ),
      errors: [
        {
          messageId: 'swallowed',
          suggestions: [
            {
              messageId: 'rethrow',
              desc: 'Rethrow `error`. Records are lost if a caller skips them, and duplicated if it resends after a failed commit, so check that each caller handles the error.',
            },
          ],
        },
      ],
    },
    {
      name: 'throws in a program without semicolons',
      diff: supervised(
        kafkajs(`
 export async function finish() {
   const transaction = await producer.transaction()
   await transaction.send({ topic: 'orders', messages: [] })
   try {
     await transaction.commit()
   } catch (error) {
     console.warn(error)
+    throw error
   }
 }
`),
      ),
      errors: [
        {
          messageId: 'swallowed',
          suggestions: [
            {
              messageId: 'rethrow',
              desc: 'Rethrow `error`. Records are lost if a caller skips them, and duplicated if it resends after a failed commit, so check that each caller handles the error.',
            },
          ],
        },
      ],
    },
    {
      name: 'throws at the end of a handler of a promise',
      diff: supervised(
        kafkajs(`
 export async function finish() {
   const transaction = await producer.transaction();
   await transaction.send({ topic: 'orders', messages: [] });
-  await transaction.commit().catch((error) => console.warn(error));
+  await transaction.commit().catch((error) => {
+    console.warn(error);
+    throw error;
+  });
 }
`),
      ),
      errors: [
        {
          messageId: 'swallowed',
          suggestions: [
            {
              messageId: 'rethrow',
              desc: 'Rethrow `error`. Records are lost if a caller skips them, and duplicated if it resends after a failed commit, so check that each caller handles the error.',
            },
          ],
        },
      ],
    },
    {
      name: 'removes a handler of a promise that does nothing',
      diff: supervised(
        kafkajs(`
 export async function finish() {
   const transaction = await producer.transaction();
   await transaction.send({ topic: 'orders', messages: [] });
-  await transaction.commit().catch(() => {});
+  await transaction.commit();
 }
`),
      ),
      errors: [
        {
          messageId: 'swallowed',
          suggestions: [
            {
              messageId: 'removeCatch',
              desc: 'Remove the handler so that the error propagates. Records are lost if a caller skips them, and duplicated if it resends after a failed commit, so check that each caller handles the error.',
            },
          ],
        },
      ],
    },
    {
      name: 'throws from one of several exits',
      diff: supervised(
        rdkafka(`
 export async function finish() {
   try {
     await commit();
   } catch (error) {
     if (error.isTxnRequiresAbort) {
       await abort();
       throw error;
     }
     if (!error.isRetriable) {
       console.error(error);
-      return;
     }
     throw error;
   }
 }
`),
      ),
      errors: [
        {
          messageId: 'swallowed',
          suggestions: [
            {
              messageId: 'rethrow',
              desc: 'Rethrow `error`. Records are lost if a caller skips them, and duplicated if it resends after a failed commit, so check that each caller handles the error.',
            },
          ],
        },
      ],
    },
    {
      name: 'offers nothing in a listener, whose promise nobody waits for',
      code: kafkajs(`
import source from './source.js';
async function publish(order) {
  const transaction = await producer.transaction();
  try {
    await transaction.send({ topic: 'orders', messages: [order] });
    await transaction.commit();
  } catch (error) {
    console.error(error);
  }
}
source.on('order', publish);
`),
      errors: [{ messageId: 'swallowed' }],
    },
    {
      name: 'offers nothing where a timer calls the function',
      code: kafkajs(`
async function tick() {
  const transaction = await producer.transaction();
  try {
    await transaction.send({ topic: 'ticks', messages: [] });
    await transaction.commit();
  } catch (error) {
    console.error(error);
  }
}
setInterval(tick, 1000);
`),
      errors: [{ messageId: 'swallowed' }],
    },
    {
      name: 'offers nothing where nobody waits for the function',
      code: kafkajs(`
async function tick() {
  const transaction = await producer.transaction();
  try {
    await transaction.send({ topic: 'ticks', messages: [] });
    await transaction.commit();
  } catch (error) {
    console.error(error);
  }
}
export function start() {
  tick();
}
`),
      errors: [{ messageId: 'swallowed' }],
    },
    {
      name: 'offers nothing in a loop that goes on with other items',
      code: supervised(
        kafkajs(`
export async function publishAll(batches, make) {
  for (const messages of batches) {
    const own = new Kafka({}).producer({ transactionalId: messages.id, idempotent: true, maxInFlightRequests: 1 });
    const transaction = await own.transaction();
    try {
      await transaction.send({ topic: 'orders', messages });
      await transaction.commit();
    } catch (error) {
      console.error(error);
      continue;
    }
  }
}
`),
      ),
      errors: [{ messageId: 'swallowed' }],
    },
    {
      name: 'keeps what the handler does besides logging',
      diff: supervised(
        kafkajs(`
 export async function finish(failures) {
   const transaction = await producer.transaction();
   await transaction.send({ topic: 'orders', messages: [] });
   try {
     await transaction.commit();
   } catch (error) {
     failures.count += 1;
+    throw error;
   }
 }
`),
      ),
      errors: [
        {
          messageId: 'swallowed',
          suggestions: [
            {
              messageId: 'rethrow',
              desc: 'Rethrow `error`. Records are lost if a caller skips them, and duplicated if it resends after a failed commit, so check that each caller handles the error.',
            },
          ],
        },
      ],
    },
    {
      name: 'offers nothing where something follows that a throw would skip',
      code: supervised(
        kafkajs(`
export async function finish(consumer) {
  const transaction = await producer.transaction();
  await transaction.send({ topic: 'orders', messages: [] });
  try {
    await transaction.commit();
  } catch (error) {
    console.error(error);
  }
  await consumer.resume();
}
`),
      ),
      errors: [{ messageId: 'swallowed' }],
    },
    {
      name: 'offers nothing where the error has been taken apart',
      code: kafkajs(`
export async function finish() {
  const transaction = await producer.transaction();
  await transaction.send({ topic: 'orders', messages: [] });
  try {
    await transaction.commit();
  } catch ({ message }) {
    console.error(message);
  }
}
`),
      errors: [{ messageId: 'swallowed' }],
    },
    {
      name: 'suggests setting the exit code of a script',
      diff: kafkajs(`
 async function main() {
   const transaction = await producer.transaction();
   try {
     await transaction.send({ topic: 'orders', messages: [] });
   } catch (error) {
     await transaction.abort().catch(() => {});
     throw error;
   }
   await transaction.commit();
 }
 main().catch((error) => {
   console.error(error);
+  process.exitCode = 1;
 });
`),
      errors: [
        {
          messageId: 'swallowed',
          suggestions: [
            {
              messageId: 'exitCode',
              desc: 'Set a non-zero exit code. Records can be duplicated if a supervisor then runs the script again.',
            },
          ],
        },
      ],
    },
    {
      name: 'offers to remove a handler whose value is wanted',
      diff: supervised(
        platformatic(`
 export async function begin() {
-  const transaction = await producer.beginTransaction().catch(() => undefined);
+  const transaction = await producer.beginTransaction();
   if (!transaction) return;
   await transaction.abort();
 }
`),
      ),
      errors: [
        {
          messageId: 'swallowed',
          suggestions: [
            {
              messageId: 'removeCatch',
              desc: 'Remove the handler so that the error propagates. Records are lost if a caller skips them, and duplicated if it resends after a failed commit, so check that each caller handles the error.',
            },
          ],
        },
      ],
    },
    {
      name: 'offers to call back with the error',
      diff: rdkafka(`
 export function start(done) {
   producer.initTransactions(10000, (error) => {
     if (error) console.error(error);
-    done(null);
+    done(error);
   });
 }
`),
      errors: [
        {
          messageId: 'swallowed',
          suggestions: [
            {
              messageId: 'callBack',
              desc: 'Pass `error` to the callback. Records are duplicated if the callback resends after a failed commit, so check how it handles the error.',
            },
          ],
        },
      ],
    },
  ],
});
