import { RuleTester } from '../../../../harness/rule-tester.ts';
import { noAbortAfterCommit } from '../../../../../src/rules/no-abort-after-commit.ts';
import { confluent, kafkajs, platformatic } from '../../../../harness/client-preludes.ts';
import { logged } from '../../../../harness/fix-preludes.ts';

/** A kafkajs program whose only caller is known, and handles a rejection. */
const service = (code: string): string => logged(kafkajs(code));

new RuleTester().run('fixes of no-abort-after-commit', noAbortAfterCommit, {
  valid: [],
  invalid: [
    {
      name: "fixes the example of kafkajs's documentation, and does not swallow a failed commit",
      diff: service(`
 export async function publish(topic, messages) {
   const transaction = await producer.transaction()
   try {
     await transaction.send({ topic, messages })
     await transaction.commit()
   } catch (e) {
+    if (!transaction.isActive()) {
+      throw e
+    }
     await transaction.abort()
   }
 }
`),
      errors: [{ messageId: 'ended', suggestions: [{ messageId: 'checkActive' }] }],
    },
    {
      name: 'still rejects after a failed commit where the handler carries on',
      diff: service(`
 export async function publish(record, park) {
   const transaction = await producer.transaction();
   try {
     await transaction.send(record);
     await transaction.commit();
   } catch (error) {
+    if (!transaction.isActive()) {
+      throw error;
+    }
     await transaction.abort();
     await park();
   }
 }
`),
      errors: [
        {
          messageId: 'ended',
          suggestions: [
            {
              messageId: 'checkActive',
              desc: 'Abort only if `transaction.isActive()`. Records are lost if your code then skips them, and duplicated if it resends them after a failed commit.',
            },
          ],
        },
      ],
    },
    {
      name: 'skips the abort in a catch that logs its failure',
      diff: service(`
 export async function publish(messages, audit) {
   const transaction = await producer.transaction();
   try {
     await transaction.send({ topic: 'orders', messages }); // all of them
     // Only now are they there.
     await transaction.commit();

     /* Whoever audits wants to know. */
     await audit(\`
     \${messages.length} orders\`); // kept as it is
     return messages.length;
     // done
   } catch (error) {
     console.error('orders not published', error);
-    await transaction.abort().catch(() => {});
+    if (transaction.isActive()) {
+      await transaction.abort().catch(() => {});
+    }
     throw error;
   } // publish
 }
`),
      errors: [
        {
          messageId: 'ended',
          suggestions: [
            {
              messageId: 'checkActive',
              desc: 'Abort only if `transaction.isActive()`. Records are lost if your code then skips them, and duplicated if it resends them after a failed commit.',
            },
          ],
        },
      ],
    },
    {
      name: 'skips the abort in a program without semicolons',
      diff: service(`
 export async function publish(messages) {
   const transaction = await producer.transaction()
   try {
     await transaction.send({ topic: 'orders', messages })
     await transaction.commit()
   } catch (error) {
-    await transaction.abort().catch(() => {})
+    if (transaction.isActive()) {
+      await transaction.abort().catch(() => {})
+    }
     throw error
   }
   ;[1, 2].forEach(console.log)
 }
`),
      errors: [
        {
          messageId: 'ended',
          suggestions: [
            {
              messageId: 'checkActive',
              desc: 'Abort only if `transaction.isActive()`. Records are lost if your code then skips them, and duplicated if it resends them after a failed commit.',
            },
          ],
        },
      ],
    },
    {
      name: 'skips the abort after a returned commit, indented with tabs',
      diff: service(`
 export async function publish(messages) {
 	const transaction = await producer.transaction();
 	try {
 		await transaction.send({ topic: 'orders', messages });
 		return await transaction.commit();
 	} catch (error) {
-		await transaction.abort().catch(() => {});
+		if (transaction.isActive()) {
+			await transaction.abort().catch(() => {});
+		}
 		throw error;
 	}
 }
`),
      errors: [
        {
          messageId: 'ended',
          suggestions: [
            {
              messageId: 'checkActive',
              desc: 'Abort only if `transaction.isActive()`. Records are lost if your code then skips them, and duplicated if it resends them after a failed commit.',
            },
          ],
        },
      ],
    },
    {
      // Only an abort frees this producer after an unknown error, and a change that kept that abort would
      // keep the finding.
      name: 'offers nothing where a client may need the abort after a failed commit',
      code: platformatic(`
export async function publish(messages) {
  const transaction = await producer.beginTransaction();
  try {
    await transaction.send({ messages });
    await transaction.commit();
  } catch (error) {
    await transaction.abort().catch(() => {});
    throw error;
  }
}
`),
      errors: [{ messageId: 'inDoubt', suggestions: [] }],
    },
    {
      name: 'skips the abort in a catch that does more than abort',
      diff: service(`
 export async function publish(messages, database) {
   const transaction = await producer.transaction();
   try {
     await transaction.send({ topic: 'orders', messages });
     await transaction.commit();
     await database.commit();
   } catch (error) {
-    await transaction.abort().catch(() => {});
+    if (transaction.isActive()) {
+      await transaction.abort().catch(() => {});
+    }
     await database.rollback();
     throw error;
   }
 }
`),
      errors: [
        {
          messageId: 'ended',
          suggestions: [
            {
              messageId: 'checkActive',
              desc: 'Abort only if `transaction.isActive()`. Records are lost if your code then skips them, and duplicated if it resends them after a failed commit.',
            },
          ],
        },
      ],
    },
    {
      name: 'skips the abort in a catch that returns the error',
      diff: kafkajs(`
 export async function publish(messages) {
   const transaction = await new Kafka({}).producer({ transactionalId: 'own' }).transaction();
   try {
     await transaction.send({ topic: 'orders', messages });
     await transaction.commit();
     return { ok: true };
   } catch (error) {
-    await transaction.abort().catch(() => {});
+    if (transaction.isActive()) {
+      await transaction.abort().catch(() => {});
+    }
     return { ok: false, error };
   }
 }
`),
      errors: [
        {
          messageId: 'ended',
          suggestions: [
            {
              messageId: 'checkActive',
              desc: 'Abort only if `transaction.isActive()`. Records are lost if your code then skips them, and duplicated if it resends them after a failed commit.',
            },
          ],
        },
      ],
    },
    {
      name: 'keeps a comment on the line of its abort',
      diff: service(`
 export async function publish(messages) {
   const transaction = await producer.transaction();
   try {
     await transaction.send({ topic: 'orders', messages });
     await transaction.commit();
   } catch (error) {
     console.error(error);
-    await transaction.abort().catch(() => {}); // frees the partitions
+    if (transaction.isActive()) {
+      await transaction.abort().catch(() => {}); // frees the partitions
+    }
     throw error;
   }
 }
`),
      errors: [
        {
          messageId: 'ended',
          suggestions: [
            {
              messageId: 'checkActive',
              desc: 'Abort only if `transaction.isActive()`. Records are lost if your code then skips them, and duplicated if it resends them after a failed commit.',
            },
          ],
        },
      ],
    },
    {
      name: 'skips the abort in a catch that wraps the error',
      diff: service(`
 export async function publish(messages) {
   const transaction = await producer.transaction();
   try {
     await transaction.send({ topic: 'orders', messages });
     await transaction.commit();
   } catch (error) {
-    await transaction.abort().catch(() => {});
+    if (transaction.isActive()) {
+      await transaction.abort().catch(() => {});
+    }
     throw new Error('orders not published', { cause: error });
   }
 }
`),
      errors: [
        {
          messageId: 'ended',
          suggestions: [
            {
              messageId: 'checkActive',
              desc: 'Abort only if `transaction.isActive()`. Records are lost if your code then skips them, and duplicated if it resends them after a failed commit.',
            },
          ],
        },
      ],
    },
    {
      name: 'skips the abort in a catch without a parameter',
      diff: service(`
 export async function publish(messages) {
   const transaction = await producer.transaction();
   try {
     await transaction.send({ topic: 'orders', messages });
     await transaction.commit();
   } catch {
-    await transaction.abort().catch(() => {});
+    if (transaction.isActive()) {
+      await transaction.abort().catch(() => {});
+    }
   }
 }
`),
      errors: [
        {
          messageId: 'ended',
          suggestions: [
            {
              messageId: 'checkActive',
              desc: 'Abort only if `transaction.isActive()`. Records are lost if your code then skips them, and duplicated if it resends them after a failed commit.',
            },
          ],
        },
      ],
    },
    {
      name: 'skips the abort before a finally',
      diff: service(`
 export async function publish(messages, lock) {
   const transaction = await producer.transaction();
   try {
     await transaction.send({ topic: 'orders', messages });
     await transaction.commit();
   } catch (error) {
-    await transaction.abort().catch(() => {});
+    if (transaction.isActive()) {
+      await transaction.abort().catch(() => {});
+    }
     throw error;
   } finally {
     lock.release();
   }
 }
`),
      errors: [
        {
          messageId: 'ended',
          suggestions: [
            {
              messageId: 'checkActive',
              desc: 'Abort only if `transaction.isActive()`. Records are lost if your code then skips them, and duplicated if it resends them after a failed commit.',
            },
          ],
        },
      ],
    },
    {
      name: 'offers nothing for an abort that has nothing else to abort',
      // No fix removes the abort from a handler of the commit alone.
      code: service(`
export async function finish(transaction) {
  const own = await producer.transaction();
  await own.send({ topic: 'orders', messages: [] });
  try {
    await own.commit();
  } catch (error) {
    await own.abort();
    throw error;
  }
}
`),
      errors: [{ messageId: 'ended' }],
    },
    {
      name: 'offers nothing for an abort and a log after the commit alone',
      // No fix removes the abort from a handler of the commit alone.
      code: service(`
export async function finish() {
  const own = await producer.transaction();
  await own.send({ topic: 'orders', messages: [] });
  try {
    await own.commit();
  } catch (error) {
    // The commit failed.
    console.error(error);
    await own.abort();
    throw error;
  }
}
`),
      errors: [{ messageId: 'ended' }],
    },
    {
      name: 'offers nothing where a rollback would then follow a commit in doubt',
      code: service(`
export async function finish(database) {
  const own = await producer.transaction();
  await own.send({ topic: 'orders', messages: [] });
  try {
    await own.commit();
  } catch (error) {
    await own.abort();
    await database.rollBack();
    throw error;
  }
}
`),
      errors: [{ messageId: 'ended' }],
    },
    {
      name: 'offers nothing for a catch of the commit that closes the producer',
      // No fix removes the abort from a handler of the commit alone.
      code: service(`
export async function finish() {
  const own = await producer.transaction();
  await own.send({ topic: 'orders', messages: [] });
  try {
    await own.commit();
  } catch (error) {
    await own.abort();
    await producer.disconnect();
    throw error;
  }
}
`),
      errors: [
        {
          messageId: 'ended',
        },
      ],
    },
    {
      name: "offers nothing with Confluent's client, whose isActive() stays true",
      code: confluent(`
export async function finish() {
  try {
    await producer.commit();
  } catch (error) {
    await producer.abort();
    throw error;
  }
}
`),
      errors: [{ messageId: 'inDoubt', suggestions: [] }],
    },
    {
      name: 'offers nothing for a handler of a commit that does nothing but abort',
      // No fix removes the abort from a handler of the commit alone.
      code: service(`
export async function finish() {
  const own = await producer.transaction();
  await own.send({ topic: 'orders', messages: [] });
  await own.commit().catch(async (error) => {
    await own.abort().catch(() => {});
    throw error;
  });
}
`),
      errors: [{ messageId: 'ended' }],
    },
    {
      name: 'offers nothing for an abort in the .catch() of the commit',
      code: service(`
export async function finish() {
  const own = await producer.transaction();
  await own.send({ topic: 'orders', messages: [] });
  await own.commit().catch(async (error) => {
    await own.abort().catch(() => {});
    throw error;
  });
}
`),
      errors: [{ messageId: 'ended' }],
    },
    {
      name: 'keeps the meaning of a flag that others read',
      diff: service(`
 export async function publish(messages, done) {
   const transaction = await producer.transaction();
   let committed = false;
   try {
     await transaction.send({ topic: 'orders', messages });
     await transaction.commit();
     committed = true;
   } finally {
-    if (!committed) await transaction.abort().catch(() => {});
+    if (!committed && transaction.isActive()) await transaction.abort().catch(() => {});
     done(committed);
   }
 }
`),
      errors: [
        {
          messageId: 'ended',
          suggestions: [
            {
              messageId: 'checkActive',
              desc: 'Abort only if `transaction.isActive()`. Records are lost if your code then skips them, and duplicated if it resends them after a failed commit.',
            },
          ],
        },
      ],
    },
    {
      name: 'keeps a comment between the commit and the flag',
      diff: service(`
 export async function publish(messages) {
   const transaction = await producer.transaction();
   let committed = false;
   try {
     await transaction.send({ topic: 'orders', messages });
     await transaction.commit();
     // It is there.
     committed = true;
   } finally {
-    if (!committed) await transaction.abort().catch(() => {});
+    if (!committed && transaction.isActive()) await transaction.abort().catch(() => {});
   }
 }
`),
      errors: [
        {
          messageId: 'ended',
          suggestions: [
            {
              messageId: 'checkActive',
              desc: 'Abort only if `transaction.isActive()`. Records are lost if your code then skips them, and duplicated if it resends them after a failed commit.',
            },
          ],
        },
      ],
    },
  ],
});
