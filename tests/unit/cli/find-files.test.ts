import { execFileSync } from 'node:child_process';
import { existsSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { findFiles } from '../../../src/cli/find-files.ts';
import { relativePath } from '../../../src/support/relative-path.ts';
import { project } from '../../harness/temporary-project.ts';

const empty = (...names: string[]): Record<string, string> =>
  Object.fromEntries(names.map((name) => [name, '']));

const found = (args: string[], cwd: string, excluded?: string[]): string[] =>
  findFiles(args, cwd, excluded).files.map((file) => relativePath(file, cwd));

const env = { ...process.env };
const git = (cwd: string, ...args: string[]): string =>
  execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@example.com', ...args], {
    cwd,
    env,
    encoding: 'utf8',
    stdio: 'pipe',
  });

function setVariable(name: string, value: string): void {
  vi.stubEnv(name, value);
  onTestFinished(() => void vi.unstubAllEnvs());
}

describe('findFiles', () => {
  it('finds every kind of source file, and nothing of the package managers', () => {
    const sources = ['.config/a.js', ...'cjs cts js jsx mjs mts ts tsx'.split(' ').map((one) => `a.${one}`)];
    const others = ['a.json', 'a.md', 'lib/node_modules/b/a.js', '.yarn/releases/yarn.cjs', '.pnp.cjs'];

    expect(found(['.'], project(empty(...sources, ...others)))).toEqual(sources);
  });

  it.each([true, false])(
    'ignores what git ignores, from the root and from a folder (git is installed: %s)',
    (hasGit) => {
      const folder = project({
        '.gitignore': '\uFEFFdist/\r\n*.gen.js\r\n/top.js\r\nCase.js\r\n',
        'app/.gitignore': '!dist/\n!kept.gen.js\nlocal.js\n',
        ...empty('top.js', 'case.js', 'local.js', 'private.js', 'dist/a.js', 'a.gen.js'),
        ...empty('app/top.js', 'app/local.js', 'app/kept.gen.js', 'app/b.gen.js'),
        ...empty('app/dist/a.js', 'app/dist/a.gen.js', '.git/HEAD.js'),
        '.git/info/exclude': 'private.js\n',
      });
      git(folder, 'init');
      git(folder, 'config', 'core.ignoreCase', 'false');
      if (!hasGit) setVariable('PATH', folder);

      for (const cwd of [folder, path.join(folder, 'app')]) {
        expect(found(['.'], cwd)).toEqual(
          git(cwd, 'ls-files', '--others', '--exclude-standard', '*.js').trim().split('\n'),
        );
      }
    },
  );

  it('takes tracked files that a pattern matches, and those of a nested repository, in a hook too', () => {
    const folder = project({
      '.gitignore': 'lib\n',
      ...empty('src/lib/a.js', 'src/lib/b.js', 'nested/lib/a.js', 'lib/x/a.js'),
    });
    git(folder, 'init');
    git(folder, 'init', 'nested');
    git(folder, 'add', '--force', 'src/lib/a.js');
    setVariable('GIT_DIR', path.join(folder, '.git'));

    expect(found(['.'], folder)).toEqual(['nested/lib/a.js', 'src/lib/a.js']);
    expect(found(['src'], folder)).toEqual(['src/lib/a.js']);
    for (const named of ['lib', 'lib/x']) expect(found([named], folder)).toEqual(['lib/x/a.js']);
  });

  it('applies info/exclude in a linked worktree', () => {
    const folder = project({ 'a.js': '', '.git/info/exclude': 'scratch.js\n' });
    for (const command of ['init', 'add .', 'commit -m start', 'worktree add second']) {
      git(folder, ...command.split(' '));
    }
    writeFileSync(path.join(folder, 'second/scratch.js'), '');

    expect(found(['.'], path.join(folder, 'second'))).toEqual(['a.js']);
  });

  it("does not run the repository's file monitor", () => {
    const folder = project(empty('a.js'));
    git(folder, 'init');
    git(folder, 'add', '.');
    git(folder, 'config', 'core.fsmonitor', 'touch ran #');

    expect(found(['.'], folder)).toEqual(['a.js']);
    expect(existsSync(path.join(folder, 'ran'))).toBe(false);
  });

  it('takes a glob that starts in a folder with brackets', () => {
    expect(found(['app/[id]/*.js'], project(empty('app/[id]/a.js')))).toEqual(['app/[id]/a.js']);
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

  it('follows links to files, but not to folders, and takes each file once', () => {
    const folder = project(empty('a.js'));
    symlinkSync('a.js', path.join(folder, 'link.js'));
    symlinkSync('none.js', path.join(folder, 'broken.js'));
    symlinkSync('.', path.join(folder, 'loop'));

    expect(found(['link.js', '.'], folder)).toEqual(['a.js']);
    expect(found(['l*.js'], folder)).toEqual(['link.js']);
  });
});
