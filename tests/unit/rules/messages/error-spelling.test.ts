/* The same code shape needs different advice, depending on the errors that take the reported path. */
import { describe, expect, it } from 'vitest';
import { RESUMABLE_TESTS } from '../../../../src/rules/messages/error-spelling.js';
import { askingFor } from '../../../../src/rules/messages/remedies.js';
import { harmfulAdviceIn, isHarmful } from '../../../harness/harmful-advice.js';
import { lint } from '../../../harness/lint.js';
import { confluent, kafkajs, platformatic, rdkafka } from '../../../harness/client-preludes.js';

function messagesFrom(rule: string, code: string): string[] {
  const reports = lint(code, 'program.mjs');
  expect(harmfulAdviceIn(reports)).toEqual([]);
  return reports.filter((report) => report.rule === rule).map(({ message }) => message);
}

const publishing = (body: string): string =>
  `export async function publish(record, failures) { const tx = await producer.transaction(); ${body} }`;

/** A kafkajs publisher whose handler can replace the producer. */
const replaceable = (handler: string): string =>
  kafkajs(`const create = () => new Kafka({}).producer({ transactionalId: 'a', idempotent: true, maxInFlightRequests: 1 }); let current;
    export async function publish(record) {
      let tx;
      try { current ??= create(); await current.connect(); tx = await current.transaction(); await tx.send(record); await tx.commit(); }
      catch (error) { ${handler} }
    }`);
const REPLACE = 'await current.disconnect().catch(console.error); current = undefined;';

it.each([
  ['commit', 'send', true],
  ['commit', 'sendOffsets', true],
  ['commit', 'application', false],
  ['commit', 'commit', false],
  ['resend', 'commit', true],
  ['resend', 'send', false],
  ['recreate', 'commit', false],
] as const)(
  'the test of the labelled programs judges the remedy %s after a failed %s',
  (remedy, failure, expected) => {
    expect(isHarmful(askingFor(remedy, 'Any wording.'), [failure])).toBe(expected);
  },
);

describe('a transaction that stays open', () => {
  const said = (code: string): string[] => messagesFrom('require-transaction-end', code);
  const ABORT = 'Abort it after the error, because it may have only some of its records.';
  const AFTER_ERROR = 'After an error, this transaction is still open when the function returns on line 1.';

  it('may be committed if nothing has failed', () => {
    expect(said(kafkajs(publishing('if (!record) return; await tx.commit();')))).toEqual([
      'This transaction is still open when the function returns on line 1. Commit it before returning, or abort it if you mean to discard its records.',
    ]);
  });

  it.each([
    [
      'in its handler',
      'try { await tx.send(record); } catch (error) { return { error }; } await tx.commit();',
    ],
    [
      'that a path without an error reaches too',
      'let failure; try { if (record) await tx.send(record); } catch (error) { failure = error; } return { failure };',
    ],
  ])('must be aborted after a failed send, at a return %s', (_, body) => {
    expect(said(kafkajs(publishing(body)))).toEqual([
      `${AFTER_ERROR} ${ABORT} After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.`,
    ]);
  });

  it('may be committed before the next one begins if nothing has failed', () => {
    const body = 'await tx.send(record).catch(() => process.exit(1)); await producer.transaction();';

    expect(said(kafkajs(publishing(body)))[0]).toBe(
      'This transaction is still open when the next one begins on line 1. Commit it first, or abort it if you mean to discard its records.',
    );
  });

  it("needs no new producer after an error of the application's own", () => {
    const body = 'try { await enrich(record); } catch (error) { return { error }; } await tx.commit();';

    expect(said(kafkajs(publishing(body)))).toEqual([`${AFTER_ERROR} ${ABORT}`]);
  });

  it('must be aborted before the next one begins', () => {
    const code = kafkajs(`export async function publish(records, failures) { for (const record of records) {
      const tx = await producer.transaction();
      try { await tx.send(record); } catch (error) { failures.push(error); continue; }
      await tx.commit();
    } }`);

    expect(said(code)).toEqual([
      'After an error, this transaction is still open when the next one begins on line 2. Abort it after the error, because it may have only some of its records. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
    ]);
  });
});

it('does not advise repeating a transaction whose commit has failed', () => {
  const body = 'await tx.commit().catch(() => tx.commit());';

  expect(messagesFrom('no-futile-retry', kafkajs(publishing(body)))).toEqual([
    'This retry cannot succeed on the same producer after an application-recoverable error such as INVALID_PRODUCER_EPOCH from `commit()` (line 1). Never resend after a failed commit. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
  ]);
});

it('does not advise moving a commit before the abort that precedes it', () => {
  expect(
    messagesFrom('valid-operation-order', kafkajs(publishing('await tx.abort(); await tx.commit();'))),
  ).toEqual([
    '`commit()` is called on a transaction that ended on line 1. End the transaction only once: return or throw after its first commit or abort.',
  ]);
});

