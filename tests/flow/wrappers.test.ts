import { describe } from 'vitest';
import { itLeavesAlone, itReports, KAFKAJS, RDKAFKA } from './variations.js';

describe("an error that gets a commit's as a field after it was made", () => {
  const program = (wrapping: string, needsAbort: string): string => `${RDKAFKA}
    export async function ship() {
      await begin();
      try {
        await commit().catch((cause) => { ${wrapping} });
      } catch (e) {
        if (${needsAbort}) await abort().catch(console.warn);
        throw e;
      }
    }`;
  const ASSIGNED = "const own = new Error('failed'); own.cause = cause; throw own;";
  const LAID_OVER =
    "throw Object.assign(new Error('failed'), { cause, isInDoubt: !cause.isTxnRequiresAbort });";

  itLeavesAlone(program, [
    [ASSIGNED, 'e.cause.isTxnRequiresAbort'],
    ["const own = new Error('failed'); own.original = cause; throw own;", 'e.original.isTxnRequiresAbort'],
    [
      "const own = new Error('failed'); Object.assign(own, { cause }); throw own;",
      'e.cause.isTxnRequiresAbort',
    ],
    [LAID_OVER, '!e.isInDoubt'],
    [
      "const own = new Error('failed'); own.aborts = true; if (!cause.isTxnRequiresAbort) delete own.aborts; throw own;",
      'e.aborts',
    ],
    ['const own = new library.Failure(); own.cause = cause; throw own;', 'e.cause.isTxnRequiresAbort'],
    ["throw new Error(cause.isTxnRequiresAbort ? 'abortable' : 'fatal');", "e.message === 'abortable'"],
    ["throw { ...cause, step: 'commit' };", 'e.isTxnRequiresAbort'],
  ]);
  itReports('no-abort-after-commit', program, [
    [ASSIGNED, 'e.cause.isRetriable'],
    [LAID_OVER, 'e.isInDoubt'],
    ["throw new Error('failed');", 'library.shouldAbort'],
    ["throw { ...cause, step: 'commit' };", "e.step === 'commit'"],
  ]);
});

describe('an error that gets another one as its cause', () => {
  const program = (use: string): string => `${KAFKAJS}
    export async function run(m) {
      try { await write(m); } catch (e) { const own = new Error('failed'); own.cause = e; ${use} }
    }`;

  itLeavesAlone(program, [['throw own;'], ['return own;'], ['library.escalate(own);']]);
  itReports('require-application-recoverable-path', program, [['console.error(own);']]);
});

describe('a classifier with numbers for verdicts, which commits and aborts share', () => {
  itLeavesAlone(
    () => `${RDKAFKA}
      const severity = (e) => (e.isTxnRequiresAbort ? 1 : e.isRetriable ? 0 : 2);
      async function resumed(end) {
        for (let n = 1; ; n++) try { return await end(); } catch (e) { if (severity(e) > 0 || n === 4) throw e; }
      }
      export async function ship() {
        await begin();
        try { await resumed(commit); } catch (e) { if (e.isTxnRequiresAbort) await resumed(abort).catch(console.warn); throw e; }
      }`,
    [[]],
  );
});

describe('an abort whose promise a helper out of view gets', () => {
  const program = (helper: string): string => `${KAFKAJS}
    export async function run(m) {
      const tx = await producer.transaction();
      try { await tx.send(m); } catch (e) { await library.${helper}(tx.abort()); throw e; }
      await tx.commit();
    }`;

  itLeavesAlone(program, [['to']]);
  itReports('no-unguarded-abort', program, [['total']]);
});
