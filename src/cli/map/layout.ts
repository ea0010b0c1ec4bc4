/*
 * What the terminal, Markdown and HTML formats have in common: the columns of a table, the entries of a cell,
 * and their text.
 */
import { profileOf } from '../../clients/index.ts';
import type {
  Assessment,
  Cell,
  HandlingMap,
  MapReport,
  MapStep,
  OperationLine,
  Path,
  Place,
  TransactionTable,
} from './handling-map.ts';
import { shortPlace } from './places.ts';
import { worstOf } from './verdicts.ts';
import { HEADINGS, LOST_PATH, MARKS } from './words.ts';
import { counted } from '../terminal/counted.ts';

/** One line of a cell: how a group of errors is handled, and whether that is right. */
export interface CellLine extends Assessment {
  /** The errors that it is about, unless it is about the whole cell. */
  readonly label?: string | undefined;
}

/** How many alternative paths an entry spells out. */
const MAX_PATHS = 4;
/** How many errors a label names. */
const MAX_NAMES = 2;

const stepText = ({ words, place }: MapStep): string => `${words} ${shortPlace(place)}`;

/**
 * The text of some paths, with a shared start written once. `aborts (→ exits)` means that all of them abort,
 * and only some then exit.
 */
function alternatives(paths: readonly Path[]): readonly string[] {
  const byFirstStep = new Map<string, Path[]>();
  for (const [first, ...rest] of paths) {
    const text = first ? stepText(first) : LOST_PATH;
    byFirstStep.getOrInsert(text, []).push(rest);
  }
  return [...byFirstStep].map(([first, rests]) => {
    const continuing = rests.filter((rest) => rest.length > 0);
    if (continuing.length === 0) return first;
    const next = alternatives(continuing);
    const text = next.join(' or ');
    if (continuing.length < rests.length) return `${first} (→ ${text})`;
    return `${first} → ${next.length > 1 ? `(${text})` : text}`;
  });
}

/** An entry in one line: `✗ sends again :23 [1]`. */
export function cellLineText({ verdict, ways, label, reports }: CellLine): string {
  const texts = alternatives(ways);
  const more = texts.length > MAX_PATHS ? [counted(texts.length - MAX_PATHS, 'other path')] : [];
  const paths = [...texts.slice(0, MAX_PATHS), ...more].join(', or ');
  return [MARKS[verdict], label && `${label}:`, paths, ...reports.map((number) => `[${number}]`)]
    .filter(Boolean)
    .join(' ');
}

export const errorName = (row: string): string => (row === 'unknown' ? 'an unknown error' : row);

function namesOf(rows: readonly string[]): string {
  const named = rows.slice(0, MAX_NAMES).map(errorName).join(', ');
  return rows.length > MAX_NAMES ? `${named} and ${rows.length - MAX_NAMES} more` : named;
}

/** One entry for each group of errors that are handled alike, the largest last. */
export function linesOfCell(cell: Cell): readonly CellLine[] {
  const { verdict, handling, reports } = cell;
  if (handling.length === 0) return [{ verdict, ways: [], reports }];
  const most = Math.max(...handling.map(({ rows }) => rows.length));
  // The largest group is labelled "the others" if it has too many errors to name.
  const largest = handling.filter(({ rows }) => rows.length === most && most > MAX_NAMES).slice(0, 1);
  return [...handling.filter((group) => !largest.includes(group)), ...largest].map((group): CellLine => {
    const { ways } = group;
    const rows = cell.rows.filter(({ row }) => group.rows.includes(row));
    // A group without rows is a test for errors that cannot occur.
    if (!rows[0]) return { verdict, ways, reports };
    const label = largest.includes(group) ? 'the others' : namesOf(group.rows);
    return {
      verdict: worstOf(rows),
      ways,
      reports: rows[0].reports,
      label: handling.length > 1 ? label : undefined,
    };
  });
}

/** One entry for each error of a cell. */
export const rowEntriesOf = (cell: Cell): readonly CellLine[] =>
  cell.rows.length === 0
    ? linesOfCell(cell)
    : cell.rows.map((row) => ({ ...row, label: errorName(row.row) }));

export const cellText = (cell: Cell): string => linesOfCell(cell).map(cellLineText).join('; ');

export interface Column {
  readonly heading: string;
  readonly cellOf: (line: OperationLine) => Cell | undefined;
}

/** A column for each category. The two retriable ones share a column if the table handles them alike. */
export function columnsOf({ operations }: TransactionTable): readonly Column[] {
  // Cells are in the order of `CATEGORIES`, which starts with the two retriable ones.
  const isAlike = operations.every(
    ({ cells: [plain, refresh] }) => !plain || !refresh?.rows.length || cellText(plain) === cellText(refresh),
  );
  return (operations[0]?.cells ?? []).flatMap(({ category }, index): Column[] =>
    isAlike && category === 'producer-refresh-retriable'
      ? []
      : [{ heading: HEADINGS[category], cellOf: (line) => line.cells[index] }],
  );
}

/** `transaction begun in placeOrder (kafkajs)`. */
export function titleOf({ of, within = 'the top level', begun, client }: TransactionTable): string {
  const transaction = begun ? 'transaction begun in' : 'transaction received by';
  const what = of === 'producer' ? 'producer initialised in' : transaction;
  return `${what} ${within} (${profileOf(client).label})`;
}

/** Names in full the other files that a table's cells abbreviate; undefined if there are none. */
export function otherFilesText({ operations, own: otherLines }: TransactionTable): string | undefined {
  const groups = operations.flatMap(({ cells }) => cells.flatMap(({ handling }) => handling));
  const places = [
    ...operations.map(({ call }) => call),
    ...[...groups, ...otherLines].flatMap(({ ways }) => ways.flat().map(({ place }) => place)),
  ];
  const files = [...new Set(places.flatMap(({ file }) => file ?? []))];
  return files.length > 0 ? `Steps in other files: ${files.sort().join(', ')}` : undefined;
}

/** What follows the rule's name in a list of reports. */
export const reportNote = ({ suppressed }: MapReport): string => (suppressed ? ' (suppressed)' : '');

/** Why a map is not complete. */
export function gapsOf(map: HandlingMap): readonly { readonly place: Place; readonly message: string }[] {
  const gaps = [...map.limits, ...map.unresolved];
  if (map.complete || gaps.length > 0) return gaps;
  const message = `The analysis lost the path of an error. Its cell says "${LOST_PATH}".`;
  return map.tables
    .flatMap(({ operations }) => operations)
    .filter(({ cells }) => cells.some(hasLostPath))
    .map(({ call }) => ({ place: call, message }));
}

export const hasLostPath = ({ rows }: Cell): boolean =>
  rows.some(({ ways }) => ways.some((path) => path.length === 0));

export const hasContent = ({ tables, others, complete }: HandlingMap): boolean =>
  tables.length + others.length > 0 || !complete;
