/* Maps as text: a grid if the terminal is wide enough, otherwise a list. */
import type { Cell, HandlingMap, MapReport, OperationLine, TransactionTable } from './handling-map.ts';
import {
  cellText,
  columnsOf,
  linesOfCell,
  cellLineText,
  gapsOf,
  otherFilesText,
  reportNote,
  rowEntriesOf,
  titleOf,
  type CellLine,
} from './layout.ts';
import { fullPlace, lineOf, shortPlace } from './places.ts';
import { totalsOf, totalsText } from './totals.ts';
import { HEADINGS, LEGEND, legendVerdicts, MARKS, OWN_NAMES } from './words.ts';
import { wrappedLines } from '../terminal/wrap.ts';
import type { Paint, Style } from '../terminal/paint.ts';

export interface TerminalOptions {
  /** The number of characters in a line. */
  readonly width: number;
  /** List each error of the taxonomy instead of each category. */
  readonly rows: boolean;
  readonly paint: Paint;
}

const MIN_CELL_WIDTH = 15;
const MAX_WIDTH = 160;
const MIN_OPERATION_WIDTH = 17;
const MAX_OPERATION_WIDTH = 26;
const LINE_NUMBER_WIDTH = ' :12345'.length;
/** The bar between two cells, with a space on each side. */
const GAP = ' │ '.length;

/** One line of a grid's cell. */
interface Line {
  readonly text: string;
  readonly style: Style;
}

const linesOf = (text: string, width: number, style: Style): Line[] =>
  wrappedLines(text, width).map((line) => ({ text: line, style }));

/** An entry with a hanging indent. */
const entryLines = (entry: CellLine, width: number): Line[] =>
  wrappedLines(cellLineText(entry), width - 2).map((text, index) => ({
    text: index === 0 ? text : `  ${text}`,
    style: entry.verdict,
  }));

const operationName = ({ operation, call }: OperationLine): string => `${operation} ${shortPlace(call)}`;

/** A heading after its marker, and a message under it. */
function footnote(
  marker: string,
  heading: string,
  message: string,
  style: Style,
  { width, paint }: TerminalOptions,
): string[] {
  const indent = ' '.repeat(marker.length);
  return [
    ...wrappedLines(heading, width - marker.length).map((line, index) =>
      paint(style, (index === 0 ? marker : indent) + line),
    ),
    ...wrappedLines(message, width - marker.length).map((line) => indent + line),
  ];
}

/** The widths of a grid's columns, the operations first; undefined if they do not fit. */
function columnWidths(table: TransactionTable, width: number): readonly number[] | undefined {
  const columns = columnsOf(table).length;
  const names = table.operations.map((line) =>
    Math.max(line.code.length, line.operation.length + LINE_NUMBER_WIDTH, operationName(line).length),
  );
  const first = Math.min(MAX_OPERATION_WIDTH, Math.max(MIN_OPERATION_WIDTH, ...names));
  const room = width - first - (columns + 1) * GAP + 1;
  // Subtracting the index makes the widths differ by at most one, with the wider columns first.
  const widths = Array.from({ length: columns }, (_, index) => Math.floor((room - index) / columns));
  return widths.every((cellWidth) => cellWidth >= MIN_CELL_WIDTH) ? [first, ...widths] : undefined;
}

function grid(table: TransactionTable, widths: readonly number[], { paint }: TerminalOptions): string[] {
  const [first = 0, ...rest] = widths;
  const columns = columnsOf(table).map((column, index) => ({ ...column, width: rest[index] ?? 0 }));
  // The width of a cell that spans all categories, including the gaps between them.
  const spanned = rest.reduce((sum, width) => sum + width + GAP, -GAP);
  /** A horizontal rule, from its left end, its first junction, its other junctions and its right end. */
  const rule = ([left, junction, junctions, right]: string): string => {
    const [name, ...others] = widths.map((width) => '─'.repeat(width + 2));
    return paint('faint', [left, name, junction, others.join(junctions), right].join(''));
  };
  const bar = paint('faint', '│');
  const row = (cells: readonly (readonly Line[])[], cellWidths = widths): string[] =>
    Array.from({ length: Math.max(...cells.map((lines) => lines.length)) }, (_, y) => {
      const parts = cells.map((lines, x) => {
        const line = lines[y];
        const text = (line?.text ?? '').padEnd(cellWidths[x] ?? 0);
        return ` ${line ? paint(line.style, text) : text} `;
      });
      return `${bar}${parts.join(bar)}${bar}`;
    });
  return [
    rule('┌┬┬┐'),
    ...row([
      linesOf('Operation', first, 'strong'),
      ...columns.map(({ heading, width }) => linesOf(heading, width, 'strong')),
    ]),
    ...table.operations.flatMap((line) => [
      rule('├┼┼┤'),
      ...row([
        [...linesOf(operationName(line), first, 'strong'), ...linesOf(line.code, first, 'faint')],
        ...columns.map(({ cellOf, width }) => {
          const cell = cellOf(line);
          return cell ? linesOfCell(cell).flatMap((entry) => entryLines(entry, width)) : [];
        }),
      ]),
    ]),
    ...table.own.flatMap((line, index) => [
      rule(index === 0 ? '├┼┴┤' : '├┼─┤'),
      ...row([linesOf(OWN_NAMES[line.of], first, 'strong'), entryLines(line, spanned)], [first, spanned]),
    ]),
    rule(table.own.length > 0 ? '└┴─┘' : '└┴┴┘'),
  ];
}

