import { describe, expect, it } from 'vitest';
import { checked } from '../../../../harness/checked.ts';
import { firstMessageFrom } from '../../../../harness/reports.ts';
import { project } from '../../../../harness/temporary-project.ts';

const QUEUE = 'Queue calls, and let a busy timer skip ticks.';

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
  const messageWith = (call: string): string | undefined =>
    firstMessageFrom('no-abort-after-commit', route(call));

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

    expect(firstMessageFrom('no-abort-after-commit', timer)).toMatch(/transaction starts\.$/);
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
