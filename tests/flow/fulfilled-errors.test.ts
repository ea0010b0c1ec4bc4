import { expect, it } from 'vitest';
import { reports } from './reports.js';

const program = (commits: string, begins = 'begin()'): string => `
const Kafka = require('node-rdkafka');
const { promisify } = require('node:util');
const Bluebird = require('bluebird');
const producer = Bluebird.promisifyAll(new Kafka.Producer({ 'transactional.id': 't' }));
const begin = promisify((done) => producer.beginTransaction(done));
const commit = promisify((timeout, done) => producer.commitTransaction(timeout, done));
exports.publish = async function publish(row) {
  await ${begins};
  try {
    producer.produce('rows', null, Buffer.from(row));
  } catch (error) {
    await producer.abortTransactionAsync(5000).catch(() => undefined);
    throw error;
  }
  ${commits}
};
`;
const ANSWER = 'await new Promise((resolve) => producer.commitTransaction(5000, resolve))';

it('an error that a promise is fulfilled with has to be looked at', () => {
  expect(reports(program(`const error = ${ANSWER}; if (error) throw error;`), 'program.js')).toEqual([]);
  expect(reports(program(`${ANSWER};`), 'program.js')).toEqual([
    expect.stringContaining('require-application-recoverable-path'),
  ]);
});

it.each(['commit(5000)', 'producer.commitTransactionAsync(5000)'])('%s gives a promise', (commit) => {
  expect(reports(program(`await ${commit};`, 'producer.beginTransactionAsync()'), 'program.js')).toEqual([]);
  expect(reports(program(`${commit};`), 'program.js')).toEqual([
    expect.stringContaining('no-floating-transaction-call'),
  ]);
  expect(reports(program(`await ${commit}.catch(console.error);`), 'program.js')).toEqual([
    expect.stringContaining('require-application-recoverable-path'),
  ]);
});

it('what fails out of view after a commit has a handler that comes too late to abort', () => {
  const code = `
import { Kafka } from 'kafkajs';
import { remove } from './storage.js';
const producer = new Kafka({ brokers: ['b'] }).producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 });
export async function archive(messages) {
  const transaction = await producer.transaction();
  try {
    await transaction.send({ topic: 'archive', messages });
  } catch (error) {
    await transaction.abort().catch(() => undefined);
    throw error;
  }
  await transaction.commit();
  await remove(messages).catch(async (error) => {
    await transaction.abort().catch(() => undefined);
    throw error;
  });
}
`;
  expect(reports(code)).toEqual([expect.stringContaining('no-abort-after-commit')]);
});

it("what a timer's asynchronous function throws reaches nobody", () => {
  const code = `
import { Kafka } from 'kafkajs';
import { read } from './storage.js';
const producer = new Kafka({ brokers: ['b'] }).producer({ transactionalId: 't', idempotent: true, maxInFlightRequests: 1 });
export const start = () =>
  setInterval(async () => {
    const messages = await read();
    const transaction = await producer.transaction();
    try {
      await transaction.send({ topic: 'archive', messages });
    } catch (error) {
      await transaction.abort().catch(() => undefined);
      throw error;
    }
    await transaction.commit();
  }, 1000);
`;
  expect(reports(code)).toEqual([expect.stringContaining('no-floating-transaction-call: setInterval')]);
});
