/* `explain` names the guess or the test that has kept a rule silent. */
import { expect, it } from 'vitest';
import { javaTransaction } from '../../../harness/main-rules.ts';
import { invoked } from '../../../harness/invoked.ts';
import { project } from '../../../harness/temporary-project.ts';

/** The number of errors grows with the taxonomy, so it is left out. */
const linesOf = async (text: string): Promise<string[]> =>
  (await invoked(['explain', 'a.js'], project({ 'a.js': text }))).out
    .split('\n')
    .map((line) => line.trim().replace(/\d+ more/, 'N more'));

it.each([
  [
    'a name',
    `import { app } from 'runtime'; ${javaTransaction('await app.shutdown();')}`,
    'a.js:7  require-transaction-end, require-application-recoverable-path: `app.shutdown` is unknown code that may exit or replace the producer, judging by its name',
  ],
  [
    'a wrapper',
    javaTransaction('throw e;').replace('producer.send(record)', 'guard.run(() => $&)'),
    'a.js:4  the transaction: `guard.run` is unknown code, and is assumed to run its callback only once',
  ],
  [
    'a test that cannot be computed',
    javaTransaction('if (!HARMLESS.has(e.code)) throw e;'),
    'a.js:7  errors of send, commit: depends on a test of the error, whose result cannot be computed (`HARMLESS.has(e.code)` lets through unknown errors, AuthenticationException, BrokerNotAvailableException and N more)',
  ],
  [
    'a test that all errors pass',
    javaTransaction('if (e instanceof Error) throw e;'),
    'a.js:7  errors of send, commit: all of them take the same side of this test (`e instanceof Error` lets through unknown errors, AuthenticationException, BrokerNotAvailableException and N more)',
  ],
  [
    'a constant limit',
    `const LIMIT = 1; ${javaTransaction('if (LIMIT < 2) throw e; await producer.send(record);')}`,
    'a.js:7  errors of send, commit: this test has a constant result after the failure, so its other side was not followed (`LIMIT < 2` lets through unknown errors, AuthenticationException, BrokerNotAvailableException and N more)',
  ],
])('names %s', async (_name, text, line) => {
  expect(await linesOf(text)).toContain(line);
});

it('names the one error that a test lets through', async () => {
  const text = javaTransaction("if (e.name === 'TimeoutException' && RETRY.has(e.code)) return; throw e;");

  expect((await linesOf(text)).join()).toContain('(`RETRY.has(e.code)` lets through TimeoutException)');
});