/** An operation's cells, each with the headings of all categories that are handled like it. */
function mergedCells({ cells }: OperationLine): { readonly heading: string; readonly cell: Cell }[] {
  const merged = new Map<string, { heading: string; cell: Cell }>();
  for (const cell of cells) {
    const key = cellText(cell);
    merged.set(key, {
      heading: [merged.get(key)?.heading, HEADINGS[cell.category]].filter(Boolean).join(', '),
      cell,
    });
  }
  return [...merged.values()];
}

function list(table: TransactionTable, { width, paint, rows }: TerminalOptions): string[] {
  const indented = (indent: string, lines: readonly Line[]): string[] =>
    lines.map(({ text, style }) => indent + paint(style, text));
  const entries = (indent: string, all: readonly CellLine[]): string[] =>
    indented(
      indent,
      all.flatMap((entry) => entryLines(entry, Math.max(22, width - indent.length))),
    );
  return [
    ...table.operations.flatMap((line) => [
      ...indented('', linesOf(operationName(line), width, 'strong')),
      ...indented('  ', linesOf(line.code, width - 2, 'faint')),
      ...(rows
        ? line.cells.map((cell) => ({ heading: HEADINGS[cell.category], cell }))
        : mergedCells(line)
      ).flatMap(({ heading, cell }) => [
        ...wrappedLines(heading, width - 2).map((text) => `  ${text}`),
        ...(rows ? entries('    ', rowEntriesOf(cell)) : entries('  ', linesOfCell(cell))),
      ]),
    ]),
    ...table.own.flatMap((line) => [paint('strong', OWN_NAMES[line.of]), ...entries('  ', [line])]),
  ];
}

function fileLines(map: HandlingMap, options: TerminalOptions): string[] {
  const { width, paint, rows } = options;
  const section = (heading: string, body: readonly string[]): string[] =>
    body.length === 0
      ? []
      : [...wrappedLines(heading, width).map((line) => paint('strong', line)), ...body, ''];
  const reportLines = (report: MapReport): string[] => {
    const { number, rule, place, message, suppressed } = report;
    const heading = `${fullPlace(map.file, place)} ${rule}${reportNote(report)}`;
    return footnote(`[${number}] `, heading, message, suppressed ? 'suppressed' : 'wrong', options);
  };
  return [
    ...map.tables.flatMap((table) => {
      const widths = rows ? undefined : columnWidths(table, width);
      const otherFiles = otherFilesText(table);
      return section(`${map.file}:${lineOf(table)}`, [
        ...wrappedLines(titleOf(table), width),
        ...(widths ? grid(table, widths, options) : list(table, options)),
        ...(otherFiles === undefined ? [] : wrappedLines(otherFiles, width)),
        ...table.reports.flatMap(reportLines),
      ]);
    }),
    ...section(`${map.file}: also reported`, map.others.flatMap(reportLines)),
    ...section(
      `${map.file}: not fully analysed`,
      gapsOf(map).flatMap(({ place, message }) =>
        footnote('- ', fullPlace(map.file, place), message, 'open', options),
      ),
    ),
  ];
}

/** Maps for a terminal, followed by a legend and the totals. */
export function mapsText(maps: readonly HandlingMap[], options: TerminalOptions): string {
  const lines = maps.flatMap((map) =>
    fileLines(map, { ...options, width: Math.min(options.width, MAX_WIDTH) }),
  );
  const totals = totalsOf(maps);
  const legend = legendVerdicts(totals.suppressedReports > 0)
    .map((verdict) => options.paint(verdict, `${MARKS[verdict]} ${LEGEND[verdict]}`))
    .join('   ');
  return `${[...lines, ...(maps.some(({ tables }) => tables.length > 0) ? [legend] : []), totalsText(totals)].join('\n')}\n`;
}
