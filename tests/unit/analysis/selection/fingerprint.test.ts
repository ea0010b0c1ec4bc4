import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ESLint } from 'eslint';
import { describe, expect, it } from 'vitest';
import plugin from '../../../../src/index.ts';
import { blocksUnder } from '../../../harness/manual/rule-documents.ts';
import { ATOMICALLY, caller, KAFKA_MODULE, MANIFEST, TestProject } from '../../../harness/linted-project.ts';

const HELPER = `import { producer } from './kafka.js'; export ${ATOMICALLY}`;
const FILES = {
  'kafka.js': KAFKA_MODULE,
  'helper.js': HELPER,
  'orders.js': caller("import { atomically } from './helper.js'; import '@/aliased';"),
  'unrelated.js': "import './other.js';",
  'other.js': '',
  'aliased.js': '',
};

describe('fingerprint()', () => {
  it('is the same in another checkout', () => {
    expect(plugin.fingerprint(new TestProject(FILES).root)).toBe(
      plugin.fingerprint(new TestProject(FILES).root),
    );
  });

  it.each([
    ['a helper', true, { 'helper.js': `${HELPER}\n` }],
    ['an indirect dependency', true, { 'kafka.js': `${KAFKA_MODULE}\n` }],
    [
      'what an alias resolves to',
      true,
      { 'jsconfig.json': '{ "compilerOptions": { "paths": { "@/*": ["./*"] } } }' },
    ],
    ['an importer that may hand the helper something', true, { 'orders.js': `${FILES['orders.js']}\n` }],
    ["a client's declared version", true, { 'package.json': '{ "dependencies": { "kafkajs": "^1.0.0" } }' }],
    ["a client's installed version", true, { 'node_modules/kafkajs/package.json': '{ "version": "2.2.4" }' }],
    [
      "a client's range as a peer",
      true,
      { 'package.json': JSON.stringify({ ...MANIFEST, peerDependencies: { kafkajs: '*' } }) },
    ],
    [
      "a nested package's client",
      true,
      { 'api/package.json': '{ "dependencies": { "kafkajs": "1" } }', 'api/index.js': '' },
    ],
    [
      "the project's own version",
      false,
      { 'package.json': JSON.stringify({ ...MANIFEST, version: '2.0.0' }) },
    ],
    ['a new folder without transactions', false, { 'web/index.js': '' }],
    ['a file that nothing imports', false, { 'unrelated.js': `${FILES['unrelated.js']}\n` }],
    ['a file that only code without transactions imports', false, { 'other.js': '\n' }],
  ])('changes with %s: %s', (_, changes, files) => {
    const project = new TestProject(FILES);
    const before = plugin.fingerprint(project.root);
    project.write(files);

    expect(plugin.fingerprint(project.root) !== before).toBe(changes);
  });

  it('names a folder that does not exist', () => {
    expect(() => plugin.fingerprint('no-such-folder')).toThrow('no-such-folder');
  });
});

describe('--cache, after a helper has changed', () => {
  const page = readFileSync(join(import.meta.dirname, '../../../../docs/integrations.md'), 'utf8');
  const recipe = (blocksUnder(page, 'The cache')[0]?.code ?? '')
    .replace(
      "'eslint-plugin-kafka-transactions'",
      JSON.stringify(pathToFileURL(join(import.meta.dirname, '../../../../src/index.ts'))),
    )
    .replace("'eslint/config'", JSON.stringify(import.meta.resolve('eslint/config')));

  /**
   * The number of reports before and after the change. Each run loads the configuration anew, as a new
   * process does.
   */
  async function reportCounts(config: string): Promise<number[]> {
    const project = new TestProject({
      ...FILES,
      'helper.js': 'export const atomically = (work) => work(console);',
    });
    const counts: number[] = [];
    for (const name of ['first.config.mjs', 'second.config.mjs']) {
      project.write({ [name]: config });
      const eslint = new ESLint({
        cwd: project.root,
        overrideConfigFile: name,
        cache: true,
        cacheStrategy: 'content',
        cacheLocation: project.path('.eslintcache'),
      });
      counts.push((await eslint.lintFiles(['orders.js'])).flatMap(({ messages }) => messages).length);
      project.write({ 'helper.js': HELPER });
    }
    return counts;
  }

  it('is fresh with the documented configuration', async () => {
    expect(await reportCounts(recipe)).toEqual([0, 1]);
  });

  it('is stale without the fingerprint', async () => {
    expect(await reportCounts(recipe.replace(/fingerprint: [^)]*\)/, ''))).toEqual([0, 0]);
  });
});
