import { describe, expect, it } from 'vitest';
import { TestProject } from '../../../../harness/linted-project.ts';
import { projectRulesIn } from '../../../../harness/reports.ts';
import { KAFKAJS, transaction } from '../../../../harness/twins.ts';

describe('in other files', () => {
  const route = (before: string, body: string) => `import express from 'express';
${before}
express().post('/', async ({ body: messages }, response) => { ${body} response.end(); });`;
  const reuses = (files: Record<string, string>) =>
    new TestProject(files).lint('app.js').includes('no-defunct-producer-reuse');

  it.each([
    ['exit', false],
    ['console.warn', true],
  ])('judges an imported abort whose failure goes to %s', (handler, isReported) => {
    const publisher = `import { KafkaJS } from '@confluentinc/kafka-javascript';
const producer = new KafkaJS.Kafka().producer({ 'transactional.id': 't' });
await producer.connect();
const exit = () => process.exit(1);
export async function publish(messages) {
  await producer.transaction().catch(exit);
  try { await producer.send({ topic: 't', messages }); } catch (error) { await producer.abort().catch(${handler}); throw error; }
  await producer.commit().catch(exit);
}`;
    const app = route("import { publish } from './publisher.js';", 'await publish(messages);');

    expect(reuses({ 'publisher.js': publisher, 'app.js': app })).toBe(isReported);
  });

  it.each([
    ['kafka', false],
    ['disk', true],
  ])('reads `health.%s` in the next call', (field, isReported) => {
    const health =
      "export const health = { kafka: 'up', disk: 'up' }; export function markDown() { health.kafka = 'down'; }";
    const app = route(
      `${KAFKAJS} import { health, markDown } from './health.js'; const producer = make(); await producer.connect();`,
      `if (health.${field} !== 'up') return; try { ${transaction()} } catch (error) { markDown(); throw error; }`,
    );

    expect(reuses({ 'health.js': health, 'app.js': app })).toBe(isReported);
  });
});

const SWALLOWED = 'require-application-recoverable-path';
const CONFLUENT = `import { KafkaJS } from '@confluentinc/kafka-javascript';
const create = () => new KafkaJS.Kafka().producer({ 'transactional.id': 'a' });`;

it('a failed connect is harmless if the producer was not cached yet', () => {
  const handler = (order: string): string => `${CONFLUENT} let cached;
    async function open() { if (!cached) { const producer = create(); ${order} } return cached; }
    export async function warmUp() { try { await open(); } catch (error) { console.warn(error); } }`;

  expect(projectRulesIn(handler('await producer.connect(); cached = producer;'))).toEqual([]);
  expect(projectRulesIn(handler('cached = producer; await producer.connect();'))).toEqual([SWALLOWED]);
});
