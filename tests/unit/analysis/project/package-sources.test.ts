import path from 'node:path';
import { expect, it } from 'vitest';
import { hasClientDependency } from '../../../../src/analysis/project/resolution/packages.js';
import { TestProject } from '../../../harness/linted-project.js';

const MANIFEST = JSON.stringify({ dependencies: { express: '^5.0.0', '@shop/bus': '^1.0.0' } });

function isKafkaPackage(files: Record<string, string>, file = 'main.js'): boolean {
  const project = new TestProject({ 'package.json': MANIFEST, ...files });
  return hasClientDependency(project.path(file), project.root);
}

it.each([
  ['await producer.initTransactions();', true],
  ['await producer.sendOffsetsToTransaction(offsets, group);', true],
  ['producer.beginTransaction(); await producer.abortTransaction();', true],
  ['await connection.beginTransaction(); await connection.rollback();', false],
  ['session.startTransaction(); await session.abortTransaction();', false],
  ['// await producer.initTransactions();', false],
])('tells from `%s` whether a package uses Kafka', (code, expected) => {
  expect(isKafkaPackage({ 'src/bus.js': code })).toBe(expected);
});

it('does not count a test, or the code of a parent package', () => {
  const code = 'await producer.initTransactions();';

  expect(isKafkaPackage({ 'test/bus.test.js': code })).toBe(false);
  expect(isKafkaPackage({ 'bus.js': code, 'site/package.json': MANIFEST }, 'site/main.js')).toBe(false);
});

// Many tests lint a text without a project of its own. If this package counted, each would search its
// sources.
it('does not take this repository for a package that uses Kafka', () => {
  const root = path.join(import.meta.dirname, '../../../..');

  expect(hasClientDependency(path.join(root, 'program.js'), root)).toBe(false);
});

it("checks a caller in another file, and reads the package's error middleware", () => {
  const rulesWith = (middleware: string): string[] =>
    new TestProject({
      'package.json': MANIFEST,
      'publisher.js': `import { KafkaProducer } from '@shop/bus';
        import pLimit from 'p-limit';
        const producer = new KafkaProducer({ 'transactional.id': 'orders-0' });
        await producer.initTransactions();
        const limit = pLimit(1);
        export const publish = (record) => limit(async () => {
          producer.beginTransaction();
          await producer.send(record);
          await producer.commitTransaction();
        });`,
      'routes.js': `import { Router } from 'express';
        import { publish } from './publisher.js';
        export const router = Router().post('/orders', async (request, response) => {
          await publish(request.body);
          response.end();
        });`,
      'main.js': `import express from 'express';
        import { router } from './routes.js';
        express().use(router).use((error, request, response, next) => { ${middleware} });`,
    }).lint('routes.js');

  expect(rulesWith('response.sendStatus(500);')).toEqual(['no-defunct-producer-reuse']);
  expect(rulesWith('response.sendStatus(500); process.exit(1);')).toEqual([]);
});
