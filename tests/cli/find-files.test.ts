import { execFileSync } from 'node:child_process';
import { symlinkSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { findFiles, nameOf } from '../../src/cli/find-files.js';
import { project } from './project.js';

const empty = (...names: string[]): Record<string, string> =>
  Object.fromEntries(names.map((name) => [name, '']));

const found = (args: string[], cwd: string, excluded?: string[]): string[] =>
  findFiles(args, cwd, excluded).files.map((file) => nameOf(file, cwd));

describe('findFiles', () => {
  it('finds every kind of source file, and nothing of the package managers', () => {
    const sources = ['.config/a.js', ...'cjs cts js jsx mjs mts ts tsx'.split(' ').map((one) => `a.${one}`)];
    const others = ['a.json', 'a.md', 'lib/node_modules/b/a.js', '.yarn/releases/yarn.cjs', '.pnp.cjs'];

    expect(found(['.'], project(empty(...sources, ...others)))).toEqual(sources);
  });

  it('ignores what git ignores, from the root and from a folder', () => {
    const folder = project({
      '.gitignore': '\uFEFFdist/\r\n*.gen.js\r\n/top.js\r\nCase.js\r\n',
      'app/.gitignore': '!dist/\n!kept.gen.js\nlocal.js\n',
      ...empty('top.js', 'case.js', 'local.js', 'private.js', 'dist/a.js', 'a.gen.js'),
      ...empty('app/top.js', 'app/local.js', 'app/kept.gen.js', 'app/b.gen.js'),
      ...empty('app/dist/a.js', 'app/dist/a.gen.js', '.git/HEAD.js'),
      '.git/info/exclude': 'private.js\n',
    });
    const git = (cwd: string, ...args: string[]): string =>
      execFileSync('git', ['-c', 'core.ignoreCase=false', ...args], { cwd, encoding: 'utf8', stdio: 'pipe' });
    git(folder, 'init');

    for (const cwd of [folder, path.join(folder, 'app')])
      expect(found(['.'], cwd)).toEqual(
        git(cwd, 'ls-files', '--others', '--exclude-standard', '*.js').trim().split('\n'),
      );
  });

  it('takes an ignored file or folder that is named', () => {
    const folder = project({ '.gitignore': 'dist\n', ...empty('dist/a.js', 'dist/b.js') });

    expect(found(['dist/a.js'], folder)).toEqual(['dist/a.js']);
    expect(found(['dist'], folder)).toEqual(['dist/a.js', 'dist/b.js']);
    expect(() => found(['.'], folder)).toThrow(
      "No files matching '.' were found. Ignored files do not count.",
    );
  });

  it('takes globs, each file once, and a name that looks like a glob as it is', () => {
    const folder = project(empty('a/x.ts', 'a/b/y.ts', 'a/b/y.js', 'c/[id].ts', 'c/i.ts'));

    expect(found(['a/**/*.ts', './a/*.{js,ts}'], folder)).toEqual(['a/b/y.ts', 'a/x.ts']);
    expect(found([path.join(folder, '*/b/*.js')], folder)).toEqual(['a/b/y.js']);
    expect(found(['c/[id].ts'], folder)).toEqual(['c/[id].ts']);
  });

  it('leaves out excluded files, even named ones', () => {
    const folder = project(empty('a.js', 'vendor/b.js'));

    expect(found(['.', 'vendor/b.js'], folder, ['vendor/'])).toEqual(['a.js']);
  });

  it('follows links to files, but not to folders', () => {
    const folder = project(empty('a.js'));
    symlinkSync('a.js', path.join(folder, 'link.js'));
    symlinkSync('none.js', path.join(folder, 'broken.js'));
    symlinkSync('.', path.join(folder, 'loop'));

    expect(found(['.'], folder)).toEqual(['a.js', 'link.js']);
  });
});
