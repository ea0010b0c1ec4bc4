/*
 * The autofixes of the three main rules, in each spelling of the error test and with each client to which
 * they apply.
 */
import * as parser from '@typescript-eslint/parser';
import { Linter } from 'eslint';
import { describe, expect, it } from 'vitest';
import plugin from '../../../src/index.ts';
import { messagesOf } from '../../harness/lint.ts';
import { confluent, kafkajs, platformatic, rdkafka } from '../../harness/client-preludes.ts';
import { afterFirstOffer, offersOf } from '../../harness/offered.ts';

const fixed = (code: string, filename = 'program.js'): string =>
  new Linter().verifyAndFix(
    code,
    [{ files: ['*.?s'], languageOptions: { parser } }, plugin.configs.recommended],
    filename,
  ).output;

const WORK = 'await producer.send(record); await producer.commitTransaction();';
const STOP = '{ await producer.close(); throw error; }';
/** The function is not exported, so no unseen caller can get a new error. */
const declared = (body: string): string => `async function publish(producer, record) {\n  ${body}\n}\n`;
/** The commit's argument rules out a restart, so that the fix removes the resend. */
const closing = (send: string): string =>
  `await producer.beginTransaction(); try { ${send} await producer.commitTransaction(5000); } catch (error) ${STOP}`;

describe.each([
  [
    'a class',
    (name: string) => [
      `import { ${name} } from './errors.js';\n`,
      `error instanceof ${name}`,
      "import './errors.js';\n",
    ],
  ],
  [
    'a required class',
    (name: string) => [
      `const { ${name} } = require('./errors.js');\n`,
      `error instanceof ${name}`,
      "require('./errors.js');\n",
    ],
  ],
  ['a name', (name: string) => ['', `error.name === '${name}'`]],
  ['a type', (name: string) => ['', `error.type === '${name}'`]],
  [
    'a predicate',
    (name: string) => [`function isIt(error) { return error?.name === '${name}'; }\n`, 'isIt(error)'],
  ],
  ['a table', (name: string) => [`const NAMES = { it: '${name}' };\n`, 'error.name === NAMES.it']],
])('with %s in the test', (_, spell) => {
  const changes = (name: string, before: (test: string) => string, after: string): void => {
    const [head = '', test = '', kept = ''] = spell(name);
    expect(fixed(head + declared(before(test)))).toBe(kept + declared(after));
  };

  it('a second send goes', () => {
    changes(
      'TimeoutException',
      (test) =>
        closing(
          `try { await producer.send(record); } catch (error) { if (!(${test})) throw error; await producer.send(record); }`,
        ),
      closing('await producer.send(record);'),
    );
  });

  it('a loop around an abort goes', () => {
    changes(
      'TransactionAbortableException',
      (test) =>
        `for (let n = 0; ; n++) { try { await producer.abortTransaction(); break; } catch (error) { if (${test} && n < 3) continue; throw error; } }`,
      'await producer.abortTransaction();',
    );
  });

  it('the branch for fencing becomes the default', () => {
    const handler = (last: string): string =>
      `try { ${WORK} } catch (error) { if (error.name === 'TransactionAbortableException') { await producer.abortTransaction(); } else ${last} }`;

    changes('ProducerFencedException', (test) => handler(`if (${test}) ${STOP}`), handler(STOP));
  });
});

describe('the branch for fencing', () => {
  const handling = (handler: string, work = WORK): string =>
    declared(`try { ${work} } catch (error) { ${handler} }`);
  const ABORTABLE =
    "if (error.name === 'TransactionAbortableException') { await producer.abortTransaction(); }";
  const FENCED = "if (error.name === 'ProducerFencedException')";

  it('keeps its place in a chain, and is copied into the default', () => {
    const code = handling(`${FENCED} ${STOP} else ${ABORTABLE}`);
    const [report] = messagesOf(code, 'program.js');

    expect(afterFirstOffer(code, report)).toBe(
      handling(
        `${FENCED} ${STOP} else ${ABORTABLE} else {\n    await producer.close();\n    throw error;\n  }`,
      ),
    );
    expect(report?.fix).toBeDefined();
  });

  it('becomes the default of a switch', () => {
    const cases = (label: string): string =>
      handling(
        `switch (error.name) { case 'TransactionAbortableException': await producer.abortTransaction(); break; ${label}: ${STOP} }`,
      );

    expect(fixed(cases("case 'ProducerFencedException'"))).toBe(cases('default'));
  });

  it('does not close the producer for the errors of other code', () => {
    const [report] = messagesOf(
      handling(`${ABORTABLE} else ${FENCED} ${STOP}`, `await record.validate(); ${WORK}`),
      'program.js',
    );

    expect(report?.fix).toBeUndefined();
    expect(report?.suggestions).toMatchObject([
      {
        messageId: 'rethrow',
        desc: 'Rethrow `error`. Records are lost if a caller skips them, and duplicated if it resends after a failed commit, so check that each caller handles the error.',
      },
    ]);
  });

  it('does not become the default if it would close a producer that an abort has left usable', () => {
    const handler = `await producer.abortTransaction().catch(console.warn); ${FENCED} ${STOP}`;
    const work = 'await producer.beginTransaction(); await producer.send(record);';

    const reports = messagesOf(handling(handler, work), 'program.js');

    expect(
      reports.map(({ fix, suggestions }) => fix ?? suggestions?.map(({ messageId }) => messageId)),
    ).toEqual([['rethrow']]);
  });

  it('keeps a test that TypeScript needs to narrow the error', () => {
    const branch =
      'if (error instanceof ProducerFencedException) { console.warn(error.message); await producer.close(); throw error; }';

    expect(fixed(handling(`${ABORTABLE} else ${branch}`), 'program.ts')).toContain(
      branch.slice(0, branch.indexOf(' await')),
    );
  });
});

