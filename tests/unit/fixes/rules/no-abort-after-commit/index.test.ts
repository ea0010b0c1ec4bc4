import * as parser from '@typescript-eslint/parser';
import { RuleTester } from '../../../../harness/rule-tester.js';
import { noAbortAfterCommit } from '../../../../../src/rules/no-abort-after-commit.js';
import { confluent, kafkajs, platformatic } from '../../../../harness/client-preludes.js';
import { logged, relayed } from '../../../../harness/fix-preludes.js';

/** A kafkajs program whose only caller is known, and handles a rejection. */
const service = (code: string): string => logged(kafkajs(code));

new RuleTester().run('fixes of no-abort-after-commit', noAbortAfterCommit, {
  valid: [],
  invalid: [
    {
      name: 'still suggests the move where the changed text cannot be parsed',
      languageOptions: {
        parser: {
          parseForESLint(text: string, options?: parser.ParserOptions) {
            if (options?.filePath?.startsWith('changed.')) throw new Error('Not a file of the project');
            return parser.parseForESLint(text, options);
          },
        },
      },
      diff: service(`
 export async function publish(record, park) {
   const transaction = await producer.transaction();
   try {
     await transaction.send(record);
-    await transaction.commit();
   } catch (error) {
     await transaction.abort().catch(() => {});
     throw error;
   }
+  await transaction.commit();
 }
`),
      errors: [
        {
          messageId: 'ended',
          suggestions: [{ messageId: 'moveCommit', desc: 'Move the commit after the `try`.' }],
        },
      ],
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
              messageId: 'rethrowEnded',
              desc: 'Rethrow `error` instead of aborting once the commit has started. Check that a failed commit does not need the rest of the handler, which the rethrow skips. A broken producer must still be recreated.',
            },
          ],
        },
      ],
    },
    {
      name: 'moves what follows the commit, comments included',
      diff: service(`
 export async function publish(messages, audit) {
   const transaction = await producer.transaction();
   try {
     await transaction.send({ topic: 'orders', messages }); // all of them
-    // Only now are they there.
-    await transaction.commit();
-
-    /* Whoever audits wants to know. */
-    await audit(\`
-    \${messages.length} orders\`); // kept as it is
-    return messages.length;
-    // done
   } catch (error) {
     await transaction.abort().catch(() => {});
     throw error;
   } // publish
+  // Only now are they there.
+  await transaction.commit();
+
+  /* Whoever audits wants to know. */
+  await audit(\`
+    \${messages.length} orders\`); // kept as it is
+  return messages.length;
+  // done
 }
`),
      errors: [
        {
          messageId: 'ended',
          suggestions: [
            {
              messageId: 'moveCommit',
              desc: 'Move the commit after the `try`. A broken producer must still be recreated.',
            },
          ],
        },
      ],
    },
    {
      name: 'keeps the commit in a try whose catch logs its failure',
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
              desc: 'Abort only if `transaction.isActive()`. A broken producer must still be recreated.',
            },
          ],
        },
      ],
    },
    {
      name: 'moves the commit of a program without semicolons',
      diff: service(`
 export async function publish(messages) {
   const transaction = await producer.transaction()
   try {
     await transaction.send({ topic: 'orders', messages })
-    await transaction.commit()
   } catch (error) {
     await transaction.abort().catch(() => {})
     throw error
   }
+  await transaction.commit()
   ;[1, 2].forEach(console.log)
 }
`),
      errors: [
        {
          messageId: 'ended',
          suggestions: [
            {
              messageId: 'moveCommit',
              desc: 'Move the commit after the `try`. A broken producer must still be recreated.',
            },
          ],
        },
      ],
    },
    {
      name: 'ends the moved commit with a semicolon before a template',
      diff: service(`
 export async function publish(messages) {
   const transaction = await producer.transaction()
   try {
     await transaction.send({ topic: 'orders', messages })
-    await transaction.commit()
   } catch (error) {
     await transaction.abort().catch(() => {})
     throw error
   }
+  await transaction.commit();
   \`done\`.split('')
 }
`),
      errors: [
        {
          messageId: 'ended',
          suggestions: [
            {
              messageId: 'moveCommit',
              desc: 'Move the commit after the `try`. A broken producer must still be recreated.',
            },
          ],
        },
      ],
    },
    {
      name: 'moves a commit on a line with others',
      diff: service(`
 export async function publish(messages) {
   const transaction = await producer.transaction();
-  try { await transaction.send({ topic: 'orders', messages }); await transaction.commit(); } catch (error) { await transaction.abort().catch(() => {}); throw error; }
+  try { await transaction.send({ topic: 'orders', messages }); } catch (error) { await transaction.abort().catch(() => {}); throw error; }
+  await transaction.commit();
 }
`),
      errors: [
        {
          messageId: 'ended',
          suggestions: [
            {
              messageId: 'moveCommit',
              desc: 'Move the commit after the `try`. A broken producer must still be recreated.',
            },
          ],
        },
      ],
    },
    {
      name: 'moves a returned commit, indented with tabs',
      diff: service(`
 export async function publish(messages) {
 	const transaction = await producer.transaction();
 	try {
 		await transaction.send({ topic: 'orders', messages });
-		return await transaction.commit();
 	} catch (error) {
 		await transaction.abort().catch(() => {});
 		throw error;
 	}
+	return await transaction.commit();
 }
`),
      errors: [
        {
          messageId: 'ended',
          suggestions: [
            {
              messageId: 'moveCommit',
              desc: 'Move the commit after the `try`. A broken producer must still be recreated.',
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
      name: 'keeps the commit in a try whose catch does more than abort',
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
              desc: 'Abort only if `transaction.isActive()`. A broken producer must still be recreated.',
            },
          ],
        },
      ],
    },
    {
      name: 'keeps the commit in a try whose catch returns the error',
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
          suggestions: [{ messageId: 'checkActive', desc: 'Abort only if `transaction.isActive()`.' }],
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
              desc: 'Abort only if `transaction.isActive()`. A broken producer must still be recreated.',
            },
          ],
        },
      ],
    },
    {
      name: 'does not move the commit away from a resource that its try disposes of',
      diff: service(`
 export async function publish(messages, locks) {
   const transaction = await producer.transaction();
   try {
     await transaction.send({ topic: 'orders', messages });
     await transaction.commit();
     using lock = locks.take();
     console.info(lock);
   } catch (error) {
-    await transaction.abort().catch(() => {});
+    if (transaction.isActive()) {
+      await transaction.abort().catch(() => {});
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
              desc: 'Abort only if `transaction.isActive()`. A broken producer must still be recreated.',
            },
          ],
        },
      ],
    },
    {
      name: 'keeps the commit in a try whose catch wraps the error',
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
              desc: 'Abort only if `transaction.isActive()`. A broken producer must still be recreated.',
            },
          ],
        },
      ],
    },
    {
      name: 'also rethrows where the catch does not leave',
      diff: service(`
 export async function publish(messages) {
   const transaction = await producer.transaction();
   try {
     await transaction.send({ topic: 'orders', messages });
     await transaction.commit();
-  } catch {
-    await transaction.abort().catch(() => {});
+  } catch (error) {
+    if (transaction.isActive()) {
+      await transaction.abort().catch(() => {});
+    }
+    throw error;
   }
 }
`),
      errors: [
        {
          messageId: 'ended',
          suggestions: [
            {
              messageId: 'checkActiveAndRethrow',
              desc: 'Abort only if `transaction.isActive()`, and rethrow `error`. A broken producer must still be recreated.',
            },
          ],
        },
      ],
    },
    {
      name: 'suggests that for unknown callers',
      diff: relayed(
        kafkajs(`
 export async function publish(messages) {
   const transaction = await new Kafka({}).producer({ transactionalId: 'own' }).transaction();
   try {
     await transaction.send({ topic: 'orders', messages });
     await transaction.commit();
-  } catch {
-    await transaction.abort().catch(() => {});
+  } catch (error) {
+    if (transaction.isActive()) {
+      await transaction.abort().catch(() => {});
+    }
+    throw error;
   }
 }
`),
      ),
      errors: [
        {
          messageId: 'ended',
          suggestions: [
            {
              messageId: 'checkActiveAndRethrow',
              desc: 'Abort only if `transaction.isActive()`, and rethrow `error`.',
            },
          ],
        },
      ],
    },
    {
      name: 'mends a whole handler of a client that resumes a commit',
      diff: relayed(
        confluent(`
 export async function publish(record) {
   const transaction = await producer.transaction();
+  let canAbort = true;
   try {
     await transaction.send(record);
-    await transaction.commit();
+    canAbort = false;
+    await transaction.commit().catch((commitError: Error) => {
+      if (commitError.name === 'KafkaJSTimeout') {
+        return transaction.commit();
+      }
+      canAbort = true;
+      throw commitError;
+    });
   } catch (error) {
-    await transaction.abort().catch(() => {});
+    if (canAbort) {
+      await transaction.abort().catch(() => {});
+    }
+    throw error;
   }
 }
`),
      ),
      errors: [
        {
          messageId: 'inDoubt',
          suggestions: [
            {
              messageId: 'resumeAndRethrow',
              desc: 'Commit again after a timeout, do not abort a commit that has timed out, and rethrow `error`. A broken producer must still be recreated.',
            },
          ],
        },
      ],
    },
    {
      name: 'does not move the commit where a variable would go out of scope',
      diff: service(`
 export async function publish(orders) {
   const transaction = await producer.transaction();
   try {
     const count = orders.length;
     await transaction.send({ topic: 'orders', messages: orders });
     await transaction.commit();
     return count;
   } catch (error) {
-    await transaction.abort().catch(() => {});
+    if (transaction.isActive()) {
+      await transaction.abort().catch(() => {});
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
              desc: 'Abort only if `transaction.isActive()`. A broken producer must still be recreated.',
            },
          ],
        },
      ],
    },
    {
      name: 'does not move the commit where a name would be captured',
      diff: service(`
 const total = 0;
 export async function publish(orders) {
   const transaction = await producer.transaction();
   try {
     await transaction.send({ topic: 'orders', messages: orders });
     await transaction.commit();
     const total = orders.length;
     console.info(total);
   } catch (error) {
-    await transaction.abort().catch(() => {});
+    if (transaction.isActive()) {
+      await transaction.abort().catch(() => {});
+    }
     throw error;
   }
   return total;
 }
`),
      errors: [
        {
          messageId: 'ended',
          suggestions: [
            {
              messageId: 'checkActive',
              desc: 'Abort only if `transaction.isActive()`. A broken producer must still be recreated.',
            },
          ],
        },
      ],
    },
    {
      name: 'does not move the commit where a finally would then run before it',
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
              desc: 'Abort only if `transaction.isActive()`. A broken producer must still be recreated.',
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
      name: 'offers nothing where the try holds only the commit, and the handler logs',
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
      name: 'does not remove an abort that frees the producer after a refused commit',
      diff: confluent(`
 export async function finish() {
+  let canAbort = true;
   try {
-    await producer.commit();
+    canAbort = false;
+    await producer.commit().catch((commitError: Error) => {
+      if (commitError.name === 'KafkaJSTimeout') {
+        return producer.commit();
+      }
+      canAbort = true;
+      throw commitError;
+    });
   } catch (error) {
-    await producer.abort();
+    if (canAbort) {
+      await producer.abort().catch((abortError: unknown) => console.error('Failed to abort the transaction:', abortError));
+    }
     throw error;
   }
 }
`),
      errors: [
        {
          messageId: 'inDoubt',
          suggestions: [
            {
              messageId: 'resumeCommit',
              desc: 'Commit again after a timeout, and do not abort a commit that has timed out. A failure of the abort is then only logged. A broken producer must still be recreated.',
            },
          ],
        },
      ],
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
              desc: 'Abort only if `transaction.isActive()`. A broken producer must still be recreated.',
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
              desc: 'Abort only if `transaction.isActive()`. A broken producer must still be recreated.',
            },
          ],
        },
      ],
    },
  ],
});
