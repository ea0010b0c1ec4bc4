import { readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import * as parser from '@typescript-eslint/parser';
import { ESLint } from 'eslint';
import { describe, expect, it } from 'vitest';
import plugin from '../../../../src/index.ts';
import {
  checked,
  CORRECT,
  DEAD_RESEND,
  FIXABLE,
  FIXABLE_RULE,
  FIXED,
  FLOATING,
  placesIn,
  read,
  RULE,
} from '../../../harness/checked.ts';
import { invoked, plain } from '../../../harness/invoked.ts';
import { project } from '../../../harness/temporary-project.ts';
import { STRICT_ON_MISTAKES } from '../../../harness/presets.ts';

describe('kafka-transactions check', () => {
  it('shows each report with its source line, and ends with what it covered', async () => {
    const folder = project({ 'src/a.ts': FLOATING, 'src/b.js': CORRECT, 'c.js': '', 'a.test.js': FLOATING });
    const { code, out, err } = await invoked(['check'], folder);
    const lines = out.split('\n');

    expect({ code, err }).toEqual({ code: 1, err: '' });
    expect(lines[0]).toBe(`src/a.ts:6:5 error kafka-transactions/${RULE}`);
    expect(lines.slice(-10)).toEqual([
      '  6 │ tx.commit();',
      '    │ ^^^^^^^^^^^',
      '  help: Await it.',
      '  editor fix: Add `await`. Records can be lost or duplicated by the code that then runs, or by changes during the wait.',
      '',
      `To read about a rule: kafka-transactions rule ${RULE}`,
      '',
      '1 error.',
      'Checked 2 transactions in 2 of 3 source files, with kafkajs. Skipped 1 test file. Preset: strict.',
      '',
    ]);
    expect(read(folder, 'src/a.ts')).toBe(FLOATING);
  });

  it('tells a clean run from one that found no transaction', async () => {
    expect(await invoked(['check'], project({ 'a.js': CORRECT }))).toEqual({
      code: 0,
      out: 'No problems.\nChecked 1 transaction in 1 of 1 source file, with kafkajs. Preset: strict.\n',
      err: '',
    });
    expect(await invoked(['check'], project({ 'a.js': 'db.transaction().commit();' }))).toEqual({
      code: 0,
      out: 'Found no Kafka transactions in 1 source file. Preset: strict.\n',
      err: '',
    });
  });

  it('counts transactions by client, and none for a plain producer', async () => {
    const folder = project({
      'a.js': CORRECT,
      'b.js': CORRECT.replace(
        "{ Kafka } from 'kafkajs'",
        "{ KafkaJS } from '@confluentinc/kafka-javascript'",
      ).replace('new Kafka', 'new KafkaJS.Kafka'),
      'plain.js': `// No transaction.\nimport { Kafka } from 'kafkajs';\nawait new Kafka({}).producer().send({ topic: 't', messages: [] });`,
      'received.ts': `import type { Transaction } from 'kafkajs';\nexport const end = (tx: Transaction) => tx.commit();`,
    });

    expect((await invoked(['check'], folder)).out).toContain(
      'Checked 3 transactions in 3 of 4 source files, with @confluentinc/kafka-javascript (1) and kafkajs (2).',
    );
  });

  it('names a file that does not parse and checks the rest, but parses no file without transactions', async () => {
    const folder = project({ 'a.ts': `${CORRECT}const = ;`, 'b.js': FLOATING, 'c.js': 'const = ;' });
    const { code, out, err } = await invoked(['check'], folder);

    expect(code).toBe(2);
    expect(err).toMatch(/^a\.ts:11:\d+ Parsing error: [^\n]+\n$/);
    expect(out).toContain(`b.js:6:5 error kafka-transactions/${RULE}`);
    expect(out).toMatch(/The run is incomplete: 1 file failed\.\n$/);
  });

  it.each([
    [
      'a.cjs',
      FLOATING.replace("import { Kafka } from 'kafkajs'", "const { Kafka } = require('kafkajs')").replace(
        'export async',
        'exports.publish = async',
      ),
    ],
    ['a.js', `${FLOATING}const view = <p>{1}</p>;`],
    ['a.js', `${FLOATING}@Injectable() class Service {}`],
    ['a.tsx', `${FLOATING}const view: unknown = <p>{1}</p>;`],
    ['a.mts', `${FLOATING}const count = <number>1;`],
  ])('reads the syntax of %s (%#)', async (file, text) => {
    expect(placesIn(await checked(project({ [file]: text })))).toEqual([`${file}:6 ${RULE}`]);
  });

  it('checks a file outside of the working directory', async () => {
    const folder = project({ 'a.js': FLOATING, 'app/b.js': '' });

    expect(placesIn(await checked(path.join(folder, 'app'), '..'))).toEqual([`../a.js:6 ${RULE}`]);
  });

  it('honours comments, also those for other plugins and for ESLint itself', async () => {
    const others = `/* eslint quotes: ["error", "double"], import/order: 2 */ /* eslint-env node */ /* eslint-disable @acme/none */`;
    const disabled = FLOATING.replace(
      'tx.commit();',
      `tx.commit(); // eslint-disable-line promise/none, kafka-transactions/${RULE}`,
    );
    const folder = project({ 'a.js': others + disabled, 'b.js': others + FIXABLE });

    expect(placesIn(await checked(folder))).toEqual([`b.js:6 ${FIXABLE_RULE}`]);
    expect(await checked(folder, '--fix', '--unsafe-fixes')).toMatchObject({
      code: 0,
      fixed: ['b.js'],
      suppressed: 1,
    });
    expect(read(folder, 'b.js')).toBe(others + FIXED);
  });

  it('runs strict unless --preset says otherwise', async () => {
    const folder = project({ 'a.js': CORRECT.replace("'t'", 'crypto.randomUUID()') });

    expect(placesIn(await checked(folder))).toEqual(['a.js:2 valid-transactional-producer']);
    expect(await checked(folder, '--preset', 'recommended')).toMatchObject({ code: 0, reports: [] });
  });

  it('fails for a warning only beyond --max-warnings', async () => {
    const folder = project({ 'a.js': `/* eslint kafka-transactions/${RULE}: warn */${FLOATING}` });

    expect(await checked(folder)).toMatchObject({ code: 0, reports: [{ severity: 'warning' }] });
    expect(await checked(folder, '--quiet')).toMatchObject({ code: 0, reports: [] });
    expect(await checked(folder, '--max-warnings', '0')).toMatchObject({ code: 1 });
  });

  it('says that --quiet hides the warnings that fail the run', async () => {
    const args = ['check', '--rule', `${RULE}:warn`, '--quiet', '--max-warnings', '0'];
    const { code, out, err } = await invoked(args, project({ 'a.js': FLOATING }));

    expect({ code, err }).toEqual({ code: 1, err: 'Found 1 warning, and --max-warnings allows 0.\n' });
    expect(out).toMatch(/^No errors, 1 warning hidden by --quiet\./);
  });

  it('turns one rule off or on', async () => {
    const folder = project({ 'a.js': FLOATING.replace("'t'", 'crypto.randomUUID()') });
    const rules = [`--rule=kafka-transactions/${RULE}: off`, '--rule=valid-transactional-producer:error'];

    expect(placesIn(await checked(folder, '--preset=recommended', ...rules))).toEqual([
      'a.js:2 valid-transactional-producer',
    ]);
  });

  it('passes a named file that the configuration ignores, with a note', async () => {
    const folder = project({ 'a.js': FLOATING, 'lint.mjs': "export default [{ ignores: ['a.js'] }];" });

    expect(await checked(folder, '-c', 'lint.mjs', 'a.js')).toMatchObject({
      code: 0,
      notes: [{ kind: 'ignored', file: 'a.js' }],
    });
  });

  it.each([
    [
      'Flow as the cause',
      `// @flow\n${CORRECT}type Order = {| +id: string |};`,
      /^a\.js:12:.*Flow needs a parser/,
    ],
    ['the line of an error after a decorator', `@sealed class A {}\n${CORRECT}let = = ;`, /^a\.js:12:/],
  ])('names %s', async (_, text, message) => {
    expect((await invoked(['check'], project({ 'a.js': text }))).err).toMatch(message);
  });

  it("takes settings from JSON or from an ESLint configuration, but does not run the project's own", async () => {
    const settings = JSON.stringify({ modules: { '@acme/kafka': 'kafkajs' } });
    const folder = project({
      'a.js': FLOATING.replace('kafkajs', '@acme/kafka'),
      'settings.json': `\uFEFF${settings}`,
      'eslint.config.mjs': `export default [{ settings: { 'kafka-transactions': ${settings} } }];`,
    });
    const clientsWith = async (...args: string[]): Promise<string[]> =>
      (await checked(folder, ...args)).coverage.map(({ client }) => client);

    expect(await clientsWith()).not.toContain('kafkajs');
    expect(await clientsWith('--settings', settings)).toEqual(['kafkajs']);
    expect(await clientsWith('--settings', 'settings.json')).toEqual(['kafkajs']);
    expect(await clientsWith('--config', 'eslint.config.mjs')).toEqual(['kafkajs']);
  });

  it('shows progress in a terminal, and clears it', async () => {
    const folder = project(Object.fromEntries([1, 2, 3, 4, 5].map((name) => [`${name}.js`, CORRECT])));
    const { err } = await invoked(['check'], folder, { isTTY: true });

    expect(err).toContain('Reading 1 of 5 files, 1.js');
    expect(plain(err)).toMatch(/Analysing 5 of 5 files, 5\.js\r$/);
  });

  it.each([
    [['none'], "No files matching 'none' were found."],
    [['a.json'], "'a.json' is not a JavaScript or TypeScript file."],
    [['--preset', 'all'], "--preset is 'all', but must be one of strict, recommended, eslint."],
    [
      ['--format', 'xml'],
      "--format is 'xml', but must be one of terminal, concise, json, sarif, github, gitlab.",
    ],
    [['--rule', 'none:off'], "There is no rule 'none'."],
    [['--rule', RULE], 'but must be NAME:off|warn|error.'],
    [['--rule', `${RULE}:on`], "is 'on', but must be one of off, warn, error."],
    [['--diff', '--suppress-all'], '--diff and --suppress-all cannot be combined.'],
    [['--suppressions-location', 'none.json'], 'Cannot use the suppressions in none.json: ENOENT'],
    [['--suppressions-location', 'a.json', '--suppress-all'], 'Expected an object, but found 1.'],
    [['--max-warnings', 'few'], "--max-warnings is 'few', but must be a whole number."],
    [['--settings', 'none.json'], 'Cannot use the settings in none.json: ENOENT'],
    [['--settings', 'a.json'], "Cannot use the settings in a.json: settings['kafka-transactions'].log is 1"],
    [['--settings', '{log'], 'Cannot use the settings after --settings: '],
    [['--settings', '{ "types": true }'], 'but the parser gives no type information'],
    [['--config', 'none.mjs'], 'none.mjs'],
    [['--config', 'all.mjs'], "The ESLint configuration ignores all files matching '.'."],
    [['--output', 'a.js/out.txt'], 'Cannot write'],
  ])('%j is an error that says what is wrong', async (args, message) => {
    const folder = project({
      'a.js': CORRECT,
      'a.json': '{ "log": 1 }',
      'all.mjs': "export default [{ ignores: ['**'] }];",
    });
    const { code, out, err } = await invoked(['check', ...args], folder);

    expect({ code, out }).toEqual({ code: 2, out: '' });
    expect(err).toContain(message);
  });
});

describe('check --fix', () => {
  it('keeps a byte order mark, a shebang and Windows line endings', async () => {
    const saved = (text: string): string => `\uFEFF#!/usr/bin/env node\n${text}`.replaceAll('\n', '\r\n');
    const folder = project({ 'a.ts': saved(FIXABLE) });

    expect((await invoked(['check', '--fix'], folder)).out).toMatch(/^Fixed 1 file\.\nNo problems\.\n/);
    expect(read(folder, 'a.ts')).toBe(saved(FIXED));
  });

  it.each(['latin1', 'utf16le'] as const)('reports a file in %s, but does not write it', async (encoding) => {
    const bytes = Buffer.from(`${encoding === 'utf16le' ? '\uFEFF' : ''}${FIXABLE}// café\n`, encoding);
    const folder = project({ 'a.js': bytes });

    expect(await checked(folder, '--fix')).toMatchObject({
      code: 2,
      reports: [{ rule: FIXABLE_RULE }],
      errors: ['a.js: The file is not fixed, because it is not in UTF-8.'],
    });
    expect(readFileSync(path.join(folder, 'a.js'))).toEqual(bytes);
  });
});

it('check gives the reports and the fixes of ESLint with strict', async () => {
  const example = path.join(import.meta.dirname, '../../../../examples/order-service');
  const names = readdirSync(example, { recursive: true, encoding: 'utf8' }).filter(
    (name) => /\.(?:ts|json)$/.test(name) && !/node_modules|correct/.test(name),
  );
  // The example's own mistakes have only suggestions.
  const files: Record<string, string> = {
    ...Object.fromEntries(names.map((name) => [name, read(example, name)])),
    'fixable.ts': FIXABLE,
  };
  const folder = project(files);
  const expected = await new ESLint({
    cwd: folder,
    fix: true,
    overrideConfigFile: true,
    baseConfig: [STRICT_ON_MISTAKES, { files: ['**/*.ts'], languageOptions: { parser } }],
  }).lintFiles('.');
  const { reports } = await checked(folder, '--fix');

  expect(reports.length).toBeGreaterThan(0);
  expect(expected.some(({ output }) => output)).toBe(true);
  for (const { filePath, messages, output } of expected) {
    const name = path.relative(folder, filePath);
    expect(read(folder, name)).toBe(output ?? files[name]);
    // ESLint's paths start at the linted file, and those of `check` at the working directory.
    const rebased = (message: string): string =>
      message.replaceAll(/[\w./-]+\.[jt]s(?=:\d)/g, (other) => path.posix.join(path.dirname(name), other));
    expect(reports.filter(({ file }) => file === name)).toMatchObject(
      messages.map(({ line, column, message }) => ({ line, column, message: rebased(message) })),
    );
  }
});

describe('the formats of check', () => {
  const FILE = 'a\u001B[2J\n::b,%#.js';
  const TEXT = CORRECT.replace(
    'process.exit(1);',
    `if (error.type === '[x](y){0}%0A\u202E') console.log('\u001B[31m'); process.exit(1);`,
  );
  const folder = (): string =>
    project({ '.git/HEAD': '', [`app/${FILE}`]: TEXT, 'app/::c.js': `${CORRECT}}` });
  const output = (format: string): ReturnType<typeof invoked> =>
    invoked(['check', '--format', format], path.join(folder(), 'app'));

  it.each(['terminal', 'concise', 'json', 'sarif', 'github', 'gitlab'])(
    '%s has no control characters',
    async (format) => {
      const { out, err } = await output(format);

      expect(out).toContain('no-dead-error-check');
      expect(out + err).not.toMatch(/(?!\n)[\p{Cc}\p{Bidi_Control}]/u);
    },
  );

  it.each([
    'check',
    'check -f concise',
    'check -f json',
    'check --diff --unsafe-fixes',
    'map .',
    'explain ::notice::a.js',
  ])('%s prints nothing that a CI runner would execute', async (command) => {
    const text = DEAD_RESEND.replace('record) {', '$& /* ##[error] ##vso[task.complete]\n::error::x */');
    const { out, err } = await invoked(
      command.split(' '),
      project({ '::notice::a.js': text, '::error::b.js': `${text}}` }),
    );

    expect(out).toContain('notice::a.js');
    expect(out + err).not.toMatch(/^\s*::|##\w*\[/m);
  });

  it('concise has one line for each report', async () => {
    const { out } = await invoked(['check', '-f', 'concise'], project({ 'a.js': FIXABLE }));

    expect(out).toMatch(
      /^a\.js:6:45 error \S+ \(fixable\) kafkajs rejects .* when the next transaction starts\. For a publisher .* --js\n1 error/,
    );
  });

  it('gitlab has fingerprints that differ between equal lines, and stay when lines move', async () => {
    const twice = FLOATING + FLOATING.slice(FLOATING.indexOf('export')).replace('publish', 'again');
    const issuesIn = async (text: string): Promise<{ fingerprint: string }[]> => {
      const cwd = project({ 'a.js': text });
      await invoked(['check', '-f', 'gitlab', '-o', 'new/folder/report.json'], cwd);
      return JSON.parse(read(cwd, 'new/folder/report.json')) as { fingerprint: string }[];
    };
    const issues = await issuesIn(twice);

    expect(issues[0]).toMatchObject({
      check_name: `kafka-transactions/${RULE}`,
      severity: 'major',
      location: { path: 'a.js', lines: { begin: 6 } },
    });
    expect(new Set(issues.map(({ fingerprint }) => fingerprint)).size).toBe(2);
    expect(await issuesIn(`\n${twice}`)).toMatchObject(issues.map(({ fingerprint }) => ({ fingerprint })));
  });

  it('sarif has the rule texts that GitHub requires, and no link to the disk', async () => {
    const { out } = await output('sarif');
    const rules = Object.keys(plugin.rules).map(() => ({
      fullDescription: { text: expect.stringMatching(/^[A-Z].{20,1000}$/) as string },
      help: { text: expect.stringMatching(/\n\nRun `kafka-transactions rule /) as string },
    }));

    expect(JSON.parse(out)).toMatchObject({ runs: [{ tool: { driver: { rules } } }] });
    expect(out).not.toMatch(/file:\/|\]\(\.\./);
  });

  it('terminal cuts a long line around the report', async () => {
    const padding = `/*${'-'.repeat(200)}*/`;
    const long = project({ 'a.js': FLOATING.replace('tx.commit();', `${padding}tx.commit();${padding}`) });
    const lines = (await invoked(['check'], long, { env: { COLUMNS: '80' } })).out.split('\n');
    const [code = '', marks = ''] = lines.filter((line) => line.includes('│'));

    expect(lines.filter((line) => line.length > 80)).toEqual([]);
    expect(code.slice(marks.indexOf('^'), marks.length)).toBe('tx.commit()');
  });

  it('json keeps the text, and leaves the summary to standard error', async () => {
    const { out, err } = await output('json');

    expect(JSON.parse(out)).toMatchObject({
      schema: 1,
      reports: [{ file: FILE, source: TEXT.split('\n')[7] }],
    });
    expect(err).toContain('Checked 1 transaction');
  });

  it('github writes one command for each report and failure, with paths from the root of the repository', async () => {
    const { out, err } = await output('github');

    expect(err).toBe('');
    expect(out.split('\n').filter((line) => line.startsWith('::'))).toEqual([
      expect.stringMatching(
        /^::error title=kafka-transactions\/no-dead-error-check,file=app\/a\\u001B\[2J%0A%3A%3Ab%2C%25#\.js,line=8,endLine=8,col=9,endColumn=\d+::.*%250A/,
      ),
      expect.stringMatching(/^::error::::c\.js:11:1 Parsing error/),
    ]);
  });

  it('sarif matches the schema of SARIF 2.1.0', async () => {
    // The schema is in draft 4, which only this package's version of Ajv reads.
    const require = createRequire(createRequire(import.meta.url).resolve('@microsoft/jest-sarif'));
    const Ajv = require('ajv') as new (options: object) => {
      errors: unknown;
      validate: (schema: unknown, value: unknown) => boolean;
    };
    const ajv = new Ajv({
      schemaId: 'auto',
      meta: require('ajv/lib/refs/json-schema-draft-04.json') as object,
      format: 'full',
    });
    const schema: unknown = require('./schemas/sarif-2.1.0-rtm.5.json');
    const log = JSON.parse((await output('sarif')).out) as object;
    const artifactLocation = { uri: 'app/a%1B%5B2J%0A%3A%3Ab%2C%25%23.js' };

    ajv.validate(schema, log);
    expect(ajv.errors).toBeNull();
    expect(ajv.validate(schema, { ...log, runs: [{}] })).toBe(false);
    expect(log).toMatchObject({
      runs: [
        {
          invocations: [{ executionSuccessful: false }],
          results: [
            {
              ruleId: 'kafka-transactions/no-dead-error-check',
              message: { text: expect.stringContaining('\\[x\\](y){{0}}') as string },
              locations: [
                { physicalLocation: { artifactLocation, region: { startLine: 8, startColumn: 9 } } },
              ],
            },
          ],
        },
      ],
    });
  });
});
