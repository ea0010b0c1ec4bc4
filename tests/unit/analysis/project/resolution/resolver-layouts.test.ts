import { mkdirSync, symlinkSync } from 'node:fs';
import { dirname, relative, sep } from 'node:path';
import ts from 'typescript';
import { describe, expect, it } from 'vitest';
import { lowerModule } from '../../../../../src/analysis/ir/lower.ts';
import { refresh } from '../../../../../src/analysis/project/snapshot.ts';
import { projectRootOf } from '../../../../../src/analysis/project/resolution/project-root.ts';
import { unresolvedImportsOf } from '../../../../../src/analysis/project/project.ts';
import { resolveSpecifier } from '../../../../../src/analysis/project/resolution/resolver.ts';
import { sourceOf } from '../../../../harness/source-of.ts';
import { TestProject } from '../../../../harness/linted-project.ts';

/** An object is written as JSON, and `-> path` is a symbolic link. */
type Layout = Readonly<Record<string, string | object>>;

const MAIN = 'app/src/main.ts';

function projectOf(layout: Layout): TestProject {
  const project = new TestProject({ [MAIN]: '', '.git/HEAD': '' });
  for (const [path, content] of Object.entries(layout)) {
    if (typeof content === 'string' && content.startsWith('-> ')) {
      mkdirSync(dirname(project.path(path)), { recursive: true });
      symlinkSync(project.path(content.slice(3)), project.path(path), 'junction');
    } else {
      project.write({ [path]: typeof content === 'string' ? content : JSON.stringify(content) });
    }
  }
  refresh();
  return project;
}

const nameIn = ({ root }: TestProject, file: string): string => relative(root, file).split(sep).join('/');

function ours(project: TestProject, specifier: string, from = MAIN): string {
  const file = project.path(from);
  const target = resolveSpecifier(specifier, file, projectRootOf(file, project.root));
  if (target.kind === 'file') return nameIn(project, target.file);
  return target.kind === 'package' ? `package ${target.name}` : target.reason;
}

/** TypeScript's result under a tsconfig, which must include the importing file. */
function typescripts(project: TestProject, specifier: string, tsconfig: string): string {
  const host = { ...ts.sys, onUnRecoverableConfigFileDiagnostic: () => expect.unreachable() };
  const { options = {}, fileNames = [] } =
    ts.getParsedCommandLineOfConfigFile(project.path(tsconfig), { allowJs: true }, host) ?? {};
  expect(fileNames.map((file) => nameIn(project, file))).toContain(MAIN);
  const mode = ts.getImpliedNodeFormatForFile(project.path(MAIN), undefined, ts.sys, options);
  const { resolvedModule } = ts.resolveModuleName(
    specifier,
    project.path(MAIN),
    options,
    ts.sys,
    undefined,
    undefined,
    mode,
  );
  return resolvedModule ? nameIn(project, resolvedModule.resolvedFileName) : 'not-found';
}

const options = (compilerOptions: object, rest = {}): object => ({
  compilerOptions: { module: 'preserve', ...compilerOptions },
  ...rest,
});
const alias = (folder: string, rest = {}): object => options({ paths: { '@/*': [`${folder}/*`] } }, rest);
const app = (compilerOptions: object): Layout => ({ 'app/tsconfig.json': options(compilerOptions) });
const linked = (manifest: object): Layout => ({
  'bus/package.json': { name: 'bus', ...manifest },
  'node_modules/bus': '-> bus',
  'bus/a.ts': '',
  'bus/b.ts': '',
});

