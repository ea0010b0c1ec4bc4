import { expect, it } from 'vitest';
import { TestProject } from '../../../../harness/linted-project.ts';

const PUBLISHER = `import { KafkaJS } from '@confluentinc/kafka-javascript';
const producer = new KafkaJS.Kafka().producer({ 'transactional.id': 't' });
await producer.connect();
async function publish(record) {
  const tx = await producer.transaction();
  try { await tx.send(record); await tx.commit(); } catch (error) { await tx.abort(); throw error; }
}`;
const SWALLOWING = `async function tryToPublish(record) { try { await publish(record); } catch (error) { console.error(error); } }`;

const ROUTE = `import express from 'express';
express().post('/', async (request, response) => { await tryToPublish(request.body); response.end(); });`;

/** The help of `require-application-recoverable-path`, up to its first full stop or comma. */
function firstStepFor(caller: string, express = '^5.0.0'): string | undefined {
  const dependencies = { '@confluentinc/kafka-javascript': '*', amqplib: '*', express };
  const project = new TestProject({
    'package.json': JSON.stringify({ dependencies }),
    'main.js': `${PUBLISHER}\n${caller.includes('tryToPublish') ? SWALLOWING : ''}\n${caller}`,
  });
  const report = project.messages('main.js').find(({ ruleId }) => ruleId?.endsWith('recoverable-path'));
  return report?.message.split(/(?<=\.) /)[1]?.split(/[.,]/)[0];
}

it.each([
  [
    'while (true) { try { await publish(await next()); } catch (error) { console.error(error); } }',
    'Try a timed-out commit 3 times',
  ],
  [
    'while (true) for (const row of await next()) await tryToPublish(row);',
    'Throw the error to a new `catch` inside the loop',
  ],
  ['for (;;) await tryToPublish(await next());', 'Throw the error to a new `catch` inside the loop'],
  [
    'export async function drain(rows) { while (rows.length) await tryToPublish(rows.pop()); }',
    'Rethrow the error',
  ],
  [
    `import amqp from 'amqplib';
    const channel = await (await amqp.connect(url)).createChannel();
    await channel.consume('orders', async (message) => { await tryToPublish(message.content); channel.ack(message); });`,
    'Make sure that failed records come again',
  ],
])('asks for a rethrow only where it ends nothing: %s', (caller, step) => {
  expect(firstStepFor(caller)).toBe(step);
});

it.each([
  ['^4.21.0', 'Make the route respond with an error'],
  ['^5.0.0', 'Rethrow the error'],
])('asks for a rethrow only where Express %s catches it', (version, step) => {
  expect(firstStepFor(ROUTE, version)).toBe(step);
});
