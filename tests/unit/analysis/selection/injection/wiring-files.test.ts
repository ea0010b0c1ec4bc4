/* Code that is handed its publisher is checked in its own file. */
import { describe, expect, it } from 'vitest';
import { rmSync } from 'node:fs';
import { refresh } from '../../../../../src/analysis/project/snapshot.ts';
import { fingerprint } from '../../../../../src/analysis/selection/fingerprint.ts';
import {
  ATOMICALLY,
  FLOATING,
  KAFKA_MODULE,
  NEW_PRODUCER,
  TestProject,
  type Files,
} from '../../../../harness/linted-project.ts';

const RETRY = ['no-transactional-send-retry'];
const ADAPTER = `${KAFKA_MODULE}\nexport ${ATOMICALLY}`;
const retrying = (helper: string): string =>
  `await ${helper}((tx) => tx.send(record).catch(() => tx.send(record)));`;
const STOP = '.catch(() => process.exit(1))';

const BY_PARAMETER = {
  'kafka.js': ADAPTER,
  'orders.js': `export async function place(bus, record) { ${retrying('bus.atomically')} }`,
  'main.js': `import * as bus from './kafka.js'; import { place } from './orders.js'; place(bus, input)${STOP};`,
};

const WIRINGS: Record<string, Files> = {
  'an untyped parameter': BY_PARAMETER,
  'a constructor': {
    'kafka.js': ADAPTER,
    'orders.js': `export class Orders {
      constructor(run) { this.run = run; }
      async place(record) { ${retrying('this.run')} }
    }`,
    'main.js': `import { atomically } from './kafka.js'; import { Orders } from './orders.js';
      async function main() { await new Orders(atomically).place(input); } main()${STOP};`,
  },
  'a factory with an object of dependencies': {
    'kafka.js': ADAPTER,
    'orders.js': `export const makeOrders = ({ bus }) => ({ async place(record) { ${retrying('bus.atomically')} } });`,
    'main.js': `import { atomically } from './kafka.js'; import { makeOrders } from './orders.js';
      export const orders = makeOrders({ bus: { atomically } });`,
  },
  "Fastify's decorate": {
    'kafka.js': `${ADAPTER}\nexport default async (app) => app.decorate('inTransaction', atomically);`,
    'orders.js': `export default async (app) => app.post('/', async ({ body: record }) => { ${retrying('app.inTransaction')} });`,
    'main.js': `import Fastify from 'fastify'; import kafka from './kafka.js'; import orders from './orders.js';
      Fastify().register(kafka).register(orders);`,
  },
};

describe.each(Object.entries(WIRINGS))('a publisher that arrives through %s', (_, files) => {
  it.each([
    ['orders.js', 'main.js'],
    ['main.js', 'orders.js'],
  ])('has its mistake reported in the receiving file, when %s is linted before %s', (...order) => {
    const project = new TestProject(files);
    const rules = Object.fromEntries(order.map((file) => [file, project.lint(file)]));

    expect(rules['orders.js']).toContain(RETRY[0]);
    expect(rules['main.js']).toEqual([]);
  });

  it('is not checked without the file that provides it', () => {
    expect(new TestProject({ ...files, 'main.js': '', 'kafka.js': '' }).lint('orders.js')).toEqual([]);
  });
});

