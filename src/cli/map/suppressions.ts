import type { HandlingMap, MapReport, TransactionTable, Verdict } from './handling-map.ts';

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
  const updated = <T extends { readonly verdict: Verdict; readonly reports: readonly number[] }>(
    item: T,
  ): T =>
    item.verdict === 'wrong' && item.reports.every((number) => numbers.has(number))
      ? { ...item, verdict: 'suppressed' }
      : item;
  return {
    ...table,
    operations: table.operations.map((line) => ({
      ...line,
      cells: line.cells.map((cell) => updated({ ...cell, rows: cell.rows.map(updated) })),
    })),
    own: table.own.map(updated),
  };
}
