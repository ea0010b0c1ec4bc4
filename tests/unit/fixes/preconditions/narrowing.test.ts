/* A fix is offered only if the program still compiles, and the command line keeps an intended retry. */
import { readFileSync } from 'node:fs';
import ts from 'typescript';
import { expect, it } from 'vitest';
import { invoked } from '../../../harness/invoked.ts';
import { TestProject } from '../../../harness/linted-project.ts';
import { offersOf } from '../../../harness/offered.ts';

const OPTIONS = { strict: true, lib: ['lib.es5.d.ts', 'lib.es2015.promise.d.ts'], types: [] };

function compiles(code: string): boolean {
  const file = new TestProject({ 'app.ts': code }).path('app.ts');
  const program = ts.createProgram([file], OPTIONS);
  return program.getSemanticDiagnostics(program.getSourceFile(file)).length === 0;
}

async function fixesOf(code: string) {
  const project = new TestProject({ 'app.ts': code });
  const [suggestion] = project.messages('app.ts').flatMap(({ suggestions = [] }) => suggestions);
  const { range = [0, 0], text = '' } = suggestion?.fix ?? {};
  await invoked(['check', '--fix', '--unsafe-fixes'], project.root);
  return {
    description: suggestion?.desc,
    inEditor: code.slice(0, range[0]) + text + code.slice(range[1]),
    applied: readFileSync(project.path('app.ts'), 'utf8'),
  };
}

const program = (declaration: string, work: string, result: string): string => `
type Call = (record?: object) => Promise<void>;
type Producer = Record<'beginTransaction' | 'send' | 'commitTransaction' | 'close', Call>;
enum Attempt { First, Second }
export async function run(producer: Producer, record: { how: Attempt }) {
  await producer.beginTransaction();
  try {
    ${declaration};
    ${work}
    await producer.commitTransaction();
    return ${result};
  } catch (error) {
    await producer.close();
    throw error;
  }
}`;

const resend = (assignment: string): string => `try {
      await producer.send(record);
    } catch (error) {
      if ((error as Error).name !== 'TimeoutException') throw error;
      ${assignment};
      await producer.send(record);
    }`;

const loop = (assignment: string): string => `for (let count = 0; ; count++) {
      try {
        await producer.send(record);
        break;
      } catch (error) {
        ${assignment};
        if ((error as Error).name !== 'TimeoutException' || count > 2) throw error;
      }
    }`;

const NARROWS = 'none: The fix could narrow an inferred type, which can break the build.';
const summaryOf = (code: string): string | undefined => offersOf(code, 'app.ts', /send-retry/)[0]?.summary;

const NARROWED = [
  ["let how: 'first' | 'retried' = 'first'", "how = 'retried'", "how === 'retried'"],
  ['let how = Attempt.First', 'how = Attempt.Second', 'how === Attempt.Second'],
  ['let isRetried = false', 'isRetried = true', 'isRetried === true'],
  ['let failure: Error | null = null', 'failure = error as Error', 'failure?.message'],
] as const;

it.each(NARROWED.flatMap((parts) => [resend, loop].map((retry) => [retry.name, ...parts, retry] as const)))(
  'does not remove a %s after `%s`',
  (_, declaration, assignment, result, retry) => {
    const code = program(declaration, retry(assignment), result);

    expect(compiles(code)).toBe(true);
    expect(summaryOf(code)).toBe(NARROWS);
  },
);

it('does not remove an inferred result', () => {
  const work = `const write = async () => { ${resend('').replace(/}$/, 'return { isRetried: true }; }')} return {}; };
    const outcome = await write();`;
  const code = program('', work, 'outcome.isRetried');

  expect(compiles(code)).toBe(true);
  expect(summaryOf(code)).toBe(NARROWS);
});

it.each([
  ["let how = 'first'", "how = 'retried'", "how === 'retried'"],
  ['let isRetried = false', 'isRetried = true', 'isRetried ? 2 : 1'],
])('removes a resend after `%s`, whose use compiles without it', async (declaration, assignment, result) => {
  const { inEditor } = await fixesOf(program(declaration, resend(assignment), result));

  expect(inEditor).not.toContain(assignment);
  expect(compiles(inEditor)).toBe(true);
});

const TIMED_OUT = 'error instanceof KafkaJSRequestTimeoutError';

it.each([
  `if (${TIMED_OUT} && attempt < 3) continue; throw error;`,
  `if (!(${TIMED_OUT}) || attempt > 2) throw error; continue;`,
  `if (${TIMED_OUT} && attempt < 3) { console.warn(error); } else { throw error; }`,
])('keeps the retry of a whole transaction in `%s`', async (handler) => {
  const code = `import { type Producer, KafkaJSRequestTimeoutError } from 'kafkajs';
export async function settle(producer: Producer, record) {
  for (let attempt = 1; ; attempt++) {
    const tx = await producer.transaction();
    let isSent = false;
    try { await tx.send(record); isSent = true; } catch (error) { await tx.abort().catch(console.error); ${handler} }
    if (isSent) return tx.commit();
  }
}`;
  const { description, applied } = await fixesOf(code);

  expect(applied).toBe(code);
  expect(description).toBe(
    'Remove the check and the code that only it guards. Records can be lost if you rely on that code, in which case correct the check instead.',
  );
});

// Only assignments are considered, but the type of `[]` also depends on the calls of `push()`.
it('knownFalse: a suggestion leaves an array without a type', async () => {
  const code = program('const seen = []', resend('seen.push(error);'), 'seen');

  expect([code, (await fixesOf(code)).inEditor].map(compiles)).toEqual([true, false]);
});

const tierOf = (code: string, file: string): string | undefined =>
  offersOf(code, file, /send-retry|around-abort/)[0]?.summary.split(':')[0];

it.each([
  ["return 'retried';", 'app.ts', 'none'],
  ["status = 'retried';", 'app.ts', 'none'],
  ['', 'app.ts', 'autofix'],
  ["return 'retried';", 'app.js', 'autofix'],
])('gives the removal of a branch with `%s` in %s the tier %s', (statement, file, tier) => {
  const code = `export async function rollBack(producer) {
    let status;
    try {
      await producer.abortTransaction();
      status = 'aborted';
    } catch (error) {
      if (error.name === 'TransactionAbortableException') {
        await producer.abortTransaction();
        ${statement}
      } else throw error;
    }
    return status;
  }`;

  expect(tierOf(code, file)).toBe(tier);
});
