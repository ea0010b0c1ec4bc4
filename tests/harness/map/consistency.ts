import { expect } from 'vitest';
import type { HandlingMap, MapReport } from '../../../src/cli/map/handling-map.ts';
import { isAboutHandling } from '../../../src/cli/map/reports.ts';
import { rules } from '../../../src/rules/index.ts';
import type { Report } from '../lint.ts';

const handlingRules = new Set<string>(
  Object.values(rules)
    .filter((rule) => rule.kinds.some((kind) => isAboutHandling(kind, false)))
    .map((rule) => rule.name),
);

/** Of the reports of valid-operation-order, those that an error leads to have a cell. */
const hasCell = ({ rule, message }: Report): boolean =>
  handlingRules.has(rule) ||
  (rule === 'valid-operation-order' && /can run after the abort|is still pending/.test(message));

const spelled = ({ rule, place, message }: MapReport): string =>
  `${place.line}:${place.column} ${rule} ${message}`;

/** The reports that wrong cells of a map stand for. */
function reportsInCells(map: HandlingMap): string[] {
  const found = new Set<string>();
  for (const table of map.tables) {
    const cells = [...table.operations.flatMap((line) => line.cells), ...table.own];
    for (const { verdict, reports } of cells) {
      expect(verdict === 'wrong').toBe(reports.length > 0);
      for (const number of reports) {
        const report = table.reports.find((r) => r.number === number);
        expect(report).toBeDefined();
        if (report) found.add(spelled(report));
      }
    }
    for (const report of table.reports) expect([...found]).toContain(spelled(report));
  }
  return [...found].sort();
}

/**
 * Expects that a program's map has the rules' reports, each in a wrong cell or after the tables, and that no
 * cell is empty.
 */
export function expectConsistent(file: string, map: HandlingMap, reported: readonly Report[]): void {
  const reports = reported.filter(({ rule }) => rule !== 'require-complete-analysis');
  const textsOf = (isInCell: boolean): string[] =>
    reports
      .filter((report) => hasCell(report) === isInCell)
      .map(({ line, column, rule, message }) => `${line}:${column} ${rule} ${message}`);
  const rows = map.tables.flatMap(({ operations }) =>
    operations.flatMap(({ cells }) => cells.flatMap((cell) => cell.rows)),
  );

  // The tests' preset leaves this warning out.
  const isInPreset = (text: string): boolean => !text.includes(' no-ignored-failure ');

  expect(reportsInCells(map).filter(isInPreset), file).toEqual([...new Set(textsOf(true))].sort());
  expect(map.others.map(spelled).filter(isInPreset).sort(), file).toEqual(textsOf(false).sort());
  expect(
    rows.filter(({ ways }) => ways.length === 0),
    file,
  ).toEqual([]);
}
