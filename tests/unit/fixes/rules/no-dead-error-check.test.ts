import { describe, expect, it } from 'vitest';
import { noDeadErrorCheck } from '../../../../src/rules/no-dead-error-check.ts';
import { confluent, kafkajs, platformatic } from '../../../harness/client-preludes.ts';
import { KAFKAJS, PLATFORMATIC } from '../../../harness/fix-preludes.ts';
import { onlyOfferOf } from '../../../harness/fixes/first-offer.ts';
import { itFixesOnly } from '../../../harness/fixes/variations.ts';
import { messagesOf } from '../../../harness/lint.ts';
import { RuleTester } from '../../../harness/rule-tester.ts';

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
          suggestions: [
            {
              messageId: 'spell',
              desc: 'Replace with NOT_COORDINATOR_FOR_GROUP. Records can be lost or duplicated by the code that then runs, so review it.',
            },
          ],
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
            {
              messageId: 'removeTest',
              desc: 'Remove the check and the code that only it guards. Records can be lost if you rely on that code, in which case correct the check instead.',
            },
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
              desc: 'Replace with INVALID_PRODUCER_EPOCH. Records can be lost or duplicated by the code that then runs, so review it.',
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
          suggestions: [
            {
              messageId: 'askCause',
              desc: 'Check `cause.type` instead. Records can be lost or duplicated by the code that then runs, so review it.',
            },
          ],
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
          suggestions: [
            {
              messageId: 'askCause',
              desc: 'Check `cause.type` instead. Records can be lost or duplicated by the code that then runs, so review it.',
            },
          ],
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
          suggestions: [
            {
              messageId: 'find',
              desc: 'Search the nested errors with `findBy()`. Records can be lost or duplicated by the code that then runs, so review it.',
            },
          ],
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
              desc: 'Use `ErrorCodes`. Records can be lost or duplicated by the code that then runs, so review it.',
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
              desc: 'Use `ErrorCodes`. Records can be lost or duplicated by the code that then runs, so review it.',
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
              desc: 'Use `ErrorCodes`. Records can be lost or duplicated by the code that then runs, so review it.',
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
              desc: 'Use `ErrorCodes`. Records can be lost or duplicated by the code that then runs, so review it.',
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
            {
              messageId: 'removeTest',
              desc: 'Remove the check and the code that only it guards. Records can be lost if you rely on that code, in which case correct the check instead.',
            },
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

describe('making a test live', () => {
  const program = (handler: string, rest = ''): string => `${KAFKAJS}
    const isLate = (e) => e.type === 'REQUEST_TIMED_OUT';
    export async function run(m) {
      const tx = await producer.transaction();
      try { await tx.send(m); } catch (e) { await undo(tx); ${handler} }
      await tx.commit();
    }
    ${rest}`;
  const WARNS = "if (isLate(e)) console.warn('late'); throw e;";

  itFixesOnly(
    'no-dead-error-check',
    program,
    {
      suggested: [["if (e.type === 'REQUEST_TIMED_OUT') console.warn('late'); throw e;"]],
      unsafe: [
        [
          WARNS,
          'export async function ask() { try { await library.get(); } catch (e) { if (!isLate(e)) throw e; } }',
        ],
        ["if (e.type !== 'REQUEST_TIMED_OUT') throw e;"],
      ],
    },
    'program.mjs',
  );
});

it('keeps the parentheses around an error that is asked for those inside', () => {
  const [report] = messagesOf(
    `${PLATFORMATIC}
    export async function run(messages) {
      const tx = await producer.beginTransaction();
      try { await tx.send({ messages }); } catch (e) {
        await undo(tx);
        if ((e.cause ?? e).apiId === 'PRODUCER_FENCED') process.exit(1);
        throw e;
      }
      await tx.commit();
    }`,
    'program.mjs',
  );

  expect(report?.suggestions?.[0]?.fix.text).toBe("(e.cause ?? e).findBy?.('apiId', 'PRODUCER_FENCED')");
});

describe('a dead check', () => {
  const program = (handler: string): string => `${KAFKAJS}
    export async function run(m) { try { await write(m); } catch (e) { ${handler} throw e; } }`;
  const offer = (handler: string): string | string[] => onlyOfferOf('no-dead-error-check', program(handler));

  it('gets the spelling that it nearly has', () => {
    expect(offer("producer = make(); if (e.type === 'INVALID_PRODUCER_EPOC') process.exit(1);")).toEqual([
      'Replace with INVALID_PRODUCER_EPOCH. Records can be lost or duplicated by the code that then runs, so review it.',
    ]);
  });

  it('gets no other spelling if it guards the only recovery, which unknown errors would still skip', () => {
    const handler = "if (e.type === 'INVALID_PRODUCER_EPOC') producer = make();";

    expect(offer(handler)).toEqual([]);
    expect(messagesOf(program(handler), 'program.ts').map(({ message }) => message)).toEqual([
      expect.stringMatching(/^This handler recovers only from the errors that it recognises/),
      "kafkajs never sets `type` to 'INVALID_PRODUCER_EPOC' here, so this branch never runs. Remove the check and recover after every error, but never resend after a failed commit.",
    ]);
  });

  it.each([
    'if (e.isFatal) producer = make();',
    'if (e.isFatal) process.exit(1);',
    'if (!e.isFatal) throw e; await producer.disconnect();',
  ])('is not removed with the recovery that it guards: %s', (handler) => {
    expect(offer(handler)).toEqual([]);
  });

  it('is removed with its log line', () => {
    expect(offer("if (e.isFatal) console.warn('fatal');")).toEqual([
      'Remove the check and the code that only it guards. Records can be lost if you rely on that code, in which case correct the check instead.',
    ]);
  });
});
