import { describe, expect, it } from 'vitest';
import { lint } from '../../../../harness/lint.ts';
import { TestProject } from '../../../../harness/linted-project.ts';
import { offersOf } from '../../../../harness/offered.ts';
import { HERE, itTellsApart, twins } from '../../../../harness/twins.ts';

const RULE = 'require-application-recoverable-path';

const CLIENTS = {
  "the Java client's API": {
    setup: `import { KafkaProducer, TransactionAbortableException } from '@example/kafka';
async function create() { const created = new KafkaProducer({ 'transactional.id': 't' }); await created.initTransactions(); return created; }
const isAbortable = (error) => error instanceof TransactionAbortableException;`,
    work: 'await producer.beginTransaction(); await producer.send(record); await producer.commitTransaction();',
    abort: 'producer.abortTransaction()',
    close: 'close',
  },
  "Confluent's client": {
    setup: `import { KafkaJS } from '@confluentinc/kafka-javascript';
async function create() { const created = new KafkaJS.Kafka().producer({ 'transactional.id': 't' }); await created.connect(); return created; }
const isAbortable = (error) => error.code === KafkaJS.ErrorCodes.ERR__MSG_TIMED_OUT;`,
    work: 'await producer.transaction(); await producer.send(record); await producer.commit();',
    abort: 'producer.abort()',
    close: 'disconnect',
  },
};

const EXIT = 'if (!isAbortable(error)) process.exit(1);';
const LOG = `console.error(abortError); ${HERE}`;

const summariesOf = (code: string): string[] =>
  offersOf(code, 'program.js', /recoverable/).map(({ summary }) => summary);

