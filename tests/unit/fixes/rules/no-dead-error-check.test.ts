import { RuleTester } from '../../../harness/rule-tester.js';
import { noDeadErrorCheck } from '../../../../src/rules/no-dead-error-check.js';
import { confluent, kafkajs, platformatic } from '../../../harness/client-preludes.js';

new RuleTester().run('fixes of no-dead-error-check', noDeadErrorCheck, {
  valid: [],
  invalid: [
    {
      name: 'spells a code as the client does',
      diff: kafkajs(`
 export async function finish() {
   const transaction = await producer.transaction();
   await transaction.send({ topic: 'orders', messages: [] });
   try {
     await transaction.commit();
   } catch (error) {
-    if (error.type === "NOT_COORDINATOR") console.warn(error);
+    if (error.type === "NOT_COORDINATOR_FOR_GROUP") console.warn(error);
     throw error;
   }
 }
`),
      errors: [
        {
          messageId: 'deadValue',
          message:
            "kafkajs never sets `type` to 'NOT_COORDINATOR' here. Check for 'NOT_COORDINATOR_FOR_GROUP'.",
          suggestions: [{ messageId: 'spell', desc: 'Replace with NOT_COORDINATOR_FOR_GROUP.' }],
        },
      ],
    },
    {
      name: 'does not say a spelling twice that a list has already',
      diff: kafkajs(`
 export async function finish() {
   const transaction = await producer.transaction();
   await transaction.send({ topic: 'orders', messages: [] });
   try {
     await transaction.commit();
   } catch (error) {
-    if (['INVALID_PRODUCER_EPOCH', 'PRODUCER_FENCED'].includes(error.type)) process.exit(1);
+    if (['INVALID_PRODUCER_EPOCH'].includes(error.type)) process.exit(1);
     throw error;
   }
 }
`),
      errors: [
        {
          messageId: 'deadValue',
          message:
            "kafkajs never sets `type` to 'PRODUCER_FENCED' here. Remove this comparison: the same condition already covers 'INVALID_PRODUCER_EPOCH'.",
          suggestions: [
            { messageId: 'removeTest', desc: 'Remove the check and the code that only it guards.' },
          ],
        },
      ],
    },
    {
      name: "only suggests where the client's spelling stands for errors of another category, too",
      diff: kafkajs(`
 export async function finish() {
   const transaction = await producer.transaction();
   await transaction.send({ topic: 'orders', messages: [] });
   try {
     await transaction.commit();
   } catch (error) {
-    if (error.type === 'PRODUCER_FENCED') process.exit(1);
+    if (error.type === 'INVALID_PRODUCER_EPOCH') process.exit(1);
     throw error;
   }
 }
`),
      errors: [
        {
          messageId: 'deadValue',
          message: "kafkajs never sets `type` to 'PRODUCER_FENCED' here. Check for 'INVALID_PRODUCER_EPOCH'.",
          suggestions: [
            {
              messageId: 'spell',
              desc: 'Replace with INVALID_PRODUCER_EPOCH. Check that a supervisor restarts the process.',
            },
          ],
        },
      ],
    },
    {
      name: "checks the error's cause",
      filename: 'file.js',
      diff: kafkajs(`
 export async function publish(messages) {
   const transaction = await producer.transaction();
   try {
     await transaction.send({ topic: 'orders', messages });
   } catch (error) {
-    if (error.type === 'REQUEST_TIMED_OUT') console.warn('slow');
+    if (error.cause?.type === 'REQUEST_TIMED_OUT') console.warn('slow');
     await transaction.abort().catch(() => {});
     throw error;
   }
   await transaction.commit();
 }
`),
      errors: [
        {
          messageId: 'deadValue',
          message: "kafkajs never sets `type` to 'REQUEST_TIMED_OUT' here. Check `cause.type`.",
          suggestions: [{ messageId: 'askCause', desc: 'Check `cause.type` instead.' }],
        },
      ],
    },
    {
      name: 'checks the cause in TypeScript',
      filename: 'file.ts',
      diff: kafkajs(`
 export async function publish(messages: { value: string }[]) {
   const transaction = await producer.transaction();
   try {
     await transaction.send({ topic: 'orders', messages });
   } catch (error: any) {
-    if (error.type === 'REQUEST_TIMED_OUT') console.warn('slow');
+    if (error.cause?.type === 'REQUEST_TIMED_OUT') console.warn('slow');
     await transaction.abort().catch(() => {});
     throw error;
   }
   await transaction.commit();
 }
`),
      errors: [
        {
          messageId: 'deadValue',
          message: "kafkajs never sets `type` to 'REQUEST_TIMED_OUT' here. Check `cause.type`.",
          suggestions: [{ messageId: 'askCause', desc: 'Check `cause.type` instead.' }],
        },
      ],
    },
    {
      name: 'searches the nested errors',
      filename: 'file.js',
      diff: platformatic(`
 export async function publish(messages) {
   const transaction = await producer.beginTransaction();
   try {
     await transaction.send({ messages });
   } catch (error) {
-    if (error.apiId === 'PRODUCER_FENCED') console.warn('fenced');
+    if (error.findBy?.('apiId', 'PRODUCER_FENCED')) console.warn('fenced');
     await transaction.abort().catch(() => {});
     throw error;
   }
   try {
     await transaction.commit();
   } catch (error) {
     await producer.close(true);
     throw error;
   }
 }
`),
      errors: [
        {
          messageId: 'deadValue',
          message:
            "@platformatic/kafka never sets `apiId` to 'PRODUCER_FENCED' here. Search the nested errors with `findBy()`.",
          suggestions: [{ messageId: 'find' }],
        },
      ],
    },
    {
      name: 'searches the nested errors in a negated test',
      filename: 'file.js',
      diff: platformatic(`
 export async function publish(messages) {
   const transaction = await producer.beginTransaction();
   try {
     await transaction.send({ messages });
   } catch (error) {
     await transaction.abort().catch(() => {});
     throw error;
   }
   try {
     await transaction.commit();
   } catch (error) {
-    if (error.apiId !== 'PRODUCER_FENCED') console.warn('not fenced');
+    if (!error.findBy?.('apiId', 'PRODUCER_FENCED')) console.warn('not fenced');
     await producer.close(true);
     throw error;
   }
 }
`),
      errors: [
        {
          messageId: 'deadValue',
          message:
            "@platformatic/kafka never sets `apiId` to 'PRODUCER_FENCED' here. Search the nested errors with `findBy()`.",
          suggestions: [{ messageId: 'find' }],
        },
      ],
    },
    {
      name: 'searches the nested errors in TypeScript',
      filename: 'file.ts',
      diff: platformatic(`
 export async function publish(messages) {
   const transaction = await producer.beginTransaction();
   try {
     await transaction.send({ messages });
   } catch (error: any) {
-    if (error.apiId === 'PRODUCER_FENCED') console.warn('fenced');
+    if (error.findBy?.('apiId', 'PRODUCER_FENCED')) console.warn('fenced');
     await transaction.abort().catch(() => {});
     throw error;
   }
   await transaction.commit();
 }
`),
      errors: [
        {
          messageId: 'deadValue',
          message:
            "@platformatic/kafka never sets `apiId` to 'PRODUCER_FENCED' here. Search the nested errors with `findBy()`.",
          suggestions: [{ messageId: 'find', desc: 'Search the nested errors with `findBy()`.' }],
        },
      ],
    },
    {
      name: 'names the table that the client has, where it is taken out',
      diff: `
 import { KafkaJS } from '@confluentinc/kafka-javascript';
-const { Kafka, ErrorCode } = KafkaJS;
+const { Kafka, ErrorCodes: ErrorCode } = KafkaJS;
 const producer = new Kafka({}).producer({ kafkaJS: { transactionalId: 'orders' } });
 export async function finish() {
   try {
     await producer.commit();
   } catch (error) {
     if (error.code === ErrorCode.ERR__FENCED) process.exit(1);
     throw error;
   }
 }
`,
      errors: [
        {
          messageId: 'throws',
          message:
            '@confluentinc/kafka-javascript exports no such table of codes, so `ErrorCode.ERR__FENCED` throws a TypeError. Use `ErrorCodes`.',
          suggestions: [
            {
              messageId: 'table',
              desc: 'Use `ErrorCodes`, then review the branch that becomes reachable. Check that a supervisor restarts the process.',
            },
          ],
        },
      ],
    },
    {
      name: 'names the table that the client has, where it is read',
      diff: confluent(`
 export async function finish() {
   try {
     await producer.commit();
   } catch (error) {
-    if (error.code === KafkaJS.ErrorCode.ERR__FENCED) process.exit(1);
+    if (error.code === KafkaJS.ErrorCodes.ERR__FENCED) process.exit(1);
     throw error;
   }
 }
`),
      errors: [
        {
          messageId: 'throws',
          message:
            '@confluentinc/kafka-javascript exports no such table of codes, so `ErrorCode.ERR__FENCED` throws a TypeError. Use `ErrorCodes`.',
          suggestions: [
            {
              messageId: 'table',
              desc: 'Use `ErrorCodes`, then review the branch that becomes reachable. Check that a supervisor restarts the process.',
            },
          ],
        },
      ],
    },
    {
      name: 'only suggests where a test that comes alive lets an abort follow the commit',
      diff: confluent(`
 export async function finish() {
   try {
     await producer.commit();
   } catch (error) {
-    if (error.code !== KafkaJS.ErrorCode.ERR__FENCED) await producer.abort().catch(() => {});
+    if (error.code !== KafkaJS.ErrorCodes.ERR__FENCED) await producer.abort().catch(() => {});
     throw error;
   }
 }
`),
      errors: [
        {
          messageId: 'throws',
          message:
            '@confluentinc/kafka-javascript exports no such table of codes, so `ErrorCode.ERR__FENCED` throws a TypeError. Use `ErrorCodes`.',
          suggestions: [
            {
              messageId: 'table',
              desc: 'Use `ErrorCodes`, then review the branch that becomes reachable. This uncovers another mistake: lint again and correct that too.',
            },
          ],
        },
      ],
    },
    {
      name: 'does not remove a test that throws, although it is never true',
      code: confluent(`
export async function finish() {
  try {
    await producer.commit();
  } catch (error) {
    if (error.code !== KafkaJS.ErrorCode.ERR__FENCED) await producer.abort().catch(() => {});
    throw error;
  }
}
`),
      errors: [
        {
          messageId: 'throws',
          message:
            '@confluentinc/kafka-javascript exports no such table of codes, so `ErrorCode.ERR__FENCED` throws a TypeError. Use `ErrorCodes`.',
          suggestions: [
            {
              messageId: 'table',
              desc: 'Use `ErrorCodes`, then review the branch that becomes reachable. This uncovers another mistake: lint again and correct that too.',
              output: confluent(`
export async function finish() {
  try {
    await producer.commit();
  } catch (error) {
    if (error.code !== KafkaJS.ErrorCodes.ERR__FENCED) await producer.abort().catch(() => {});
    throw error;
  }
}
`),
            },
          ],
        },
      ],
    },
    {
      name: 'offers to remove a dead element of a list',
      diff: kafkajs(`
-const GONE = ['TRANSACTION_ABORTABLE', 'INVALID_PRODUCER_EPOCH'];
+const GONE = ['INVALID_PRODUCER_EPOCH'];
 export async function finish() {
   const transaction = await producer.transaction();
   await transaction.send({ topic: 'orders', messages: [] });
   try {
     await transaction.commit();
   } catch (error) {
     if (GONE.includes(error.type)) console.warn('gone');
     throw error;
   }
 }
`),
      errors: [
        {
          messageId: 'deadValue',
          message:
            "kafkajs never sets `type` to 'TRANSACTION_ABORTABLE' here. Check for an error that this client raises, or remove the check.",
          suggestions: [
            { messageId: 'removeTest', desc: 'Remove the check and the code that only it guards.' },
          ],
        },
      ],
    },
    {
      name: 'offers nothing where a comment would be lost',
      code: confluent(`
export async function finish() {
  try {
    await producer.commit();
  } catch (error) {
    if (error.fatal) {
      // The end of it.
      process.exit(1);
    }
    throw error;
  }
}
`),
      errors: [
        {
          messageId: 'deadFlag',
          message:
            '@confluentinc/kafka-javascript does not set `fatal` here. Check `code` for `KafkaJS.ErrorCodes.ERR__FENCED`. Treat unknown errors as fatal too.',
        },
      ],
    },
  ],
});
