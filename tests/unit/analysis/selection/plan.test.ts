import { readFileSync } from 'node:fs';
import type { TSESLint } from '@typescript-eslint/utils';
import { Linter } from 'eslint';
import { describe, expect, it } from 'vitest';
import { SKIP_REASONS } from '../../../../src/analysis/selection/plan.ts';
import { runnerSource } from '../../../harness/runner/runners.ts';
import { skipReasonOf } from '../../../../src/analysis/index.ts';
import type { KafkaTransactionsSettings } from '../../../../src/settings.ts';
import {
  ATOMICALLY,
  caller,
  KAFKA_MODULE,
  mistake,
  MISTAKE,
  TestProject,
} from '../../../harness/linted-project.ts';
import { transaction } from '../../../harness/twins.ts';

const WRONG = mistake(KAFKA_MODULE);

function reasonFor(
  project: TestProject,
  file: string,
  settings: KafkaTransactionsSettings = {},
  cwd = project.root,
): string | undefined {
  const linter = new Linter();
  linter.verify(readFileSync(project.path(file), 'utf8'), {});
  return skipReasonOf(linter.getSourceCode() as unknown as TSESLint.SourceCode, {
    cwd,
    filename: project.path(file),
    settings: { 'kafka-transactions': settings },
  });
}

describe('test files', () => {
  it.each([
    'src/orders.test.js',
    'src/orders.spec.ts',
    'src/orders.e2e-spec.ts',
    'src/orders.cy.ts',
    'test/orders.js',
    'packages/orders/tests/support/producer.js',
    'src/__tests__/orders.js',
    'src/__mocks__/orders.js',
    'e2e/orders.js',
  ])('%s is analysed only with the setting testFiles', (file) => {
    const project = new TestProject({ [file]: WRONG });

    expect(project.lint(file)).toEqual([]);
    expect(project.lint(file, { testFiles: true })).toEqual(MISTAKE);
  });

  it.each(['src/orders_test.mjs', 'test.js'])('%s is one only if it uses a test framework', (file) => {
    const project = new TestProject({ [file]: `${WRONG} it('places an order', place);` });

    expect(project.lint(file)).toEqual([]);
    expect(project.lint(file, { testFiles: true })).toEqual(MISTAKE);
    expect(project.lint(file, {}, WRONG)).toEqual(MISTAKE);
  });

  it.each(['src/contest.js', 'src/latest/orders.js', 'src/test-drives/orders.js', 'src/test.service.ts'])(
    '%s is not one',
    (file) => {
      expect(new TestProject({ [file]: WRONG }).lint(file)).toEqual(MISTAKE);
    },
  );

  it("a folder above the project's root does not count", () => {
    const project = new TestProject({ 'test/shop/.git/HEAD': '', 'test/shop/orders.js': WRONG });

    expect(project.lint('test/shop/orders.js')).toEqual(MISTAKE);
  });

  it('a folder above the working directory does not count', () => {
    const project = new TestProject({ '.git/HEAD': '', 'test/shop/orders.js': WRONG });

    expect(reasonFor(project, 'test/shop/orders.js', {}, project.path('test/shop'))).toBeUndefined();
  });

  it('may have a random transactional id', () => {
    const random = WRONG.replace("'orders'", "'orders-' + Date.now()");
    const project = new TestProject({ 'orders.test.js': random, 'orders.js': random });

    expect(project.lint('orders.js')).toContain('valid-transactional-producer');
    expect(project.lint('orders.test.js', { testFiles: true })).toEqual(MISTAKE);
  });

  it('are followed when other code imports them', () => {
    const project = new TestProject({
      'test/kafka.js': KAFKA_MODULE,
      'orders.js': mistake("import { producer } from './test/kafka.js';"),
    });

    expect(project.lint('orders.js')).toEqual(MISTAKE);
  });
});

it('the gate says why a file is not analysed', () => {
  const project = new TestProject({
    'kafka.js': `${KAFKA_MODULE} export ${ATOMICALLY} export const TOPIC = 'orders';`,
    'orders.js': caller("import { atomically } from './kafka.js';"),
    'orders.test.js': WRONG,
    'topic.js': "import { TOPIC } from './kafka.js';",
    'bus.js': `${KAFKA_MODULE} export async function publish(messages) { try { ${transaction()} } catch { process.exit(1); } }`,
    'harmless.js': "import { publish } from './bus.js'; export const place = (order) => publish(order);",
    'sum.js': 'export const sum = (a, b) => a + b;',
    'runner.js': `${runnerSource('kafkajs').split('\n', 3).join('\n')}\n${WRONG}`,
    'large.js': `${WRONG}//${'x'.repeat(2_000_000)}`,
    'bundle.js': `var __commonJS = () => {};\n${WRONG}`,
    'minified.js': WRONG + ';if(a)b()'.repeat(200),
    'compiled.js': `${WRONG}\n//# sourceMappingURL=compiled.js.map`,
    'compiled.ts': WRONG,
  });
  const withoutClient = new TestProject({ 'package.json': '{}', 'sum.js': '' });

  expect(reasonFor(project, 'orders.js')).toBeUndefined();
  expect([
    reasonFor(project, 'orders.test.js'),
    reasonFor(project, 'orders.js', { crossFile: false }),
    reasonFor(withoutClient, 'sum.js'),
    reasonFor(project, 'sum.js'),
    reasonFor(project, 'topic.js'),
    ...['harmless.js', 'runner.js', 'large.js', 'bundle.js', 'minified.js', 'compiled.js'].map((file) =>
      reasonFor(project, file),
    ),
  ]).toEqual(Object.keys(SKIP_REASONS));
});

