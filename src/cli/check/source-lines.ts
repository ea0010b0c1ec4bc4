/* Draws the source lines of a report for the terminal: each line once, with all of its labels beneath it. */
import { withVisibleControls } from '../terminal/control-characters.ts';
import type { Paint } from '../terminal/paint.ts';
import { wrappedLines } from '../terminal/wrap.ts';
import type { Report, ReportStep } from './result.ts';

export const STYLES = { error: 'wrong', warning: 'open' } as const;

const MIN_CODE_WIDTH = 10;

const shown = (text: string): string => withVisibleControls(text.replaceAll('\t', '  '));

export const locationTextOf = ({ file, line, column }: ReportStep): string =>
  withVisibleControls(`${file}:${line}:${column}`);

/** The offset of a column in its line, once that is shown without its indentation. */
const offsetOf = (source: string, column: number): number =>
  shown(source.slice(0, column - 1)).trimStart().length;

interface Excerpt {
  readonly code: string;
  /** How far the code has moved to the left, because its start is cut off. Negative if it is indented. */
  readonly shift: number;
}

/** A line without its indentation. A long one is cut to show as many of the columns as possible. */
function excerptOf(source: string, columns: readonly number[], width: number): Excerpt {
  const whole = shown(source).trim();
  if (whole.length <= width) return { code: whole, shift: 0 };
  const offsets = columns.map((column) => offsetOf(source, column));
  // Start at the first column, or earlier if the last one then still lies in the left half of the excerpt.
  const start = Math.min(Math.min(...offsets), Math.max(...offsets) - Math.floor(width / 2));
  const shift = Math.max(0, start - '…'.length);
  const rest = shift > 0 ? `…${whole.slice(shift + 1)}` : whole;
  return { code: rest.length > width ? `${rest.slice(0, width - 1)}…` : rest, shift };
}

const indentationOf = ({ source }: ReportStep): number => Math.max(0, shown(source).search(/\S/));

/** One underline with the texts of its steps. If their code is cut off, the ellipsis is underlined. */
function labelLines(
  step: ReportStep,
  texts: readonly string[],
  { shift }: Excerpt,
  mark: string,
  width: number,
): string[] {
  const start = Math.min(offsetOf(step.source, step.column) - shift, width - 1);
  const end = Math.min(offsetOf(step.source, step.endColumn) - shift, width);
  const marks = ' '.repeat(start) + mark.repeat(Math.max(1, end - start));
  const beside = texts.map((text, index) =>
    `${index === 0 ? marks : ' '.repeat(marks.length)} ${withVisibleControls(text)}`.trimEnd(),
  );
  return beside.every(({ length }) => length <= width)
    ? beside
    : [marks, ...texts.flatMap((text) => wrappedLines(text, width))];
}

/** The steps with equal keys, in the order of each key's first step. */
function groupsOf(
  steps: readonly ReportStep[],
  groupOf: (step: ReportStep) => string,
): [ReportStep, ...ReportStep[]][] {
  return [...Map.groupBy(steps, groupOf).values()] as [ReportStep, ...ReportStep[]][];
}

/**
 * The numbered steps of a report's trace, by line, in the order in which the path first reaches each line.
 * The reported code is marked with `^`, and comes first if it is not one of the steps.
 */
export function sourceLines(report: Report, width: number, paint: Paint): string[] {
  const trace = report.trace.map((step, index) => ({ ...step, message: `${index + 1}. ${step.message}` }));
  // Reported code of several lines is underlined to the end of its first line.
  const reported = { ...report, message: '', ...(report.endLine > report.line && { endColumn: Infinity }) };
  const primary =
    trace.findLast(({ file, line }) => file === report.file && line === report.line) ?? reported;
  const steps = primary === reported ? [reported, ...trace] : trace;

  const digits = Math.max(...steps.map(({ line }) => String(line).length));
  const gutter = (text: string): string => paint('faint', text.padStart(digits + ' │'.length));
  const room = Math.max(MIN_CODE_WIDTH, width - digits - ' │ '.length);

  const lines: string[] = [];
  let { file } = report;
  for (const labels of groupsOf(steps, (step) => `${step.file}:${step.line}`)) {
    const [first] = labels;
    if (first.file !== file) lines.push(`${gutter('┌')} ${locationTextOf(first)}`);
    ({ file } = first);
    const columns = labels.map(({ column }) => column);
    // Only the indentation that the lines of a file share is removed, so that nested code looks nested.
    const margin = Math.min(...steps.filter((step) => step.file === first.file).map(indentationOf));
    const indent = Math.min(indentationOf(first) - margin, Math.floor(room / 4));
    const { code, shift } = excerptOf(first.source, columns, room - indent);
    const excerpt = { code: ' '.repeat(indent) + code, shift: shift - indent };
    lines.push(`${gutter(`${first.line} │`)} ${excerpt.code}`);
    for (const span of groupsOf(labels, ({ column, endColumn }) => `${column}-${endColumn}`)) {
      const isPrimary = span.includes(primary);
      const style = isPrimary ? STYLES[report.severity] : 'strong';
      const texts = span.map(({ message }) => message);
      const label = labelLines(span[0], texts, excerpt, isPrimary ? '^' : '-', room);
      lines.push(...label.map((line) => `${gutter('│')} ${paint(style, line)}`));
    }
  }
  return lines;
}
