import { execFileSync, spawnSync } from 'node:child_process';
import { chmodSync, lstatSync, readdirSync, symlinkSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import {
  checked,
  DEAD_RESEND,
  FIXABLE,
  FIXABLE_RULE,
  FIXED,
  read,
  SENT_ONCE,
} from '../../../harness/checked.ts';
import { invoked } from '../../../harness/invoked.ts';
import { project } from '../../../harness/temporary-project.ts';

describe('check --fix', () => {
  it('keeps the mode of a file, and a link to it', async () => {
    const folder = project({ 'a.js': FIXABLE });
    chmodSync(path.join(folder, 'a.js'), 0o770);
    symlinkSync('a.js', path.join(folder, 'link.js'));
    await checked(folder, '--fix', 'link.js');

    expect(read(folder, 'a.js')).toBe(FIXED);
    expect(lstatSync(path.join(folder, 'a.js')).mode & 0o777).toBe(0o770);
    expect(lstatSync(path.join(folder, 'link.js')).isSymbolicLink()).toBe(true);
  });

  it('leaves the file whole on a full disk, and still reports the mistake', () => {
    const text = FIXABLE + '// A line that must survive.\n'.repeat(200);
    const cwd = project({ 'a.js': text });
    const command = [
      process.execPath,
      path.join(import.meta.dirname, '../../../../dist/kafka-transactions.js'),
      'check',
      '--fix',
    ];
    const { status, stdout, stderr } = spawnSync('sh', ['-c', 'ulimit -f 2; exec "$@"', 'sh', ...command], {
      cwd,
      encoding: 'utf8',
    });

    expect([status, readdirSync(cwd), read(cwd, 'a.js')]).toEqual([2, ['a.js'], text]);
    expect(stdout).toContain(FIXABLE_RULE);
    expect(stderr).toContain('a.js: Cannot write the fixes: EFBIG');
  });

  it('keeps what was saved during the run', async () => {
    const parser = createRequire(import.meta.url).resolve('@typescript-eslint/parser');
    const folder = project({
      'a.js': FIXABLE,
      'lint.cjs': `const parseForESLint = (...args) => {
        require('node:fs').appendFileSync(__dirname + '/a.js', '// saved');
        return require(${JSON.stringify(parser)}).parseForESLint(...args);
      };
      module.exports = [{ languageOptions: { parser: { parseForESLint } } }];`,
    });

    expect(await checked(folder, '--fix', '-c', 'lint.cjs', 'a.js')).toMatchObject({
      reports: [{ rule: FIXABLE_RULE }],
      errors: ['a.js: Cannot write the fixes: It changed during the run.'],
    });
    expect(read(folder, 'a.js')).toContain(`${FIXABLE}// saved`);
  });

  it('writes outside the project only by a path that says so', async () => {
    const folder = project({ 'other/a.js': FIXABLE, 'app/package.json': '{}' });
    const app = path.join(folder, 'app');
    symlinkSync('../other/a.js', path.join(app, 'link.js'));

    expect((await checked(app, '--fix')).errors).toEqual([
      'link.js: Cannot write the fixes: It is a link to a file outside the project.',
    ]);
    expect(read(folder, 'other/a.js')).toBe(FIXABLE);
    expect((await checked(app, '--fix', '../other')).fixed).toEqual(['../other/a.js']);
  });

  it('describes an autofix', async () => {
    const folder = project({ 'a.js': FIXABLE });
    const description = 'Remove the retry, and abort once.';

    expect((await invoked(['check'], folder)).out).toContain(`\n  autofix: ${description}\n`);
    expect((await checked(folder)).reports).toMatchObject([{ fix: { description } }]);
  });

  it('takes suggestions only with --unsafe-fixes, and says what is left to do', async () => {
    const folder = project({ 'a.js': `\uFEFF${DEAD_RESEND}`, 'b.js': FIXABLE });

    expect((await invoked(['check', '--unsafe-fixes'], folder)).out).toContain(
      '2 errors, 1 fixable with --fix, 1 more with --fix --unsafe-fixes.',
    );
    expect((await checked(folder, '--fix')).fixed).toEqual(['b.js']);
    expect((await invoked(['check', '--diff', '--unsafe-fixes'], folder)).err).toContain(
      'Unsafe fix in the patch: Remove the check and its branch.',
    );
    const { code, notes } = await checked(folder, '--fix', '--unsafe-fixes');

    expect(code).toBe(0);
    expect(notes[0]?.message).toBe(
      'Applied an unsafe fix: Remove the check and its branch. Records can be lost, or a recovery skipped, if your client or a wrapper does raise that error.',
    );
    expect(read(folder, 'a.js')).toBe(`\uFEFF${SENT_ONCE}`);
    expect((await checked(folder, '--fix', '--unsafe-fixes')).fixed).toEqual([]);
  });
});

it('check --diff writes nothing, and its patch does what --fix does', async () => {
  const files = {
    'src/a b.js': FIXABLE.replaceAll('\n', '\r\n').replaceAll('  ', '\t'),
    'é.js': DEAD_RESEND.trim(),
  };
  const [patched, fixed] = [project(files), project(files)];
  const textsIn = (folder: string): string[] => Object.keys(files).map((name) => read(folder, name));
  const { code, out } = await invoked(['check', '--diff', '--unsafe-fixes'], patched);

  expect([code, textsIn(patched)]).toEqual([1, Object.values(files)]);
  execFileSync('git', ['apply'], { cwd: patched, input: out, stdio: 'pipe' });
  await checked(fixed, '--fix', '--unsafe-fixes');
  expect(textsIn(patched)).toEqual(textsIn(fixed));
});

describe('the patch of check --diff', () => {
  it.each(['Order Service/a.js', 'Aufträge/a.js', 'Neue Aufträge/a.js'])(
    'is taken by `patch -p1` and `git apply` for %s',
    async (file) => {
      for (const [command, ...args] of [
        ['patch', '-p1', '--batch'],
        ['git', 'apply'],
      ] as const) {
        const cwd = project({ [file]: FIXABLE });
        const { out } = await invoked(['check', '--diff'], cwd);
        execFileSync(command, args, { cwd, input: out, stdio: 'pipe' });

        expect(read(cwd, file)).toBe(FIXED);
      }
    },
  );

  it.each([
    ['the nearest common folder', {}, '..'],
    ['the root of the repository', { '.git/HEAD': '' }, '../..'],
  ])('applies in %s where a file is outside the working directory', async (_, files, root) => {
    const folder = project({ ...files, 'app/src/a.js': FIXABLE, 'app/tools/b.js': '' });
    const cwd = path.join(folder, 'app/tools');
    const { out, err } = await invoked(['check', '../src', '--diff'], cwd);
    execFileSync('git', ['apply'], { cwd: path.join(cwd, root), input: out, stdio: 'pipe' });

    expect(err).toContain(`Some files are outside this folder. Apply the patch in '${root}'.`);
    expect(read(folder, 'app/src/a.js')).toBe(FIXED);
  });
});
