/*
 * `check` in a project that also has ESLint.
 * tests/system/packed/commit-hooks.test.ts runs both with a hook.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, realpathSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { presets } from '../../../../src/presets.ts';
import {
  checked,
  CORRECT,
  DEAD_RESEND,
  FIXABLE,
  FIXABLE_RULE,
  FIXED,
  FLOATING,
  KAFKAJS,
  placesIn,
  read,
  RULE,
} from '../../../harness/checked.ts';
import { invoked } from '../../../harness/invoked.ts';
import { project } from '../../../harness/temporary-project.ts';

const root = path.join(import.meta.dirname, '../../../..');
const FILE = 'eslint-suppressions.json';
const CONFIG = 'eslint.config.cjs';
const STRICT_RULE = 'valid-transactional-producer';
/** A mistake for each preset. */
const BOTH = FLOATING.replace("'t'", 'crypto.randomUUID()');
const WRAPPER = "{ settings: { 'kafka-transactions': { modules: { '@acme/kafka': 'kafkajs' } } } }";

const ALL_OFF = JSON.stringify(Object.fromEntries(Object.keys(presets.recommended).map((id) => [id, 'off'])));

const config = (preset: string, ...entries: string[]): string =>
  `module.exports = [require(${JSON.stringify(path.join(root, 'dist/index.cjs'))}).configs.${preset}, ${entries.join(', ')}];`;
const allowing = (rule: string): string =>
  JSON.stringify({ 'a.js': { [`kafka-transactions/${rule}`]: { count: 1 } } });

describe('--preset eslint', () => {
  it("takes each file's rules and settings from the configuration", async () => {
    const own = `{ files: ['b.js'], rules: { 'kafka-transactions/${RULE}': 'off', 'kafka-transactions/${STRICT_RULE}': 'warn' } }`;
    const text = BOTH.replace('kafkajs', '@acme/kafka');
    const folder = project({ [CONFIG]: config('recommended', WRAPPER, own), 'a.js': text, 'b.js': text });
    const result = await checked(folder, '--preset', 'eslint');

    expect(placesIn(result)).toEqual([`a.js:6 ${RULE}`, `b.js:2 ${STRICT_RULE}`]);
    expect(result.reports.map(({ severity }) => severity)).toEqual(['error', 'warning']);
  });

  it('finds the configuration beside a file', async () => {
    const folder = project({
      [`app/${CONFIG}`]: config('recommended'),
      'app/a.js': FLOATING,
      'app/b.ts': FLOATING,
    });

    expect(placesIn(await checked(folder, '--preset', 'eslint', 'app'))).toEqual([
      `app/a.js:6 ${RULE}`,
      `app/b.ts:6 ${RULE}`,
    ]);
  });

  describe('with a TypeScript file that ESLint has no parser for', () => {
    const check = (entries: string) =>
      checked(
        project({
          [CONFIG]: `${config('recommended')} const [preset] = module.exports; module.exports = [${entries}];`,
          'src/a.ts': BOTH.replace('(value)', '(value: string)'),
        }),
        '--preset',
        'eslint',
        'src/a.ts',
      );

    it.each([
      'preset',
      "{ ...preset, files: ['src/**/*.js'] }",
      "{ ...preset, files: ['**/*.ts'] }",
      "preset, { ignores: ['**/*.js'] }",
    ])('uses its own parser, and says so, for [%s]', async (entries) => {
      expect(await check(entries)).toMatchObject({
        code: 1,
        reports: [{ rule: RULE }],
        notes: [{ kind: 'unmatched', file: 'src/a.ts' }],
      });
    });

    it.each([
      "preset, { ignores: ['**/*.ts'] }",
      "{ ...preset, ignores: ['src/a.ts'] }",
      "{ ...preset, files: ['lib/**/*.js'] }",
      `preset, { files: ['src/*.js'], rules: { 'kafka-transactions/${RULE}': 'off' } }`,
    ])('reports nothing for [%s]', async (entries) => {
      expect(await check(entries)).toMatchObject({ code: 0, reports: [] });
    });
  });

  it('names the files with transactions that the configuration does not match, unless it ignores them', async () => {
    const folder = project({
      [CONFIG]: config('recommended', "{ ignores: ['old/'] }", `{ files: ['*.ts'], rules: ${ALL_OFF} }`),
      'a.js': CORRECT,
      'b.ts': FLOATING,
      'b.test.ts': FLOATING,
      'c.ts': "import { Kafka } from 'kafkajs';\nexport const admin = new Kafka({ brokers: [] }).admin();",
      'old/d.ts': FLOATING,
    });

    expect(await checked(folder, '--preset', 'eslint')).toMatchObject({
      code: 0,
      notes: [
        {
          kind: 'unmatched',
          file: 'b.ts',
          message:
            "This file has a transaction that is not checked, because the ESLint configuration turns on none of the plugin's rules for it. Match it in `files`, with a parser if it is TypeScript, or list it in a global `ignores`.",
        },
      ],
    });
  });

  it.each([
    [{}, '--preset eslint needs a flat ESLint configuration'],
    [
      { [CONFIG]: 'module.exports = [{}];' },
      "turns on none of the plugin's rules for the files matching '.'",
    ],
    [{ [CONFIG]: "require('not-installed');" }, "Cannot find module 'not-installed'"],
  ])('is refused with %j', async (files, message) => {
    const { code, err } = await invoked(
      ['check', '--preset', 'eslint'],
      project({ ...files, 'a.js': FLOATING }),
    );

    expect(code).toBe(2);
    expect(err).toContain(message);
  });

  it.each([
    [RULE, 'kafka-transactions check --preset eslint'],
    [STRICT_RULE, 'npx --no -- eslint .'],
  ])('fails as ESLint does on an unused entry of %s', async (rule, command) => {
    const folder = project({ [CONFIG]: config('recommended'), 'a.js': CORRECT, [FILE]: allowing(rule) });

    expect(await checked(folder, '--preset', 'eslint')).toMatchObject({
      code: 1,
      notes: [
        {
          message: `${rule} has 0 errors, and ${FILE} allows 1. ESLint fails on that. Run \`${command} --prune-suppressions\`.`,
        },
      ],
    });
  });

  it('fails only on new errors with --pass-on-unpruned-suppressions', async () => {
    const args = ['--preset', 'eslint', '--pass-on-unpruned-suppressions'];
    const files = { [CONFIG]: config('recommended'), 'a.js': CORRECT, [FILE]: allowing(RULE) };
    const result = await checked(project(files), ...args);

    expect(result).toMatchObject({ code: 0, notes: [{ kind: 'unused-suppression' }] });
    expect(result).not.toHaveProperty('pruneCommands');
    expect(await checked(project({ ...files, 'b.js': FLOATING }), ...args)).toMatchObject({ code: 1 });
  });
});

