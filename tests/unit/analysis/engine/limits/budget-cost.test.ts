/* What keeps the analysis cheap, and what that must not change. Work is counted, not timed. */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { analyse, skipReasonOf } from '../../../../../src/analysis/index.ts';
import type { Analysis } from '../../../../../src/analysis/result.ts';
import { KAFKA_MODULE, NEW_PRODUCER, TestProject } from '../../../../harness/linted-project.ts';
import { sourceOf } from '../../../../harness/source-of.ts';

const times = (count: number, part: (index: number) => string): string =>
  Array.from({ length: count }, (_, index) => part(index)).join('\n');

const analysed = (text: string): Analysis => analyse(sourceOf(`${KAFKA_MODULE}\n${text}`));
const stepsOf = (text: string): number => analysed(text).budget.spent;
const kindsOf = ({ findings }: Analysis): string[] => findings.map(({ kind }) => kind);

/** Statements that take some hundred steps and concern no transaction. */
const busywork = (count = 60): string => times(count, (n) => `console.info(input.field${n}.length + ${n});`);

const ABORT = 'await tx.abort().catch(() => {});';
const TRANSACTION = `const tx = await producer.transaction();
  try { await tx.send(input); } catch (error) { ${ABORT} throw error; }
  await tx.commit();`;
const LATE_ABORT = `const tx = await producer.transaction();
  try { await tx.send(input); await tx.commit(); } catch (error) { ${ABORT} throw error; }`;

describe('a set-up whose promise is cached', () => {
  const connecting = (uses: number): string => `class Connection {
      ready = null;
      async connect() {
        if (this.isConnected) return;
        try {
          this.producer = ${NEW_PRODUCER};
          await this.producer.connect();
          await createTopics();
          this.isConnected = true;
        } catch (error) { console.error(error); throw error; }
      }
      async check() { if (!this.ready) this.ready = this.connect(); return this.ready; }
    }
    const connection = new Connection();
    export async function run(input) {
      await connection.check();
      const tx = await connection.producer.transaction();
      try {
        ${times(uses, () => 'await connection.check();')}
        await tx.send(input);
      } catch (error) { ${ABORT} throw error; }
      await tx.commit();
    }`;

  it('is not executed again at each use', () => {
    expect(stepsOf(connecting(3)) / stepsOf(connecting(1))).toBeLessThan(1.5);
  });
});

describe('a closed call', () => {
  /** Each hook doubles the paths that reach the call. */
  const calledOnPaths = (hooks: number, body: string): string => `async function publish(input) { ${body} }
    export async function run(input, options) {
      ${times(hooks, (n) => `const hook${n} = options.has${n} ? () => {} : undefined;`)}
      await publish(input);
      ${times(hooks, (n) => `hook${n}?.();`)}
    }`;

  it('is executed once for all paths that bring the same inputs', () => {
    const body = `${busywork(300)} ${TRANSACTION}`;

    expect(stepsOf(calledOnPaths(3, body)) / stepsOf(calledOnPaths(0, body))).toBeLessThan(1.5);
  });

  it('gives its errors to each of those paths', () => {
    const text = `async function publish(input) { ${busywork()} ${TRANSACTION} }
      export async function run(input, options) {
        const onError = options.isStrict ? (error) => { throw error; } : (error) => console.error(error);
        try { await publish(input); } catch (error) { onError(error); }
      }`;

    expect(kindsOf(analysed(text))).toEqual(['swallowed']);
  });

  it('is executed again for another constant', () => {
    const text = `function isSealed(batch, input) { ${busywork()} return batch.stage === 'sealed' || batch.producer === producer; }
      export async function run(input) {
        const batch = { stage: 'filling', tell() {} };
        const tx = await producer.transaction();
        try {
          await tx.send(input);
          batch.stage = 'sealed';
          await tx.commit();
        } catch (error) {
          if (!isSealed(batch, input)) ${ABORT}
          throw error;
        }
      }`;

    expect(kindsOf(analysed(text))).toEqual([]);
  });

  it('is executed for each error that it gets', () => {
    const test = "error.type === 'TOPIC_AUTHORIZATION_FAILED'";
    const text = `function isDenied(error, input) { ${busywork()} return ${test} ? true : false; }
      export async function run(input) {
        const tx = await producer.transaction();
        try {
          await tx.send(input);
        } catch (error) {
          ${ABORT}
          const log = ${test} ? () => console.warn('denied') : () => console.error('failed');
          const isFinal = isDenied(error, input);
          log();
          if (isFinal) return;
          throw error;
        }
        await tx.commit();
      }`;

    expect(kindsOf(analysed(text))).toEqual(['ignored-failure']);
  });
});

it('transactions that all start at once cost a few times as much as one', () => {
  const publish = `async function publish(input) { ${TRANSACTION} ${busywork(10)} }`;
  const one = stepsOf(`${publish} export const run = (input) => publish(input);`);
  const all = stepsOf(`${publish} export const run = (inputs) => Promise.all(inputs.map(publish));`);

  expect(all / one).toBeLessThan(8);
});

