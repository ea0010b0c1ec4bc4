import { createHash } from 'node:crypto';
import { expect, it } from 'vitest';
import { largeProjectFigures } from '../../../scripts/compare/large-figures.ts';
import { measureLargeProject, type LargeProject } from '../../../scripts/compare/large-projects.ts';
import { root } from '../../../scripts/root.ts';
import { FLOATING, read, RULE } from '../../harness/checked.ts';
import { project } from '../../harness/temporary-project.ts';

const ORIGINAL = `/*${FLOATING}*/`;
const hashOf = (text: string): string => createHash('sha256').update(text).digest('hex');

const PROJECT: LargeProject = {
  name: 'owner/name',
  url: '',
  commit: '',
  paths: ['src'],
  cwd: 'src',
  patches: [
    {
      file: 'src/a.js',
      sha256: hashOf(ORIGINAL),
      edits: [
        { range: [0, 2], text: '' },
        { range: [ORIGINAL.length - 2, ORIGINAL.length], text: '' },
      ],
    },
  ],
  labels: [{ rule: RULE, file: 'src/a.js', why: 'A call is not awaited.' }],
  slips: Object.entries({ mistake: FLOATING, harmless: ';' }).map(([name, text]) => ({
    name,
    rule: RULE,
    file: 'src/b.js',
    sha256: hashOf(''),
    edits: [{ range: [0, 0], text }],
  })),
};

it('measures a patched copy, and counts a slip only for a new report', async () => {
  const checkouts = project({ 'owner+name/src/a.js': ORIGINAL, 'owner+name/src/b.js': '' });
  const run = await measureLargeProject(root, PROJECT, checkouts, true);

  expect(run.peakMiB).toBeGreaterThan(10);
  expect(read(checkouts, 'owner+name/src/a.js')).toBe(ORIGINAL);
  expect(
    largeProjectFigures([{ ...run, seconds: 3, parseSeconds: 2, peakMiB: 100, steps: 1000 }])
      .split(/\n+/)
      .slice(3),
  ).toEqual([
    '| owner/name |     3.0 |              1.5 |      100 | 1,000 |       1 |     0 |',
    'Other slips found: 1 of 2',
    '### Missed slips: 1',
    '```text',
    'owner/name: harmless',
    '```',
    '',
  ]);
});

it('counts the main mistakes and the retries separately', () => {
  const slips = [
    { name: 'resend', rule: 'no-transactional-send-retry', isFound: true },
    { name: 'swallowed error', rule: 'require-application-recoverable-path', isFound: false },
    { name: 'retry', rule: 'no-replay-after-commit', isFound: true },
  ];
  const cost = { seconds: 1, parseSeconds: 1, peakMiB: 1, steps: 1 };
  const run = { ...cost, project: PROJECT, reports: [], notes: [], errors: [], slips };

  expect(largeProjectFigures([run, run]).match(/.* found: .*/g)).toEqual([
    'Main mistakes found: 2 of 4',
    'Retries in a caller found: 2 of 2',
  ]);
});

it('refuses to patch another version of a file', async () => {
  const checkouts = project({ 'owner+name/src/a.js': ` ${ORIGINAL}` });

  await expect(measureLargeProject(root, PROJECT, checkouts, false)).rejects.toThrow(
    'src/a.js differs from the pinned commit',
  );
});
