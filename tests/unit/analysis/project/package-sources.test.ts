import path from 'node:path';
import { expect, it } from 'vitest';
import { MAX_INDEXED_FILES } from '../../../../src/analysis/coverage-limits.ts';
import { sourcesOfPackage } from '../../../../src/analysis/project/package-sources.ts';
import { hasClientDependency } from '../../../../src/analysis/project/resolution/packages.ts';
import { checked, placesIn } from '../../../harness/checked.ts';
import { TestProject } from '../../../harness/linted-project.ts';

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

/** A route that overlaps on the producer of a file in some folder. Its error handler exits. */
const serviceWith = (folder: string): Record<string, string> => ({
  'package.json': MANIFEST,
  [`${folder}/publisher.js`]: `import { KafkaProducer } from '@shop/bus';
    const producer = new KafkaProducer({ 'transactional.id': 'orders-0' });
    await producer.initTransactions();
    export async function publish(record) {
      await producer.beginTransaction();
      await producer.send(record);
      await producer.commitTransaction();
    }`,
  'src/routes.js': `import { Router } from 'express';
    import { publish } from '../${folder}/publisher.js';
    export const router = Router().post('/orders', async (request, response) => {
      await publish(request.body);
      response.end();
    });`,
  'src/main.js': `import express from 'express';
    import { router } from './routes.js';
    express().use(router).use((error, request, response, next) => process.exit(1));`,
});

it.each(['out', 'build', 'src/.server', 'ignored'])('checks the callers of a publisher in %s', (folder) => {
  const project = new TestProject({ ...serviceWith(folder), '.gitignore': 'ignored' });

  expect(project.lint('src/routes.js')).toEqual(['no-concurrent-transactions']);
});

it('lists the hand-written files of an output folder, but not the compiled ones', () => {
  const project = new TestProject({
    'src/bus.ts': 'export const bus = 1;',
    'dist/bus.js': 'Object.defineProperty(exports, "__esModule", { value: true });',
    'dist/serve.js': '',
  });

  expect(sourcesOfPackage(project.root, project.root).files).toEqual(
    ['dist/serve.js', 'src/bus.ts'].map((file) => project.path(file)),
  );
});

it('checks a service beside too many files to index, and says that the search has stopped', async () => {
  const icons = Array.from({ length: MAX_INDEXED_FILES }, (_, n) => [`assets/icon${n}.js`, ''] as const);
  const project = new TestProject({ ...serviceWith('src'), ...Object.fromEntries(icons) });
  const result = await checked(project.root, 'src');

  expect(placesIn(result)).toEqual(['src/routes.js:4 no-concurrent-transactions']);
  expect(result.notes).toContainEqual(
    expect.objectContaining({
      reason: 'step-limit',
      message:
        'The search for importers and error handlers covers 10,000 files of this package, and left out part of its largest folder. If that folder has no use for Kafka, give it a package.json of its own.',
    }),
  );
});
