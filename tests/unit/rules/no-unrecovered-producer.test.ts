import { describe, expect, it } from 'vitest';
import { MAX_ANALYSED_IMPORTERS, MAX_VISITED_IMPORTERS } from '../../../src/analysis/coverage-limits.ts';
import plugin from '../../../src/index.ts';
import { MANIFEST, NEW_PRODUCER, TestProject, type Files } from '../../harness/linted-project.ts';

const RULE = 'no-unrecovered-producer';

const publisher = (failure: string, success = ''): string => `import { Kafka } from 'kafkajs';
const producer = ${NEW_PRODUCER};
export async function publish(record) {
  let tx;
  try {
    tx = await producer.transaction();
    await tx.send(record);
    await tx.commit();
    ${success}
  } catch (error) {
    if (tx?.isActive()) await tx.abort().catch(console.error);
    ${failure}
  }
}`;

const RETHROWS = publisher('throw error;');
const RETURNS_FALSE = publisher('console.error(error); return false;', 'return true;');

const caller = (body: string, from = './bus.js'): string =>
  `import { publish } from '${from}';\nimport { giveUp } from './gone.js';\nexport let isHealthy = true;\nexport async function add(record) { ${body} }`;

const EXITS = caller('try { await publish(record); } catch { process.exit(1); }');

const projectOf = (files: Files): TestProject => new TestProject(files, plugin.configs.strict);
const rulesIn = (files: Files, file = 'bus.js'): string[] => projectOf(files).lint(file);

describe('a rethrow', () => {
  it('gets a warning at the commit, without a fix', () => {
    expect(projectOf({ 'bus.js': RETHROWS }).messages('bus.js')).toEqual([
      {
        ruleId: `kafka-transactions/${RULE}`,
        severity: 1,
        messageId: 'kept',
        message:
          'A failed commit can leave `producer` unusable, and no recovery was found. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts. If a consumer calls this, always exit.',
        line: 8,
        column: 11,
        endLine: 8,
        endColumn: 22,
      },
    ]);
  });

  it('asks a consumer to exit', () => {
    const consumer = `import { Consumer, Producer } from '@platformatic/kafka';
      const consumer = new Consumer({ groupId: 'g' }), producer = new Producer({ transactionalId: 't' });
      export async function relay() {
        for await (const message of await consumer.consume({ topics: ['in'] })) {
          const tx = await producer.beginTransaction();
          await tx.addConsumer(consumer); await tx.addOffset(message); await tx.commit();
        }
      }`;
    const rules = { [`kafka-transactions/${RULE}`]: 'warn' } as const;
    const project = new TestProject({ 'bus.js': consumer }, { ...plugin.configs.strict, rules });

    expect(project.messages('bus.js').map(({ message }) => message)).toEqual([
      'A failed commit can leave `producer` unusable, and no recovery was found. Catch parse and validation errors in their own `try`, and set those records aside. After any other error, even from the begin or the abort, call `process.exit(1)`, and have a supervisor restart the process.',
    ]);
  });

  it('gets it if the importers only pass the error on', () => {
    expect(rulesIn({ 'bus.js': RETHROWS, 'a.js': caller('await publish(record);') })).toEqual([RULE]);
  });

  it.each([
    ['exits', { 'a.js': EXITS }],
    [
      'exits, behind a barrel',
      { 'all.js': "export * from './bus.js';", 'a.js': EXITS.replace('./bus', './all') },
    ],
    [
      'has a caller that exits',
      {
        'a.js': caller('await publish(record);'),
        'main.js': "import { add } from './a.js'; await add({}).catch(() => process.exit(1));",
      },
    ],
    ['has the report', { 'a.js': caller('await publish(record).catch(console.error);') }],
    ['exits, in a folder without a client dependency', { 'package.json': '{}', 'a.js': EXITS }],
  ])('gets none if an importer %s', (_name, files) => {
    expect(rulesIn({ 'bus.js': RETHROWS, ...files })).toEqual([]);
  });

  it('names the unknown code that an importer gives the error to', () => {
    const project = projectOf({
      'bus.js': RETHROWS,
      'a.js': caller('await publish(record).catch((error) => giveUp(error));'),
    });

    expect(project.messages('bus.js').map(({ message }) => message)).toEqual([
      'A failed commit can leave `producer` unusable, and no recovery was found, unless `giveUp(error)` (a.js:4) leads to one. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts. If a consumer calls this, always exit.',
    ]);
    expect(project.lint('a.js')).toEqual([]);
  });

  it('gets none if another package of the workspace exits', () => {
    const workspace = (main: string): Files => ({
      'package.json': JSON.stringify({ private: true, workspaces: ['bus', 'app'] }),
      'bus/package.json': JSON.stringify({ ...MANIFEST, name: 'bus', main: 'bus.js' }),
      'bus/bus.js': RETHROWS,
      'app/package.json': JSON.stringify({ name: 'app', dependencies: { bus: '*' } }),
      'app/main.js': main.replace('./bus.js', 'bus'),
    });

    expect(rulesIn(workspace(EXITS), 'bus/bus.js')).toEqual([]);
    expect(rulesIn(workspace(caller('await publish(record);')), 'bus/bus.js')).toEqual([RULE]);
  });

  it('does not count the exit of a test', () => {
    expect(rulesIn({ 'bus.js': RETHROWS, 'bus.test.js': EXITS })).toEqual([RULE]);
  });

  it('is left to a report that asks for a new producer, while that rule is on', () => {
    const files = { 'bus.js': RETHROWS.replace('tx?.isActive()', 'tx') };
    const { rules } = plugin.configs.strict;
    const without = {
      ...plugin.configs.strict,
      rules: { ...rules, 'kafka-transactions/no-abort-after-commit': 'off' },
    } as const;

    expect(rulesIn(files)).toEqual(['no-abort-after-commit']);
    expect(new TestProject(files, without).lint('bus.js')).toContain(RULE);
  });

  it.each([
    [
      "the Java client's API",
      `import { producer } from './gone.js';
      export async function publish(record) { await producer.beginTransaction(); await producer.commitTransaction(); await producer.initTransactions(); }`,
    ],
    [
      'a producer for each call',
      RETHROWS.replace(/^const producer.*/m, '')
        .replace('let tx;', `let tx; const producer = ${NEW_PRODUCER}; await producer.connect();`)
        .replace(/}\n}$/, '} finally { await producer.disconnect(); } }'),
    ],
  ])('gets none with %s', (_name, code) => {
    expect(rulesIn({ 'bus.js': code })).not.toContain(RULE);
  });
});