describe("in a package below ESLint's baseline", () => {
  const inPackage = (text: string, rule: string): string => {
    const folder = project({
      'package.json': JSON.stringify({ workspaces: ['orders'] }),
      [CONFIG]: config('recommended'),
      [FILE]: allowing(rule).replace('a.js', 'orders/a.js'),
      'orders/package.json': '{}',
      'orders/a.js': text,
    });
    return path.join(folder, 'orders');
  };

  it('uses the file of the package with --preset eslint, as ESLint does there', async () => {
    const folder = inPackage(FLOATING, RULE);
    const above = read(folder, `../${FILE}`);

    expect(await checked(folder, '--preset', 'eslint')).toMatchObject({ code: 1, baselined: 0 });
    await checked(folder, '--preset', 'eslint', '--suppress-all');
    expect(JSON.parse(read(folder, FILE))).toEqual(JSON.parse(allowing(RULE)));
    expect(read(folder, `../${FILE}`)).toBe(above);
    const eslint = path.join(root, 'node_modules/eslint/bin/eslint.js');
    expect(spawnSync(process.execPath, [eslint], { cwd: folder }).status).toBe(0);
  });

  it('records no rule that ESLint would fail on', async () => {
    const { code, errors } = await checked(inPackage(BOTH, RULE), '--suppress-all');

    expect(code).toBe(2);
    expect(errors.join()).toContain(`../${FILE}: The file is not changed`);
  });
});

