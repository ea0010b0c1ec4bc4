/* A message says what to do without the manual, in the terms of the program's own client. */
import { describe, expect, it } from 'vitest';
import { checked } from '../../../harness/checked.js';
import { invoked } from '../../../harness/invoked.js';
import { project } from '../../../harness/temporary-project.js';
import { lint, messagesOf } from '../../../harness/lint.js';
import { confluent, kafkajs, platformatic, rdkafka } from '../../../harness/client-preludes.js';

const ALWAYS = 'After any error, even from the begin or the abort,';
const JAVA_POLICY =
  "Abort only after TransactionAbortableException, a send's timeout or an error of your own. After any other error, or a failed abort,";
const ASK_OWNER = 'exit the process, or replace the producer in the code that creates it.';
const RESTART = 'call `process.exit(1)`, and have a supervisor restart the process.';
const replace = (close: 'close' | 'disconnect'): string =>
  `replace the producer: ${close} it, ignoring errors, and create a new one when the next transaction starts.`;

const THIRD_RULE = 'require-application-recoverable-path';

const messagesFrom = (rule: string, code: string): string[] =>
  lint(code, 'program.js')
    .filter((report) => report.rule === rule)
    .map(({ message }) => message);

const java = (code: string): string =>
  `import { KafkaProducer, TimeoutException, TransactionAbortableException } from 'acme-kafka'; const producer = new KafkaProducer(settings);${code}`;

/** A function whose handler swallows the error of the commit on line 4. */
const swallowing = (begin: string, commit: string): string => `
  export async function publish() {
    ${begin}
    try { ${commit} } catch (error) { console.error(error); }
  }`;
const SWALLOWS = swallowing('const tx = await producer.transaction();', 'await tx.commit();');
const JAVA_SWALLOWS = swallowing(
  'producer.beginTransaction();',
  'await producer.send(record); await producer.commitTransaction();',
);
const PLATFORMATIC_SWALLOWS = SWALLOWS.replace('transaction()', 'beginTransaction()');

const swallowed = (method: string, line = 4): string =>
  `This handler swallows application-recoverable errors from \`${method}()\` (line ${line}), which leave the producer unusable.`;

describe('the verb for closing a producer', () => {
  it.each([
    ['kafkajs', 'disconnect', kafkajs(SWALLOWS)],
    ['Confluent', 'disconnect', confluent(SWALLOWS)],
    ['node-rdkafka', 'disconnect', rdkafka(swallowing('await begin();', 'await commit();'))],
    ['Platformatic', 'close', platformatic(PLATFORMATIC_SWALLOWS)],
    ['the Java API', 'close', java(JAVA_SWALLOWS)],
  ] as const)('with %s is "%s", also in the closing advice of check', async (_, close, code) => {
    const { out } = await invoked(['check'], project({ 'a.js': code }), { columns: 400 });

    expect(messagesFrom(THIRD_RULE, code)).toEqual([expect.stringContaining(replace(close))]);
    expect(out).toContain(`To replace a producer, ${close} it in a \`catch\``);
  });

  it('is both in the closing advice for two clients that differ', async () => {
    const folder = project({ 'a.js': kafkajs(SWALLOWS), 'b.js': platformatic(PLATFORMATIC_SWALLOWS) });
    const { out } = await invoked(['check'], folder, { columns: 400 });

    expect(out).toContain('To replace a producer, close or disconnect it in a `catch`');
  });
});

describe('who replaces the producer', () => {
  const problem = `${swallowed('commit')} Rethrow the error. ${ALWAYS}`;

  it('is the file that creates it', () => {
    expect(messagesFrom(THIRD_RULE, kafkajs(SWALLOWS))).toEqual([`${problem} ${replace('disconnect')}`]);
  });

  it('is the owner of a parameter, even if the file creates another producer', () => {
    const typed = "publish(/** @type {import('kafkajs').Producer} */ producer)";
    const code = kafkajs(SWALLOWS.replace('publish()', typed));

    expect(messagesFrom(THIRD_RULE, code)).toEqual([`${problem} ${ASK_OWNER}`]);
  });

  it('is the module that exports it', async () => {
    const folder = project({
      'kafka.js': kafkajs('export { producer };'),
      'a.js': `import { producer } from './kafka.js';${SWALLOWS}`,
    });

    expect((await checked(folder)).reports.map(({ message }) => message)).toEqual([
      `${problem} ${ASK_OWNER}`,
    ]);
  });

  it.each([
    ['const producer = new KafkaProducer(settings);', replace('close')],
    ['const producer = createProducer(settings);', replace('close')],
    ['const producer = getProducer();', ASK_OWNER],
    ["import { producer } from 'acme-shared'; const audit = createProducer();", ASK_OWNER],
  ])('follows from a name with the Java API: %s', (source, action) => {
    const code = `import { KafkaProducer, createProducer, getProducer } from 'acme-kafka'; ${source}`;

    expect(messagesFrom(THIRD_RULE, code + JAVA_SWALLOWS)).toEqual([
      `${swallowed('commitTransaction')} Rethrow every error. ${JAVA_POLICY} ${action}`,
    ]);
  });

  it('is the owner of a parameter with the Java API too', () => {
    const other = "import { createProducer } from 'acme-kafka'; const audit = createProducer();";
    const code = other + JAVA_SWALLOWS.replace('publish()', 'publish(producer)');

    expect(messagesFrom(THIRD_RULE, code)).toEqual([
      `${swallowed('commitTransaction')} Rethrow every error. ${JAVA_POLICY} ${ASK_OWNER}`,
    ]);
  });
});

