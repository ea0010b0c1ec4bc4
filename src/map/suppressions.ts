import type { HandlingMap, MapReport, TransactionTable, Verdict } from './handling-map.js';

/** Every report of a map, including those outside its tables. */
export const reportsOf = (map: HandlingMap): readonly MapReport[] => [
  ...map.tables.flatMap((table) => table.reports),
  ...map.others,
];

/** Flags the given reports as suppressed. A wrong cell becomes `suppressed` when all of its reports are. */
export function withSuppressions(map: HandlingMap, suppressed: ReadonlySet<MapReport>): HandlingMap {
  const flagged = (report: MapReport): MapReport =>
    suppressed.has(report) ? { ...report, suppressed: true } : report;
  return {
    ...map,
    tables: map.tables.map((table) => withVerdicts({ ...table, reports: table.reports.map(flagged) })),
    others: map.others.map(flagged),
  };
}

function withVerdicts(table: TransactionTable): TransactionTable {
  const numbers = new Set(table.reports.filter((report) => report.suppressed).map(({ number }) => number));
  const judged = <T extends { readonly verdict: Verdict; readonly reports: readonly number[] }>(
    item: T,
  ): T =>
    item.verdict === 'wrong' && item.reports.every((number) => numbers.has(number))
      ? { ...item, verdict: 'suppressed' }
      : item;
  return {
    ...table,
    operations: table.operations.map((line) => ({
      ...line,
      cells: line.cells.map((cell) => judged({ ...cell, rows: cell.rows.map(judged) })),
    })),
    own: table.own.map(judged),
  };
}
