/* A function exits after Kafka's errors, and lets its own error propagate with the transaction open. */
import { describe, expect, it } from 'vitest';
import { TestProject } from '../../../../harness/linted-project.ts';
import { CALLERS, PUBLISHERS, script } from '../../../../harness/service-parts.ts';
import { apart, reportsOn } from '../../../../harness/split-service.ts';

const PUBLISHER = `import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['kafka:9092'] });
const producer = kafka.producer({ transactionalId: 'orders', idempotent: true, maxInFlightRequests: 1 });
const die = () => process.exit(1);
export async function publish(row) {
  const tx = await producer.transaction().catch(die);
  if (!row.id) throw new Error('Missing id');
  await tx.send({ topic: 'orders', messages: [{ value: row.id }] }).catch(die);
  await tx.commit().catch(die);
}`;

const rulesWith = (caller: string): string[] =>
  new TestProject({
    'publish.js': PUBLISHER,
    'main.js': `import { publish } from './publish.js';\n${caller}`,
  }).lint('publish.js');

it.each([
  'async function main() { await publish(JSON.parse(process.argv[2])); } main();',
  "import { Worker } from 'bullmq'; new Worker('orders', (job) => publish(job.data)).on('failed', () => process.exit(1));",
])('accepts a caller whose process that error may end: %s', (caller) => {
  expect(rulesWith(caller)).toEqual([]);
});

it('reports the open transaction if a route answers, and the server goes on', () => {
  const route = `import express from 'express';
    express().post('/orders', async (request, response) => {
      try { await publish(request.body); response.sendStatus(202); } catch { response.sendStatus(400); }
    });`;

  expect(rulesWith(route)).toEqual(['require-transaction-end']);
});

describe('a publisher that aborts after the errors that it lists, and throws the others', () => {
  const reportsWith = (caller: string): string[] =>
    reportsOn(apart({ 'publisher.js': PUBLISHERS.selective, 'main.js': caller }));

  it.each([
    script('try { await transact(order); } finally { await close(); }'),
    script('await transact(order);', '.catch(() => process.exit(1))'),
  ])('leaves no transaction open if its caller closes the producer or exits: %s', (caller) => {
    expect(reportsWith(caller)).toEqual([]);
  });

  it('leaves it open if its caller goes on', () => {
    expect(reportsWith(CALLERS['a job']('await transact(order);'))).toContain(
      'publisher.js require-transaction-end',
    );
  });
});
