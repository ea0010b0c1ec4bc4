import { describe, expect, it } from 'vitest';
import { noAbortableHandlingAroundAbort } from '../../../../src/rules/no-abortable-handling-around-abort.ts';
import { confluent, kafkajs, platformatic, rdkafka } from '../../../harness/client-preludes.ts';
import { CONFLUENT, supervised } from '../../../harness/fix-preludes.ts';
import { onlyOfferOf } from '../../../harness/fixes/first-offer.ts';
import { itFixesOnly } from '../../../harness/fixes/variations.ts';
import { messagesOf } from '../../../harness/lint.ts';
import { RuleTester } from '../../../harness/rule-tester.ts';

const rollBack = (branch: string): string =>
  rdkafka(`
export async function rollBack(library) {
  try {
    await abort();
  } catch (error) {${branch}
    console.error(error);
    throw error;
  }
}
`);

const cancel = (
  predicate: string,
  branch = "\n    if (has(error, 'TRANSACTION_ABORTABLE')) return;",
): string =>
  platformatic(`
const has = (error, id) => ${predicate};
export async function cancel() {
  const transaction = await producer.beginTransaction();
  try {
    await transaction.abort();
  } catch (error) {${branch}
    console.error(error);
    throw error;
  }
}
`);

new RuleTester().run('fixes of no-abortable-handling-around-abort', noAbortableHandlingAroundAbort, {
  valid: [],
  invalid: [
    {
      name: 'removes a branch, and keeps what else there is',
      diff: confluent(`
 export async function rollBack() {
   try {
     await producer.abort();
   } catch (error) {
-    if (error.abortable) {
-      console.warn('still to be aborted');
-    } else {
-      const reason = error.message; // why
-      console.error(reason);
-      throw error;
-    }
+    const reason = error.message; // why
+    console.error(reason);
+    throw error;
   }
 }
`),
      errors: [{ messageId: 'abortableTest' }],
    },
    {
      name: 'puts the statements of what is left in the place of the branch',
      diff: confluent(`
 export async function rollBack() {
   try {
     await producer.abort();
   } catch (error) {
-    if (error.abortable) {
-      console.warn('still to be aborted');
-    } else {
-      console.error(error);
-      throw error;
-    }
+    console.error(error);
+    throw error;
   }
 }
`),
      errors: [{ messageId: 'abortableTest' }],
    },
    {
      name: 'removes the middle of a chain of branches',
      diff: confluent(`
 export async function rollBack() {
   try {
     await producer.abort();
   } catch (error) {
     if (error.code === KafkaJS.ErrorCodes.ERR__FENCED) {
       process.exit(1);
-    } else if (error.abortable) {
-      console.warn('still to be aborted');
     } else {
       throw error;
     }
   }
 }
`),
      errors: [{ messageId: 'abortableTest' }],
    },
    {
      name: 'removes one of two alternatives',
      diff: confluent(`
 export async function rollBack() {
   try {
     await producer.abort();
   } catch (error) {
-    if (error.code === KafkaJS.ErrorCodes.ERR__FENCED || error.abortable) process.exit(1);
+    if (error.code === KafkaJS.ErrorCodes.ERR__FENCED) process.exit(1);
     throw error;
   }
 }
`),
      errors: [{ messageId: 'abortableTest' }],
    },
    {
      name: 'removes what is negated, and a handler that would only rethrow',
      diff: confluent(`
 export async function rollBack() {
-  try {
-    await producer.abort();
-  } catch (error) {
-    if (!error.abortable) {
-      throw error;
-    }
-  }
+  await producer.abort();
 }
`),
      errors: [{ messageId: 'abortableTest' }],
    },
    {
      name: 'removes the case of a switch',
      diff: kafkajs(`
 export async function rollBack() {
   const transaction = await producer.transaction();
   try {
     await transaction.abort();
   } catch (error) {
     switch (error.code) {
       case 47:
         process.exit(1);
-      case 120:
-        console.warn('still to be aborted');
-        break;
       default:
         throw error;
     }
   }
 }
`),
      errors: [{ messageId: 'abortableTest' }],
    },
    {
      name: 'chooses the other side of a conditional',
      diff: confluent(`
 export async function rollBack() {
   try {
     await producer.abort();
   } catch (error) {
-    console.error(error.abortable ? 'again' : error.message);
+    console.error(error.message);
     throw error;
   }
 }
`),
      errors: [{ messageId: 'abortableTest' }],
    },
    {
      name: 'only suggests where a comment would be lost',
      diff: confluent(`
 export async function rollBack() {
-  try {
-    await producer.abort();
-  } catch (error) {
-    if (error.abortable) {
-      // The transaction is still open.
-      console.warn('still to be aborted');
-      return;
-    }
-    throw error;
-  }
+  await producer.abort();
 }
`),
      errors: [
        {
          messageId: 'abortableTest',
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
      name: 'keeps a predicate that also tests the errors of a commit',
      diff: rdkafka(`
 const needsAbort = (error) => error.isTxnRequiresAbort;
 export async function finish() {
   try {
     await commit();
   } catch (error) {
     if (needsAbort(error)) await abort().catch(console.warn);
     throw error;
   }
 }
 export async function cancel() {
-  try {
-    await abort();
-  } catch (error) {
-    if (needsAbort(error)) console.warn('still to be aborted');
-    throw error;
-  }
+  await abort();
 }
`),
      errors: [
        {
          messageId: 'sharedTest',
          message:
            "This passes the error from `abort()` (line 13) to a check for `isTxnRequiresAbort`, but a failed abort must not be treated as abortable (KIP-1050). Catch the abort's error separately. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.",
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
      name: 'removes a loop around an abort of kafkajs',
      diff: supervised(
        kafkajs(`
 export async function rollBack() {
   const transaction = await producer.transaction();
-  for (;;) {
-    try {
-      await transaction.abort();
-      return;
-    } catch (error) {
-      console.warn(error);
-    }
+  try {
+    await transaction.abort();
+  } catch (error) {
+    console.warn(error);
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
              messageId: 'abortOnce',
              desc: 'Remove the retry, and abort once. Records can be lost or duplicated unless a failed abort leads to a new producer, or in a consumer to an exit.',
            },
          ],
        },
      ],
    },
    {
      name: 'gives unknown callers no new rejection',
      diff: kafkajs(`
 export async function rollBack(/** @type {import('kafkajs').Transaction} */ transaction) {
-  for (let left = 3; left > 0; left--) {
-    try {
-      return await transaction.abort();
-    } catch {}
-  }
+  try {
+    return await transaction.abort();
+  } catch {}
 }
`),
      errors: [
        {
          messageId: 'ended',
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
      name: 'removes a second abort of kafkajs, and keeps the log',
      diff: kafkajs(`
 export async function rollBack() {
   const transaction = await producer.transaction();
   try {
     await transaction.abort();
   } catch (error) {
     console.warn(error);
-    await transaction.abort();
+    throw error;
   }
 }
`),
      errors: [
        {
          messageId: 'ended',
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
      name: 'only suggests removing a loop with a client for which a second abort can succeed',
      diff: rdkafka(`
 export async function rollBack() {
-  for (let left = 3; left > 0; left -= 1) {
-    try {
-      await abort();
-      return;
-    } catch (error) {
-      console.warn(error);
-    }
+  try {
+    await abort();
+  } catch (error) {
+    console.warn(error);
+    throw new Error('not aborted');
   }
-  throw new Error('not aborted');
 }
`),
      errors: [
        {
          messageId: 'again',
          suggestions: [
            {
              messageId: 'abortOnce',
              desc: 'Remove the retry, and abort once. Records can be lost or duplicated unless a failed abort leads to a new producer, or in a consumer to an exit.',
            },
          ],
        },
      ],
    },
    ...[
      ['if (error.isTxnRequiresAbort) return abort();', ''],
      ['if (error.isTxnRequiresAbort) await library.recover();', ''],
      ['if (!error.isTxnRequiresAbort) console.warn(error);', '\n    console.warn(error);'],
      [
        'if (error.isFatal || error.isTxnRequiresAbort) process.exit(1);',
        '\n    if (error.isFatal) process.exit(1);',
      ],
    ].map(([branch = '', rest = '']) => ({
      name: `only suggests removing a branch that runs if librdkafka refuses an abort: ${branch}`,
      code: rollBack(`\n    ${branch}`),
      errors: [
        {
          messageId: 'abortableTest',
          suggestions: [
            {
              messageId: 'removeBranch',
              output: rollBack(rest).replace('(library)', branch.includes('library') ? '(_library)' : '$&'),
            },
          ],
        },
      ],
    })),
    {
      name: 'removes the call of a predicate, and the predicate',
      code: cancel(`error instanceof Error && error.findBy('apiId', id) !== null`),
      errors: [
        {
          messageId: 'abortableTest',
          suggestions: [
            {
              messageId: 'removeBranch',
              desc: 'Remove the check and its branch. Records can be lost, or a recovery skipped, if your client or a wrapper does raise that error.',
              output: cancel('', '').replace(/const has.*\n/, ''),
            },
          ],
        },
      ],
    },
    {
      name: 'offers nothing where the predicate is true for other errors too',
      code: cancel(`error.canRetry || error.findBy('apiId', id) !== null`),
      errors: [{ messageId: 'abortableTest' }],
    },
  ],
});

describe('taking a test for abortable errors out of a catch', () => {
  const program = (work: string, rest = '', branch = 'await producer.abort()'): string => `${CONFLUENT}
    export async function cancel() {
      try { ${work} await producer.abort(); } catch (e) {
        console.error(e)
        if (e.abortable) { ${branch} }
        ${rest}
        throw e
      }
    }`;

  itFixesOnly(
    'no-abortable-handling-around-abort',
    program,
    {
      safe: [['']],
      suggested: [['', '', 'library.rewind()']],
      unsafe: [['await library.sendPositions(producer);']],
    },
    'program.js',
  );

  it('keeps the statements around it apart', () => {
    const [report] = messagesOf(program('', '[1].forEach(library.tell)'), 'program.ts');

    expect(report?.fix?.text).toMatch(/console\.error\(e\)\s+;\s+\[1\]/);
  });
});

describe('a check for abortable errors from an abort', () => {
  const program = (handler: string): string => `${CONFLUENT}
export async function run(m) {
  const tx = await producer.transaction();
  try {
    await tx.abort();
  } catch (e) {
    ${handler}
  }
}`;
  const offer = (handler: string): string | string[] =>
    onlyOfferOf('no-abortable-handling-around-abort', program(handler));

  it('is removed with the code that only it leads to', () => {
    expect(offer("if (!e.abortable) throw e;\n    console.warn('again');\n    await tx.abort();")).toBe(
      program('').replace(/try \{[^]*\n {2}\}/, 'await tx.abort();'),
    );
  });

  it('is removed with the code further out that becomes unreachable', () => {
    expect(offer("{ if (!e.abortable) throw e; }\n    console.warn('again');")).toBe(program('{ throw e; }'));
  });
});