it('removes the log and the wait before a second send', () => {
  const wait = "console.warn('again'); await new Promise((resolve) => setTimeout(resolve, 100));";
  const twice = `try { await producer.send(record); } catch (error) { if (error.name !== 'TimeoutException') throw error; ${wait} await producer.send(record); }`;

  expect(fixed(declared(closing(twice)))).toBe(declared(closing('await producer.send(record);')));
});

it("removes a dead branch around node-rdkafka's abort in a promise", () => {
  const program = (branch: string): string =>
    rdkafka(`
    export async function rollBack() {
      try {
        await new Promise((resolve, reject) => producer.abortTransaction((error) => (error ? reject(error) : resolve())));
      } catch (error) { ${branch}console.error(error); throw error; }
    }`);

  expect(fixed(program("if (error.name === 'TransactionAbortableException') return; "))).toBe(program(''));
});

it('suggests removing a second abort of kafkajs from a handler, where both would replace its error', () => {
  const program = (abort: string): string =>
    kafkajs(`
    export async function publish(record) {
      const tx = await producer.transaction();
      try { await tx.send(record); } catch (error) { ${abort} throw error; }
      await tx.commit();
    }`);

  expect(
    offersOf(program('try { await tx.abort(); } catch { await tx.abort(); }'), 'program.js', /around-abort/),
  ).toEqual([{ summary: 'editor: Remove the retry, and abort once.', output: program('await tx.abort();') }]);
});

it('removes an import that two fixes leave unused, and no other name', () => {
  const helper = (name: string, body: string): string =>
    `export async function ${name}(producer) { ${body} }\n`;
  const twice =
    'try { await producer.abortTransaction(); } catch (error) { if (error instanceof TransactionAbortableException) await producer.abortTransaction(); else throw error; }';
  const program = (names: string, body: string): string =>
    `// Licence\nimport { ${names} } from './errors.js';\n${helper('a', body)}${helper('b', body)}`;

  expect(fixed(program('Other, TransactionAbortableException, Unused', twice))).toBe(
    program('Other, Unused', 'await producer.abortTransaction();'),
  );
});

describe('a resend whose last failure reaches the clean-up', () => {
  const twice = (send: string, isTimeout: string): string =>
    `try { await ${send}; } catch (error) { if (!(${isTimeout})) throw error; await ${send}; }`;
  const program = (begin: string, work: string, cleanUp: string, commit: string): string =>
    `\nasync function publish(record) { ${begin}; try { ${work} } catch (error) { ${cleanUp}; throw error; } await ${commit}; }`;

  it('goes with Confluent', () => {
    const send = 'producer.send(record)';
    const publishing = (work: string): string =>
      confluent(
        program(
          'await producer.transaction()',
          work,
          'await producer.abort().catch(console.warn)',
          'producer.commit()',
        ),
      );

    expect(fixed(publishing(twice(send, 'error.code === KafkaJS.ErrorCodes.ERR__MSG_TIMED_OUT')))).toBe(
      publishing(`await ${send};`),
    );
  });

  it('goes with node-rdkafka', () => {
    const send = "produce('orders', null, record, null, null)";
    const begin = 'const produce = promisify(producer.produce.bind(producer)); await begin()';
    const publishing = (work: string): string =>
      rdkafka(program(begin, work, 'await abort().catch(console.warn)', 'commit()')).replace(
        'new Kafka.Producer',
        'new Kafka.HighLevelProducer',
      );
    const code = publishing(twice(send, 'error.code === Kafka.CODES.ERRORS.ERR__MSG_TIMED_OUT'));

    expect(offersOf(code, 'program.js', /send-retry/)).toMatchObject([
      { summary: 'autofix', output: publishing(`await ${send};`) },
    ]);
  });

  it('goes only by a suggestion with Platformatic', () => {
    const publishing = (work: string): string =>
      platformatic(
        program(
          'const tx = await producer.beginTransaction()',
          work,
          'await producer.close()',
          'tx.commit()',
        ),
      );
    const code = publishing('try { await tx.send(record); } catch { await tx.send(record); }');

    expect(offersOf(code, 'program.js', /send-retry/)).toEqual([
      {
        summary: 'editor: Remove the retry, and send once.',
        output: publishing('await tx.send(record);'),
      },
    ]);
  });
});