describe('with the Java API', () => {
  it('a resend becomes a repeat of the transaction', () => {
    const code = java(`
      export async function publish(record) {
        producer.beginTransaction();
        try { await producer.send(record); } catch (error) {
          if (!(error instanceof TimeoutException)) throw error;
          await producer.send(record);
        }
        await producer.commitTransaction();
      }`);

    expect(messagesFrom('no-transactional-send-retry', code)).toEqual([
      `This resends the records of \`send()\` in the same transaction after TimeoutException, which can duplicate them. After TransactionAbortableException or a send's timeout, abort and repeat the whole transaction a few times. After any other error, do not resend, but ${replace('close')}`,
    ]);
  });

  it('a failed abort needs a new producer, and an abortable error does not', () => {
    const code = java(`
      export async function cancel() {
        try { await producer.abortTransaction(); } catch (error) {
          if (error instanceof TransactionAbortableException) return;
          throw error;
        }
      }`);

    expect(messagesFrom('no-abortable-handling-around-abort', code)).toEqual([
      `This checks the error from \`abortTransaction()\` (line 3) for \`TransactionAbortableException\`, but a failed abort must not be treated as abortable (KIP-1050). Remove the branch. After a failed abort, and after any error that is not abortable, ${replace('close')}`,
    ]);
  });

  it('an abort that may be repeated needs a new producer only if it still fails', () => {
    const code = java(`
      export async function cancel() {
        try { await producer.abortTransaction(); } catch { await producer.abortTransaction(); }
      }`);

    expect(messagesFrom('no-abortable-handling-around-abort', code)).toEqual([
      `This repeats \`abortTransaction()\` (line 3) even after an application-recoverable error. Abort again only if \`error.name === 'TimeoutException'\`. If the abort still fails, and after any error that is not abortable, ${replace('close')}`,
    ]);
  });

  it('a transaction that an error has left open may also end with its producer', () => {
    const code = java(`
      export async function publish(orders) {
        for (const order of orders) {
          producer.beginTransaction();
          try { await producer.send(toRecord(order)); } catch (error) {
            if (error instanceof SyntaxError) continue;
            process.exit(1);
          }
          await producer.commitTransaction();
        }
      }
      function toRecord(order) {
        if (!order.id) throw new SyntaxError('No id');
        return order;
      }`);

    expect(messagesFrom('require-transaction-end', code)).toEqual([
      'After an error, this transaction is still open when the next one begins on line 4. It may have only some of its records, so abort it or replace the producer.',
    ]);
  });
});

describe('the operation that the third main rule names', () => {
  const program = (inside: string, after = '', ending = ''): string =>
    kafkajs(`
      export async function publish(record) {
        let tx;
        try {
          tx = await producer.transaction();
          ${inside}
        } catch (error) { console.error(error); ${ending} }
        ${after}
      }`);
  const ALL = program('await tx.send(record);\nawait tx.commit();');

  it.each([
    ['the commit', 'commit', 7, ALL],
    [
      'a send, if the commit is outside',
      'send',
      6,
      program(
        'await tx.send(record);',
        'await tx.commit();',
        'await tx?.abort().catch(console.error); return;',
      ),
    ],
    ['the begin, if nothing else reaches the handler', 'transaction', 5, program('', 'await tx?.commit();')],
  ])('is %s, and the steps of check start there', async (_, method, line, code) => {
    const { reports } = await checked(project({ 'a.js': code }), '--preset', 'recommended');
    const [report, ...others] = reports.filter(({ rule }) => rule === THIRD_RULE);

    expect(others).toEqual([]);
    expect(report?.problem).toBe(swallowed(method, line));
    expect(report?.trace[0]?.line).toBe(line);
    expect(report?.trace[0]?.source).toContain(`.${method}(`);
  });

  it('leaves the fix as it is, in ESLint and in check', async () => {
    const [message] = messagesOf(ALL, 'a.js').filter(({ ruleId }) => ruleId?.endsWith(THIRD_RULE));
    const { reports } = await checked(project({ 'a.js': ALL }));
    const report = reports.find(({ rule }) => rule === THIRD_RULE);
    const edits = message?.suggestions?.map(({ fix }) => fix);

    expect(
      edits?.map(({ range: [start, end], text }) => ALL.slice(0, start) + text + ALL.slice(end)),
    ).toEqual([expect.stringMatching(/catch \(error\) \{ console\.error\(error\); +throw error; +\}/)]);
    expect(report?.suggestions.map(({ range, text }) => ({ range, text }))).toEqual(edits);
  });
});

