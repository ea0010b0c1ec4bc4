/* A class, constant, helper or type gives the same reports from another file. */
import { describe, expect, it } from 'vitest';
import {
  ATOMICALLY,
  caller,
  FLOATING,
  KAFKA_MODULE,
  NEW_PRODUCER,
  TestProject,
} from '../../../harness/linted-project.ts';
import { KAFKAJS, transaction } from '../../../harness/twins.ts';

/** The reports of a program with a declaration in its own file, and in an imported one. */
function reportsWith(
  name: string,
  declaration: string,
  code: string,
): Record<'local' | 'imported', string[]> {
  const project = new TestProject({
    'local.js': `${declaration}\n${code}`,
    'moved.js': `${declaration}\nexport { ${name} };`,
    'imported.js': `import { ${name} } from './moved.js';\n${code}`,
  });
  return { local: project.lint('local.js'), imported: project.lint('imported.js') };
}

const both = (...rules: string[]) => ({ local: rules, imported: rules });

describe('an error class', () => {
  const catching = (handler: string): string => `${KAFKAJS}
    const producer = make();
    await producer.connect();
    async function write(messages) { try { ${transaction()} } catch (cause) { throw new Failed('write', { cause }); } }
    export async function store(messages) { try { await write(messages); } catch (error) { ${handler} } }`;

  it.each([
    ['if (error instanceof Failed) process.exit(1);', []],
    ['if (!(error instanceof Failed)) process.exit(1);', ['require-application-recoverable-path']],
  ])('decides %s', (handler, rules) => {
    expect(reportsWith('Failed', 'class Failed extends Error {}', catching(handler))).toEqual(both(...rules));
  });
});

describe('a value that is made during a transaction', () => {
  const inTransaction = (code: string): string => `${KAFKAJS}
    const producer = make();
    await producer.connect();
    export async function write(value) { const tx = await producer.transaction(); ${code} await tx.commit(); }`;

  it('is an instance of the class that it is thrown as', () => {
    const code = `try { if (!value) throw new Empty(); } catch (error) {
      if (error instanceof Empty) await tx.abort().catch(() => process.exit(1));
      return;
    }`;

    expect(reportsWith('Empty', 'class Empty extends Error {}', inTransaction(code))).toEqual(both());
  });

  it('does not make a record another one by giving it a random key', () => {
    const code = `const send = () => tx.send({ topic: 't', messages: [{ key: key(), value }] });
      await send().catch(send).catch(() => process.exit(1));`;

    expect(reportsWith('key', 'const key = () => crypto.randomUUID();', inTransaction(code))).toEqual(
      both('no-transactional-send-retry'),
    );
  });
});

describe('a transactional id', () => {
  const RANDOM = ['valid-transactional-producer'];

  it.each([
    ['const id = () => crypto.randomUUID();', 'id()', RANDOM],
    ['const id = (prefix) => `${prefix}-${Date.now()}`;', "id('a')", RANDOM],
    ['const id = Math.random();', '`a-${id}`', RANDOM],
    ['const id = (prefix) => `${prefix}-${process.env.POD}`;', "id('a')", []],
    ['const id = (name) => name ?? crypto.randomUUID();', "id('a')", []],
  ])('is judged by %s', (declaration, id, rules) => {
    const code = `import { Kafka } from 'kafkajs';
      const producer = ${NEW_PRODUCER.replace("'orders'", () => id)};
      await producer.connect();
      export async function write(messages) { ${transaction()} }`;

    expect(reportsWith('id', declaration, code)).toEqual(both(...rules));
  });
});

describe('an override', () => {
  it('is told of the resend that its base class makes of it', () => {
    const project = new TestProject({
      'job.js': `${KAFKA_MODULE}
        export class Job { async run() { ${transaction('await this.step(tx).catch(() => this.step(tx));')} } }`,
      'report.js': `import { Job } from './job.js';
        export class Report extends Job {
          async step(tx) { await tx.send({ topic: 't', messages: [] }); } }`,
    });

    expect(project.messages('report.js')).toMatchObject([
      {
        ruleId: 'kafka-transactions/no-transactional-send-retry',
        line: 3,
        message: expect.stringContaining('(cause: job.js:4)') as string,
      },
    ]);
  });

  it('is followed when a loop starts it after its base class', () => {
    const program = (body: string): string => `${KAFKAJS}
      const producer = make();
      await producer.connect();
      class Poller {
        start() { process.once('SIGHUP', () => this.#poll([])); }
        async #poll(messages) { try { ${transaction()} } catch (error) { this.failed(error); } }
        failed() { process.exit(1); }
      }
      class Quiet extends Poller { failed(error) { ${body} } }
      for (const poller of [new Poller(), new Quiet()]) poller.start();`;
    const project = new TestProject({
      'a.js': program('console.error(error);'),
      'b.js': program('process.exit(2);'),
    });

    expect([project.lint('a.js'), project.lint('b.js')]).toEqual([
      ['require-application-recoverable-path'],
      [],
    ]);
  });
});

it.each(['export type { Unit };', 'export { type Unit };', 'export { Unit };'])(
  'finds the implementation of an interface after %s',
  (exported) => {
    const project = new TestProject({
      'unit.ts': `interface Unit { atomically(work: unknown): Promise<void> }\n${exported}`,
      'kafka.ts': `import type { Unit } from './unit.js';\n${KAFKA_MODULE}
        export class KafkaUnit implements Unit { ${ATOMICALLY.replace('function ', '')} }`,
      'main.ts': caller("import type { Unit } from './unit.js';", 'unit.atomically').replace(
        '(record)',
        '(record, unit: Unit)',
      ),
    });

    expect(project.lint('main.ts')).toEqual(FLOATING);
  },
);

it('identifies a client that is a parameter, and whose producers are kept in a Map', () => {
  const project = new TestProject({
    'main.js': `import { Kafka } from 'kafkajs';
      import { writerOf } from './writer.js';
      export const write = writerOf(new Kafka({ brokers: [] }));`,
    'writer.js': `export function writerOf(kafka) {
      const producers = new Map();
      return async (tenant, messages) => {
        let producer = producers.get(tenant);
        if (!producer) {
          producers.set(tenant, (producer = kafka.producer({ transactionalId: tenant, idempotent: true, maxInFlightRequests: 1 })));
          await producer.connect();
        }
        ${transaction().replace('throw failure', "if (failure.type === 'PRODUCER_FENCED') console.log('fenced'); throw failure")}
      };
    }`,
  });

  expect(project.lint('writer.js')).toEqual(['no-dead-error-check']);
});
