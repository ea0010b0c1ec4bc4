// The cost and the results of one build on the large projects, as Markdown.

import path from 'node:path';
import { notePlace } from '../../src/cli/check/result.ts';
import { table } from '../table.ts';
import { labelText, listing, MAIN_RULES, matchLabels } from './accuracy.ts';
import type { LargeRun } from './large-projects.ts';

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

function kindOfSlip(rule: string): string {
  if (MAIN_RULES.includes(rule)) return 'Main mistakes';
  return rule === 'no-replay-after-commit' ? 'Retries in a caller' : 'Other slips';
}

function slipCounts(slips: LargeRun['slips']): string[] {
  return [...new Set(slips.map(({ rule }) => kindOfSlip(rule)))].map((kind) => {
    const planted = slips.filter(({ rule }) => kindOfSlip(rule) === kind);
    return `${kind} found: ${planted.filter(({ isFound }) => isFound).length} of ${planted.length}\n`;
  });
}

export function largeProjectFigures(runs: readonly LargeRun[]): string {
  const list = (title: string, select: (run: LargeRun) => readonly string[]): string[] =>
    listing(
      title,
      runs.flatMap((run) => select(run).map((line) => `${run.project.name}: ${line}`)),
    );
  return [
    '## Large projects\n',
    table(
      ['Project', 'Seconds', 'Ratio to parsing', 'Peak MiB', 'Steps', 'Reports', 'Notes'],
      runs.map(rowOf),
    ),
    ...slipCounts(runs.flatMap((run) => run.slips)),
    ...list('Missed slips', (run) => run.slips.filter(({ isFound }) => !isFound).map(({ name }) => name)),
    ...list('Missed mistakes', (run) => scoreOf(run).missed.map(({ file, rule }) => `${file} ${rule}`)),
    ...list('Further reports', (run) => scoreOf(run).further.map(labelText)),
    ...list('Notes', ({ notes }) => notes.map((note) => `${notePlace(note)} ${note.reason ?? note.kind}`)),
    ...list('Unreadable files', ({ errors }) => errors),
  ].join('\n');
}
