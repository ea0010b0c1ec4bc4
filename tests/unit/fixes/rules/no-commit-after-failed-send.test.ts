import { RuleTester } from '../../../harness/rule-tester.ts';
import { noCommitAfterFailedSend } from '../../../../src/rules/no-commit-after-failed-send.ts';
import { confluent, kafkajs } from '../../../harness/client-preludes.ts';
import { relayed, supervised } from '../../../harness/fix-preludes.ts';

new RuleTester().run('fixes of no-commit-after-failed-send', noCommitAfterFailedSend, {
  valid: [],
  invalid: [
    {
      name: 'leaves allSettled where the callers are unknown',
      // No fix replaces allSettled.
      code: kafkajs(`
export async function publish(record, audit) {
  const transaction = await producer.transaction();
  try {
    await Promise.allSettled([transaction.send(record), transaction.send(audit)]);
    await transaction.commit();
  } catch (error) {
    if (transaction.isActive()) await transaction.abort().catch(() => {});
    throw error;
  }
}
`),
      errors: [
        {
          messageId: 'records',
        },
      ],
    },
    {
      name: 'throws what was logged, for the catch around it',
      diff: supervised(
        kafkajs(`
 export async function publish(messages) {
   const transaction = await producer.transaction();
   try {
     for (const message of messages) {
       try {
         await transaction.send({ topic: 'orders', messages: [message] });
       } catch (error) {
         console.warn(error);
-        continue;
+        throw error;
       }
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
          messageId: 'records',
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
      name: 'suggests a rethrow for unknown callers',
      diff: relayed(
        kafkajs(`
 export async function publish(messages) {
   const transaction = await producer.transaction();
   try {
     for (const message of messages) {
       try {
         await transaction.send({ topic: 'orders', messages: [message] });
       } catch (error) {
         console.warn(error);
-        continue;
+        throw error;
       }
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
          messageId: 'records',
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
      name: 'removes a handler that does nothing',
      diff: supervised(
        kafkajs(`
 export async function publish(messages) {
   const transaction = await producer.transaction();
   try {
-    await transaction.send({ topic: 'orders', messages }).catch(() => {});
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
          messageId: 'records',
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
      name: 'suggests that for unknown callers',
      diff: relayed(
        kafkajs(`
 export async function publish(messages) {
   const transaction = await producer.transaction();
   try {
-    await transaction.send({ topic: 'orders', messages }).catch(() => {});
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
          messageId: 'records',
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
      name: 'leaves allSettled where sends must not overlap',
      // No fix replaces allSettled.
      code: supervised(
        kafkajs(`
export async function publish(messages) {
  const transaction = await producer.transaction();
  try {
    await Promise.allSettled(messages.map((message) => transaction.send({ topic: 'orders', messages: [message] })));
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
          messageId: 'records',
        },
      ],
    },
    {
      name: 'leaves allSettled where sends may overlap',
      // No fix replaces allSettled.
      code: supervised(
        confluent(`
export async function publish(messages) {
  const transaction = await producer.transaction();
  try {
    await Promise.allSettled(messages.map((message) => transaction.send({ topic: 'orders', messages: [message] })));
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
          messageId: 'records',
        },
      ],
    },
    {
      name: 'leaves allSettled around overlapping sends for unknown callers',
      // No fix replaces allSettled.
      code: relayed(
        confluent(`
export async function publish(messages) {
  const transaction = await producer.transaction();
  try {
    await Promise.allSettled(messages.map((message) => transaction.send({ topic: 'orders', messages: [message] })));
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
          messageId: 'records',
        },
      ],
    },
    {
      name: 'offers nothing where the results are read',
      code: kafkajs(`
export async function publish(messages) {
  const transaction = await producer.transaction();
  try {
    const results = await Promise.allSettled(messages.map((message) => transaction.send({ topic: 'orders', messages: [message] })));
    console.info(results.length);
  } catch (error) {
    await transaction.abort().catch(() => {});
    throw error;
  }
  await transaction.commit();
}
`),
      errors: [{ messageId: 'records' }],
    },
    {
      name: 'offers nothing where nobody would abort',
      // No fix adds an abort to the handler of a send.
      code: supervised(
        kafkajs(`
export async function publish(messages) {
  const transaction = await producer.transaction();
  try {
    await transaction.send({ topic: 'orders', messages });
  } catch (error) {
    console.warn(error);
  }
  await transaction.commit();
}
`),
      ),
      errors: [
        {
          messageId: 'records',
        },
      ],
    },
    {
      name: 'offers no rethrow where nobody would abort',
      code: supervised(
        kafkajs(`
export async function publish(messages) {
  const transaction = await producer.transaction();
  try {
    await transaction.send({ topic: 'orders', messages });
  } catch (error) {
    console.warn(error);
  }
  await transaction.commit();
}
`),
      ),
      errors: [
        {
          messageId: 'records',
        },
      ],
    },
    {
      name: 'offers nothing that would leave the transaction open',
      code: confluent(`
export async function publish(messages) {
  await producer.transaction();
  await producer.send({ topic: 'orders', messages }).catch(() => {});
  await Promise.allSettled([producer.send({ topic: 'bills', messages })]);
  await producer.commit();
}
`),
      errors: [{ messageId: 'records' }, { messageId: 'records' }],
    },
    {
      name: 'offers nothing where the handler collects what failed',
      code: kafkajs(`
export async function publish(messages) {
  const transaction = await producer.transaction();
  try {
    const failed = [];
    for (const message of messages) {
      try {
        await transaction.send({ topic: 'orders', messages: [message] });
      } catch (error) {
        failed.push(message);
      }
    }
    console.warn(failed.length);
  } catch (error) {
    await transaction.abort().catch(() => {});
    throw error;
  }
  await transaction.commit();
}
`),
      errors: [{ messageId: 'records', suggestions: [] }],
    },
    {
      name: 'offers nothing where the handler keeps what failed for later',
      code: kafkajs(`
export async function publish(messages) {
  const transaction = await producer.transaction();
  try {
    const failed = [];
    for (const message of messages) {
      try {
        await transaction.send({ topic: 'orders', messages: [message] });
      } catch (error) {
        failed.push(message);
      }
    }
    await requeue(failed);
  } catch (error) {
    await transaction.abort().catch(() => {});
    throw error;
  }
  await transaction.commit();
}
`),
      errors: [{ messageId: 'lostOrDuplicated', suggestions: [] }],
    },
    {
      name: 'offers nothing where an unknown caller would have to abort',
      // No fix adds an abort to the handler of a send.
      code: confluent(`
/** @param {import('@confluentinc/kafka-javascript').KafkaJS.Producer} given */
export async function publish(given, messages) {
  await given.transaction();
  await given.send({ topic: 'orders', messages }).catch(() => {});
  await Promise.allSettled([given.send({ topic: 'bills', messages })]);
  await given.commit();
}
`),
      errors: [
        {
          messageId: 'records',
        },
        {
          messageId: 'records',
        },
      ],
    },
  ],
});
