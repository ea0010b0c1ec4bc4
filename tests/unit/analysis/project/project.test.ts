import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import {
  ATOMICALLY,
  caller,
  FLOATING,
  KAFKA_MODULE,
  MISTAKE,
  mistake,
  TestProject,
  type Files,
} from '../../../harness/linted-project.ts';

const from = (specifier: string): string => `import { producer } from '${specifier}';`;

/** Swallows the error of a commit, unless `recover` handles it. */
const RECOVERING = `import { producer } from './kafka.js';
import { recover } from './recover.js';
export async function close() {
  const tx = await producer.transaction();
  try {
    await tx.commit();
  } catch (error) {
    recover(error);
  }
}`;
const LOGGING = 'export const recover = (error) => console.error(error);';
const SWALLOWED = ['require-application-recoverable-path'];

describe('a dependency is an unknown call if it is', () => {
  const lintWith = (files: Files): string[] =>
    new TestProject({ 'kafka.js': KAFKA_MODULE, 'orders.js': RECOVERING, ...files }).lint('orders.js');

  it.each<[string, Files]>([
    ['missing', {}],
    ['a folder', { 'recover.js/readme.txt': '' }],
    ['binary', { 'recover.js': new Uint8Array([0, 159, 146, 150, 0]) }],
    ['unparsable', { 'recover.js': `${LOGGING} }{` }],
    [
      'nested deeper than the stack',
      { 'recover.js': `${LOGGING} export const deep = ${'['.repeat(50_000)}${']'.repeat(50_000)};` },
    ],
  ])('%s', (_, files) => {
    expect(lintWith(files)).toEqual([]);
  });

  it('huge, which is reported', () => {
    expect(lintWith({ 'recover.js': LOGGING + ' '.repeat(1_000_000) })).toEqual([
      'require-complete-analysis',
    ]);
  });

  it('but not if it is readable', () => {
    expect(lintWith({ 'recover.js': LOGGING })).toEqual(SWALLOWED);
  });
});

it.each<[string, Files]>([
  ['manifest', { 'package.json': '{' }],
  ['tsconfig', { 'tsconfig.json': '{ "extends": "./missing.json" }' }],
])('a broken %s does not stop relative imports', (_, files) => {
  const project = new TestProject({
    ...files,
    'kafka.js': KAFKA_MODULE,
    'orders.js': mistake(`${from('./kafka.js')} import '@/other';`),
  });

  expect(project.lint('orders.js')).toEqual(MISTAKE);
});

describe('a file is not read', () => {
  it('outside of the root', () => {
    const project = new TestProject({
      '../kafka.js': KAFKA_MODULE,
      'orders.js': mistake(from('../kafka.js')),
    });

    expect(project.lint('orders.js')).toEqual([]);
  });

  it('through a link that leaves the root', () => {
    const project = new TestProject({
      '../outside/kafka.js': KAFKA_MODULE,
      'orders.js': mistake(from('./link/kafka.js')),
    });
    symlinkSync(join(project.root, '../outside'), project.path('link'), 'junction');

    expect(project.lint('orders.js')).toEqual([]);
  });

  it.each(['bus', './node_modules/bus/index.js'])('in an installed package: %s', (specifier) => {
    const project = new TestProject({
      'node_modules/bus/index.js': KAFKA_MODULE,
      'orders.js': mistake(from(specifier)),
    });

    expect(project.lint('orders.js')).toEqual([]);
  });

  it('in a project that depends on no client', () => {
    const project = new TestProject({
      'package.json': '{ "dependencies": { "express": "5" } }',
      'kafka.js': KAFKA_MODULE,
      'orders.js': mistake(from('./kafka.js')),
    });

    expect(project.lint('orders.js')).toEqual([]);
  });
});

it('a class of the project is not taken for a client that has the same API', () => {
  const service = mistake("import type { Outbox } from './outbox.js';")
    .replace('(record)', '(producer: Outbox, record)')
    .replace('send(...record)', "send({ topic: 'orders', messages: [record] })");
  const project = new TestProject({ 'orders.ts': service });
  expect(project.lint('orders.ts')).not.toEqual([]);

  project.write({
    'outbox.ts':
      'export class Outbox { async transaction() { return { async send() {}, async commit() {}, async abort() {} }; } }',
  });
  expect(project.lint('orders.ts')).toEqual([]);
});