describe('the budget of a file', () => {
  const text = `${times(30, (n) => `const step${n} = async (tx) => { await step${n + 1}(tx); await step${n + 1}(tx); };`)}
    const step30 = async (tx) => tx.isActive();
    ${times(4, (n) => `export async function costly${n}() { await step0(await producer.transaction()); }`)}
    export async function last(input) { ${LATE_ABORT} }`;

  it('bounds all entry points together, and leaves some steps for the last', () => {
    const analysis = analysed(text);

    expect(analysis.limits.map(({ kind }) => kind)).toEqual(Array(4).fill('steps'));
    expect(analysis.budget.left).toBeGreaterThan(0);
    expect(kindsOf(analysis)).toEqual(['abort-after-commit']);
  });
});

it('the size of the states that are joined counts as work', () => {
  const joining = (objects: number, branches: number): number =>
    stepsOf(
      `export function run(input) { const all = [${times(objects, () => '{ input },')}]; ${times(branches, (n) => `if (input.is${n}) all[0].input = input.value${n};`)} producer.send(all); }`,
    );

  expect((joining(1000, 20) - joining(1000, 0)) / (joining(1, 20) - joining(1, 0))).toBeGreaterThan(3);
});

describe('a long imported function', () => {
  const projectWith = (body: string): TestProject =>
    new TestProject({
      'kafka.js': KAFKA_MODULE,
      'serve.js': serving(body),
      'orders.js': `import { serve } from './serve.js';
        export async function place(input) { try { await serve(input); } catch (error) { console.error(error); } }`,
    });
  const serving = (body: string): string =>
    `import { producer } from './kafka.js';\nexport async function serve(input) { ${busywork(200)} ${body} }`;
  const DATABASE = 'await input.database.commit();';

  it('that reaches no client keeps its importers from being analysed', () => {
    const project = projectWith(DATABASE);
    const filename = project.path('orders.js');
    const context = { filename, cwd: project.root, settings: {} };

    expect(skipReasonOf(sourceOf(readFileSync(filename, 'utf8')), context)).toBe('no-transaction');
  });

  it('is executed once it has a transaction', () => {
    const project = projectWith(DATABASE);
    const before = project.lint('orders.js');
    project.write({ 'serve.js': serving(TRANSACTION) });

    expect([before, project.lint('orders.js')]).toEqual([[], ['require-application-recoverable-path']]);
  });
});

it('a mistake that two files make together is not reported again in their callers', () => {
  const project = new TestProject({
    'kafka.js': KAFKA_MODULE,
    'quietly.js':
      'export async function quietly(work) { try { await work(); } catch (error) { console.error(error); } }',
    'publish.js': `import { producer } from './kafka.js';
      import { quietly } from './quietly.js';
      export const publish = (input) => quietly(async () => { ${TRANSACTION} });`,
    'orders.js': "import { publish } from './publish.js';\nexport const place = (input) => publish(input);",
  });

  expect([project.lint('orders.js'), project.lint('publish.js')]).toEqual([
    [],
    ['require-application-recoverable-path'],
  ]);
});

it('a function that assigns a shared field is not run through its failures a second time', () => {
  const queue = (target: string): string => `export class Queue {
      draining = null;
      async drain(inputs) {
        for (const input of inputs) try { ${TRANSACTION} } catch (error) { console.error(error); }
      }
      push(inputs) { if (!this.draining) ${target} = this.drain(inputs); }
    }`;

  expect(stepsOf(queue('this.draining')) / stepsOf(queue('inputs.result'))).toBeLessThan(1.4);
});

it('a lazy field that reads the same field of another instance does not overflow the stack', () => {
  const text = `export class Link { #path; constructor(readonly next: Link) {}
  get path() { return (this.#path ??= this.next.path); }
  async publish(input) { console.info(this.path); ${LATE_ABORT} } }`;

  expect(kindsOf(analyse(sourceOf(`${KAFKA_MODULE}\n${text}`, 'link.ts')))).toEqual(['abort-after-commit']);
});

it('follows a producer that a loop recreates, if a factory promisifies its methods', () => {
  const stepsWith = (recovery: string): number =>
    analyse(
      sourceOf(`import { promisify } from 'node:util';
      import Kafka from 'node-rdkafka';
      function open() {
        const client = new Kafka.Producer({ 'transactional.id': 'meter' });
        return {
          begin: promisify(client.beginTransaction).bind(client),
          commit: promisify(client.commitTransaction).bind(client),
          close: promisify(client.disconnect).bind(client),
        };
      }
      export async function pump() {
        for (let producer = open(); ; )
          try { await producer.begin(); await producer.commit(); }
          catch { await producer.close().catch(console.warn); ${recovery} }
      }`),
    ).budget.spent;

  expect(stepsWith('producer = open();') / stepsWith('return;')).toBeLessThan(3);
});

it('runs a costly main function once, although it is also exported', () => {
  const main = `async function main() { ${times(150, () => `{ ${TRANSACTION} }`)}
      const tx = await producer.transaction(); await tx.commit(); await tx.commit(); }
    await main();`;
  const [called, exported] = [analysed(main), analysed(`export ${main}`)];

  expect(exported.budget.spent / called.budget.spent).toBeLessThan(1.1);
  expect(kindsOf(exported)).toContain('invalid-order');
});
