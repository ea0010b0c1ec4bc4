import { expect } from 'vitest';
import type { HandlingMap, MapReport } from '../../src/map/handling-map.js';
import { HANDLING_KINDS } from '../../src/map/handling-map-of.js';
import { rules } from '../../src/rules/index.js';
import type { Report } from '../lint.js';

/** Programs whose report is about the call of a promisified function, far from the operation's own line: it stands beside the table. */
const BESIDE = new Set(['wr04-foreach-async.mjs']);

/** Programs whose map says itself that it is not complete: a listener's errors are in a promise that each of its calls prolongs. */
const INCOMPLETE = new Set(['reed-beds.js']);

const handlingRules = new Set<string>(
  Object.values(rules)
    .filter((rule) => rule.kinds.some((kind) => HANDLING_KINDS.has(kind)))
    .map((rule) => rule.name),
);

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

/** Expects that every cell of a labelled program's map says what happens, and is wrong just where a rule reports. */
export function expectConsistent(
  file: string,
  map: HandlingMap | undefined,
  reported: readonly Report[],
): void {
  const reports = reported.map(({ line, column, rule, message }) => ({
    rule,
    text: `${line}:${column} ${rule} ${message}`,
  }));

  const isInCell = (rule: string): boolean => handlingRules.has(rule) && !BESIDE.has(file);
  const handling = reports.filter((r) => isInCell(r.rule)).map((r) => r.text);
  const others = reports.filter((r) => !isInCell(r.rule)).map((r) => r.text);
  expect(map ? reportsInCells(map) : []).toEqual([...new Set(handling)].sort());
  expect(map ? map.others.map(spelled).sort() : []).toEqual(others.sort());
  expect(map?.complete ?? true).toBe(!INCOMPLETE.has(file));
}
