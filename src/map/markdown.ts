import { withVisibleControls } from './control-characters.js';
import type { HandlingMap, MapReport, TransactionTable } from './handling-map.js';
import {
  cellPhrases,
  columnsOf,
  ownName,
  ownPhrase,
  phraseText,
  reportNote,
  rowPhrases,
  titleOf,
  totalsOf,
  totalsText,
  type Phrase,
} from './phrases.js';
import { LEGEND, legendVerdicts, MARKS } from './words.js';

/**
 * Escapes text outside of code spans. Beside CommonMark's syntax this covers that of GitHub and GitLab: tables, strikethrough, math,
 * mentions and bare URLs.
 */
const escaped = (text: string): string =>
  withVisibleControls(text).replaceAll(
    /[\\`*_[\]<>|#&~$@]|:(?=\/\/)|(?<=www)\./gi,
    (c) => ENTITIES[c] ?? `\\${c}`,
  );

const ENTITIES: Readonly<Record<string, string>> = { '<': '&lt;', '>': '&gt;', '&': '&amp;' };

/** A code span, fenced by more backticks than the text has in a row. */
function code(text: string): string {
  const longest = Math.max(0, ...(text.match(/`+/g) ?? []).map((run) => run.length));
  const fence = '`'.repeat(longest + 1);
  const padding = longest > 0 ? ' ' : '';
  return `${fence}${padding}${withVisibleControls(text)}${padding}${fence}`;
}

/** Code in a table. A pipe ends the cell even inside a code span, and renderers disagree on one that follows a backslash. */
const cellCode = (text: string): string =>
  text.includes('\\|') ? escaped(text) : code(text).replaceAll('|', '\\|');

const line = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`;

const phrase = (p: Phrase): string => {
  const text = escaped(phraseText(p));
  return p.verdict === 'wrong' ? `**${text}**` : text;
};

function reportLine(file: string, report: MapReport): string {
  const { number, rule, place, message } = report;
  const where = `${escaped(file)}:${place.line}:${place.column}`;
  return `${number}. ${code(rule)}${reportNote(report)} ${where}: ${escapedMessage(message)}`;
}

/** A message quotes code in backticks. The code may hold backticks itself: those that pair with none, or touch another, are text. */
const escapedMessage = (message: string): string =>
  message
    .split(/(?<!`)`([^`]+)`(?!`)/)
    .map((part, index) => (index % 2 === 1 ? code(part) : escaped(part)))
    .join('');

function tableLines(table: TransactionTable, rows: boolean): string[] {
  const columns = columnsOf(table);
  const out = [
    line(['Operation', ...columns.map((c) => c.head)]),
    line(['---', ...columns.map(() => '---')]),
    ...table.operations.map((operation) =>
      line([
        `**${operation.operation}** :${operation.call.line}<br>${cellCode(operation.code)}`,
        ...columns.map((column) => {
          const cell = column.cellOf(operation);
          if (!cell) return '';
          const phrases = rows && cell.rows.length > 0 ? rowPhrases(cell) : cellPhrases(cell);
          return phrases.map(phrase).join('<br>');
        }),
      ]),
    ),
    ...table.own.map((own) =>
      line([`**${ownName(own)}**`, phrase(ownPhrase(own)), ...columns.slice(1).map(() => '')]),
    ),
  ];
  return out;
}

/**
 * Maps as Markdown, as it is understood in comments on GitHub and GitLab.
 *
 * @param maps - The maps of the files.
 * @param options - `rows`: each error of the taxonomy by itself.
 * @returns The text, with a line feed at its end.
 */
export function markdownText(maps: readonly HandlingMap[], { rows }: { readonly rows: boolean }): string {
  const totals = totalsOf(maps);
  const out: string[] = ['# Handling of transaction errors', '', totalsText(totals), ''];
  for (const map of maps) {
    if (map.tables.length === 0 && map.others.length === 0) continue;
    out.push(`## ${escaped(map.file)}`, '');
    for (const table of map.tables) {
      const at = table.begun ?? table.operations[0]?.call;
      out.push(`### Line ${at?.line ?? 1}: ${escaped(titleOf(table))}`, '', ...tableLines(table, rows), '');
      if (table.reports.length > 0) out.push(...table.reports.map((r) => reportLine(map.file, r)), '');
    }
    if (map.others.length > 0)
      out.push('### Also reported', '', ...map.others.map((r) => reportLine(map.file, r)), '');
    if (!map.complete) out.push('This file was too much to follow to its end: cells may lack ways.', '');
  }
  out.push(
    legendVerdicts(totals.suppressedReports > 0)
      .map((verdict) => `${MARKS[verdict]} ${LEGEND[verdict]}`)
      .join(', '),
  );
  return `${out.join('\n')}\n`;
}
