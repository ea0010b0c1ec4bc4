import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { createTwoFilesPatch } from 'diff';
import { describe, expect, it } from 'vitest';
import { matchLabels, serviceAccuracy } from '../../../scripts/compare/accuracy.ts';
import { differencesText } from '../../../scripts/compare/differences.ts';
import LARGE_PROJECTS from '../../../scripts/compare/large-projects.json' with { type: 'json' };
import { checkoutOf, type Repository } from '../../../scripts/compare/repositories.ts';
import { runCheck, type CheckRun } from '../../../scripts/compare/run-check.ts';
import { withStubbedBuild } from '../../../scripts/compare/stubbed-build.ts';
import { git } from '../../../scripts/revisions.ts';
import { root } from '../../../scripts/root.ts';
import type { Report } from '../../../src/cli/check/result.ts';
import { FLOATING, RULE } from '../../harness/checked.ts';
import { project } from '../../harness/temporary-project.ts';

const REPORT: Report = {
  file: 'a.js',
  line: 1,
  column: 1,
  endLine: 1,
  endColumn: 2,
  rule: 'rule',
  severity: 'error',
  message: 'Wrong.',
  problem: '',
  help: '',
  source: '',
  trace: [],
  suggestions: [],
};

const runWith = (...reports: Partial<Report>[]): CheckRun => ({
  reports: reports.map((report) => ({ ...REPORT, ...report })),
  notes: [],
  errors: [],
  steps: 1000,
});

describe('a checkout', () => {
  /** A local repository whose pinned commit is not its last. */
  function localRepository(): Repository {
    const url = path.join(project({ 'owner+name/a.js': '' }), 'owner+name');
    const settings = ['user.name=Test', 'user.email=test@example.com', 'commit.gpgsign=false'];
    git(url, 'init');
    for (const text of ['pinned', 'later']) {
      writeFileSync(path.join(url, 'a.js'), text);
      git(url, 'add', '.');
      git(url, ...settings.flatMap((setting) => ['-c', setting]), 'commit', '-m', text);
    }
    return { name: 'owner/name', url, commit: git(url, 'rev-parse', 'HEAD~'), labels: [] };
  }

  it('is cloned at the pinned commit, once', () => {
    const [repository, cache] = [localRepository(), project({})];
    const folder = checkoutOf(repository, undefined, cache);
    rmSync(repository.url, { recursive: true });

    expect(readFileSync(path.join(folder, 'a.js'), 'utf8')).toBe('pinned');
    expect(checkoutOf(repository, undefined, cache)).toBe(folder);
  });

  it('leaves nothing in the cache if the commit is gone', () => {
    const cache = project({});

    expect(() => checkoutOf({ ...localRepository(), commit: '1'.repeat(40) }, undefined, cache)).toThrow(
      'git fetch',
    );
    expect(readdirSync(path.join(cache, 'repositories'))).toEqual([]);
  });

  it('in a given folder must have the pinned sources', () => {
    const repository = localRepository();
    const find = (): string => checkoutOf(repository, path.dirname(repository.url));

    expect(find).toThrow('is not at commit');
    git(repository.url, 'checkout', repository.commit);
    expect(find()).toBe(repository.url);
    rmSync(path.join(repository.url, 'a.js'));
    expect(find).toThrow('has changed sources');
  });

  it('is checked without running its configuration', async () => {
    const folder = project({ 'a.js': FLOATING, 'eslint.config.js': 'process.exit(3);' });

    expect(await runCheck(root, folder)).toMatchObject({ reports: [{ rule: RULE }] });
  });
});

it('does not take a crash for a run without reports', async () => {
  const build = project({ 'dist/kafka-transactions.js': 'throw new Error("crash");' });

  await expect(runCheck(build, build)).rejects.toThrow(/failed \(1\).*crash/s);
});