it('does not ask for a new producer where the handler already creates one', () => {
  const handler = `await tx?.abort().catch(console.error); ${REPLACE} return false;`;

  expect(messagesFrom('no-abort-after-commit', replaceable(handler))).toEqual([
    'kafkajs cannot abort after the commit on line 4 fails, even with a producer-retriable error such as REQUEST_TIMED_OUT. Abort only if the commit has not been called. After a failed commit, do not resend the records, and still replace the producer or exit.',
  ]);
});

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
    expect(messagesFrom('require-application-recoverable-path', replaceable(handler))).toEqual([
      `${problem} Rethrow the error. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.`,
    ]);
  });
});

it('names the flag that a check compares with `true`', () => {
  const code = kafkajs(`const has = (field, value) => (error) => error[field] === value;
    ${publishing("await tx.abort().catch((error) => { if (has('abortable', true)(error)) return tx.abort(); throw error; });")}`);

  expect(messagesFrom('no-abortable-handling-around-abort', code)).toEqual([
    'This checks the error from `abort()` (line 2) for `abortable`, but a failed abort must not be treated as abortable (KIP-1050). Remove the branch. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
  ]);
});

describe('a check that is never true', () => {
  const checking = (operation: string, check: string): string =>
    publishing(
      `try { await tx.${operation}; } catch (error) { if (${check}) console.warn(error); throw error; }`,
    );
  const EPOCH = "'INVALID_PRODUCER_EPOCH'";
  const CONFLUENT = '@confluentinc/kafka-javascript does not set';

  it.each([
    [
      kafkajs(checking('commit()', `error.cause?.type === ${EPOCH}`)),
      `kafkajs never sets \`cause.type\` to ${EPOCH} here. This error is not wrapped: check \`type\` of the error itself.`,
    ],
    [
      confluent(checking('commit()', 'error.retriable')),
      `${CONFLUENT} \`retriable\` here. Check \`code\` for \`KafkaJS.ErrorCodes.ERR__TIMED_OUT\`.`,
    ],
    [
      confluent(checking('commit()', 'error.fatal')),
      `${CONFLUENT} \`fatal\` here. Check \`code\` for \`KafkaJS.ErrorCodes.ERR__FENCED\`. Treat unknown errors as fatal too.`,
    ],
    [
      confluent(checking('send(record)', 'error.abortable')),
      `${CONFLUENT} \`abortable\` here. Abort after every error before the commit, without this check.`,
    ],
  ])('is given one that works: case %#', (code, message) => {
    expect(messagesFrom('no-dead-error-check', code)).toEqual([message]);
  });
});

describe('the test for a commit that may be repeated', () => {
  it.each([
    ['confluent', confluent, 'const tx = await producer.transaction();', 'tx.commit()'],
    ['rdkafka', rdkafka, 'await begin();', 'commit()'],
    ['platformatic', platformatic, 'const tx = await producer.beginTransaction();', 'tx.commit()'],
  ] as const)(
    'is passed by a timeout of %s, and by no error that forbids it',
    (client, program, begin, commit) => {
      const handling = (action: string): string[] =>
        lint(
          program(`export async function publish(record) { ${begin}
          try { await ${commit}; } catch (error) { if (${RESUMABLE_TESTS[client] ?? ''}) return await ${action}; throw error; }
        }`),
          'program.mjs',
        ).map(({ rule }) => rule);

      expect(handling(commit)).toEqual([]);
      expect(handling(commit.replace('commit', 'abort'))).toEqual(['no-abort-after-commit']);
    },
  );
});

describe('the example error of a resend', () => {
  it('is the timeout of a flush, if `produce()` can also throw into the retry', () => {
    const code = rdkafka(`const flush = promisify(producer.flush.bind(producer));
      export async function publish(value) { await begin();
        for (let attempt = 1; ; attempt++) {
          try { producer.produce('orders', null, value); await flush(1000); break; } catch { if (attempt === 3) process.exit(1); }
        }
        await commit();
      }`);

    expect(messagesFrom('no-transactional-send-retry', code)).toEqual([
      'This produces the same records again after `flush()` (line 4) has timed out. They are still queued, so the transaction can commit them twice. After a timeout, repeat only the flush, and abort if it keeps failing.',
    ]);
  });

  it('is a timeout that has no type, rather than another error that has one', () => {
    const isRetried =
      "error.cause?.name === 'KafkaJSRequestTimeoutError' || error.cause?.type === 'NOT_ENOUGH_REPLICAS'";
    const body = `await tx.send(record).catch((error) => (${isRetried} ? tx.send(record) : process.exit(1))); await tx.commit();`;

    expect(messagesFrom('no-transactional-send-retry', kafkajs(publishing(body)))).toEqual([
      'This resends the records of `send()` (line 1) in the same transaction after a producer-retriable error such as a timeout, which can duplicate them. Rethrow instead of resending. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.',
    ]);
  });
});

