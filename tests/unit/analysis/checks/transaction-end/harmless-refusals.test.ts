import { expect, it } from 'vitest';
import { rulesIn } from '../../../../harness/lint.ts';
import { TestProject } from '../../../../harness/linted-project.ts';

const RULE = 'no-abort-after-commit';

const relay = (handler: string): string => `import { KafkaJS } from '@confluentinc/kafka-javascript';
  const producer = new KafkaJS.Kafka().producer({ 'transactional.id': 't' });
  await producer.connect();
  export async function relay(db, onFatal, onDone) {
    const rows = await db.claim();
    const tx = await producer.transaction();
    try { await tx.send({ topic: 'rows', messages: rows }); await tx.commit(); }
    catch (error) { ${handler} }
  }`;

it.each([
  'await tx.abort().catch(() => process.exit(1)); throw error;',
  'await tx.abort().catch(() => producer.disconnect()); throw error;',
  'await tx.abort().catch(onFatal); throw error;',
  'await tx.abort().catch(() => {}); onFatal(rows); throw error;',
  "try { await tx.abort(); } catch { return 'unconfirmed'; } return 'aborted';",
  'await tx.abort().catch(() => process.exit(1)); await db.release(rows);',
])('accepts a refusal that is answered: %s', (handler) => {
  expect(rulesIn(relay(handler))).not.toContain(RULE);
});

it.each([
  'await tx.abort().catch(console.error); throw error;',
  'await tx.abort().catch(() => {}); onDone(rows); throw error;',
  'await tx.abort(); throw error;',
  'try { await tx.abort(); } finally { await producer.disconnect(); } throw error;',
  'await tx.abort().catch(onFatal); await db.release(rows); throw error;',
])('reports a refusal that is ignored, hides the commit, or releases the rows: %s', (handler) => {
  expect(rulesIn(relay(handler))).toContain(RULE);
});

function isReportedWithCaller(handler: string, reaction: string, database = './generated/db.js'): boolean {
  const project = new TestProject({
    'package.json': JSON.stringify({
      private: true,
      dependencies: { '@confluentinc/kafka-javascript': '1' },
    }),
    'relay.js': relay(handler),
    'main.js': `import { db } from '${database}';
      import { relay } from './relay.js';
      await relay(db).catch((error) => { ${reaction}; });`,
  });
  return project.lint('relay.js').includes(RULE);
}

const RELEASING = 'try { await tx.abort(); } finally { await db.update(rows); } throw error;';

it.each([
  ['await tx.abort(); await db.update(rows); throw error;', 'process.exit(1)', false],
  ['await tx.abort(); throw error;', 'console.error(error)', true],
  [RELEASING, 'process.exit(1)', true],
])('judges `%s` by a caller in another file that does %s', (handler, reaction, isReported) => {
  expect(isReportedWithCaller(handler, reaction)).toBe(isReported);
});

// knownMiss: a call of an installed package is no effect of a failure.
it.fails('reports rows that an installed package releases', () => {
  expect(isReportedWithCaller(RELEASING, 'process.exit(1)', 'acme-db')).toBe(true);
});