describe("agrees with TypeScript's resolver on", () => {
  const A = 'app/src/a.ts';
  const INDEX = 'app/src/index.ts';
  const DUAL = { exports: { import: './a.js', require: './b.js' } };

  it.each<[title: string, specifier: string, expected: string, layout: Layout, tsconfig?: string]>([
    ['a file beside a folder of its name', './a', A, { 'app/src/a/index.ts': '' }],
    ['a source beside its output', './a.js', A, { 'app/src/a.js': '' }],
    ['a trailing slash', './a/', 'app/src/a/index.ts', { [A]: '' }],
    ['a dot', '.', INDEX, { 'app/src.ts': '' }],
    ['two dots', '..', 'app/index.ts', { 'app.ts': '' }],
    ['a .cjs specifier', './a.cjs', 'app/src/a.cts', {}],
    ['a .js specifier for a .jsx file', './a.js', 'app/src/a.jsx', {}],
    ['a declaration file', './a.mjs', 'app/src/a.d.mts', {}],
    ['a missing file', './b', 'not-found', {}],
    ['rootDirs', './a', 'app/generated/a.ts', app({ rootDirs: ['src', 'generated'] })],
    ['baseUrl', 'src/a', A, app({ baseUrl: '.' })],
    ['paths below baseUrl', '@/a', A, app({ baseUrl: 'src', paths: { '@/*': ['*'] } })],
    ['the second target of an alias', '@/a', A, app({ paths: { '@/*': ['./none/*', './src/*'] } })],
    [
      'the longest alias',
      '@/x/a',
      A,
      { ...app({ paths: { '@/*': ['./*'], '@/x/*': ['./src/*'] } }), 'app/x/a.ts': '' },
    ],
    [
      'a byte-order mark and comments',
      '@/a',
      A,
      { 'app/tsconfig.json': `\uFEFF// app\n${JSON.stringify(alias('./src')).slice(0, -1)},}` },
    ],
    [
      'paths in a base',
      '@/a',
      A,
      { 'base.json': alias('./app/src'), 'app/tsconfig.json': { extends: '../base' } },
    ],
    [
      '${configDir}',
      '@/a',
      A,
      { 'base.json': alias('${configDir}/src'), 'app/tsconfig.json': { extends: '../base.json' } },
    ],
    [
      'several bases, one of them missing',
      '@/a',
      A,
      {
        '1.json': alias('./none'),
        '2.json': alias('./app/src'),
        'app/tsconfig.json': { extends: ['../1', '../2', 'absent/tsconfig.json'] },
      },
    ],
    [
      'a base that extends itself',
      '@/a',
      A,
      { 'app/tsconfig.json': alias('./src', { extends: './tsconfig.json' }) },
    ],
    [
      'an installed base',
      '@/a',
      A,
      {
        'node_modules/base/tsconfig.json': alias('${configDir}/src'),
        'app/tsconfig.json': { extends: 'base' },
      },
    ],
    [
      'the referenced project that includes the file',
      '@/a',
      A,
      {
        'app/tsconfig.json': { include: [], references: [{ path: './web.json' }, { path: './parts' }] },
        'app/web.json': alias('./web', { include: ['web'] }),
        'app/web/a.ts': '',
        'app/parts/tsconfig.json': { files: [], references: [{ path: '../server.json' }, { path: '..' }] },
        'app/server.json': alias('./src', { include: ['src/**/*.ts'] }),
      },
      'app/server.json',
    ],
    [
      'an upper tsconfig, where the nearest excludes the file',
      '@/a',
      A,
      {
        'app/tsconfig.json': alias('.', { exclude: ['src'] }),
        'app/a.ts': '',
        'tsconfig.json': alias('./app/src'),
      },
      'tsconfig.json',
    ],
    [
      'imports',
      '#a',
      A,
      { 'app/package.json': `\uFEFF${JSON.stringify({ imports: { '#*': './src/*.js' } })}` },
    ],
    [
      'imports that name the output',
      '#a',
      A,
      {
        ...app({ rootDir: 'src', outDir: 'target' }),
        'app/package.json': { imports: { '#*': './target/*.js' } },
      },
    ],
    [
      'imports that name a package',
      '#bus',
      'bus/a.ts',
      { ...linked({ main: 'a.js' }), 'app/package.json': { imports: { '#bus': 'bus' } } },
    ],
    [
      "the package's own name",
      'app/a',
      A,
      { 'app/package.json': { name: 'app', exports: { './*': './src/*.js' } } },
    ],
    ['a link in node_modules', 'bus/b', 'bus/b.ts', linked({})],
    ['the types field', 'bus', 'bus/b.ts', linked({ main: 'dist/bundle.js', types: 'b.ts' })],
    ['the types condition', 'bus', 'bus/b.ts', linked({ exports: { types: './b.ts', default: './a.js' } })],
    [
      'a custom condition',
      'bus',
      'bus/b.ts',
      { ...linked({ exports: { dev: './b.ts', default: './a.js' } }), ...app({ customConditions: ['dev'] }) },
    ],
    [
      'the import condition',
      'bus',
      'bus/a.ts',
      { ...linked(DUAL), ...app({ module: 'nodenext' }), 'app/package.json': { type: 'module' } },
    ],
    ['the require condition', 'bus', 'bus/b.ts', { ...linked(DUAL), ...app({ module: 'nodenext' }) }],
    [
      'the most specific export',
      'bus/x/a',
      'bus/a.ts',
      { ...linked({ exports: { './*': './*.js', './x/*': './*.js' } }), 'bus/x/a.ts': '' },
    ],
    [
      'a subpath that is not exported',
      'bus/b',
      'not-found',
      linked({ exports: { './*': './*.js', './b': null } }),
    ],
  ])('%s', (_, specifier, expected, layout, tsconfig = 'app/tsconfig.json') => {
    const project = projectOf({
      ...app({}),
      ...(expected === 'not-found' ? {} : { [expected]: '' }),
      ...layout,
    });

    expect(typescripts(project, specifier, tsconfig)).toBe(expected);
    expect(ours(project, specifier)).toBe(expected);
  });
});