it.each([
  [
    'await tx.send(record); await tx.commit();',
    'an error ends the script. Abort it before the error propagates.',
  ],
  [
    'if (process.argv[2]) await tx.commit();',
    'the script ends. Commit it first, or abort it if you mean to discard its records.',
  ],
])('a script that runs `%s` is not called a function', (code, end) => {
  expect(
    messagesFrom('require-transaction-end', kafkajs(`const tx = await producer.transaction(); ${code}`)),
  ).toEqual([`This transaction is still open when ${end}`]);
});

describe('a consumer whose handler also catches bad records', () => {
  const consuming = (body: string): string =>
    kafkajs(`function checked(value) { if (!value) throw new Error('empty'); return value; }
      function lenient(value) { try { return JSON.parse(value); } catch { return {}; } }
      await new Kafka({}).consumer({ groupId: 'g' }).run({ autoCommit: false, async eachMessage({ message }) {
        const tx = await producer.transaction();
        const forward = async () => { await tx.send(JSON.parse(message.value)); };
        ${body}
      } });`);
  const MOVE =
    'Catch parse and validation errors in their own `try`, and set those records aside. After any other error, even from the begin or the abort, call `process.exit(1)`, and have a supervisor restart the process.';
  const EXIT =
    'can be lost. Do not commit. After any error, even from the begin or the abort, call `process.exit(1)`, and have a supervisor restart the process.';

  it.each([
    ['try { await tx.send(JSON.parse(message.value)); } catch {}', MOVE],
    ['try { await tx.send(checked(message.value)); } catch {}', MOVE],
    ['await forward().catch(() => {});', MOVE],
    [
      'try { try { await tx.send(JSON.parse(message.value)); } catch (error) { throw error; } } catch {}',
      MOVE,
    ],
    ['try { await tx.send(lenient(message.value)); } catch {}', EXIT],
    ['const record = JSON.parse(message.value); try { await tx.send(record); } catch {}', EXIT],
  ])('is told apart in `%s`', (code, advice) => {
    expect(messagesFrom('no-commit-after-failed-send', consuming(`${code} await tx.commit();`))).toEqual([
      expect.stringContaining(advice),
    ]);
  });

  it('is not told to exit for those', () => {
    const code = 'try { await forward(); await tx.commit(); } catch { if (tx.isActive()) await tx.abort(); }';

    expect(messagesFrom('require-application-recoverable-path', consuming(code))).toEqual([
      expect.stringContaining(
        'Catch parse and validation errors in their own `try`, and set those records aside. After any other error, even from the begin or the abort, call `process.exit(1)`, and have a supervisor restart the process.',
      ),
    ]);
  });
});

it('a record that is too large is no example of an error that breaks a librdkafka producer', () => {
  const code = rdkafka(`export async function publish(values) {
    const failures = [];
    for (const value of values) {
      await begin();
      try { producer.produce('t', null, value); } catch (error) { await abort(); failures.push(error); continue; }
      await commit();
    }
    return failures;
  }`);

  expect(messagesFrom('no-defunct-producer-reuse', code)).toMatchInlineSnapshot(`
    [
      "This reuses a producer left unusable by an application-recoverable error from \`produce()\` (line 5). The handler on line 5 does not recover. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.",
    ]
  `);
});

const END_RUN = 'End the whole run without marking its records as sent';

it.each([
  ['setInterval(() => flush().catch((error) => console.error(error)), 1000);', END_RUN],
  ['setTimeout(() => { void flush().catch(console.error); }, 1000);', END_RUN],
  ['setInterval(async () => { try { await flush(); } catch {} }, 1000);', END_RUN],
  ['function log(error) { console.error(error); } export function kick() { flush().catch(log); }', END_RUN],
  [
    'const tick = () => flush().catch(() => {}); setInterval(() => tick().catch(() => process.exit(1)), 1000);',
    'Rethrow the error',
  ],
  ['export const tick = () => flush().catch(console.error);', 'Rethrow the error'],
])('the handler in `%s` is told: %s', (caller, action) => {
  const code = kafkajs(
    `async function flush() { const tx = await producer.transaction(); await tx.commit(); } ${caller}`,
  );

  expect(messagesFrom('require-application-recoverable-path', code)).toEqual([
    expect.stringContaining(
      `${action}. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts.`,
    ),
  ]);
});

it.each([
  ['await tx.abort(); throw error;', true],
  ['await tx.abort(); console.error(error);', true],
  ['await tx.abort().catch(console.error); throw error;', false],
  ['try { await tx.abort(); } catch {} console.error(error);', false],
])('the help for an abort after a commit in `%s` asks for a guard: %s', (handler, isAsked) => {
  const code = kafkajs(
    publishing(`try { await tx.send(record); await tx.commit(); } catch (error) { ${handler} }`),
  );
  const [message] = messagesFrom('no-abort-after-commit', code);

  expect(message?.includes("catch the abort's own error")).toBe(isAsked);
});
