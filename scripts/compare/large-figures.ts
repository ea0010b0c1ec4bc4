// The cost and the results of one build on the large projects, as Markdown.

import path from 'node:path';
import { notePlace } from '../../src/cli/check/result.js';
import { table } from '../table.js';
import { labelText, listing, matchLabels } from './accuracy.js';
import type { LargeRun } from './large-projects.js';

const rowOf = (run: LargeRun): string[] => [
  run.project.name,
  run.seconds.toFixed(1),
  (run.seconds / run.parseSeconds).toFixed(1),
  run.peakMiB.toFixed(0),
  run.steps?.toLocaleString('en') ?? 'unknown',
  String(run.reports.length),
  String(run.notes.length),
];

const scoreOf = ({ project: { labels, cwd }, reports }: LargeRun): ReturnType<typeof matchLabels> =>
  matchLabels(
    labels.map(({ rule, file }) => ({ rule, file: path.posix.relative(cwd, file), line: 1 })),
    reports,
  );

export function largeProjectFigures(runs: readonly LargeRun[]): string {
  const list = (title: string, select: (run: LargeRun) => readonly string[]): string[] =>
    listing(
      title,
      runs.flatMap((run) => select(run).map((line) => `${run.project.name}: ${line}`)),
    );
  const slips = runs.flatMap((run) => run.slips);
  const found = slips.filter(({ isFound }) => isFound);
  return [
    '## Large projects\n',
    table(
      ['Project', 'Seconds', 'Ratio to parsing', 'Peak MiB', 'Steps', 'Reports', 'Notes'],
      runs.map(rowOf),
    ),
    ...(slips.length > 0 ? [`Slips found: ${found.length} of ${slips.length}\n`] : []),
    ...list('Missed slips', (run) => run.slips.filter(({ isFound }) => !isFound).map(({ name }) => name)),
    ...list('Missed mistakes', (run) => scoreOf(run).missed.map(({ file, rule }) => `${file} ${rule}`)),
    ...list('Further reports', (run) => scoreOf(run).further.map(labelText)),
    ...list('Notes', ({ notes }) => notes.map((note) => `${notePlace(note)} ${note.reason ?? note.kind}`)),
    ...list('Unreadable files', ({ errors }) => errors),
  ].join('\n');
}