describe('an interface', () => {
  const implementation = (name: string): string => `import { Kafka } from 'kafkajs';
    import type { Bus } from './port.js';
    const producer = ${NEW_PRODUCER};
    export class ${name} implements Bus { ${ATOMICALLY.replace('function ', '')} }`;
  const FILES = {
    'port.ts': 'export interface Bus { atomically(work: (tx: any) => unknown): Promise<void> }',
    'adapter.ts': implementation('KafkaBus'),
    'orders.ts': `import type { Bus } from './port.js';
      export class Orders {
        constructor(private readonly bus: Bus) {}
        async place(record: object) { ${retrying('this.bus.atomically')} }
      }`,
  };

  it('stands for its one implementation outside the tests', () => {
    const project = new TestProject({ ...FILES, 'fake.test.ts': implementation('FakeBus') });

    expect(project.lint('orders.ts')).toEqual(RETRY);
  });

  const MEMORY = 'export class Memory implements Bus { async atomically(work) { await work({}); } }';
  const PORT = "import type { Bus } from './port.js';";

  it.each([
    ['in memory', { 'memory.ts': PORT + MEMORY }],
    [
      'in memory that imports types of the client',
      { 'memory.ts': `import type { Message } from 'kafkajs'; ${PORT} ${MEMORY}` },
    ],
    ['in memory in the same file', { 'adapter.ts': FILES['adapter.ts'] + MEMORY }],
    ['that git ignores', { '.gitignore': 'draft*', 'draft.ts': implementation('Draft') }],
    [
      'in a folder that git ignores',
      { 'lib/.gitignore': '/old', 'lib/old/bus.ts': implementation('Old').replace('./port', '../../port') },
    ],
  ])('stands for the Kafka implementation beside one %s', (_, files) => {
    expect(new TestProject({ ...FILES, ...files }).lint('orders.ts')).toEqual(RETRY);
  });

  it.each([
    'KafkaBus extends Emitter<{ sent: [id: string]; idle: () => void }>',
    'KafkaBus<T extends Map<string, Set<{}>>>',
    'KafkaBus extends mixin({ a: 1 })',
  ])('finds class %s', (head) => {
    expect(new TestProject({ ...FILES, 'adapter.ts': implementation(head) }).lint('orders.ts')).toEqual(
      RETRY,
    );
  });

  it('stands for none of two that use Kafka, and the fingerprint notices when one is deleted', () => {
    const project = new TestProject({
      ...FILES,
      'main.ts': "import './adapter.js';",
      'other.ts': implementation('Other'),
    });
    const before = fingerprint(project.root);
    expect(project.lint('orders.ts')).toEqual([]);

    rmSync(project.path('other.ts'));
    expect(fingerprint(project.root)).not.toBe(before);
  });

  it('makes its implementation part of the fingerprint', () => {
    const project = new TestProject(FILES);
    const before = fingerprint(project.root);
    project.write({ 'adapter.ts': `${FILES['adapter.ts']}\n// changed` });

    expect(fingerprint(project.root)).not.toBe(before);
  });
});

it('a change of the wiring changes the fingerprint and the report', () => {
  const project = new TestProject(BY_PARAMETER);
  const before = [fingerprint(project.root), project.lint('orders.js')];
  project.write({ 'main.js': BY_PARAMETER['main.js'].replace('place(bus', 'place(database') });
  refresh();

  expect(before[1]).toEqual(RETRY);
  expect(fingerprint(project.root)).not.toBe(before[0]);
  expect(project.lint('orders.js')).toEqual([]);
});

it('a helper that swallows the failed send of its caller is reported once, with the commit', () => {
  const project = new TestProject({
    'kafka.js': ADAPTER,
    'stock.js':
      'export async function reserve(tx, record) { try { await tx.send(record); } catch (error) { console.warn(error); } }',
    'main.js': `import { producer } from './kafka.js'; import { reserve } from './stock.js';
      await producer.connect();
      const tx = await producer.transaction(); await reserve(tx, input); await tx.commit();`,
  });

  expect([project.lint('stock.js'), project.lint('main.js')]).toEqual([[], ['no-commit-after-failed-send']]);
});

it('an import with a comment in it is followed', () => {
  const project = new TestProject({
    'kafka.js': ADAPTER,
    'orders.js': `export async function place(record) {
      const { atomically } = await import(/* chunk: kafka */ './kafka.js'); ${retrying('atomically')} }`,
  });

  expect(project.lint('orders.js')).toEqual(RETRY);
});

