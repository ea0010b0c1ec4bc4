/* Files that send, and begin no transaction themselves. */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { skipReasonOf } from '../../../../src/analysis/index.ts';
import {
  ATOMICALLY,
  KAFKA_MODULE,
  MANIFEST,
  TestProject,
  type Files,
} from '../../../harness/linted-project.ts';
import { sourceOf } from '../../../harness/source-of.ts';
import { lostFindings } from './lost-findings.ts';

const RETRY = ['no-transactional-send-retry'];
const HEAD = `import type { Transaction } from 'kafkajs'; ${KAFKA_MODULE.replace('export ', '')}`;
const SEND = 'async function send(record) { await producer.send(record); }';
const METHODS = [SEND, ATOMICALLY].map((text) => text.replace('function ', ''));
const BUS = "import { bus } from './bus';";

const resending = (head: string, receiver: string, parameter = '', record = 'record'): string =>
  `${head} export async function notify(record, ${parameter}) { await ${receiver}.send(${record}).catch(() => ${receiver}.send(${record})); }`;

it.each([
  ['an instance', `class Bus { ${METHODS.join(' ')} } export const bus = new Bus();`, BUS],
  ['an object', `export const bus = { ${METHODS.join()} };`, BUS],
  ['the result of a factory', `const make = () => ({ ${METHODS.join()} }); export const bus = make();`, BUS],
  ['a namespace', `export ${SEND} export ${ATOMICALLY}`, "import * as bus from './bus';"],
  [
    'a CommonJS module',
    `${SEND} ${ATOMICALLY} module.exports = { send, atomically };`,
    "const bus = require('./bus');",
  ],
  [
    'typed',
    `export const bus = { ${METHODS.join().replace('(work)', '(work: (tx: Transaction) => unknown)').replace('const tx', 'const tx: Transaction')} };`,
    BUS,
  ],
  [
    'one that returns its transaction',
    `${SEND} export const bus = { send, begin: (): Promise<Transaction> => producer.transaction() };`,
    BUS,
  ],
])('a wrapper with an unused transaction selects no sender if it is %s', (_, wrapper, head) => {
  const project = new TestProject({
    'bus.ts': HEAD + wrapper,
    'imports.ts': resending(head, 'bus', '', "{ topic: 'paid', messages: [{ key: record.transactionId }] }"),
    'receives.ts': resending('', 'bus', 'bus', "{ topic: 'paid', messages: [] }"),
    'main.ts': `${head} import { notify } from './receives'; await notify(input, bus);`,
  });

  for (const filename of [project.path('imports.ts'), project.path('receives.ts')]) {
    const source = sourceOf(readFileSync(filename, 'utf8'));
    expect(skipReasonOf(source, { cwd: project.root, filename, settings: {} }), filename).toMatch(
      /^(?:transaction-not-used|no-transaction)$/,
    );
    expect(lostFindings(filename, project.root)).toEqual([]);
  }
});

it('an optional transactional id makes no send transactional where no code has a transaction', () => {
  const project = new TestProject({
    'bus.ts':
      "import { KafkaJS } from '@confluentinc/kafka-javascript'; export const bus = new KafkaJS.Kafka().producer({ 'transactional.id': process.env.ID });",
    'notify.ts': resending(BUS, 'bus'),
  });

  expect(project.lint('notify.ts')).toEqual([]);
});

describe.each(['tx', 'controller'])('a transaction that is called %s', (name) => {
  const typed = (declaration: string): Files => ({
    'types.ts': declaration,
    'context.ts': `import type { Unit } from './types'; export interface Context { ${name}: Unit }`,
    'notify.ts': resending("import type { Context } from './context';", name, `{ ${name} }: Context`),
  });
  const imported = (bus: string): Files => ({
    'bus.ts': HEAD + bus,
    'notify.ts': resending(`import { bus as ${name} } from './bus';`, name),
  });
  const passed = (main: string): Files => ({
    'bus.ts': `${HEAD} export ${ATOMICALLY}`,
    'main.ts': main,
    'notify.ts': resending('', name, name),
  });
  const USE =
    "import { notify } from './notify'; export const run = (bus) => bus.atomically((one) => notify(input, one));";

  it.each<[string, Files]>([
    ['a type alias', typed("import type { Transaction } from 'kafkajs'; export type Unit = Transaction;")],
    ['a re-exported type', typed("export type { Transaction as Unit } from 'kafkajs';")],
    [
      'a derived type',
      typed(
        "import type { Producer } from 'kafkajs'; export type Unit = Awaited<ReturnType<Producer['transaction']>>;",
      ),
    ],
    [
      "a wrapper's type",
      typed(
        `${HEAD} export class Unit { constructor(private inner: Transaction) {} send(record) { return this.inner.send(record); } }`,
      ),
    ],
    [
      'an exported variable',
      imported('export let bus; export async function open() { bus = await producer.transaction(); }'),
    ],
    [
      "a wrapper's field",
      imported(
        'class Bus { async open() { this.open_ = await producer.transaction(); } send(record) { return this.open_.send(record); } } export const bus = new Bus();',
      ),
    ],
    [
      'a transactional producer of librdkafka',
      {
        ...imported(''),
        'unit.ts': `import { bus as producer } from './bus'; export ${ATOMICALLY}`,
        'bus.ts':
          "import { KafkaJS } from '@confluentinc/kafka-javascript'; export const bus = new KafkaJS.Kafka().producer({ 'transactional.id': 'a' });",
      },
    ],
    [
      "a base class's field",
      {
        'base.ts': `${HEAD} export class Base { protected ${name}: Transaction; }`,
        'notify.ts': `import { Base } from './base'; export class Notifier extends Base { ${resending('', `this.${name}`).replace('export async function', 'async')} }`,
      },
    ],
    ['an argument', passed(`import * as bus from './bus'; ${USE} await run(bus);`)],
    [
      'an argument of a file that is handed the helper',
      {
        ...passed("import * as bus from './bus'; import { run } from './run'; await run(bus);"),
        'run.ts': USE,
      },
    ],
  ])('is found through %s', (_, files) => {
    expect(new TestProject(files).lint('notify.ts')).toEqual(RETRY);
  });
});

it.each([
  ['a log line', ATOMICALLY.replace('() => {}', "() => console.warn('rollback failed')")],
  [
    "a function's name",
    `${ATOMICALLY.replace('tx.abort()', 'rollback(tx)')} const rollback = (one) => one.abort();`,
  ],
])("a database's word in %s hides no caller of a helper in another package", (_, helper) => {
  const project = new TestProject({
    'package.json': JSON.stringify({ ...MANIFEST, workspaces: ['unit'] }),
    'unit/package.json': '{ "name": "unit" }',
    'unit/index.js': `export ${helper.replace('(work)', '(producer, work)')}`,
    'kafka.js': KAFKA_MODULE,
    'orders.js': `import { atomically } from 'unit'; import { producer } from './kafka.js';
      export const place = (record) => atomically(producer, (out) => out.send(record).catch(() => out.send(record)));`,
  });

  expect(project.lint('orders.js')).toEqual(RETRY);
});
