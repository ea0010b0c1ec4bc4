/* The publisher of each recipe, with and without the line that keeps its queue going. */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { TestProject } from '../../../../harness/linted-project.ts';
import { blocksUnder } from '../../../../harness/manual/rule-documents.ts';

const CALLERS = {
  'a route': `import express from 'express';
express().post('/', async (request, response) => { await publish([request.body]); response.end(); });`,
  'a timer': `import { db } from 'acme';
setInterval(async () => { await publish(await db.snapshot()).catch(console.error); }, 1000);`,
};

/** The recipe for Java's API is a factory. */
const JAVA_SET_UP = `import { KafkaProducer } from 'acme-kafka';
export const { publish } = createPublisher(() => new KafkaProducer({ 'transactional.id': 'orders-0' }));`;

function blockersIn(publisher: string, caller: string): string[] {
  const project = new TestProject({
    'publisher.ts': publisher,
    'main.ts': `import { publish } from './publisher.js';\n${caller}`,
  });
  return ['publisher.ts', 'main.ts'].filter((file) => project.lint(file).includes('no-blocked-publisher'));
}

describe.each(['kafkajs', 'confluent', 'node-rdkafka', 'platformatic', 'java-api'])('for %s', (client) => {
  const page = readFileSync(new URL(`../../../../../docs/recipes/${client}.md`, import.meta.url), 'utf8');
  const code = blocksUnder(page, 'A publisher')[0]?.code ?? '';
  const recipe = client === 'java-api' ? `${code}\n${JAVA_SET_UP}` : code;

  it.each(Object.entries(CALLERS))('only a queue that keeps a rejection blocks %s', (_, caller) => {
    expect(blockersIn(recipe, caller)).toEqual([]);
    expect(blockersIn(recipe.replace('Promise.allSettled([result])', 'result'), caller)).toEqual([
      'publisher.ts',
    ]);
  });
});
