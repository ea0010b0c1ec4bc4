/* A name or a type alone gets no file executed, and real injection is still followed. */
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { Wiring } from '../../../../src/analysis/engine/entry-points/wiring.ts';
import { analysisOf, skipReasonOf } from '../../../../src/analysis/index.ts';
import { checked } from '../../../harness/checked.ts';
import { sourceOf } from '../../../harness/source-of.ts';
import { NEW_PRODUCER, TestProject, type Files } from '../../../harness/linted-project.ts';
import { transaction } from '../../../harness/twins.ts';

const PUBLISHER = `import { Kafka } from 'kafkajs';
  export async function publish(messages) {
    const producer = ${NEW_PRODUCER};
    await producer.connect();
    try { ${transaction()} } finally { await producer.disconnect(); }
  }`;
const IMPORT = "import { publish } from './kafka.js';";
const REPLAY = ['no-replay-after-commit'];

/** They make the package large, and `run` a common name. */
const PADDING = Object.fromEntries(
  Array.from({ length: 41 }, (_, n) => [`other${n}.js`, "import './kafka.js'; export const run = 0;"]),
);

const retried = (call: string): string => `try { await ${call}; } catch { await ${call}; }`;
const projectOf = (files: Files): TestProject => new TestProject({ 'kafka.js': PUBLISHER, ...files });

function inputOf(project: TestProject, file: string): Parameters<typeof skipReasonOf> {
  const filename = project.path(file);
  return [sourceOf(readFileSync(filename, 'utf8')), { filename, cwd: project.root, settings: {} }];
}

/** Returns a function that lists the files which have since been executed to see what they inject. */
function recordSearches(): () => string[] {
  const run = vi.spyOn(Wiring.prototype, 'run');
  onTestFinished(() => {
    run.mockRestore();
  });
  return () => [
    ...new Set((run.mock.contexts as Wiring[]).flatMap(({ files }) => files.map((file) => basename(file)))),
  ];
}

it.each([
  ['session', 'await session.startTransaction();', true],
  ['producer', 'await producer.beginTransaction();', false],
])("tells whether a caller of a %s's transaction can be skipped", (owner, begin, isSkipped) => {
  const project = projectOf({
    'store.js': `export async function save(${owner}, row) {
      ${begin}
      try { await ${owner}.send(row); await ${owner}.commitTransaction(); }
      catch { await ${owner}.abortTransaction(); throw new BadRequestException(); }
    }`,
    'app.js': `import { save } from './store.js'; export async function run(a, b) { ${retried('save(a, b)')} }`,
  });

  expect(skipReasonOf(...inputOf(project, 'app.js')) !== undefined).toBe(isSkipped);
});

describe('the type of a container', () => {
  const orders = `export class Orders {
    setBus(bus) { this.bus = bus; }
    async place(messages) { ${retried('this.bus.publish(messages)')} }
  }`;

  it.each(['type { Services }', '{ Services }', '{ token, type Services }'])(
    'import %s injects nothing',
    (clause) => {
      const searched = recordSearches();
      const project = projectOf({
        'orders.ts': orders,
        'token.ts': 'export const token = 1;',
        'container.ts': `${IMPORT} import { Orders } from './orders.js';
        export { token } from './token.js';
        export interface Services { orders: Orders; name: string }
        new Orders().setBus({ publish });`,
        'user.ts': `import ${clause} from './container.js'; export const nameOf = (all: Services) => all.name;`,
      });

      expect(project.lint('orders.ts')).toEqual(REPLAY);
      expect(searched()).toEqual(['container.ts']);
    },
  );

  it('still leads to a setter', () => {
    const project = projectOf({
      'orders.ts': orders,
      'container.ts':
        "import type { Orders } from './orders.js'; export interface Services { orders: Orders }",
      'user.ts': `${IMPORT} import type { Services } from './container.js';
        export function wire(all: Services) { all.orders.setBus({ publish }); }`,
    });
    const searched = recordSearches();
    project.lint('orders.ts');

    expect(searched()).toEqual(['user.ts']);
  });
});

