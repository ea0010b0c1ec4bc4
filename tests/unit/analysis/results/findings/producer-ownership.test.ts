/* Programs that the usual advice would make worse, if it is followed word for word. */
import { describe, expect, it } from 'vitest';
import { MAX_MESSAGE_LENGTH } from '../../../../../src/rules/messages/full-message.js';
import { checked } from '../../../../harness/checked.js';
import { project } from '../../../../harness/temporary-project.js';
import { lint } from '../../../../harness/lint.js';

const ASK_OWNER = 'exit the process, or replace the producer in the code that creates it.';
const QUEUE = 'Queue calls, and let a busy timer skip ticks.';
const HANDLE_INPUT = 'Handle invalid input before the begin.';

function messageFor(rule: string, code: string): string | undefined {
  return lint(code, 'program.js').find((report) => report.rule === rule)?.message;
}

const swallowedMessageFor = (code: string): string | undefined =>
  messageFor('require-application-recoverable-path', code);

const KAFKAJS = "import { Kafka } from 'kafkajs'; const kafka = new Kafka({ brokers: ['kafka:9092'] });";
const CREATE = "kafka.producer({ transactionalId: 'orders', idempotent: true, maxInFlightRequests: 1 })";

describe('a producer that other code keeps', () => {
  const program = (declaration: string): string => `${KAFKAJS} import { Audit, createAudit } from 'audit';
    ${declaration}
    export async function publish(record) {
      const tx = await producer.transaction();
      try { await tx.send(record); await tx.commit(); } catch (error) { console.error(error); }
    }`;
  const messageWith = (declaration: string): string | undefined =>
    lint(program(declaration), 'program.js').find(({ message }) => message.includes('replace'))?.message;

  it.each([
    `export const producer = ${CREATE};`,
    `const producer = ${CREATE}; export { producer };`,
    `const producer = ${CREATE}; export const audit = new Audit(producer);`,
    `const producer = ${CREATE}; export const audit = createAudit({ producer });`,
    `const producer = ${CREATE}; export function start() { return createAudit(producer); }`,
  ])('is not closed by its file alone: %s', (declaration) => {
    expect(messageWith(declaration)).toContain(ASK_OWNER);
  });

  it('is not closed by its class alone if it is lent from a field', () => {
    const code = `${KAFKAJS} import { Audit } from 'audit';
      export class Orders {
        constructor() { this.producer = ${CREATE}; this.audit = new Audit(this.producer); }
        async publish(record) {
          const tx = await this.producer.transaction();
          try { await tx.send(record); await tx.commit(); } catch (error) { await tx.abort(); throw error; }
        }
      }`;

    expect(messageFor('no-abort-after-commit', code)).toContain(ASK_OWNER);
    expect(messageFor('no-abort-after-commit', code.replace('Audit(this.producer)', 'Audit()'))).toContain(
      'disconnect it',
    );
  });

  it('is replaced by its file if only its methods are called', () => {
    expect(messageWith(`const producer = ${CREATE}; await producer.connect();`)).toContain('disconnect it');
  });
});

it('does not take `new ProducerRecord()` for the creation of a shared producer', () => {
  const code = `import { getProducer, ProducerRecord } from 'acme-kafka';
    export async function publish(order) {
      const producer = await getProducer();
      await producer.beginTransaction();
      try {
        await producer.send(new ProducerRecord('orders', order));
        await producer.commitTransaction();
      } catch (error) { console.error(error); }
    }`;

  expect(swallowedMessageFor(code)).toContain(ASK_OWNER);
});

describe("a route with the Java client's API", () => {
  const route = (call: string): string => `import express from 'express';
    import { Mutex } from 'async-mutex';
    import { KafkaProducer } from 'acme-kafka';
    const producer = new KafkaProducer({ 'transactional.id': 'orders' });
    const mutex = new Mutex();
    async function publish(record) {
      await producer.beginTransaction();
      try {
        await producer.send(record);
        await producer.commitTransaction();
      } catch (error) { await producer.abortTransaction(); throw error; }
    }
    express().post('/orders', async (request, response) => { await ${call}; response.sendStatus(202); });`;
  const messageWith = (call: string): string | undefined => messageFor('no-abort-after-commit', route(call));

  it('leaves the advice to queue to no-concurrent-transactions', () => {
    expect(messageWith('publish(request.body)')).toMatch(/transaction starts\.$/);
  });

  it('is not told to queue its calls if it has a lock', () => {
    expect(messageWith('mutex.runExclusive(() => publish(request.body))')).toMatch(/transaction starts\.$/);
  });
});