describe('one status for all errors', () => {
  it('gets a warning at the handler', () => {
    expect(projectOf({ 'bus.js': RETURNS_FALSE }).messages('bus.js')).toMatchObject([
      {
        line: 10,
        message:
          'A failed commit can leave `producer` unusable, and no recovery was found. After any error, even from the begin or the abort, replace the producer: disconnect it, ignoring errors, and create a new one when the next transaction starts. If a consumer calls this, always exit.',
      },
    ]);
  });

  it.each([
    ["if (!(await publish(record))) console.warn('lost');", [RULE]],
    ['return { status: (await publish(record)) ? 201 : 503 };', [RULE]],
    ['if (!(await publish(record))) process.exit(1);', []],
    ['if (!(await publish(record))) await giveUp();', [RULE]],
    ['if (!(await publish(record))) isHealthy = false;', [RULE]],
  ])('with the caller `%s`', (body, rules) => {
    expect(rulesIn({ 'bus.js': RETURNS_FALSE, 'a.js': caller(body) })).toEqual(rules);
  });

  it.each([
    ['process.exit(1)', []],
    ["console.warn('lost')", [RULE]],
  ])('with an injected caller that runs `%s`', (reaction, rules) => {
    const files = {
      'bus.js': RETURNS_FALSE,
      'relay.js': `export const relayOf = (send) => async (record) => { if (!(await send(record))) ${reaction}; };`,
      'main.js':
        "import { publish } from './bus.js'; import { relayOf } from './relay.js'; export const relay = relayOf(publish);",
    };

    expect(rulesIn(files)).toEqual(rules);
  });
});

describe('the search of importers', () => {
  const several = (count: number, code: string): Files =>
    Object.fromEntries(Array.from({ length: count }, (_, index) => [`a${index}.js`, code]));

  it.each([
    [MAX_ANALYSED_IMPORTERS, caller('await publish(record);')],
    [MAX_VISITED_IMPORTERS, "export * from './bus.js';"],
  ])('gives no warning beyond %i files', (limit, code) => {
    expect(rulesIn({ 'bus.js': RETHROWS, ...several(limit, code) })).toEqual([RULE]);
    expect(rulesIn({ 'bus.js': RETHROWS, ...several(limit + 1, code) })).toEqual([]);
  });

  it.each([
    [EXITS, []],
    [caller('await publish(record);'), [RULE]],
  ])('holds while unsaved edits move the commit', (importer, rules) => {
    const project = projectOf({ 'bus.js': RETHROWS, 'a.js': importer });

    expect(project.lint('bus.js', {}, `// A new line\n${RETHROWS}`)).toEqual(rules);
  });

  it('notices that an importer has changed', () => {
    const project = projectOf({ 'bus.js': RETHROWS, 'a.js': caller('await publish(record);') });
    expect(project.lint('bus.js')).toEqual([RULE]);
    project.write({ 'a.js': EXITS });

    expect(project.lint('bus.js')).toEqual([]);
  });
});
