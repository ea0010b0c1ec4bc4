// The accuracy figures of one build, as Markdown.

import { notePlace, unsafeFixOf, type Report } from '../../src/cli/check/result.ts';
import { table } from '../table.ts';
import { codeBlock } from './code-block.ts';
import type { Label, Repository } from './repositories.ts';
import type { CheckRun } from './run-check.ts';
import type { Variant } from './services.ts';

export const MAIN_RULES = [
  'no-transactional-send-retry',
  'no-abortable-handling-around-abort',
  'require-application-recoverable-path',
];
const FIXES = ['Autofix', 'Unsafe fix', 'Editor fix', 'None'] as const;

function bestFixOf(report: Report): (typeof FIXES)[number] {
  if (report.fix) return 'Autofix';
  if (unsafeFixOf(report)) return 'Unsafe fix';
  return report.suggestions.length > 0 ? 'Editor fix' : 'None';
}

function fixTable(reports: readonly Report[]): string {
  const row = (title: string, rules: readonly string[]): string[] => {
    const fixes = reports.filter(({ rule }) => rules.includes(rule)).map(bestFixOf);
    return [title, fixes.length, ...FIXES.map((kind) => fixes.filter((fix) => fix === kind).length)].map(
      String,
    );
  };
  const rules = [...new Set(reports.map(({ rule }) => rule))].sort();
  return table(
    ['Rules', 'Reports', ...FIXES],
    [row('The three main rules', MAIN_RULES), ...rules.map((rule) => row(`\`${rule}\``, [rule]))],
  );
}

export const labelText = ({ file, line, rule }: Label): string => `${file}:${line} ${rule}`;

export const listing = (title: string, lines: readonly string[]): string[] =>
  lines.length > 0 ? [`### ${title}: ${lines.length}\n`, codeBlock('text', lines)] : [];

/** Each label takes the nearest remaining report of its rule in its file. Optional labels choose last. */
export function matchLabels(
  labels: readonly Label[],
  reports: readonly Label[],
): { found: number; missed: Label[]; further: Label[] } {
  const further = new Set(reports);
  function take(label: Label): boolean {
    const [nearest] = [...further]
      .filter(({ file, rule }) => file === label.file && rule === label.rule)
      .sort((a, b) => Math.abs(a.line - label.line) - Math.abs(b.line - label.line));
    return nearest !== undefined && further.delete(nearest);
  }
  const required = labels.filter(({ optional }) => !optional);
  const missed = required.filter((label) => !take(label));
  for (const label of labels) if (label.optional) take(label);
  return { found: required.length - missed.length, missed, further: [...further] };
}

export function repositoryAccuracy(runs: readonly (Repository & CheckRun)[]): string {
  const scores = runs.map((run) => ({ ...run, ...matchLabels(run.labels, run.reports) }));
  const row = (title: string, group: typeof scores): string[] => {
    const sum = (count: (score: (typeof scores)[number]) => number): string =>
      group.reduce((total, score) => total + count(score), 0).toLocaleString('en');
    return [
      title,
      `${sum(({ found }) => found)} of ${sum(({ found, missed }) => found + missed.length)}`,
      sum(({ further }) => further.length),
      sum(({ errors }) => errors.length),
      sum(({ steps }) => steps ?? NaN),
    ];
  };
  const linesOf = (select: (score: (typeof scores)[number]) => readonly string[]): string[] =>
    scores.flatMap((score) => select(score).map((line) => `${score.name}/${line}`));
  return [
    '## Public repositories\n',
    table(
      ['Repository', 'Labelled mistakes found', 'Further reports', 'Unreadable files', 'Steps'],
      [...scores.map((score) => row(score.name, [score])), row(`Total of ${scores.length}`, scores)],
    ),
    fixTable(runs.flatMap(({ reports }) => reports)),
    ...listing(
      'Missed mistakes',
      linesOf(({ missed }) => missed.map(labelText)),
    ),
    ...listing(
      'Further reports',
      linesOf(({ further }) => further.map(labelText)),
    ),
    ...listing(
      'Notes',
      linesOf(({ notes }) => notes.map((note) => `${notePlace(note)} ${note.reason ?? note.kind}`)),
    ),
  ].join('\n');
}

/** A slip is found if its rule reports more often than in the service without it. */
export function serviceAccuracy(variants: readonly Variant[], { reports, errors, steps }: CheckRun): string {
  const reportsIn = (folder: string, rule?: string): Report[] =>
    reports.filter((report) => report.file.startsWith(`${folder}/`) && (!rule || report.rule === rule));
  const services = variants.filter(({ slip }) => !slip).map(({ folder }) => reportsIn(folder));
  const slips = variants.filter(({ slip }) => slip);
  const missed = slips.filter(
    ({ folder, service, slip }) =>
      reportsIn(folder, slip?.rule).length <= reportsIn(service, slip?.rule).length,
  );
  return [
    '## Model-written services\n',
    table(
      ['Services without a report', 'Slips found', 'Steps'],
      [
        [
          `${services.filter(({ length }) => length === 0).length} of ${services.length}`,
          `${slips.length - missed.length} of ${slips.length}`,
          (steps ?? NaN).toLocaleString('en'),
        ],
      ],
    ),
    fixTable(slips.flatMap(({ folder, slip }) => reportsIn(folder, slip?.rule))),
    ...listing(
      'Missed slips',
      missed.map(({ folder }) => folder),
    ),
    ...listing('Reports without a slip', services.flat().map(labelText)),
    ...listing('Unreadable files', errors),
  ].join('\n');
}
