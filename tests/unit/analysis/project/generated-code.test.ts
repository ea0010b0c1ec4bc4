import ts from 'typescript';
import { expect, it } from 'vitest';
import { checked, FIXABLE, read } from '../../../harness/checked.js';
import { invoked } from '../../../harness/invoked.js';
import { project } from '../../../harness/temporary-project.js';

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