describe('a function that is handed its publisher', () => {
  const ORDERS = `export async function place(bus, record) { ${retrying('bus.atomically')} }`;
  const wiredFrom = (specifier: string): Files => ({
    'kafka.js': `${KAFKA_MODULE} export ${ATOMICALLY}`,
    'main.js': `import * as bus from './kafka.js'; import { place } from '${specifier}'; await place(bus, input);`,
  });

  it('is checked when it is imported by an alias that does not resemble its path', () => {
    const project = new TestProject({
      ...wiredFrom('@shop/checkout'),
      'jsconfig.json': JSON.stringify({ compilerOptions: { paths: { '@shop/*': ['./libs/*/api.js'] } } }),
      'libs/checkout/api.js': ORDERS,
    });

    expect(project.lint('libs/checkout/api.js')).toEqual(RETRY);
  });

  it.each([
    ['an empty body', 'export function place() {}'],
    ['no such function', 'export {};'],
  ])('is checked in an unsaved text whose copy on disk has %s', (_, saved) => {
    const project = new TestProject({ ...wiredFrom('./orders.js'), 'orders.js': saved });

    expect(project.lint('orders.js', {}, ORDERS)).toEqual(RETRY);
  });
});

it('the second declarator of an export is found through a barrel', () => {
  const project = new TestProject({
    'kafka.js': `${KAFKA_MODULE} export const started = Date.now(), atomically = ${ATOMICALLY};`,
    'all.js': "export * from './kafka.js';",
    'orders.js': `import { atomically } from './all.js'; export async function place(record) { ${retrying('atomically')} }`,
  });

  expect(project.lint('orders.js')).toEqual(RETRY);
});

it('an optional transaction keeps its type through the default of an imported helper', () => {
  const project = new TestProject({
    'emit.ts': `import type { Transaction } from 'kafkajs';
      export interface Options { tx?: Transaction }
      export async function send(topic: string, options?: Options) {
        const { tx } = options ?? {};
        if (tx) await tx.send({ topic, messages: [] });
      }
      export const finish = (tx: Transaction) => tx.commit();`,
    'orders.ts': `import * as out from './emit.js';
      export const place = (topic: string, options: out.Options) => out.send(topic, options).catch(() => out.send(topic, options));`,
  });

  expect(project.lint('orders.ts')).toEqual(RETRY);
});

it('a file is handed the producer for a helper that it imports as a default', () => {
  const project = new TestProject({
    'kafka.js': KAFKA_MODULE,
    'unit.js': `export default ${ATOMICALLY.replace('(work)', '(producer, work)')}`,
    'orders.js':
      "import unit from './unit.js'; export async function place(given) { await unit(given, async ({ send }) => { send(record); }); }",
    'main.js':
      "import { producer } from './kafka.js'; import { place } from './orders.js'; await place(producer);",
  });

  expect(project.lint('orders.js')).toEqual(FLOATING);
});

it.each(['atomically', 'given'])('a helper is handed to a parameter that is called %s', (name) => {
  const project = new TestProject({
    'kafka.js': `${KAFKA_MODULE} export default ${ATOMICALLY}`,
    'orders.js': `export async function place(${name}) { await ${name}(async ({ send }) => { send(record); }); }`,
    'main.js':
      "import atomically from './kafka.js'; import { place } from './orders.js'; await place(atomically);",
  });

  expect(project.lint('orders.js')).toEqual(FLOATING);
});

it.each([
  ['export', '{ place }'],
  ['export default', 'place'],
])('a file that hands an instance to a function answers for its retry: %s', (exported, imported) => {
  const project = new TestProject({
    'kafka.js': `${KAFKA_MODULE} export class Bus { ${ATOMICALLY.replace('function ', '')} }`,
    'orders.js': `${exported} async function place(bus, record) { await bus.atomically((out) => out.send(record)); }`,
    'main.js': `import { Bus } from './kafka.js'; import ${imported} from './orders.js'; const bus = new Bus();
      export const run = (record) => place(bus, record).catch(() => place(bus, record));`,
  });

  expect(project.lint('main.js')).toEqual(['no-futile-retry']);
});
