import { NAMESPACE } from '../../configs/index.js';
import { withVisibleControls } from '../../map/control-characters.js';
import type { Paint } from '../../map/terminal.js';
import { wrapped } from '../../map/wrap.js';
import { noteText, type CheckResult, type Report } from './result.js';

const INDENT = '  ';

const shown = (text: string): string => withVisibleControls(text.replaceAll('\t', '  '));

/** The report's line without its indentation, and marks below the reported part. A long line is cut around that part. */
function excerptOf({ source, line, column, endLine, endColumn }: Report, width: number): [string, string] {
  const whole = shown(source.slice(0, column - 1)).trimStart();
  const rest = shown(source.slice(column - 1)).trimEnd();
  const half = Math.floor(width / 2);
  const before = whole.length > half && whole.length + rest.length > width ? `…${whole.slice(-half)}` : whole;
  const room = width - before.length;
  const marked = endLine === line ? shown(source.slice(column - 1, endColumn - 1)) : rest;
  return [
    before + (rest.length > room ? `${rest.slice(0, room - 1)}…` : rest),
    ' '.repeat(before.length) + '^'.repeat(Math.max(1, Math.min(marked.length, room))),
  ];
}

function reportText(report: Report, width: number, paint: Paint): string {
  const { file, line, column, severity, rule, message, fix } = report;
  const style = severity === 'error' ? 'wrong' : 'open';
  const gutter = ' '.repeat(String(line).length);
  const [code, marks] = excerptOf(report, Math.max(10, width - INDENT.length - gutter.length - 3));
  const place = paint('strong', withVisibleControls(`${file}:${line}:${column}`));
  const id = withVisibleControls(`${NAMESPACE}/${rule}`);
  return [
    `${place} ${paint(style, severity)} ${paint('faint', fix ? `${id} (fixable)` : id)}`,
    ...wrapped(message, width - INDENT.length).map((text) => INDENT + text),
    `${INDENT}${paint('faint', `${line} │`)} ${code}`,
    `${INDENT}${paint('faint', `${gutter} │`)} ${paint(style, marks)}`,
    '\n',
  ].join('\n');
}

/** Each report with its source line. */
export const terminalText = ({ reports, notes }: CheckResult, width: number, paint: Paint): string =>
  reports.map((report) => reportText(report, width, paint)).join('') +
  notes.map((note) => `note: ${withVisibleControls(noteText(note))}\n\n`).join('');