describe('a mistake in a helper', () => {
  it("is reported once, in the helper's file, if it shows there", () => {
    const project = new TestProject({
      'kafka.js': KAFKA_MODULE,
      'helper.js': `${mistake(from('./kafka.js'))} export { place };`,
      'orders.js': "import { place } from './helper.js'; export const handle = (record) => place(record);",
    });

    expect([project.lint('helper.js'), project.lint('orders.js')]).toEqual([MISTAKE, []]);
  });

  it('in another package is otherwise reported at the call, with its place and without a fix', () => {
    const project = new TestProject({
      'lib/package.json': '{}',
      'kafka.js': KAFKA_MODULE,
      'lib/helper.js': `${mistake('').replace('(record)', '(producer, record)')} export { place };`,
      'orders.js': `${from('./kafka.js')} import { place } from './lib/helper.js';\nexport const handle = (record) => place(producer, record);`,
    });
    const [message, ...others] = project.messages('orders.js');

    expect([project.lint('lib/helper.js'), others]).toEqual([[], []]);
    expect(message).toMatchObject({
      ruleId: 'kafka-transactions/no-abort-after-commit',
      messageId: 'remote',
      line: 2,
    });
    expect(message?.message).toMatch(/^[^{]+\. \(cause: lib\/helper\.js:8\)$/);
    expect([message?.fix, message?.suggestions]).toEqual([undefined, undefined]);
  });
});

describe('the next lint of a file sees', () => {
  it('a saved change of a dependency', () => {
    const project = new TestProject({
      'kafka.js': KAFKA_MODULE,
      'orders.js': RECOVERING,
      'recover.js': LOGGING,
    });
    expect(project.lint('orders.js')).toEqual(SWALLOWED);

    project.write({ 'recover.js': 'export const recover = (error) => { throw error; };' });
    expect(project.lint('orders.js')).toEqual([]);
  });

  it('a dependency that did not exist', () => {
    const project = new TestProject({ 'orders.js': mistake(from('./kafka.js')) });
    expect(project.lint('orders.js')).toEqual([]);

    project.write({ 'kafka.js': KAFKA_MODULE });
    expect(project.lint('orders.js')).toEqual(MISTAKE);
  });

  it('a new dependency, also if the file itself has been edited', async () => {
    const text = mistake(from('./kafka.js'));
    const project = new TestProject({ 'orders.js': text });
    expect(project.lint('orders.js')).toEqual([]);

    await Promise.resolve();
    project.write({ 'kafka.js': KAFKA_MODULE, 'orders.js': `${text}\n` });
    expect(project.lint('orders.js')).toEqual(MISTAKE);
  });

  it('a dependency that has begun to use transactions', () => {
    const project = new TestProject({
      'kafka.js': KAFKA_MODULE,
      'helper.js': 'export const atomically = (work) => work(console);',
      'orders.js': caller("import { atomically } from './helper.js';"),
    });
    expect(project.lint('orders.js')).toEqual([]);

    project.write({ 'helper.js': `${from('./kafka.js')} export ${ATOMICALLY}` });
    expect(project.lint('orders.js')).toEqual(FLOATING);
  });
});

it('the reports do not depend on the order of the files', () => {
  const files = {
    'kafka.js': KAFKA_MODULE,
    'a.js': `${from('./kafka.js')} import { second } from './b.js'; export ${ATOMICALLY} export const third = (work) => second(work);`,
    'b.js': "import { atomically } from './a.js'; export const second = (work) => atomically(work);",
    'c.js': caller("import { third } from './a.js';", 'third'),
    'd.js': caller("import { second } from './b.js';", 'second'),
  };
  const names = Object.keys(files);
  const rotations = names.map((_, index) => [...names.slice(index), ...names.slice(0, index)]);

  for (const order of [...rotations, ...rotations.map((rotation) => rotation.toReversed())]) {
    const project = new TestProject(files);
    const reports = Object.fromEntries(order.map((name) => [name, project.lint(name)]));

    expect(reports).toEqual({ 'kafka.js': [], 'a.js': [], 'b.js': [], 'c.js': FLOATING, 'd.js': FLOATING });
  }
});
