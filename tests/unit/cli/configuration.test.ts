import { existsSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { CORRECT, FLOATING, RULE } from '../../harness/checked.ts';
import { invoked } from '../../harness/invoked.ts';
import { project } from '../../harness/temporary-project.ts';

it.each(['map', 'explain'])(
  '%s names its configuration, and executes none with --no-config-lookup',
  async (command) => {
    const folder = project({
      'a.js': CORRECT,
      'eslint.config.cjs': "require('node:fs').writeFileSync(__dirname + '/ran', ''); module.exports = [{}];",
    });

    expect((await invoked([command, '--no-config-lookup', 'a.js'], folder)).out).toContain(
      'Configuration: the defaults.\n',
    );
    expect(existsSync(path.join(folder, 'ran'))).toBe(false);
    expect((await invoked([command, 'a.js'], folder)).out).toContain('Configuration: eslint.config.cjs.\n');
    expect(existsSync(path.join(folder, 'ran'))).toBe(true);
  },
);

describe.each(['map', 'explain'])('%s reads what check reads', (command) => {
  const REFUSING_PARSER = "{ parse() { throw new Error('The tsconfig does not include this file'); } }";

  it.each([
    ['outside the working directory', '../other/a.js', '{}'],
    ['that the configuration ignores', 'generated/a.js', "{ ignores: ['generated'] }"],
    ['in node_modules', 'node_modules/publisher/a.js', '{}'],
    [
      'that the configured parser refuses',
      'a.ts',
      `{ languageOptions: { parser: ${REFUSING_PARSER} }, settings: { 'kafka-transactions': { types: true } } }`,
    ],
  ])('a file %s', async (_name, file, config) => {
    const root = project({
      'app/eslint.config.mjs': `export default [${config}];`,
      [path.join('app', file)]: FLOATING,
    });
    const folder = path.join(root, 'app');
    const expected = await invoked([command, '--no-config-lookup', file], folder);
    const { code, out } = await invoked([command, file], folder);
    const withoutSources = (text: string): string => text.replace(/^Configuration: .*/m, '');

    expect((await invoked(['check', file], folder)).code).toBe(1);
    expect([code, withoutSources(out)]).toEqual([expected.code, withoutSources(expected.out)]);
  });
});

it('maps the ignored files of a folder only if it has no others, and never with --config', async () => {
  const folder = project({
    'eslint.config.mjs': "export default [{ ignores: ['generated'] }];",
    'a.js': CORRECT,
    'generated/b.js': CORRECT,
  });
  const { out, err } = await invoked(['map', 'generated'], folder);

  expect(out).toContain('generated/b.js');
  expect(err).toContain('The defaults apply to the files that the ESLint configuration ignores.');
  expect((await invoked(['map', '.'], folder)).out).not.toContain('generated/b.js');
  expect((await invoked(['map', '--config', 'eslint.config.mjs', 'generated'], folder)).code).toBe(2);
});

describe('what a command takes from the ESLint configuration', () => {
  const PLUGIN = JSON.stringify(path.join(import.meta.dirname, '../../../dist/index.cjs'));
  const SWALLOWED = 'require-application-recoverable-path';
  const SURFACE = "{ 'kafka-transactions': { surface: ['console.error'] } }";
  const FILES = {
    'eslint.config.cjs': `module.exports = [
      require(${PLUGIN}).configs.strict,
      { rules: { 'kafka-transactions/${RULE}': 'off' }, settings: ${SURFACE} },
    ];`,
    'floating.js': FLOATING,
    'logged.js': CORRECT.replace('process.exit(1)', 'console.error(error)'),
  };

  it.each([
    { command: 'check', rules: false, settings: false },
    { command: 'check --preset eslint', rules: true, settings: true },
    { command: 'check --config eslint.config.cjs', rules: false, settings: true },
    { command: 'check --preset eslint --settings {}', rules: true, settings: false },
    { command: 'map', rules: false, settings: true },
    { command: 'explain', rules: false, settings: true },
  ])('$command: rules $rules, settings $settings', async ({ command, ...expected }) => {
    const folder = project(FILES);
    const isReported = async (file: string, rule: string): Promise<boolean> => {
      const { code, out } = await invoked([...command.split(' '), file], folder);
      return code === 1 && out.includes(rule);
    };

    expect({
      rules: !(await isReported('floating.js', RULE)),
      settings: !(await isReported('logged.js', SWALLOWED)),
    }).toEqual(expected);
  });
});
