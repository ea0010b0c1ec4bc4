import { describe, expect, it } from 'vitest';
import { confluent, rdkafka } from '../../../../harness/client-preludes.ts';
import { PROMISIFIED_RDKAFKA } from '../../../../harness/programs/librdkafka.ts';
import { fixesAndSuggestionsOf, messageTextsOf, projectRulesIn } from '../../../../harness/reports.ts';
import { HERE, itTellsApart, twins } from '../../../../harness/twins.ts';

const UNGUARDED = ['no-unguarded-abort'];

describe('one test for the errors of a commit and an abort', () => {
  const lastError = (keyword: string): string =>
    rdkafka(`
    const errorOf = (promise) => promise.then(() => undefined, (error) => error);
    export async function end() {
      let last = await errorOf(commit());
      ${keyword} (last?.isTxnRequiresAbort) last = await errorOf(abort()); ${HERE}
      if (last) throw last;
    }`);
  const endLoop = (handler: string, [commit, abort] = ['commit()', 'abort()']): string => `
    export async function end() {
      let isAborting = false;
      for (;;) { ${HERE}
        try { return await (isAborting ? ${abort} : ${commit}); }
        catch (error) { ${handler} isAborting = true; }
      }
    }`;
  const guarded = (name: string, program: (guard: string) => string) =>
    twins(name, program, '', 'isAborting ||');

  itTellsApart(
    'no-abortable-handling-around-abort',
    [
      twins('the condition of a loop', lastError, 'while', 'if'),
      guarded('a loop that also resumes after a timeout', (guard) =>
        rdkafka(
          endLoop(`if (error.isRetriable) continue; if (${guard} !error.isTxnRequiresAbort) throw error;`),
        ),
      ),
      guarded('a classifier', (guard) =>
        rdkafka(`const kindOf = (error) => error.isFatal ? 'fatal' : error.isTxnRequiresAbort ? 'abort' : 'other';
      ${endLoop(`if (${guard} kindOf(error) !== 'abort') throw error;`)}`),
      ),
      guarded('a list of codes', (guard) =>
        confluent(
          endLoop(`if (${guard} ![120].includes(error.code)) throw error;`, [
            'producer.commit()',
            'producer.abort()',
          ]),
        ),
      ),
      guarded(
        'a class of the Java client',
        (guard) => `import { producer, TransactionAbortableException } from './port';
      ${endLoop(`if (${guard} !(error instanceof TransactionAbortableException)) throw error;`, ['producer.commitTransaction()', 'producer.abortTransaction()'])}`,
      ),
      twins(
        'a callback that passes itself to the abort',
        (callback) =>
          rdkafka(`
      export function end(done) {
        producer.commitTransaction(function ended(error) {
          if (error?.isTxnRequiresAbort) return producer.abortTransaction(${callback}); ${HERE}
          done(error);
        });
      }`),
        'ended',
        '() => done(error)',
      ),
    ],
    UNGUARDED,
  );

  it('names the test, and offers no fix, because the commit needs it', () => {
    expect(messageTextsOf(lastError('while'), 'recommended')).toMatchInlineSnapshot(`
      [
        "This repeats \`abort()\` (line 5) if the check on line 5 finds its error abortable, but a second abort cannot repair a failed one (KIP-1050). Catch the abort's error separately. After any error, even from the begin or the abort, exit the process, or replace the producer in the code that creates it.",
      ]
    `);
    expect(fixesAndSuggestionsOf(lastError('while'))).toEqual([]);
  });

  it('reports a deliberate abort inside the try of a commit', () => {
    const code = rdkafka(`export async function publish(orders) {
      for (const order of orders) {
        await begin();
        try { if (order.isDryRun) await abort(); else await commit(); }
        catch (error) { if (!error.isTxnRequiresAbort) throw error; await abort(); }
      }
    }`);

    expect(messageTextsOf(code, 'recommended')).toEqual([
      expect.stringContaining('Move the first abort out of this `try`.'),
    ]);
  });
});

describe('a classifier that only an abort uses', () => {
  const program = (test: string) => `import { promisify } from 'node:util';
import type { Producer } from 'node-rdkafka';
function kindOf(error) {
  if (error.isFatal) return 'fatal';
  if (error.isTxnRequiresAbort) return 'abortable';
  return error.isRetriable ? 'retriable' : 'fatal';
}
export async function rollBack(producer: Producer) {
  for (let attempt = 1; ; attempt++) { ${HERE}
    try { return await promisify(producer.abortTransaction).call(producer, 5000); }
    catch (error) { if (kindOf(error) ${test} || attempt > 3) process.exit(1); }
  }
}`;
  itTellsApart('no-abortable-handling-around-abort', [
    twins('a retry of abortable errors', program, "=== 'fatal'", "!== 'retriable'"),
  ]);
});

describe('a classifier that commit and abort share', () => {
  const ending = (cancel: string): string => `${PROMISIFIED_RDKAFKA}
    const kindOf = (error) => (error.isTxnRequiresAbort ? 'abortable' : error.isRetriable ? 'again' : 'fatal');
    export async function finish() { try { await commit(); } catch (error) { console.warn(kindOf(error)); throw error; } }
    export async function cancel() { ${cancel} }`;
  const REPORT = ['no-abortable-handling-around-abort'];

  it.each([
    ['only names the error', 'try { await abort(); } catch (e) { console.warn(kindOf(e)); throw e; }', []],
    [
      'resumes a time-out',
      "try { await abort(); } catch (e) { if (kindOf(e) !== 'again') throw e; await abort(); }",
      [],
    ],
    [
      'guards a second abort',
      "try { await abort(); } catch (e) { if (kindOf(e) !== 'abortable') throw e; await abort(); }",
      REPORT,
    ],
    [
      'keeps a loop going',
      "for (;;) try { return await abort(); } catch (e) { if (kindOf(e) !== 'abortable') throw e; }",
      REPORT,
    ],
  ])('that %s', (_, cancel, rules) => {
    expect(projectRulesIn(ending(cancel))).toEqual(rules);
  });
});

it('a classifier that commit and abort share may ask for abortable errors when the resume is recursive', () => {
  const text = `${PROMISIFIED_RDKAFKA}
    const verdictOn = (error) => (error.isTxnRequiresAbort ? 'abort' : error.isRetriable ? 'resume' : 'fatal');
    async function end(call, attempt) {
      try { await call(); } catch (error) {
        if (attempt < 3 && verdictOn(error) === 'resume') return end(call, attempt + 1);
        throw error;
      }
    }
    export const confirm = () => end(commit, 1);
    export const cancel = () => end(abort, 1);`;

  expect(projectRulesIn(text)).toEqual([]);
});