describe('--fix in a hook, with a baseline', () => {
  const HOOK = ['--preset', 'eslint', '--dependents', '--fix', 'a.js'];
  /** The function of a program, under another name. */
  const added = (program: string): string =>
    program.slice(program.indexOf('export')).replace('publish', 'other');
  const setUp = (text: string, rule: string): string =>
    project({ [CONFIG]: config('recommended'), 'a.js': text, [FILE]: allowing(rule) });

  it('leaves a recorded error alone', async () => {
    const folder = setUp(FIXABLE, FIXABLE_RULE);

    expect(await checked(folder, ...HOOK)).toMatchObject({ code: 0, baselined: 1, fixed: [] });
    expect(read(folder, 'a.js')).toBe(FIXABLE);
  });

  it('fixes a new error beside a recorded one, whose suggestion it does not take', async () => {
    const folder = setUp(KAFKAJS + DEAD_RESEND + added(FIXABLE), 'no-transactional-send-retry');

    expect(await checked(folder, ...HOOK, '--unsafe-fixes')).toMatchObject({ code: 0, baselined: 1 });
    expect(read(folder, 'a.js')).toBe(KAFKAJS + DEAD_RESEND + added(FIXED));
  });

  it('reports an old and a new error of one rule, if the fixes would free the entry', async () => {
    const folder = setUp(FIXABLE + added(FIXABLE), FIXABLE_RULE);

    expect(await checked(folder, ...HOOK)).toMatchObject({
      code: 1,
      fixed: [],
      reports: [{ rule: FIXABLE_RULE }, { rule: FIXABLE_RULE }],
      notes: [{ kind: 'exceeded-suppression' }],
    });
  });

  it('fixes a recorded error outside a hook, and names a command that also works after a revert', async () => {
    const command = '--preset eslint --prune-suppressions --dependents --fix a.js';
    const { notes } = await checked(setUp(FIXABLE, FIXABLE_RULE), '--preset', 'eslint', '--fix');
    const folder = setUp(FIXABLE, FIXABLE_RULE);

    expect(notes[0]?.message).toContain(`Run \`kafka-transactions check ${command}\`.`);
    expect(await checked(folder, ...command.split(' '))).toMatchObject({ code: 0, fixed: ['a.js'] });
    expect(JSON.parse(read(folder, FILE))).toEqual({});
  });
});

describe('the text of the configuration', () => {
  const off = `rules: { 'kafka-transactions/${STRICT_RULE}': 'off' }`;
  const on = off.replace('off', 'error');

  it.each([
    ['a preset in a block comment', 0, '/* tx.configs.recommended, */ tx.configs.strict'],
    ['a preset in a comment after code', 0, 'tx.configs.strict, // was tx.configs.recommended\n'],
    ['only a preset in a comment', 2, '/*\n tx.configs.strict,\n*/'],
    ['globs that look like a comment', 0, "{ ignores: ['a/*'] }, tx.configs.strict, { ignores: ['**/b'] }"],
    ['a rule that is off for another folder', 0, `tx.configs.strict, { files: ['old/**'], ${off} }`],
    ['a rule that is off for the folder', 2, `tx.configs.strict, { files: ['./src/**'], ${off} }`],
    ['a rule that is off, except for the folder', 0, `tx.configs.strict, { ignores: ['src/**'], ${off} }`],
    ['a rule that is on for another folder', 2, `tx.configs.recommended, { files: ['new/**'], ${on} }`],
    ['a rule that is on for the folder', 0, `tx.configs.recommended, { files: ['src/**'], ${on} }`],
    ['a preset for another folder', 2, "{ files: ['new/**'], extends: [tx.configs.strict] }"],
    ['a rule that is on for unknown files', 2, `tx.configs.recommended, { files: globs, ${on} }`],
    ['a rule that is on under a condition', 2, `tx.configs.recommended, process.env.CI ? { ${on} } : {}`],
  ])('with %s, --suppress-all exits with %i', async (_, code, entries) => {
    const text = `import tx from 'eslint-plugin-kafka-transactions';\nconst config: object[] = [${entries}];\nexport default config;`;
    const folder = project({ 'eslint.config.ts': text, 'src/a.js': BOTH });

    expect([(await checked(folder, '--suppress-all')).code, existsSync(path.join(folder, FILE))]).toEqual([
      code,
      code === 0,
    ]);
  });
});

