import { createRequire } from 'node:module';
import { Linter } from 'eslint';
import { Rolldown } from 'tsdown';
import ts from 'typescript';
import { describe, expect, it } from 'vitest';
import plugin from '../../../../src/index.ts';
import { checked, FIXABLE, FLOATING, KAFKAJS, placesIn, read, RULE } from '../../../harness/checked.ts';
import { invoked } from '../../../harness/invoked.ts';
import { project } from '../../../harness/temporary-project.ts';

const compiled = (options: ts.CompilerOptions = {}) =>
  ts.transpileModule(FIXABLE, {
    fileName: 'a.ts',
    compilerOptions: { target: ts.ScriptTarget.ES2022, module: ts.ModuleKind.ESNext, ...options },
  }).outputText;

const MAPPED = `${FIXABLE}\n//# sourceMappingURL=a.js.map`;
const MESSAGE = 'The file is not analysed, because it is compiled from a source in the project.';

it.each([
  ['an inline source map', 'a.js', { 'a.js': compiled({ inlineSourceMap: true }), 'a.ts': FIXABLE }],
  [
    'a source map that names JavaScript',
    'es5/a.js',
    { 'es5/a.js': MAPPED, 'es5/a.js.map': '{ "sources": ["../code/b.js"] }', 'code/b.js': FIXABLE },
  ],
  ['the comment of a map that is broken', 'a.js', { 'a.js': MAPPED, 'a.js.map': '{', 'a.ts': FIXABLE }],
  [
    "the compiler's helpers and the outDir",
    'target/a.js',
    {
      'target/a.js': compiled({ module: ts.ModuleKind.CommonJS }),
      'a.ts': FIXABLE,
      'tsconfig.json': '{ "compilerOptions": { "outDir": "target" } }',
    },
  ],
  [
    'the comment with which a bundler names its module',
    'index.js',
    { 'index.js': `// code/a.ts\nvar version = 1;\n${FIXABLE}`, 'code/a.ts': FIXABLE },
  ],
  ["the compiler's layout", 'a.js', { 'a.js': compiled(), 'a.ts': FIXABLE }],
])('names a compiled file and fixes only its source, by %s', async (_, file, files) => {
  const cwd = project({ ...files, 'other.js': 'export {};\n//# sourceMappingURL=x', 'other.ts': '' });
  const before = read(cwd, file);
  const { notes, fixed } = await checked(cwd, '--fix');

  expect(notes).toEqual([{ kind: 'compiled', file, message: MESSAGE }]);
  expect([read(cwd, file), fixed.length]).toEqual([before, 1]);
  expect((await invoked(['map', file], cwd)).err).toContain(MESSAGE);
});

it.each([
  ['a twin in TypeScript', { 'a.js': FIXABLE, 'a.ts': FIXABLE }],
  ['compiled code whose source is gone', { 'a.js': compiled({ inlineSourceMap: true }), 'a.d.ts': '' }],
  ['a map that names the file itself', { 'a.js': MAPPED, 'a.js.map': '{ "sources": ["a.js"] }' }],
])('checks a file despite %s', async (_, files) => {
  expect((await checked(project(files), 'a.js')).reports).toHaveLength(1);
});

