import { Linter, type Rule } from 'eslint';
import { describe, expect, it } from 'vitest';
import plugin from '../../../src/index.ts';
import { withCostlySteps } from '../../harness/costly-steps.ts';
import {
  KAFKA_MODULE,
  mistake,
  NEW_PRODUCER,
  TestProject,
  type Files,
} from '../../harness/linted-project.ts';

const RULE = 'kafka-transactions/require-complete-analysis';

const times = (count: number, part: (index: number) => string): string =>
  Array.from({ length: count }, (_, index) => part(index)).join('\n');

const inTransaction = (work: string): string => `${KAFKA_MODULE}
export async function place(record, options) {
  const tx = await producer.transaction();
  try { ${work} } catch (error) { await tx.abort().catch(() => {}); throw error; }
  await tx.commit();
}`;

const limitsIn = (files: Files): Linter.LintMessage[] =>
  new TestProject(files).messages('orders.js').filter(({ ruleId }) => ruleId === RULE);

const helpers = (depth: number): string =>
  `${times(depth, (i) => `const step${i} = (tx, record) => step${i + 1}(tx, record);`)}
const step${depth} = (tx, record) => tx.send(record);`;

/** Each of `count` producers may or may not have been closed. */
const branches = (count: number): string =>
  `${times(count, (i) => `const other${i} = ${NEW_PRODUCER}; if (options.is${i}) await other${i}.disconnect();`)}
${times(count, (i) => `options.use(other${i});`)}`;

const fanOut = (depth: number): string =>
  `${times(depth, (i) => `const step${i} = async (tx) => { await step${i + 1}(tx); await step${i + 1}(tx); };`)}
const step${depth} = async (tx) => tx.isActive();`;

const manyFiles = (count: number): Files => ({
  ...Object.fromEntries(
    Array.from({ length: count }, (_, i) => [`step${i}.js`, 'export const step = (tx) => tx.isActive();']),
  ),
  'orders.js': `${times(count, (i) => `import { step as step${i} } from './step${i}.js';`)}
${inTransaction(times(count, (i) => `step${i}(tx);`))}`,
});

describe('reports the limit of', () => {
  it('call depth', () => {
    expect(
      limitsIn({ 'orders.js': `${helpers(70)}\n${inTransaction('await step0(tx, record);')}` }),
    ).toMatchObject([
      {
        messageId: 'depth',
        line: 63,
        message:
          'Calls nest more than 64 deep here, so mistakes in this transaction may go unreported. Shorten the chain of helpers.',
      },
    ]);
  });

  it('call depth in another file', () => {
    const [limit] = limitsIn({
      'steps.js': `export ${helpers(70)}`,
      'orders.js': `import { step0 } from './steps.js';\n${inTransaction('await step0(tx, record);')}`,
    });

    expect(limit?.line).toBe(6);
    expect(limit?.message).toBe(
      'Calls nest more than 64 deep in steps.js:63, so mistakes in this transaction may go unreported. Shorten the chain of helpers.',
    );
  });

  it('states, unless pruning keeps them few', () => {
    const files = { 'orders.js': inTransaction(branches(10)) };

    expect(limitsIn(files)).toEqual([]);
    expect(withCostlySteps(Infinity, () => limitsIn(files))).toMatchObject([
      {
        messageId: 'states',
        line: 3,
        message:
          'This transaction has too many paths to analyse (more than 256 here), so mistakes in it may go unreported. Move each transaction, with its error handling, into a short function that does nothing else.',
      },
    ]);
  });

  it('steps', () => {
    expect(limitsIn({ 'orders.js': `${inTransaction('await step0(tx);')}\n${fanOut(30)}` })).toMatchObject([
      {
        messageId: 'steps',
        line: 3,
        message:
          'The analysis reached its step limit here, so mistakes in this transaction may go unreported. Move code that does not use Kafka out of the transaction, or use the module that `kafka-transactions runner` generates.',
      },
    ]);
  });

  it('imported files', () => {
    expect(limitsIn(manyFiles(510))).toMatchObject([
      {
        messageId: 'files',
        line: 501,
        message:
          'The analysis reached its limit of 500 imported files at step500.js, so mistakes may go unreported. Describe the wrapper in the `modules` setting.',
      },
    ]);
  });

  it('the size of an imported file', () => {
    const files = {
      'kafka.js': KAFKA_MODULE + ' '.repeat(1_000_000),
      'orders.js': mistake("import { producer } from './kafka.js';"),
    };

    expect(limitsIn(files)).toMatchObject([
      {
        messageId: 'size',
        line: 1,
        message:
          'The imported file kafka.js exceeds the limit of 1,000,000 bytes, so mistakes may go unreported. Split it, or describe it in the `modules` setting.',
      },
    ]);
  });

  it('nesting', () => {
    // Parsers and ESLint's traversal overflow at depths that vary with the stack, so the tree is deepened
    // after them.
    const deepen: Rule.RuleModule = {
      create: () => ({
        Program({ body }) {
          const block = body.at(-1) as { body: unknown[] };
          for (let depth = 0; depth < 100_000; depth++) block.body = [{ ...block }];
        },
      }),
    };
    const messages = new Linter().verify(`${inTransaction('')}\n{}`, {
      plugins: { test: { rules: { deepen } }, 'kafka-transactions': plugin },
      rules: { 'test/deepen': 'error', [RULE]: 'error' },
    });

    expect(messages).toMatchObject([{ messageId: 'nesting' }]);
  });
});

describe('is silent', () => {
  it.each<[string, Files]>([
    [
      'below the limit of depth',
      { 'orders.js': `${helpers(50)}\n${inTransaction('await step0(tx, record);')}` },
    ],
    ['below the limit of states', { 'orders.js': inTransaction(branches(3)) }],
    [
      'on the abort of an AbortController',
      {
        'orders.js': `${KAFKA_MODULE}\nexport async function reply(options) { ${branches(10)} new AbortController().abort(); }`,
      },
    ],
    ['below the limit of files', manyFiles(100)],
    [
      'on a function without a transaction',
      { 'orders.js': `${inTransaction('')}\nexport async function reply(options) { ${branches(10)} }` },
    ],
    [
      'on an imported function that reaches a limit while nothing is at stake',
      {
        'prepare.js': `import { Kafka } from 'kafkajs';\nexport async function prepare(options) { ${branches(10)} await options.database.commit(); }`,
        'orders.js': `import { prepare } from './prepare.js';\nexport const start = (options) => prepare({ ...options, done() {} });`,
      },
    ],
    [
      'on a huge file that the transaction does not need',
      {
        'data.js': `export const topic = 'a';${' '.repeat(1_000_000)}`,
        'orders.js': `import { topic } from './data.js';\n${inTransaction('')}\nconsole.log(topic);`,
      },
    ],
  ])('%s', (_, files) => {
    expect(limitsIn(files)).toEqual([]);
  });
});
