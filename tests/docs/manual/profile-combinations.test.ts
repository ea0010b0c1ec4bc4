/* A new client may combine facts that no shipped client does. The advice must be right for it too. */
import type { Linter } from 'eslint';
import { expect, it } from 'vitest';
import { messagesWithClient, publisher } from './added-client.ts';

const IS_TIMEOUT = "error.name === 'TimeoutException'";

/** What `ifResumable` writes, with and without an entry in `RESUMABLE_TESTS`. */
const ADVICE_TO_REPEAT = /only (?:after a timeout|if `error\.name)/;

const withAbort = (abort: string): string =>
  publisher(`const tx = await producer.begin();
    try { await tx.send(record); } catch (sendError) { await ${abort}; throw sendError; }
    await tx.commit();`);

const afterCommitTimeout = (statements: string): string =>
  publisher(`const tx = await producer.begin();
    await tx.send(record);
    try { await tx.commit(); } catch (error) { if (!(${IS_TIMEOUT})) throw error; ${statements} }`);

/** For each call: a mistake, the same program if it repeats the call after a timeout, and their rules. */
const CALLS = [
  {
    fact: 'resumesAbort',
    mistake: withAbort('tx.abort().catch(() => tx.abort())'),
    repeated: withAbort(
      `tx.abort().catch((error) => { if (${IS_TIMEOUT}) return tx.abort(); throw error; })`,
    ),
    rules: /no-abortable-handling-around-abort/,
  },
  {
    fact: 'resumesCommit',
    mistake: afterCommitTimeout('await tx.send(record); await tx.commit();'),
    repeated: afterCommitTimeout('await tx.commit();'),
    rules: /no-transactional-send-retry|no-futile-retry/,
  },
] as const;

const CASES = CALLS.flatMap((call) =>
  [false, true].flatMap((resumes) =>
    [false, true].flatMap((isStuck) =>
      [undefined, IS_TIMEOUT].map((resumableTest) => ({
        ...call,
        behaviour: { [call.fact]: resumes, stuckAfterFailedEnd: isStuck },
        resumableTest,
        canRepeat: resumes && !isStuck,
      })),
    ),
  ),
);

it('advises repeating a commit or an abort only if the client can, and then accepts the repetition', () => {
  const results = messagesWithClient(
    CASES.flatMap(({ mistake, repeated, behaviour, resumableTest }) =>
      [mistake, repeated].map((code) => ({ code, behaviour, resumableTest })),
    ),
  );

  for (const [index, { behaviour, resumableTest, rules, canRepeat }] of CASES.entries()) {
    const label = JSON.stringify({ ...behaviour, resumableTest });
    const textsOf = (messages: readonly Linter.LintMessage[] = []): string[] =>
      messages.filter(({ ruleId }) => rules.test(ruleId ?? '')).map(({ message }) => message);
    const onMistake = textsOf(results[2 * index]);
    const onRepetition = textsOf(results[2 * index + 1]);

    const advisesRepeating = onMistake.map((text) => ADVICE_TO_REPEAT.test(text));

    expect.soft(advisesRepeating, label).toEqual([canRepeat]);
    if (canRepeat) expect.soft(onRepetition, label).toEqual([]);
  }
});