describe("a publisher with the Java client's API", () => {
  const PUBLISHER = `import { KafkaProducer } from 'acme-kafka';
    const producer = new KafkaProducer({ 'transactional.id': 'orders' });
    export async function publish(record) {
      await producer.beginTransaction();
      try {
        await producer.send(record);
        await producer.commitTransaction();
      } catch (error) { await producer.abortTransaction(); throw error; }
    }`;

  it('is not told of a queue or a timer merely because another file calls it', async () => {
    const caller = "import { publish } from './publish.js'; export const place = (order) => publish(order);";
    const { reports } = await checked(project({ 'publish.js': PUBLISHER, 'orders.js': caller }));

    expect(reports.find(({ file }) => file === 'publish.js')?.help).toMatch(/transaction starts\.$/);
  });

  it('leaves the advice to skip ticks to no-concurrent-transactions', () => {
    const timer = `${PUBLISHER.replace('export ', '')} import { db } from 'acme-db';
      setInterval(async () => { await publish(await db.unsent()); }, 1000);`;

    expect(messageFor('no-abort-after-commit', timer)).toMatch(/transaction starts\.$/);
  });
});

it('tells the publisher of an unidentified client to queue its calls, because no rule reports their overlap', async () => {
  const publisher = `import { createProducer } from 'acme-kafka';
    let producer = createProducer();
    export async function publish(record) {
      const transaction = await producer.transaction();
      try {
        await transaction.send({ topic: 'orders', messages: [record] });
        await transaction.commit();
      } catch (error) { await transaction.abort(); throw error; }
    }`;
  const caller = "import { publish } from './publish.js'; export const place = (order) => publish(order);";
  const { reports } = await checked(project({ 'publish.js': publisher, 'orders.js': caller }));

  expect(reports.find(({ rule }) => rule === 'no-abort-after-commit')?.help).toContain(QUEUE);
});

it('tells a timer to end its run, or a later row would move its cursor past the failed one', () => {
  const relay = `${KAFKAJS} import { db } from 'acme-db'; const producer = ${CREATE};
    setInterval(async () => {
      const tx = await producer.transaction();
      try { await tx.commit(); await db.saveCursor(); } catch (error) { console.error(error); }
    }, 1000);`;

  expect(swallowedMessageFor(relay)).toContain('End the whole run without marking its records as sent.');
});

it("tells a timer with the Java client's API when to abort, or its transaction would stay open", () => {
  const relay = `import { KafkaProducer } from 'acme-kafka'; import { db } from 'acme-db';
    const producer = new KafkaProducer({ 'transactional.id': 'relay' });
    setInterval(async () => {
      const rows = await db.unsent();
      try {
        producer.beginTransaction();
        await producer.send(rows);
        await producer.commitTransaction();
        await db.markSent(rows);
      } catch (error) { console.error(error); }
    }, 1000);`;

  const message = swallowedMessageFor(relay);

  expect(message).toContain(
    "as sent. Abort only after TransactionAbortableException, a send's timeout or an error of your own.",
  );
  expect(message?.length).toBeLessThanOrEqual(MAX_MESSAGE_LENGTH);
});

describe('a route that validates its request inside the `try`', () => {
  const messageWith = (declaration: string, validation: string): string | undefined =>
    messageFor(
      'no-abort-after-commit',
      `${KAFKAJS} import express from 'express';
      ${declaration} producer = ${CREATE};
      express().post('/orders', async (request, response) => {
        const tx = await producer.transaction();
        try {
          ${validation}
          await tx.send({ topic: 'orders', messages: [{ value: request.body.id }] });
          await tx.commit();
        } catch { await tx.abort(); return response.sendStatus(400); }
        response.sendStatus(202);
      });`,
    );
  const VALIDATION = "if (!request.body.id) throw new Error('Missing id');";

  it('is told to handle invalid input first, or a bad request would end the server', () => {
    expect(messageWith('export const', VALIDATION)).toContain(`${HANDLE_INPUT} After any error,`);
  });

  it.each([
    ['it is not told to exit', 'const', VALIDATION],
    ['nothing in the `try` validates', 'export const', ''],
  ])('is not told so if %s', (_, declaration, validation) => {
    expect(messageWith(declaration, validation)).toMatch(/(?:called|own error)\. After any error,/);
  });
});