describe('an unguarded abort after a commit', () => {
  const RULE = 'no-abort-after-commit';
  const ABORT = 'Abort only if the commit has not been called';
  const TRANSACTION = `
    const tx = await producer.transaction();
    try { await tx.send(record); await tx.commit(); } catch (error) { await tx.abort(); console.error(error); }`;
  const helpFor = (code: string): string[] =>
    messagesFrom(RULE, code).map((message) => message.slice(message.indexOf(ABORT)));

  it('is told to rethrow in a function that has a caller', () => {
    expect(helpFor(kafkajs(`export async function publish(record) { ${TRANSACTION} }`))).toEqual([
      `${ABORT}, catch the abort's own error, and rethrow the first. ${ALWAYS} ${replace('disconnect')}`,
    ]);
  });

  it.each([
    [
      'a route',
      kafkajs(`import express from 'express'; express().post('/', async () => { ${TRANSACTION} });`),
    ],
    ['a timer', kafkajs(`setInterval(async () => { ${TRANSACTION} }, 500);`)],
    [
      'a callback of node-rdkafka',
      rdkafka(`export function finish(done) {
        producer.commitTransaction((error) => {
          if (!error) return done();
          producer.abortTransaction((abortError) => done(abortError ?? error));
        });
      }`),
    ],
  ])('is not told to rethrow in %s', (place, code) => {
    const forTimer = place === 'a timer' ? ' Skip timer ticks during a run.' : '';

    expect(helpFor(code)).toEqual([
      `${ABORT}, and catch the abort's own error. ${ALWAYS} ${replace('disconnect')}${forTimer}`,
    ]);
  });

  it('is told to exit in a consumer', () => {
    const code = kafkajs(`const consumer = new Kafka({}).consumer({ groupId: 'g' });
      await consumer.run({ autoCommit: false, async eachMessage() { ${TRANSACTION} } });`);

    expect(helpFor(code)).toEqual([`${ABORT}, and catch the abort's own error. ${ALWAYS} ${RESTART}`]);
  });
});

describe('a message that names another file', () => {
  async function messageWithHelperIn(folder: string): Promise<string | undefined> {
    const { reports } = await checked(
      project({
        [`${folder}/end.js`]: 'export async function end(tx) { await tx.commit(); }',
        'a.js': `import { end } from './${folder}/end.js';${kafkajs(SWALLOWS.replace('tx.commit()', 'end(tx)'))}`,
      }),
    );
    return reports.find(({ rule }) => rule === THIRD_RULE)?.message;
  }

  it('has its path', async () => {
    expect(await messageWithHelperIn('lib')).toContain('from `commit()` (lib/end.js:1)');
  });

  it('has only its name if the path would make the message too long', async () => {
    expect(await messageWithHelperIn('long-folder/'.repeat(10) + 'lib')).toContain(
      'from `commit()` (end.js:1)',
    );
  });
});

it('leaves out the category of the error, and no step, if a message is still too long', async () => {
  const helper = 'order-events-transaction-helpers.js';
  const { reports } = await checked(
    project({
      [helper]: 'export const end = (tx) => tx.commit();',
      'publish.js': `import { end } from './${helper}'; ${confluent(`
        export async function publish(record) {
          const tx = await producer.transaction();
          try {
            await tx.send(record);
            await end(tx);
          } catch (error) {
            await tx.abort();
            throw error;
          }
        }`)}`,
    }),
  );

  expect(reports.find(({ rule }) => rule === 'no-abort-after-commit')?.message).toBe(
    `The commit at ${helper}:1 may have succeeded despite ERR__TIMED_OUT, and this abort cannot undo it. Abort only if the commit has not been called, catch the abort's own error, and rethrow the first. ${ALWAYS} ${replace('disconnect')}`,
  );
});

it('tells a disposer, whose abort is awaited already, to become asynchronous', () => {
  const program = (using: string, dispose: string): string => `import type { Producer } from 'kafkajs';
    export async function publish(producer: Producer, record) {
      const transaction = await producer.transaction();
      ${using} guard = { async [Symbol.${dispose}]() { if (transaction.isActive()) await transaction.abort(); } };
      await transaction.send(record);
      await transaction.commit();
    }`;
  const floating = (code: string): string[] =>
    lint(code, 'program.ts').flatMap(({ rule, message }) =>
      rule === 'no-floating-transaction-call' ? message : [],
    );

  expect(floating(program('using', 'dispose'))).toEqual([
    'This drops the promise from `abort()` (line 4), so the code continues even if it fails. Use `Symbol.asyncDispose` and `await using`.',
  ]);
  expect(floating(program('await using', 'asyncDispose'))).toEqual([]);
});
