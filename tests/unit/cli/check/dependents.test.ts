import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { ATOMICALLY, caller, KAFKA_MODULE, MANIFEST } from '../../../harness/linted-project.ts';
import { checked, DEAD_RESEND, FLOATING, SENT_ONCE } from '../../../harness/checked.ts';
import { invoked } from '../../../harness/invoked.ts';
import { project } from '../../../harness/temporary-project.ts';

const FILES = {
  'package.json': JSON.stringify(MANIFEST),
  'kafka.js': `${KAFKA_MODULE} export ${ATOMICALLY}`,
  'all.js': "export * from './kafka.js';",
  'caller.js': caller("import { atomically } from './all.js';"),
  'wired.js':
    'export async function place(bus, record) { await bus.atomically(async (tx) => { tx.send(record); }); }',
  'apart.js': FLOATING,
  'sum.js': 'export const sum = (a, b) => a + b;',
  'main.js': `import * as bus from './kafka.js'; import './apart.js'; import './sum.js';
    import { place } from './wired.js'; await place(bus, input);`,
};

const reportedFiles = async (cwd: string, ...args: string[]): Promise<string[]> => [
  ...new Set((await checked(cwd, ...args)).reports.map(({ file }) => file)),
];

describe('check --dependents', () => {
  it.each([
    ['kafka.js', ['caller.js', 'wired.js']],
    ['all.js', ['caller.js']],
    ['main.js', ['wired.js']],
    ['sum.js', []],
  ])('after a change of %s reports in %j', async (file, expected) => {
    const cwd = project(FILES);

    expect(await reportedFiles(cwd, file)).toEqual([]);
    expect(await reportedFiles(cwd, '--dependents', file)).toEqual(expected);
  });

  it('leaves out ignored files', async () => {
    const cwd = project({ ...FILES, '.gitignore': 'caller.js' });

    expect(await reportedFiles(cwd, '--dependents', '--ignore-pattern', 'wired.js', 'kafka.js')).toEqual([]);
  });

  it('leaves out untracked files, unless the given ones are untracked too', async () => {
    const cwd = project(FILES);
    execFileSync('git', ['init', '-q'], { cwd });
    expect(await reportedFiles(cwd, '--dependents', 'kafka.js')).toEqual(['caller.js', 'wired.js']);

    execFileSync('git', ['add', '.', ':!caller.js'], { cwd });
    expect(await reportedFiles(cwd, '--dependents', 'kafka.js')).toEqual(['wired.js']);
  });

  it.each([
    ['inner.js', ['caller.js']],
    ['middle.js', ['caller.js']],
    ['other.js', []],
  ])('after a change of the nested barrel %s reports in %j', async (file, expected) => {
    const cwd = project({
      ...FILES,
      'all.js': "export * from './middle.js'; export * from './other.js';",
      'middle.js': "export { atomically } from './inner.js';",
      'inner.js': "export * from './kafka.js';",
      'other.js': "export * from './sum.js';",
    });

    expect(await reportedFiles(cwd, '--dependents', file)).toEqual(expected);
  });

  it('needs an ESLint configuration only for the files that it checks', async () => {
    const cwd = project({
      ...Object.fromEntries(Object.entries(FILES).map(([name, text]) => [`api/${name}`, text])),
      'api/eslint.config.cjs': `module.exports = [require(${JSON.stringify(join(import.meta.dirname, '../../../..'))}).configs.recommended];`,
      'script.js': "import './api/kafka.js';",
      'web/eslint.config.cjs': "require('not-installed');",
      'web/page.js': '',
    });

    expect(await reportedFiles(cwd, '--preset', 'eslint', '--dependents', 'api/kafka.js')).toEqual([
      'api/caller.js',
      'api/wired.js',
    ]);
  });

  it('applies the baseline', async () => {
    const cwd = project(FILES);
    await invoked(['check', '--suppress-all'], cwd);

    expect(await checked(cwd, '--dependents', 'kafka.js')).toMatchObject({ code: 0, reports: [] });
  });

  it('fixes only the given files', async () => {
    const text = `${FILES['caller.js']}\n${DEAD_RESEND}`;
    const cwd = project({ ...FILES, 'caller.js': text });
    const afterFixing = async (file: string): Promise<string> => {
      await invoked(['check', '--dependents', '--fix', '--unsafe-fixes', file], cwd);
      return readFileSync(join(cwd, 'caller.js'), 'utf8');
    };

    expect(await afterFixing('kafka.js')).toBe(text);
    expect(await afterFixing('caller.js')).toContain(SENT_ONCE);
  });
});

it.each(['{ "dependencies": { "kafkajs": "2", } }', '[]', ''])(
  'the package.json %j is named, and hides no report',
  async (text) => {
    const cwd = project({ ...FILES, 'package.json': text });
    const { code, out, err } = await invoked(['check', 'wired.js'], cwd);

    expect(code).toBe(2);
    expect(out + err).toContain("package.json: Cannot read the package's dependencies: ");
    expect(out).toContain('no-floating-transaction-call');
  },
);

it('an invalid package.json above no Kafka code fails nothing', async () => {
  const cwd = project({
    ...FILES,
    'template/package.json': '{ "name": {{name}} }',
    'template/sum.js': FILES['sum.js'],
  });

  expect(await checked(cwd, 'kafka.js', 'template')).toMatchObject({ code: 0, errors: [] });
});