describe('a file that imports its way to a transaction', () => {
  const reasonWith = (text: string): string | undefined =>
    reasonFor(
      new TestProject({
        'kafka.js': `${KAFKA_MODULE} export const bus = { start: ${ATOMICALLY.replace(' atomically', '')} };`,
        'topics.js': "export const TOPIC = 'orders';",
        'limits.js': 'export const LIMIT = 1;',
        'all.js':
          "export { bus } from './kafka.js'; export { TOPIC } from './topics.js'; export * from './limits.js';",
        'config.js': "import './kafka.js'; export const config = globalThis.services;",
        'orders.js': text,
      }),
      'orders.js',
    );
  const CONFIG = "import { config } from './config.js';";

  it.each([
    ['takes other names from a barrel', "import { TOPIC, LIMIT } from './all.js'; job.start();"],
    ['has the import only in a comment', "// import { bus } from './all.js';\njob.start();"],
    ['has the method only in a comment', `${CONFIG}\n/**\n * config.bus.start()\n */`],
    [
      'reads data under the name of the method',
      `${CONFIG} const at = node.start; log(at.line, range.start + 1);`,
    ],
  ])('is not analysed if it %s', (_, text) => {
    expect(reasonWith(text)).toMatch(/^(?:no-transaction|transaction-not-used)$/);
  });

  it.each([
    ['calls the method', `${CONFIG} config.bus.start();`],
    ['takes it from a barrel', "import { TOPIC, bus as mq } from './all.js'; mq.start();"],
    ['has a comment among its imports', "import { TOPIC, /* , */ bus } from './all.js'; bus.start();"],
    ['passes the method on', `${CONFIG} app.post('/', config.bus.start);`],
    ['binds it', `${CONFIG} const run = config.bus.start.bind(config.bus);`],
    ['calls it under another name', `${CONFIG} const run = config.bus.start; run();`],
    ['exports it under another name', `${CONFIG} export const run = config.bus.start;`],
    [
      'imports it as a JSDoc type',
      "/** @param {import('./kafka.js').bus} bus */\nconst run = (bus) => bus.start();",
    ],
  ])('is analysed if it %s', (_, text) => {
    expect(reasonWith(text)).toBeUndefined();
  });
});

describe('SQL transactions beside a plain producer', () => {
  it.each([
    ['a builder', 'await db.transaction().execute(write);'],
    [
      'a handle',
      'const t = await db.transaction(); try { await write(t); await t.commit(); } catch (error) { await t.rollback(); throw error; }',
    ],
    [
      'a connection',
      'await db.beginTransaction(); try { await write(db); await db.commit(); } catch (error) { await db.rollback(); throw error; }',
    ],
  ])('on %s make no send transactional, and select no caller', (_, sql) => {
    const project = new TestProject({
      'store.ts': `import type { KafkaJS } from '@confluentinc/kafka-javascript';
        export async function save(db, write, out: KafkaJS.Producer) {
          ${sql}
          await out.send({ topic: 'saved', messages: [] }).catch(console.warn);
        }`,
      'route.js': "import { save } from './store.js'; export const route = (...args) => save(...args);",
    });

    expect(project.lint('store.ts')).toEqual([]);
    expect(reasonFor(project, 'route.js')).toBe('no-transaction');
  });
});

it('a function that only reads a field named transaction selects no caller', () => {
  const project = new TestProject({
    'kafka.js': `${KAFKA_MODULE} export ${ATOMICALLY} export const hashOf = (block) => block.transaction.hash;`,
    'blocks.js': "import { hashOf } from './kafka.js'; console.log(hashOf(block));",
  });

  expect(reasonFor(project, 'blocks.js')).toBe('transaction-not-used');
});

it('a class that extends one with a transaction is analysed', () => {
  const project = new TestProject({
    'job.js': `${KAFKA_MODULE} export class Job { ${ATOMICALLY.replace('function ', '').replace('work(tx)', 'this.fill(tx)')} }`,
    'orders.js': "import { Job } from './job.js'; export class Orders extends Job { fill(out) {} }",
  });

  expect(reasonFor(project, 'orders.js')).toBeUndefined();
});