describe.each(Object.entries(CLIENTS))('with %s', (_client, { setup, work, abort, close }) => {
  const publisher = (handler: string, caller = 'export { publish };'): string => `${setup}
let producer = await create(), isBroken = false;
async function publish(record) {
  if (isBroken) { producer = await create(); isBroken = false; }
  try { ${work} return true; } catch (error) {
    ${handler}
  }
}
${caller}`;
  const guarded = (reaction: string): string =>
    `await ${abort}.catch(async (abortError) => { ${reaction} });`;
  const exiting = (reaction: string, caller?: string): string =>
    publisher(`${EXIT}\n${guarded(reaction)}\nreturn false;`, caller);
  const LOOP = `let isStopping = false;
process.on('SIGTERM', () => { isStopping = true; });
for (;;) await publish(await nextRecord());`;

  itTellsApart(RULE, [
    twins('a logged abort beside an exit', exiting, LOG, 'process.exit(1);'),
    twins('a counted abort', exiting, `metrics.increment('aborts'); ${HERE}`, 'onFatal(abortError);'),
    twins(
      'a logged abort where the health could be set',
      (reaction) => exiting(reaction, 'export { publish }; export const health = { isOk: true };'),
      LOG,
      'health.isOk = false;',
    ),
    twins(
      'a logged abort in a loop',
      (reaction) => exiting(reaction, LOOP),
      LOG,
      'if (isStopping) return; process.exit(1);',
    ),
    twins(
      'a logged abort in a loop where the health could be set',
      (reaction) => exiting(reaction, `export const health = { isOk: true };\n${LOOP}`),
      LOG,
      'health.isOk = false;',
    ),
    twins(
      'a logged abort in a process that goes on',
      (caller) => exiting(caller === LOOP ? LOG : 'console.error(abortError);', caller),
      LOOP,
      'await publish(record);',
    ),
    twins(
      'a logged abort beside a flag for the next call',
      (reaction) =>
        publisher(`if (isAbortable(error)) ${guarded(reaction)}\nelse isBroken = true;\nthrow error;`),
      LOG,
      'isBroken = true;',
    ),
    twins(
      'a logged abort beside a rethrow',
      (reaction) => publisher(`if (!isAbortable(error)) throw error;\n${guarded(reaction)}\nreturn false;`),
      LOG,
      "throw new AggregateError([error, abortError], 'The abort has failed');",
    ),
    twins(
      'an abort whose failure does not fall through to the recovery',
      (reaction) =>
        publisher(`if (isAbortable(error)) {
          try { await ${abort}; return false; }
          catch (abortError) { ${reaction} }
        }
        producer = await create();
        throw error;`),
      `${LOG} return false;`,
      'console.error(abortError);',
    ),
    [
      'a logged abort before a call that a successful abort makes too',
      publisher(`${EXIT}\n${guarded(LOG)}\nawait markFailed(record); return false;`),
      publisher(`${EXIT}\n${guarded('')}\nawait restartApplication(); return false;`),
    ],
    [
      'a logged abort after errors that skip the new producer',
      publisher(`${guarded(LOG)}\nif (!isAbortable(error)) producer = await create();\nthrow error;`),
      publisher(`${guarded('')}\nproducer = await create();\nthrow error;`),
    ],
    [
      'a logged abort before a rethrow, unless all errors are rethrown',
      publisher(`${EXIT}\n${guarded(LOG)}\nthrow error;`),
      publisher(`if (isAbortable(error)) ${guarded('')}\nthrow error;`),
    ],
    [
      'a logged abort beside a new producer, but not beside a close that leaves the rest to callers',
      publisher(`if (isAbortable(error)) ${guarded(LOG)}\nelse producer = await create();\nthrow error;`),
      publisher(`if (isAbortable(error)) ${guarded('')}\nelse await producer.${close}();\nthrow error;`),
    ],
  ]);

  // knownMiss: only a Kafka operation's errors are compared with its unknown ones.
  it.fails("reports a logged abort after the application's own error", () => {
    const handler = `if (error.name !== 'TaxUnavailable') process.exit(1);\n${guarded('')}\nreturn false;`;
    const code = publisher(handler).replace('send(record)', 'send(await withTax(record))');

    expect(lint(code, 'program.js').map(({ rule }) => rule)).toContain(RULE);
  });

  it('names the first step of the recovery', () => {
    const handler = `if (isAbortable(error)) ${guarded('')}\nelse await renew();\nthrow error;`;
    const code = publisher(
      handler,
      'export { publish };\nasync function renew() { producer = await create(); }',
    );

    expect(lint(code, 'program.js').map(({ message }) => message)).toEqual([
      `This handler drops the error of \`${abort.replace('producer.', '')}\` (line 8), which leaves the producer unusable. ` +
        'The error that led to the abort gets no recovery, so the producer is kept. ' +
        "If the abort fails, run only the producer's recovery that an unknown error gets, which starts on line 9.",
    ]);
  });

  it('offers no rethrow in place of an exit', () => {
    expect(summariesOf(exiting(LOG))).toEqual(['none: No fix is known for code of this shape.']);
  });

  it('offers to run the recovery after every error', () => {
    const handler = `${guarded('')}\nif (isAbortable(error)) return false;\nproducer = await create();\nthrow error;`;

    expect(summariesOf(publisher(handler))).toEqual([
      'editor: Use the branch for application-recoverable errors as the default.',
    ]);
  });

  it('asks for no guard around the abort of picked errors', () => {
    expect(lint(publisher(`${EXIT}\nawait ${abort};\nthrow error;`), 'program.js')).toEqual([]);
  });

  it('awaits such an abort without dropping its error', () => {
    const [offer] = offersOf(publisher(`${EXIT}\n${abort};\nthrow error;`), 'program.js', /floating/);

    expect(offer?.summary).toMatch(/^editor: /);
    expect(lint(offer?.output ?? '', 'program.js')).toEqual([]);
  });

  it.each([
    ['goes on', 'for (;;) await publish(await nextRecord()).catch(console.error);', [RULE]],
    ['exits after any error', 'for (;;) await publish(await nextRecord()).catch(() => process.exit(1));', []],
  ])('reports in the file of the handler, if its importer %s', (_name, loop, expected) => {
    const project = new TestProject({
      'package.json': JSON.stringify({
        private: true,
        dependencies: { '@confluentinc/kafka-javascript': '*' },
      }),
      'publisher.js': publisher(`${EXIT}\n${guarded('')}\nthrow error;`),
      'main.js': `import { publish } from './publisher.js';\n${loop}`,
    });

    expect([project.lint('publisher.js'), project.lint('main.js')]).toEqual([expected, []]);
  });
});
