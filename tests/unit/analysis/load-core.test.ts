/* Runs the built package in processes of its own. */
import { spawnSync } from 'node:child_process';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, it } from 'vitest';
import { ATOMICALLY, caller, KAFKA_MODULE, mistake, TestProject } from '../../harness/linted-project.ts';

const require = createRequire(import.meta.url);
const commonJs = require.resolve('../../../dist/index.cjs');
const esModule = pathToFileURL(join(dirname(commonJs), 'index.js')).href;
const binOf = (name: string, file: string): string =>
  join(dirname(require.resolve(`${name}/package.json`)), 'bin', file);
const quoted = JSON.stringify;

const node = (project: TestProject, ...args: string[]): string => {
  const { stdout, stderr } = spawnSync(process.execPath, args, { cwd: project.root, encoding: 'utf8' });
  if (stdout === '') throw new Error(stderr);
  return stdout;
};

const FILES = {
  'kafka.js': KAFKA_MODULE,
  'helper.js': `import { producer } from './kafka.js'; export ${ATOMICALLY}`,
  'orders.js': caller("import { atomically } from './helper.js';"),
  'refunds.js': mistake("import { producer } from './kafka.js';"),
  'plain.js': 'export const one = 1;',
};

describe.each([
  ['ES module', `(await import(${quoted(esModule)})).default`],
  ['CommonJS', `require(${quoted(commonJs)})`],
])('the %s entry', (_, plugin) => {
  it('loads the rules and the engine when the first file needs it', () => {
    const parts = ['rules', 'core'].map((name) => join(dirname(commonJs), `${name}.cjs`));
    const script = `
      import { readFileSync } from 'node:fs';
      import { createRequire } from 'node:module';
      const require = createRequire(${quoted(import.meta.url)});
      const { Linter } = require('eslint');
      const { configs } = ${plugin};
      for (const file of ['plain.js', 'orders.js']) {
        const { length } = new Linter().verify(readFileSync(file, 'utf8'), configs.recommended, file);
        console.log(file, length, ${quoted(parts)}.filter((part) => part in require.cache).length);
      }`;

    expect(node(new TestProject({ ...FILES, 'run.mjs': script }), 'run.mjs')).toBe(
      'plain.js 0 0\norders.js 1 2\n',
    );
  });
});

describe('mistakes across files are found', () => {
  const EXPECTED = ['orders.js no-floating-transaction-call', 'refunds.js no-abort-after-commit'];

  it('by ESLint with --concurrency', () => {
    const project = new TestProject({
      ...FILES,
      'eslint.config.mjs': `import plugin from ${quoted(esModule)}; export default [plugin.configs.recommended];`,
    });
    const results = JSON.parse(
      node(project, binOf('eslint', 'eslint.js'), '--concurrency=2', '--format=json', '.'),
    ) as { filePath: string; messages: { ruleId: string }[] }[];
    const reports = results.flatMap(({ filePath, messages }) =>
      messages.map(
        ({ ruleId }) =>
          `${filePath.slice(project.root.length + 1)} ${ruleId.replace('kafka-transactions/', '')}`,
      ),
    );

    expect(reports.sort()).toEqual(EXPECTED);
  });

  it('by oxlint, through a TypeScript file', () => {
    const { 'kafka.js': kafka, ...others } = FILES;
    const rules = Object.fromEntries(
      EXPECTED.map((report) => [report.replace(/.* /, 'kafka-transactions/'), 'error']),
    );
    const project = new TestProject({
      ...others,
      'kafka.ts': `${kafka} export type Bus = typeof producer;`,
      '.oxlintrc.json': quoted({ jsPlugins: [commonJs], categories: { correctness: 'off' }, rules }),
    });
    const { diagnostics } = JSON.parse(node(project, binOf('oxlint', 'oxlint'), '--format=json', '.')) as {
      diagnostics: { filename: string; code: string }[];
    };

    expect(
      diagnostics.map(({ filename, code }) => `${filename} ${code.replace(/.*\((.*)\)/, '$1')}`).sort(),
    ).toEqual(EXPECTED);
  });
});