describe('without an installation or a build, resolves', () => {
  const BUS = 'libs/bus/index.js';
  const member = (manifest: object = {}): Layout => ({
    'package.json': { workspaces: ['app', 'libs/*'] },
    'libs/bus/package.json': { name: 'bus', version: '2.0.0', ...manifest },
  });
  const needing = (dependencies: object): Layout => ({
    ...member(),
    [BUS]: '',
    'app/package.json': { dependencies },
  });
  const COPY = { 'libs/a/package.json': { name: 'bus' }, 'libs/a/index.js': '' };

  it.each<[title: string, specifier: string, expected: string, layout: Layout]>([
    [
      'a member below another',
      'bus',
      'libs/a/b/c/d/index.js',
      {
        'package.json': { workspaces: ['libs/**'] },
        'libs/a/package.json': { name: 'a' },
        'libs/a/b/c/d/package.json': { name: 'bus' },
      },
    ],
    [
      'no package outside the globs',
      'bus',
      BUS,
      { ...member(), ...COPY, 'package.json': { workspaces: ['./libs/{bus,car}/'] } },
    ],
    [
      'no package that a glob excludes',
      'bus',
      BUS,
      { ...member(), ...COPY, 'pnpm-workspace.yaml': "packages:\n  - libs/* # all\n  - '!libs/a'" },
    ],
    [
      "Yarn's form of workspaces",
      'bus',
      BUS,
      {
        ...member(),
        'package.json': { workspaces: { packages: ['libs/*'] } },
        'app/package.json': { workspaces: { nohoist: ['**'] } },
      },
    ],
    [
      'a workspace inside a workspace',
      'bus',
      BUS,
      { ...member(), 'app/package.json': { workspaces: ['plugins/*'] } },
    ],
    [
      "Lerna's packages",
      'bus',
      BUS,
      { ...member(), 'package.json': {}, 'lerna.json': { packages: ['libs/*'] } },
    ],
    ['a workspace alias', 'mq', BUS, needing({ mq: 'workspace:bus@*' })],
    ['a workspace path', 'mq', BUS, needing({ mq: 'workspace:../libs/bus' })],
    ['a portal', 'mq', BUS, needing({ mq: 'portal:../libs/bus' })],
    [
      'a member that pnpm has copied',
      'bus',
      BUS,
      { ...needing({ bus: 'workspace:^' }), 'app/node_modules/bus/index.js': '' },
    ],
    [
      'an installed version of a member',
      'bus',
      'package bus',
      { ...needing({ bus: '2.0.1' }), 'app/node_modules/bus/index.js': '' },
    ],
    ['another major version of a member', 'bus', 'package bus', needing({ bus: '^1.0.0' })],
    ['an npm alias', 'bus/lib', 'package @acme/mq/lib', needing({ bus: 'npm:@acme/mq@^2' })],
    [
      'rootDir and outDir',
      'bus',
      'libs/bus/lib/main.ts',
      {
        ...member({ main: 'target/main.js' }),
        'libs/bus/tsconfig.build.json': options({ rootDir: 'lib', outDir: 'target' }),
      },
    ],
    [
      'an inferred rootDir',
      'bus/x',
      'libs/bus/code/x.ts',
      {
        ...member({ exports: { './*': { types: './dist/*.d.ts' } } }),
        'libs/bus/dist/x.d.ts': '',
        'libs/bus/tsconfig.json': options({ outDir: 'dist' }, { include: ['code/**/*'] }),
      },
    ],
    ['a relative path into the output', '../../libs/bus/dist/x.js', 'libs/bus/src/x.ts', member()],
    [
      'code in preference to its declarations',
      'bus',
      BUS,
      { ...member({ exports: { types: './index.d.ts', default: './index.js' } }), 'libs/bus/index.d.ts': '' },
    ],
    [
      'a source condition',
      'bus',
      'libs/bus/a.ts',
      {
        ...member({ exports: { '@acme/source': './a.ts', default: './bundle.js' } }),
        'libs/bus/bundle.js': '',
      },
    ],
    [
      "a tool's condition",
      'bus',
      'libs/bus/a.ts',
      {
        ...member({ exports: { browser: './b.ts', development: './a.ts', default: './bundle.js' } }),
        'libs/bus/b.ts': '',
      },
    ],
    [
      'a base in a member',
      '@/a',
      'app/src/a.ts',
      {
        ...member(),
        'libs/bus/base.json': alias('${configDir}/src'),
        'app/tsconfig.json': { extends: 'bus/base.json' },
      },
    ],
    ['a tsconfig with another name', '@/a', 'app/src/a.ts', { 'tsconfig.base.json': alias('./app/src') }],
    [
      'the valid aliases among broken ones',
      '@/a',
      'app/src/a.ts',
      app({ baseUrl: 1, paths: { '**': [], x: 1, '@/*': [null, 'src/*'] } }),
    ],
  ])('%s', (_, specifier, expected, layout) => {
    const project = projectOf({ ...(expected.startsWith('package ') ? {} : { [expected]: '' }), ...layout });

    expect(ours(project, specifier)).toBe(expected);
  });
});

it('names the imports of the project that are not followed', () => {
  const project = projectOf({
    ...app({ paths: { '@app/*': ['./src/*'] } }),
    'app/package.json': { dependencies: { bus: 'workspace:*', '@app/published': '1' } },
    'app/src/a.ts': '',
    'app/src/data.json': {},
    '../outside.ts': '',
  });
  const followed = [
    './a',
    '@app/a',
    './data.json',
    'pino',
    '@app/published',
    'node:fs',
    'https://example.com/a.js',
  ];
  const missing = ['./b', '@app/b', '~/b', '#b', 'bus'];
  const text = [...followed, ...missing, '../../../outside']
    .map((one, index) => `import a${index} from '${one}';`)
    .join('');
  const module = lowerModule({ file: project.path(MAIN), text, ast: sourceOf(text).ast });

  expect(unresolvedImportsOf(module, project.root)).toEqual([
    ...missing.map((specifier) => ({ specifier, reason: 'not-found' })),
    { specifier: '../../../outside', reason: 'outside-root' },
  ]);
});