describe('another preset', () => {
  it('finds the preset under any name that the import gives the plugin', async () => {
    const text =
      "const tx = require('eslint-plugin-kafka-transactions');\nmodule.exports = [tx.configs.strict];";
    const folder = project({ [CONFIG]: text, 'a.js': BOTH });

    expect((await invoked(['check', '--suppress-all'], folder)).code).toBe(0);
    expect(read(folder, FILE)).toContain(STRICT_RULE);
  });

  it('names the commands that work instead of recording what ESLint would fail on', async () => {
    const folder = project({ [CONFIG]: config('recommended'), 'my src/a.js': BOTH });

    expect(await checked(folder, 'my src', '--preset=strict', '--suppress-all')).toMatchObject({
      code: 2,
      errors: [
        `${FILE}: The file is not changed, because ESLint reads it too and could fail on it: ${CONFIG} does not make ${STRICT_RULE} an error in my src/a.js. ` +
          `To take the rules and settings from ${CONFIG}, run \`kafka-transactions check --preset eslint --format json 'my src' --suppress-all\`; --config can name another configuration. ` +
          "To give check a file of its own, run `kafka-transactions check --suppressions-location kafka-suppressions.json --format json 'my src' --preset=strict --suppress-all`, and pass that option to every later run.",
      ],
    });
    expect(existsSync(path.join(folder, FILE))).toBe(false);
  });

  it.each([
    ['lacks the plugin', { [CONFIG]: 'module.exports = [tseslint.configs.strict];' }, false],
    [
      'is an .eslintrc',
      { '.eslintrc.json': '{ "extends": ["plugin:kafka-transactions/recommended-legacy"] }' },
      false,
    ],
    [
      'turns a rule off',
      { [CONFIG]: config('strict', `{ rules: { 'kafka-transactions/${RULE}': 0 } }`) },
      true,
    ],
    ['has settings', { [CONFIG]: config('strict', WRAPPER) }, true],
    [
      'imports another',
      {
        [CONFIG]:
          "module.exports = [require('eslint-plugin-kafka-transactions').configs.strict, require('./base.cjs')];",
      },
      true,
    ],
  ])('records nothing if the configuration %s', async (_, files, offersPreset) => {
    const { code, errors } = await checked(project({ ...files, 'a.js': BOTH }), '--suppress-all');

    expect([code, errors.join().includes('--preset eslint')]).toEqual([2, offersPreset]);
  });

  it.each([
    ['ESLint has the same preset', { [CONFIG]: `require('eslint/config'); ${config('strict')}` }, []],
    [
      'only rules of `recommended` are recorded',
      { [CONFIG]: config('recommended') },
      ['--preset', 'recommended'],
    ],
    [
      'an .eslintrc in YAML has the same preset',
      { '.eslintrc.yml': 'extends:\n  - plugin:kafka-transactions/strict-legacy # was recommended-legacy' },
      [],
    ],
    [
      'only a string looks like an import of another configuration',
      { [CONFIG]: config('strict', `{ name: "copied from './base'" }`) },
      [],
    ],
    ['the run is given the settings', { [CONFIG]: config('strict', WRAPPER) }, ['--settings', '{}']],
    ['the file is named', { [CONFIG]: config('recommended') }, ['--suppressions-location', FILE]],
    [
      'ESLint is too old for the file',
      { [CONFIG]: config('recommended'), 'node_modules/eslint/package.json': '{ "version": "9.23.0" }' },
      [],
    ],
  ])('records if %s', async (_, files, args) => {
    const folder = project({ ...files, 'a.js': BOTH });

    expect(await checked(folder, '--suppress-all', ...args)).toMatchObject({ code: 0 });
    expect(read(folder, FILE)).toContain(RULE);
  });

  it.each(['--prune-suppressions', '--suppress-all'])(
    "keeps what ESLint's settings have found, with %s",
    async (flag) => {
      const recorded = allowing(RULE);
      const folder = project({
        [CONFIG]: config('strict', WRAPPER),
        'a.js': 'wrapper.commit();',
        [FILE]: recorded,
      });

      expect((await checked(folder, flag)).errors.join()).toContain('has settings that this run lacks');
      expect(read(folder, FILE)).toBe(recorded);
    },
  );

  it.each([
    ['keeps', '@acme/eslint-plugin', 2],
    ['keeps', 'acme-lint', 2],
    ['prunes', 'typescript-eslint', 0],
    ['prunes', '@eslint/js', 0],
  ])('%s an entry if the configuration shows only a preset of %s', async (effect, name, code) => {
    const folder = project({
      [CONFIG]: `const shared = require('${name}');\nmodule.exports = [shared.configs.recommended];`,
      'a.js': 'wrapper.commit();',
      [FILE]: allowing(RULE),
    });

    expect(await checked(folder, '--prune-suppressions')).toMatchObject({ code });
    expect(read(folder, FILE).includes(RULE)).toBe(effect === 'keeps');
  });

  it.each([
    ['recommended', [{ kind: 'comment-conflict', file: 'a.js', line: 2 }]],
    ['strict', []],
  ])('notes a comment that ESLint with %s would delete', async (preset, notes) => {
    const text = CORRECT.replace("'t'", 'crypto.randomUUID()').replace(
      '1 });',
      `1 }); // eslint-disable-line kafka-transactions/${STRICT_RULE}`,
    );

    expect(await checked(project({ [CONFIG]: config(preset), 'a.js': text }))).toMatchObject({
      code: 0,
      notes,
    });
  });
});

