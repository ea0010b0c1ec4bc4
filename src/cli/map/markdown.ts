import { withVisibleControls } from '../terminal/control-characters.ts';
import type { HandlingMap, MapReport, TransactionTable } from './handling-map.ts';
import {
  columnsOf,
  linesOfCell,
  cellLineText,
  gapsOf,
  hasContent,
  otherFilesText,
  reportNote,
  rowEntriesOf,
  titleOf,
  type CellLine,
} from './layout.ts';
import { fullPlace, lineOf, shortPlace } from './places.ts';
import { totalsOf, totalsText } from './totals.ts';
import { LEGEND, legendVerdicts, MARKS, OWN_NAMES } from './words.ts';

/**
 * Escapes text outside of code spans. Beside CommonMark's syntax this covers that of GitHub and GitLab:
 * tables, strikethrough, math, mentions and bare URLs.
 */
const escaped = (text: string): string =>
  withVisibleControls(text).replaceAll(
    /[\\`*_[\]<>|#&~$@]|:(?=\/\/)|(?<=www)\./gi,
    (character) => ENTITIES[character] ?? `\\${character}`,
  );

const ENTITIES: Readonly<Record<string, string>> = { '<': '&lt;', '>': '&gt;', '&': '&amp;' };

/** A code span, fenced by more backticks than the text has in a row. */
function code(text: string): string {
  const longest = Math.max(0, ...(text.match(/`+/g) ?? []).map((run) => run.length));
  const fence = '`'.repeat(longest + 1);
  const padding = longest > 0 ? ' ' : '';
  return `${fence}${padding}${withVisibleControls(text)}${padding}${fence}`;
}

/**
 * Code in a table. A pipe ends the cell even inside a code span, and renderers disagree on one that follows a
 * backslash.
 */
const cellCode = (text: string): string =>
  text.includes('\\|') ? escaped(text) : code(text).replaceAll('|', '\\|');

const line = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`;

function entryMarkdown(entry: CellLine): string {
  const text = escaped(cellLineText(entry));
  return entry.verdict === 'wrong' ? `**${text}**` : text;
}

function reportLine(file: string, report: MapReport): string {
  const { number, rule, place, message } = report;
  return `${number}. ${code(rule)}${reportNote(report)} ${escaped(fullPlace(file, place))}: ${escapedMessage(message)}`;
}

/**
 * A message quotes code in backticks. The code may hold backticks itself: those that pair with none, or touch
 * another, are text. The split puts the quoted code at the odd indices.
 */
const escapedMessage = (message: string): string =>
  message
    .split(/(?<!`)`([^`]+)`(?!`)/)
    .map((part, index) => (index % 2 === 1 ? code(part) : escaped(part)))
    .join('');

function tableLines(table: TransactionTable, rows: boolean): string[] {
  const columns = columnsOf(table);
  return [
    line(['Operation', ...columns.map(({ heading }) => heading)]),
    line(['---', ...columns.map(() => '---')]),
    ...table.operations.map((operation) =>
      line([
        `**${operation.operation}** ${escaped(shortPlace(operation.call))}<br>${cellCode(operation.code)}`,
        ...columns.map(({ cellOf }) => {
          const cell = cellOf(operation);
          return cell ? (rows ? rowEntriesOf : linesOfCell)(cell).map(entryMarkdown).join('<br>') : '';
        }),
      ]),
    ),
    ...table.own.map((otherLine) =>
      line([`**${OWN_NAMES[otherLine.of]}**`, entryMarkdown(otherLine), ...columns.slice(1).map(() => '')]),
    ),
  ];
}

/** The blocks of one file's section. */
function blocksOf(map: HandlingMap, rows: boolean): string[] {
  const list = (reports: readonly MapReport[]): string =>
    reports.map((report) => reportLine(map.file, report)).join('\n');
  const gaps = gapsOf(map).map(
    ({ place, message }) => `- At ${escaped(fullPlace(map.file, place))}: ${escapedMessage(message)}`,
  );
  return [
    `## ${escaped(map.file)}`,
    ...map.tables.flatMap((table) => [
      `### Line ${lineOf(table)}: ${escaped(titleOf(table))}`,
      tableLines(table, rows).join('\n'),
      escaped(otherFilesText(table) ?? ''),
      list(table.reports),
    ]),
    ...(map.others.length > 0 ? ['### Also reported', list(map.others)] : []),
    ...(gaps.length > 0 ? ['### Not fully analysed', gaps.join('\n')] : []),
  ];
}

/** Maps as Markdown for GitHub and GitLab. With `rows`, each error of the taxonomy has its own entry. */
export function markdownText(maps: readonly HandlingMap[], { rows }: { readonly rows: boolean }): string {
  const totals = totalsOf(maps);
  const blocks = [
    '# Handling of transaction errors',
    totalsText(totals),
    ...maps.filter(hasContent).flatMap((map) => blocksOf(map, rows)),
    legendVerdicts(totals.suppressedReports > 0)
      .map((verdict) => `${MARKS[verdict]} ${LEGEND[verdict]}`)
      .join(', '),
  ];
  return `${blocks.filter(Boolean).join('\n\n')}\n`;
}