describe('a member of an import', () => {
  const files = {
    'queries.js': 'export const queries = { async save(id, update) { await table.write(id, update); } };',
    'service.js': `${IMPORT} import { queries } from './queries.js';
      export async function update(messages) { await publish(messages); }
      export async function store(id) { ${retried('queries.save(id, {})')} }`,
  };

  it('is no publisher because its parameter is named like one', () => {
    expect(skipReasonOf(...inputOf(projectOf(files), 'service.js'))).toBe('harmless-caller');
  });

  it('causes no search for that parameter in a large package', () => {
    const searched = recordSearches();

    expect(projectOf({ ...PADDING, ...files }).lint('queries.js')).toEqual([]);
    expect(searched()).toEqual([]);
  });

  it.each([
    'orders.setBus({ publish });',
    'orders.setBus({ publish: (messages) => publish(messages) });',
    'orders.setBus(kafka);',
    'const alias = orders; alias.setBus({ publish });',
    'function wire(target) { target.setBus({ publish }); } wire(orders);',
    'function wire(bus) { orders.setBus(bus); } wire({ publish });',
    'orders.setBus(new Bus());',
  ])('is a publisher after %s', (setUp) => {
    const project = projectOf({
      'bus.js': `${IMPORT} export class Bus { publish(messages) { return publish(messages); } }`,
      'orders.js': `let bus;
        export function setBus(given) { bus = given; }
        export async function place(messages) { await bus.publish(messages); }`,
      'main.js': `${IMPORT} import * as kafka from './kafka.js'; import { Bus } from './bus.js';
        import * as orders from './orders.js'; ${setUp}
        export async function main(messages) { await orders.place(messages).catch(() => orders.place(messages)); }`,
    });

    expect(project.lint('main.js')).toEqual(REPLAY);
  });
});

describe('a name does not spread', () => {
  it.each([
    ["from a database's builder", 'export const save = (db) => db.transaction().execute(write);', true],
    // Known needless work. Without this flow, a file that gets a local publisher can be skipped.
    [
      'except from the error that `catch` gets',
      `const limited = limit(publish);
       export const send = (messages) => limited(messages).catch((error) => { last.save = error; });`,
      false,
    ],
  ])('%s', (_, code, isSkipped) => {
    const project = projectOf({
      'store.js': `${IMPORT} export const bus = { transaction: publish }; ${code}`,
      'user.js': `import * as store from './store.js'; export async function use(db) { ${retried('store.save(db)')} }`,
    });

    expect(skipReasonOf(...inputOf(project, 'user.js')) === 'transaction-not-used').toBe(isSkipped);
  });

  it('from a worker through a container with a re-export', () => {
    const project = projectOf({
      ...PADDING,
      'worker.js': 'export const worker = { async run(tx) { await tx.sendOffsets(offsets); } };',
      'workers.js': "import './worker.js'; export function register() {}",
      'token.js': 'export const token = 1;',
      'container.js': "import './workers.js'; export { token } from './token.js'; export function start() {}",
      'user.js': `import { start } from './container.js'; export async function use(signal) { ${retried('signal.run()')} }`,
    });

    expect(skipReasonOf(...inputOf(project, 'user.js'))).toBe('transaction-not-used');
  });
});

it.each([
  ['its own producer', PUBLISHER],
  ['a global producer', `export async function publish(messages) { ${transaction()} }`],
])('--dependents does not search the importers of a publisher with %s', async (_, publisher) => {
  const searched = recordSearches();
  const { root } = projectOf({
    'kafka.js': publisher,
    'main.js': `${IMPORT} export async function main(messages) { ${retried('publish(messages)')} }`,
  });

  expect((await checked(root, '--dependents', 'main.js')).reports.map(({ file }) => file)).toEqual([
    'main.js',
  ]);
  expect(searched()).toEqual([]);
});

it('--dependents checks a publisher to which the given file passes settings', async () => {
  const { root } = projectOf({
    'kafka.js': PUBLISHER.replace('publish(messages', '$&, transactionalId').replace(
      "transactionalId: 'orders'",
      'transactionalId',
    ),
    'main.js': `${IMPORT} await publish(messages, crypto.randomUUID());`,
  });
  const { reports } = await checked(root);

  expect(reports).not.toEqual([]);
  expect((await checked(root, '--dependents', 'main.js')).reports).toEqual(reports);
});

it('a costly caller in a large package stops early, and its other functions are still checked', () => {
  const calls = Array.from(
    { length: 100 },
    (_, n) => `try { await publish(all[${n}]); } catch { failed++; }`,
  );
  const project = projectOf({
    ...PADDING,
    'main.js': `${IMPORT} export async function long(all) { let failed = 0; while (more()) { ${calls.join('\n')} } }
      export async function short(messages) { ${retried('publish(messages)')} }`,
  });

  const analysis = analysisOf(...inputOf(project, 'main.js'));

  expect(analysis?.budget.spent).toBeLessThan(30_000);
  expect(analysis?.findings.map(({ node }) => node.loc.start.line)).toContain(calls.length + 1);
});
