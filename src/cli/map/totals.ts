import type { HandlingMap, Verdict } from './handling-map.ts';
import { reportsOf } from './reports.ts';
import { MARKS } from './words.ts';
import { counted } from '../terminal/counted.ts';

export interface Totals {
  readonly files: number;
  readonly transactions: number;
  readonly cells: Readonly<Record<Verdict, number>>;
  /** Not counting the suppressed ones. */
  readonly reports: number;
  readonly suppressedReports: number;
  readonly incompleteFiles: number;
}

export function totalsOf(maps: readonly HandlingMap[]): Totals {
  const tables = maps.flatMap((map) => map.tables);
  const cells: Record<Verdict, number> = { right: 0, wrong: 0, suppressed: 0, open: 0, impossible: 0 };
  for (const table of tables) {
    const ofOperations = table.operations.flatMap((line) => line.cells);
    for (const { verdict } of [...ofOperations, ...table.own]) cells[verdict]++;
  }
  // Several tables can list the same report.
  const reports = new Set<string>();
  const suppressed = new Set<string>();
  for (const map of maps) {
    for (const { place, rule, suppressed: isSuppressed } of reportsOf(map)) {
      (isSuppressed ? suppressed : reports).add(`${map.file}:${place.line}:${place.column} ${rule}`);
    }
  }
  return {
    files: maps.length,
    transactions: tables.filter(({ of }) => of === 'transaction').length,
    cells,
    reports: reports.size,
    suppressedReports: suppressed.size,
    incompleteFiles: maps.filter(({ complete }) => !complete).length,
  };
}

export function totalsText({
  files,
  transactions,
  cells,
  reports,
  suppressedReports,
  incompleteFiles,
}: Totals): string {
  return [
    `${counted(transactions, 'transaction')} in ${counted(files, 'file')}`,
    `${MARKS.right} ${cells.right} handled`,
    `${MARKS.wrong} ${cells.wrong} wrong (${counted(reports, 'report')})`,
    ...(suppressedReports > 0
      ? [`${MARKS.suppressed} ${cells.suppressed} suppressed (${counted(suppressedReports, 'report')})`]
      : []),
    `${MARKS.open} ${cells.open} open`,
    ...(incompleteFiles > 0 ? [`${counted(incompleteFiles, 'file')} not fully analysed`] : []),
  ].join(', ');
}
