// The results of `check` as text that does not depend on the machine.

import { notePlace, type TextEdit, type RecipePointer, type Report } from '../../src/cli/check/result.ts';
import type { CheckRun } from './run-check.ts';

/** A report, a note, or a file that could not be checked. */
export interface Entry {
  /** Its place and rule, by which it is found again in the results of another build. */
  readonly title: string;
  readonly details: readonly string[];
}

const fixLine = (tier: string, { description, range, text }: TextEdit & { description: string }): string =>
  `${tier}: ${description} [${range.join('-')}] ${JSON.stringify(text)}`;

/** Leaves out the start of the command, which is the path of the build. */
const recipeLines = ({ recipeCommand }: Partial<RecipePointer>): string[] =>
  recipeCommand ? [recipeCommand.replace(/^.* recipe /, 'recipe: ')] : [];

const reportEntry = (report: Report): Entry => ({
  title: `${report.file}:${report.line}:${report.column} ${report.rule}`,
  details: [
    `${report.severity}: ${report.message}`,
    ...recipeLines(report),
    ...(report.fix ? [fixLine('autofix', report.fix)] : []),
    ...report.suggestions.map((fix) => fixLine(fix.tier === 'complete' ? 'unsafe fix' : 'editor fix', fix)),
  ],
});

export const entriesOf = ({ reports, notes, errors }: CheckRun): Entry[] => [
  ...reports.map(reportEntry),
  ...notes.map((note) => ({
    title: `${notePlace(note)} ${note.kind}`,
    details: [`note: ${note.message}`, ...recipeLines(note)],
  })),
  ...errors.map((title) => ({ title, details: [] })),
];

export const linesOf = ({ title, details }: Entry): string[] => [
  title,
  ...details.map((line) => `  ${line}`),
];
