/*
 * `check` prints notes in place of the advisory rules, `no-unrecovered-producer` and
 * `no-unchecked-transaction`. This file makes a rule's disable comments and reports agree with its notes.
 */
import { parseSourceFile, type SourceFile } from '../../source-file.ts';
import { suppressedReports } from '../../suppressed-reports.ts';
import type { Note, Report } from '../result.ts';

/** Whether a report is that of a note's advisory rule, on the note's line. Both then say the same. */
export const isReportOf = (
  note: Note,
  { file, line, rule }: Pick<Report, 'file' | 'line' | 'rule'>,
): boolean => note.asWarning?.rule === rule && note.file === file && note.line === line;

/** Whether a comment in the file turns off the rule of a note, at the note's place. */
export function isDisabledByComment({ asWarning, line }: Note, file: SourceFile): boolean {
  if (!asWarning || line === undefined || !file.text.includes('eslint')) return false;
  const parsed = parseSourceFile(file);
  if ('failure' in parsed) return false;
  const report = { rule: asWarning.rule, place: { line, column: asWarning.column } };
  return suppressedReports([report], parsed.sourceCode, file).size > 0;
}

/** Gives the report of an advisory rule the recipe and the steps that its note has. */
export function withAdviceOfNote(report: Report, notes: readonly Note[]): Report {
  const { recipe, recipeCommand, exitingConsumer, relay, recreate } =
    notes.find((note) => isReportOf(note, report)) ?? {};
  return {
    ...report,
    ...(recipe !== undefined && recipeCommand !== undefined && { recipe, recipeCommand }),
    ...(exitingConsumer && { exitingConsumer }),
    ...(relay && { relay }),
    ...(recreate && { recreate }),
  };
}