it('a folder as --suppressions-location holds the file that ESLint writes there', async () => {
  const folder = realpathSync(project({ [CONFIG]: config('recommended'), 'a.js': FLOATING }));
  mkdirSync(path.join(folder, 'ci'));
  const eslint = path.join(root, 'node_modules/eslint/bin/eslint.js');
  execFileSync(process.execPath, [eslint, '--suppress-all', '--suppressions-location', 'ci'], {
    cwd: folder,
  });

  expect(await checked(folder, '--suppressions-location', 'ci')).toMatchObject({ code: 0, baselined: 1 });
});

describe('a configuration that registers the plugin itself', () => {
  function registering(entries: string, files: Record<string, string>): string {
    const folder = project({
      [CONFIG]: `const plugin = require('eslint-plugin-kafka-transactions');
        module.exports = require('eslint/config').defineConfig([${entries}]);`,
      ...files,
    });
    mkdirSync(path.join(folder, 'node_modules'));
    symlinkSync(root, path.join(folder, 'node_modules/eslint-plugin-kafka-transactions'));
    symlinkSync(path.join(root, 'node_modules/eslint'), path.join(folder, 'node_modules/eslint'));
    return folder;
  }
  const ALIASED = "{ plugins: { kafka: plugin }, extends: ['kafka/strict'] }";

  it.each(['eslint', 'strict'])(
    'has comments and a baseline under its own prefix, with --preset %s',
    async (preset) => {
      const folder = registering(ALIASED, {
        'a.js': FLOATING,
        'b.js': `/* eslint-disable kafka/${RULE} */${FLOATING}`,
        'c.js': FLOATING,
        [FILE]: JSON.stringify({ 'c.js': { [`kafka/${RULE}`]: { count: 1 } } }),
      });
      const result = await checked(folder, '--preset', preset);

      expect(placesIn(result)).toEqual([`a.js:6 ${RULE}`]);
      expect(result).toMatchObject({ suppressed: 1, baselined: 1 });
    },
  );

  it('records each rule under the prefix that turns it on', async () => {
    const own = `{ plugins: { kafka: plugin }, rules: { 'kafka/${STRICT_RULE}': 'error' } }`;
    const folder = registering(`plugin.configs.recommended, ${own}`, { 'a.js': BOTH });
    await checked(folder, '--preset', 'eslint', '--suppress-all');

    expect(JSON.parse(read(folder, FILE))).toEqual({
      'a.js': { [`kafka-transactions/${RULE}`]: { count: 1 }, [`kafka/${STRICT_RULE}`]: { count: 1 } },
    });
  });

  it('has no settings just because `plugins` has the same key', async () => {
    const folder = registering(
      "{ plugins: { 'kafka-transactions': plugin }, extends: ['kafka-transactions/strict'] }",
      { 'a.js': FLOATING },
    );

    expect(await checked(folder, '--suppress-all')).toMatchObject({ code: 0, errors: [], baselined: 1 });
  });
});

it('ends with a command that removes the unused entries which fail the run', () => {
  const cwd = project({ [CONFIG]: config('strict'), 'a.js': CORRECT, 'old errors.json': allowing(RULE) });
  const args = ['check', '--preset', 'eslint', '--suppressions-location', 'old errors.json'];
  const { status, stdout } = spawnSync(
    process.execPath,
    [path.join(root, 'dist/kafka-transactions.js'), ...args],
    { cwd, encoding: 'utf8' },
  );
  const [reason, command = ''] = stdout.trimEnd().split('\n').slice(-2);
  execFileSync('sh', ['-c', command], { cwd });

  expect(status).toBe(1);
  expect(reason).toBe(
    'The run fails, because the suppressions file has unused entries. To remove them, run:',
  );
  expect(JSON.parse(read(cwd, 'old errors.json'))).toEqual({});
});
