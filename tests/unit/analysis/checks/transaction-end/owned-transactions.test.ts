import { expect, it } from 'vitest';
import { rulesIn } from '../../../../harness/lint.ts';
import { TestProject } from '../../../../harness/linted-project.ts';
import { reportCount } from '../../../../harness/reports.ts';

const RULE = 'require-transaction-end';
const SEND = "await producer.send({ topic: 'orders', value: input });";
const COMMIT = 'await producer.commitTransaction();';
const ABORTING = `try { ${SEND} } catch (error) { await producer.abortTransaction(); throw error; } ${COMMIT}`;

const PRODUCERS = {
  received: (body: string): string => `export async function publish(producer, input) { ${body} }`,
  exported: (body: string): string => `import { KafkaProducer } from 'acme-kafka';
    export const producer = new KafkaProducer({ 'transactional.id': 'orders-0' });
    export async function publish(input) { ${body} }
    export async function stop() { await producer.close(); }`,
  'created on first use': (body: string): string => `import { KafkaProducer } from 'acme-kafka';
    let producer;
    export async function publish(input) {
      if (!producer) {
        producer = new KafkaProducer({ 'transactional.id': 'orders-0' });
        await producer.initTransactions();
      }
      ${body}
    }`,
};

const countsFor = (afterBegin: string, beforeBegin = ''): number[] =>
  Object.values(PRODUCERS).map((program) =>
    reportCount(RULE, program(`${beforeBegin} await producer.beginTransaction(); ${afterBegin}`)),
  );

it.each([
  ['an early return', `if (!input) return; ${SEND} ${COMMIT}`],
  ['a return in place of the commit', `${SEND} if (!input.isLast) return; ${COMMIT}`],
  ['a throw before the `try` that aborts', `if (!input) throw new Error('empty'); ${ABORTING}`],
  ['a `parse()` before the `try` that aborts', `orderSchema.parse(input); ${ABORTING}`],
])('reports %s, whoever holds the producer', (_, afterBegin) => {
  expect(countsFor(afterBegin)).toEqual([1, 1, 1]);
});

it('reports an early return although a failed begin is aborted too', () => {
  const body = `try { await producer.beginTransaction(); if (!input) return; ${SEND} }
    catch (error) { await producer.abortTransaction(); throw error; } ${COMMIT}`;

  expect(reportCount(RULE, PRODUCERS.received(body))).toBe(1);
});

it.each([
  ['a function that only begins and sends', SEND],
  ['an abort before the return', `if (!input) { await producer.abortTransaction(); return; } ${ABORTING}`],
  ['errors that are all left to the caller', `if (!input) throw new Error('empty'); ${SEND} ${COMMIT}`],
  [
    'unknown errors that are left to the caller',
    `await store.lock(input);
    try { ${SEND} } catch (error) {
      if (error.name === 'TransactionAbortableException') await producer.abortTransaction();
      throw error;
    }
    ${COMMIT}`,
  ],
  [
    "a wrapper's clean-up",
    `try { if (!input) return; ${SEND} ${COMMIT} } finally { await producer.destroy(); }`,
  ],
  ['a producer that is returned', `if (input.isDeferred) return producer; ${COMMIT}`],
])('accepts %s', (_, afterBegin) => {
  expect(countsFor(afterBegin)).toEqual([0, 0, 0]);
});

it('accepts a commit that depends on a flag, which the abort sets', () => {
  const body = `try { ${SEND} } catch (error) {
      if (error.name !== 'TransactionAbortableException') throw error;
      await producer.abortTransaction();
      input.hasFailed = true;
    }
    if (!input.hasFailed) ${COMMIT}`;

  expect(countsFor(body)).toEqual([0, 0, 0]);
});

it('knownMiss: a commit that depends on any other test looks the same', () => {
  expect(countsFor(`${SEND} if (input.isLast) ${COMMIT}`)).toEqual([0, 0, 0]);
});

it('accepts a `return` that follows such a commit', () => {
  expect(countsFor(`${SEND} if (!input.hasFailed) ${COMMIT} return;`)).toEqual([0, 0, 0]);
});

it('accepts a transaction that spans several calls', () => {
  expect(countsFor(`${SEND} if (!input.isLast) return; ${COMMIT}`, 'if (input.isFirst)')).toEqual([0, 0, 0]);
});

it('accepts a transaction that another method may commit', () => {
  const code = `${PRODUCERS.exported(`await producer.beginTransaction(); ${SEND} if (!input.isLast) return; ${COMMIT}`)}
    export async function flush() { ${COMMIT} }`;

  expect(reportCount(RULE, code)).toBe(0);
});

it.each([
  ['', '', ['require-transaction-end']],
  ['await transactions.rollback();', '', []],
  ['', 'if (producer.inTransaction) await producer.abortTransaction();', []],
  // knownMiss: any rollback may be the producer's, and any of its members may be its state.
  ['await db.rollback();', '', []],
  ['', 'if (producer.isReady) console.log(record);', []],
  // knownFalse: unknown code that does not get the producer is not taken to end the transaction.
  ['', 'await transactions.release();', ['require-transaction-end']],
])('judges an early return after `%s`, with `finally { %s }`', (beforeReturn, cleanUp, expected) => {
  const code = `export async function publish(producer, record, transactions) {
    await producer.beginTransaction();
    try {
      if (!record) { ${beforeReturn} return; }
      await producer.send(record);
      await producer.commitTransaction();
    } finally { ${cleanUp} }
  }`;

  expect(rulesIn(code).filter((rule) => rule === 'require-transaction-end')).toEqual(expected);
});

it("accepts a return after Confluent's transaction, which is its producer, has been stored", () => {
  const code = `import { KafkaJS } from '@confluentinc/kafka-javascript';
    export const producer = new KafkaJS.Kafka({}).producer({ 'transactional.id': 'a' });
    export const pending = new Map();
    export async function submit(order) {
      const tx = await producer.transaction();
      await tx.send({ topic: 'orders', messages: [{ value: order.id }] });
      if (order.needsApproval) { pending.set(order.id, tx); return; }
      await tx.commit();
    }`;

  expect(rulesIn(code)).not.toContain(RULE);
});

it('accepts a function whose result tells its caller to abort', () => {
  const project = new TestProject({
    'stage.js': PRODUCERS.received(`await producer.beginTransaction(); ${SEND}
      if (!(await verify(input))) return false;
      ${COMMIT} return true;`),
    'main.js': `import { publish } from './stage.js';
      export async function run(producer, input) {
        if (!(await publish(producer, input))) await producer.abortTransaction();
      }`,
  });

  expect(project.lint('stage.js')).not.toContain(RULE);
});
