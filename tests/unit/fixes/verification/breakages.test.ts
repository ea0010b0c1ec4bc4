import path from 'node:path';
import { expect, it } from 'vitest';
import { offersOf } from '../../../harness/offered.ts';
import { project } from '../../../harness/temporary-project.ts';

it.each([
  ['Kafka', /^editor: Remove the retry, and send once\.$/],
  ['any', /^none: This client can lose its next record/],
])('knows that a producer lasts for one call only if its client is traced: %s', (type, summary) => {
  const code = `
import type { Kafka } from 'kafkajs';
export async function publish(kafka: ${type}, transactionalId, messages) {
  const producer = kafka.producer({ transactionalId });
  await producer.connect();
  try {
    const tx = await producer.transaction();
    try { await tx.send({ topic: 'orders', messages }); } catch { await tx.send({ topic: 'orders', messages }); }
    await tx.commit();
  } finally {
    await producer.disconnect();
  }
}`;
  const cwd = project({ 'package.json': '{ "dependencies": { "kafkajs": "2" } }', 'publish.ts': code });

  expect(offersOf(code, path.join(cwd, 'publish.ts'), /send-retry/, cwd)[0]?.summary).toMatch(summary);
});