it('builds a copy in which a patch stubs a mechanism, and removes that copy', async () => {
  const file = 'src/analysis/checks/index.ts';
  const source = readFileSync(path.join(root, file), 'utf8');
  const stubbed = source.replace('  floating,\n', '');
  const folder = project({
    'a.js': FLOATING,
    'stub.diff': createTwoFilesPatch(`a/${file}`, `b/${file}`, source, stubbed),
  });

  const { build, run } = await withStubbedBuild(path.join(folder, 'stub.diff'), async (build) => ({
    build,
    run: await runCheck(build, folder),
  }));

  expect(run).toMatchObject({ reports: [], errors: [] });
  expect(await runCheck(root, folder)).toMatchObject({ reports: [{ rule: RULE }] });
  expect(readFileSync(path.join(root, file), 'utf8')).toBe(source);
  expect(existsSync(build)).toBe(false);
}, 120_000);

it('prints a lost report, a lost fix and a new note', () => {
  const fix = { description: 'Fix it.', range: [0, 1], text: '```' } as const;
  const before = { ...runWith({ fix }, { line: 2 }, { line: 2 }), steps: undefined };
  const after = {
    ...runWith({}, { line: 2 }),
    notes: [{ file: 'b.js', kind: 'unchecked', message: 'Why.' }],
  };

  expect(
    differencesText([{ name: 'a/b', before, after }])
      .split('\n')
      .slice(4),
  ).toEqual([
    '| a/b     |     1 |       1 |       1 |      unknown |       1,000 |',
    '',
    '### a/b',
    '',
    '````diff',
    '- a.js:2:1 rule',
    '-   error: Wrong.',
    '  a.js:1:1 rule',
    '    error: Wrong.',
    '-   autofix: Fix it. [0-1] "```"',
    '+ b.js unchecked',
    '+   note: Why.',
    '````',
    '',
  ]);
});

it('counts a report for one label of its file, and for a required one first', () => {
  const label = { file: 'a.js', rule: 'rule', line: 1 };
  const [second, elsewhere] = [
    { ...label, line: 9 },
    { ...label, file: 'b.js' },
  ];

  expect(matchLabels([{ ...label, optional: true }, label, second], [label, elsewhere])).toEqual({
    found: 1,
    missed: [second],
    further: [elsewhere],
  });
});

it('does not count a slip for a report that the service has without it', () => {
  const slip = { name: 'slip', rule: 'rule', file: '', from: '', to: '' };
  const variants = ['a', 'b'].flatMap((service) => [
    { service, folder: service },
    { service, folder: `${service}+slip`, slip },
  ]);
  const run = runWith({ file: 'a/a.js' }, { file: 'a+slip/a.js' }, { file: 'b+slip/a.js' });

  expect(serviceAccuracy(variants, run)).toContain('Missed slips: 1\n\n```text\na+slip\n');
});

describe('the command', () => {
  const compare = (checkouts: string, ...args: string[]) =>
    spawnSync(process.execPath, ['scripts/compare/run.ts', '--checkouts', checkouts, ...args], {
      cwd: root,
      encoding: 'utf8',
    });

  it('names a missing repository, and does not list it as unchanged', () => {
    const folder = project({});

    expect(compare(folder, 'sensejs/sensejs', '--against', root)).toMatchObject({
      status: 1,
      stdout: `## Not checked: 1 of 1\n\n\`\`\`text\nsensejs/sensejs: There is no checkout at ${path.join(folder, 'sensejs+sensejs')}.\n\`\`\`\n\n`,
    });
  });

  it('compares each planted mistake of a large project as a project of its own', () => {
    const name = 'Zooz/predator';
    const slips = LARGE_PROJECTS.flatMap((large) => (large.name === name ? large.slips : []));
    const { stderr } = compare(project({}), name, '--plant-mistakes', '--against', root);

    expect(slips).not.toEqual([]);
    expect(stderr.match(/(?<=^\[\d+\/\d+\] ).*/gm)).toEqual([
      name,
      ...slips.map((slip) => `${name}+${slip.name}`),
    ]);
  });

  it.each([
    ['--stub=missing.diff', "can't open patch"],
    ['--stub=a.diff --against=HEAD', '--stub does not work with --against.'],
    ['service', 'There is no project "service".'],
    ['--against=missing', '"missing" is neither a revision of this repository nor a built checkout.'],
  ])('refuses %s', (argument, message) => {
    const { status, stderr } = compare(project({}), ...argument.split(' '));

    expect(status).toBe(2);
    expect(stderr).toContain(message);
  });
});
