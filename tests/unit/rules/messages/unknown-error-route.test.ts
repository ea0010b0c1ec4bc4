import { describe, expect, it } from 'vitest';
import { replaceablePublisher } from '../../../harness/programs/kafkajs.ts';
import { messagesFrom } from '../../../harness/reports.ts';

const REPLACE = 'await current.disconnect().catch(console.error); current = undefined;';

describe('a handler without a default', () => {
  const ACTION = "({ INVALID_PRODUCER_EPOCH: 'replace' })[error.type] ?? 'log'";
  const NO_DEFAULT =
    'This handler has no default branch, so it ignores unknown errors from `commit()` (line 4), which leave the producer unusable.';
  const WRONG_BRANCH =
    'In this handler, unknown errors from `commit()` (line 4) take a branch that keeps the producer, although they leave it unusable.';

  it.each([
    [`switch (${ACTION}) { case 'replace': ${REPLACE} }`, NO_DEFAULT],
    [
      `switch (${ACTION}) { case 'log': console.warn(error); break; case 'replace': ${REPLACE} }`,
      WRONG_BRANCH,
    ],
    [`const action = ${ACTION}; if (action === 'replace') { ${REPLACE} }`, NO_DEFAULT],
    [
      `const action = ${ACTION}; if (action === 'replace') { ${REPLACE} } else if (action === 'log') console.warn(error);`,
      WRONG_BRANCH,
    ],
    [
      `if (error.type === 'INVALID_PRODUCER_EPOCH') { ${REPLACE} } else if (!error.retriable) console.warn(error);`,
      WRONG_BRANCH,
    ],
  ])('is described by where unknown errors go: %s', (handler, problem) => {
    expect(messagesFrom('require-application-recoverable-path', replaceablePublisher(handler))).toEqual([
      `${problem} Rethrow the error. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.`,
    ]);
  });
});
