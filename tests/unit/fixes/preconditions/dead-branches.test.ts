// A branch that kafkajs's own errors cannot reach is removed automatically only if no other error can either.

import path from 'node:path';
import { expect, it } from 'vitest';
import { project } from '../../../harness/temporary-project.ts';
import { offersOf } from '../../../harness/offered.ts';

const UNSAFE = /^unsafe: Remove the check and its branch\.$/;
const LEFT_TO_EDITOR = /^editor: Remove the check and its branch\.$/;
const PATCH = 'export function withDeadline(producer) { producer.transaction = () => globalThis.begin(); }';

function offerFor(settings: string, setUp: string, other = ''): string | undefined {
  const code = `import { Kafka, Partitioners } from 'kafkajs';
    const DEFAULTS = { idempotent: true };
    const kafka = new Kafka({ brokers: process.env.BROKERS.split(',') });
    const producer = kafka.producer({ transactionalId: 'orders', ${settings} });
    ${setUp}
    export async function publish(record) {
      const tx = await producer.transaction();
      try { await tx.send(record); } catch (error) {
        if (error.code !== 'ETIMEDOUT') throw error;
        await tx.send(record);
      }
      await tx.commit();
    }`;
  const manifest = '{ "dependencies": { "kafkajs": "2", "deadline": "1" } }';
  const cwd = project({ 'package.json': manifest, 'publish.js': code, 'other.js': other });
  return offersOf(code, path.join(cwd, 'publish.js'), /send-retry/, cwd)[0]?.summary;
}

it.each(['', 'createPartitioner: Partitioners.LegacyPartitioner', '...DEFAULTS'])(
  'removes the branch with `%s`',
  (settings) => {
    expect(offerFor(settings, '')).toBe('autofix');
  },
);

it.each([
  ['a partitioner may throw', 'createPartitioner: byTenant', "import { byTenant } from './other.js';"],
  ['its settings are imported', '...options', "import { options } from 'deadline';"],
  ['a package gets its settings', '...DEFAULTS', "import { tune } from 'deadline'; tune(DEFAULTS);"],
])('makes the removal an unsafe fix if %s', (_name, settings, setUp) => {
  expect(offerFor(settings, setUp)).toMatch(UNSAFE);
});

it.each([
  'withDeadline(kafka);',
  'withDeadline(Kafka);',
  '[Kafka].forEach(withDeadline);',
  "require('deadline/register');",
  "import 'deadline/register';",
])('makes the removal an unsafe fix after `%s`', (setUp) => {
  expect(offerFor('', `import { withDeadline } from 'deadline'; ${setUp}`)).toMatch(UNSAFE);
});

it.each([
  ['a helper', "import { withDeadline } from './other.js'; withDeadline(producer);", PATCH],
  [
    'an importer',
    'export { producer };',
    `import { producer } from './publish.js'; ${PATCH} withDeadline(producer);`,
  ],
])('leaves the removal to the editor if %s patches the producer', (_name, setUp, other) => {
  expect(offerFor('', setUp, other)).toMatch(LEFT_TO_EDITOR);
});

it.each([
  'withDeadline(producer);',
  'withDeadline({ producer, ms: 30 });',
  'withDeadline([producer]);',
  'withDeadline(() => producer);',
  'new withDeadline(producer);',
  'withDeadline.targets.push(producer);',
  'withDeadline.target = producer;',
  'const options = { producer }; withDeadline(options);',
  'const alias = producer; withDeadline(alias);',
  'function limit(target) { withDeadline({ target }); } limit(producer);',
])('leaves the removal to the editor after `%s`', (setUp) => {
  expect(offerFor('', `import { withDeadline } from 'deadline'; ${setUp}`)).toMatch(LEFT_TO_EDITOR);
});

it("only suggests the removal if unknown code gets a producer with the Java client's API", () => {
  const summaryAfter = (setUp: string): string | undefined => {
    const code = `import { withDeadline } from 'deadline';
      export async function rollBack(producer) {
        ${setUp}
        try { await producer.abortTransaction(); } catch (error) {
          if (error.name === 'TransactionAbortableException') return producer.abortTransaction();
          throw error;
        }
      }`;
    return offersOf(code, 'app.js', /around-abort/)[0]?.summary;
  };

  expect(summaryAfter('')).toBe('autofix');
  expect(summaryAfter('withDeadline({ producer });')).toMatch(UNSAFE);
});

it("removes the branch for an injected producer with the Java client's API", () => {
  const code = `export class Publisher {
    constructor(producer) { this.producer = producer; }
    async rollBack() {
      try { await this.producer.abortTransaction(); } catch (error) {
        if (error.name === 'TransactionAbortableException') return this.producer.abortTransaction();
        throw error;
      }
    }
  }`;

  expect(offersOf(code, 'app.js', /around-abort/)[0]?.summary).toBe('autofix');
});

it.each([
  ["const producer = new KafkaProducer({ 'transactional.id': 'a' });", /^autofix$/],
  ["const producer = new KafkaProducer({ 'transactional.id': 'a', ...options });", UNSAFE],
  ["import { producer } from 'platform';", UNSAFE],
])("judges a producer with the Java client's API by `%s`", (creation, summary) => {
  const code = `import { KafkaProducer, options } from 'java-kafka'; ${creation}
    export async function rollBack() {
      try { await producer.abortTransaction(); } catch (error) {
        if (error.name === 'TransactionAbortableException') return producer.abortTransaction();
        throw error;
      }
    }`;

  expect(offersOf(code, 'app.js', /around-abort/)[0]?.summary).toMatch(summary);
});