describe('generated files', () => {
  it('are named, and the others are still checked', async () => {
    const cwd = project({ 'a.js': FLOATING, 'large.js': FLOATING + 'f();\n'.repeat(400_000) });
    const resolve = { alias: { kafkajs: createRequire(import.meta.url).resolve('kafkajs') } };
    for (const output of [{ file: 'bundle.js' }, { file: 'small.js', minify: true }]) {
      await Rolldown.build({ cwd, input: 'a.js', platform: 'node', resolve, output });
    }
    const result = await checked(cwd);

    expect(placesIn(result)).toEqual([`a.js:6 ${RULE}`]);
    expect(result.notes).toEqual([
      { kind: 'bundle', file: 'bundle.js', message: 'The file is not analysed, because it is a bundle.' },
      {
        kind: 'unchecked',
        reason: 'too-large',
        file: 'large.js',
        message:
          'The transactions of this file are not checked, because it is larger than 2 MB. Move them to a smaller file, or pass `--ignore-pattern` if it is generated.',
      },
      { kind: 'minified', file: 'small.js', message: 'The file is not analysed, because it is minified.' },
    ]);
    for (const command of ['check', 'check -f github', 'check -f gitlab', 'map', 'explain']) {
      const { code, out, err } = await invoked([...command.split(' '), 'bundle.js'], cwd);
      expect([code, out + err]).toEqual([0, expect.stringContaining('because it is a bundle')]);
    }
  });

  describe('over 2 MB', () => {
    const PADDING = `// ${'-'.repeat(100)}\n`.repeat(20_000);
    const JAVA_API =
      'await link.beginTransaction(); await link.send({ topic, value }); await link.commitTransaction();\n';

    it.each([
      ['a transaction of kafkajs', FLOATING + PADDING, true],
      ["a transaction of the Java client's API", JAVA_API + PADDING, true],
      ['Kafka, but no transaction', KAFKAJS + PADDING, false],
      ["a database's transaction", `await db.transaction(save); res.send('saved');\n${PADDING}`, false],
      ['a bundle', `var __commonJS = () => {};\n${FLOATING}${PADDING}`, false],
      ['minified code', `${FLOATING};if(a)b();if(a)b();if(a)b('${'-'.repeat(2_000_000)}')`, false],
    ])('are reported only if they hold a transaction of their own: %s', async (_name, text, isReported) => {
      const cwd = project({ 'large.js': text });
      const rules = { 'kafka/require-complete-analysis': 'error' } as const;
      const messages = new Linter({ cwd }).verify(text, { plugins: { kafka: plugin }, rules }, 'large.js');

      expect((await checked(cwd, '--error-on-unchecked')).code).toBe(isReported ? 1 : 0);
      expect(messages.map(({ message }) => message)).toEqual(
        isReported
          ? [
              'This file exceeds the limit of 2,000,000 bytes, so its transactions were not checked. Move them to a smaller file, or ignore this one if it is generated.',
            ]
          : [],
      );
    });
  });

  it('without Kafka get a note only if an argument names them', async () => {
    const cwd = project({
      'chart.js': 'var __commonJS = () => {};',
      'menu.js': ';if(a)b()'.repeat(200),
      'table.js': 'f();\n'.repeat(500_000),
    });

    expect(await checked(cwd)).toMatchObject({ code: 0, notes: [] });
    expect((await checked(cwd, 'menu.js')).notes).toMatchObject([{ kind: 'minified' }]);
  });

  it.each([
    ['webpack 4', 'a[b].call(c.exports, c, c.exports, d)'],
    ['webpack 5', 'a[b](c, c.exports, d)'],
    ['Browserify', 'a[b][0].call(\n  c.exports,\n  function (e) {},\n  c,\n)'],
  ])('include a minified bundle of %s that a formatter has expanded', async (_, call) => {
    const cwd = project({ 'a.js': `function d(b) {\n  return ${call}, c.exports;\n}\n${FLOATING}` });

    expect(await checked(cwd)).toMatchObject({ code: 0, notes: [{ kind: 'bundle' }] });
  });

  it('are not followed as imports', async () => {
    const coverageWith = async (head: string): Promise<readonly object[]> => {
      const folder = project({
        'package.json': '{ "dependencies": { "kafkajs": "2" } }',
        'lib.js': head + FLOATING,
        'a.js': "import { publish } from './lib.js'; try { await publish(); } catch {}",
      });
      return (await checked(folder, 'a.js')).coverage;
    };

    expect(await coverageWith('')).toHaveLength(1);
    expect(await coverageWith('var __commonJS = () => {};\n')).toEqual([]);
  });

  it.each([
    ['a source map', `//# sourceMappingURL=data:application/json;base64,${'A'.repeat(9000)}`],
    ['a long line of data', `const rows = [${'{a:1},'.repeat(900)}];`],
    ['a mention of a bundler', 'const isBundled = typeof __webpack_require__;'],
  ])('do not include a source with %s', async (_, line) => {
    expect(await checked(project({ 'a.js': FLOATING + line }))).toMatchObject({ code: 1, notes: [] });
  });
});
