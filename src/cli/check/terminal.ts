import { NAMESPACE } from '../../presets.js';
import { withVisibleControls } from '../terminal/control-characters.js';
import type { Paint } from '../terminal/paint.js';
import { wrapped } from '../terminal/wrap.js';
import { textOf } from '../output.js';
import { HOW_TO_RECREATE, recreationExample } from './recreation-example.js';
import {
  notePlace,
  noteText,
  unsafeFixOf,
  withRecipe,
  type CheckResult,
  type ProducerApi,
  type RecipePointer,
  type Report,
  type Step,
} from './result.js';

const INDENT = '  ';
const STYLES = { error: 'wrong', warning: 'open' } as const;

const shown = (text: string): string => withVisibleControls(text.replaceAll('\t', '  '));

/** A line without its indentation, and where its marked part is. A long line is cut around that part. */
function excerptOf(
  { source, column, endColumn }: Step,
  width: number,
): { code: string; start: number; length: number } {
  const whole = shown(source.slice(0, column - 1)).trimStart();
  const rest = shown(source.slice(column - 1)).trimEnd();
  const half = Math.floor(width / 2);
  const before = whole.length > half && whole.length + rest.length > width ? `…${whole.slice(-half)}` : whole;
  const room = width - before.length;
  return {
    code: before + (rest.length > room ? `${rest.slice(0, room - 1)}…` : rest),
    start: before.length,
    length: Math.max(1, Math.min(shown(source.slice(column - 1, endColumn - 1)).length, room)),
  };
}

const placeOf = ({ file, line, column }: Step): string => withVisibleControls(`${file}:${line}:${column}`);

/** A wrapped text whose further lines are indented like its first. */
const labelled = (label: string, text: string, width: number, paint: Paint): string[] =>
  wrapped(text, width - label.length - 2).map(
    (line, index) => `${index === 0 ? paint('strong', `${label}:`) : ' '.repeat(label.length + 1)} ${line}`,
  );

/** The command has a line of its own and is never wrapped, so that it can be copied. */
const recipeLines = (
  { recipe, recipeCommand }: Partial<RecipePointer>,
  width: number,
  paint: Paint,
): string[] =>
  recipe === undefined || recipeCommand === undefined
    ? []
    : [
        ...labelled('help', recipe.slice(0, -recipeCommand.length).trimEnd(), width, paint),
        `      ${withVisibleControls(recipeCommand)}`,
      ];

/**
 * The numbered steps of a report's trace. The reported code is marked with `^`, and comes first if it is not
 * one of them.
 */
function sourceLines(report: Report, width: number, paint: Paint): string[] {
  const trace = report.trace.map((step, index) => ({ ...step, message: `${index + 1}. ${step.message}` }));
  const own = { ...report, message: '', ...(report.endLine > report.line && { endColumn: Infinity }) };
  const primary = trace.findLast(({ file, line }) => file === report.file && line === report.line) ?? own;
  const steps = primary === own ? [own, ...trace] : trace;
  const digits = Math.max(...steps.map(({ line }) => String(line).length));
  const gutter = (text: string): string => paint('faint', text.padStart(digits + 2));
  const room = Math.max(10, width - digits - 3);
  return steps.flatMap((step, index) => {
    const { code, start, length } = excerptOf(step, room);
    const marks = ' '.repeat(start) + (step === primary ? '^' : '-').repeat(length);
    const inline = `${marks} ${withVisibleControls(step.message)}`.trimEnd();
    const labels = inline.length <= room ? [inline] : [marks, ...wrapped(step.message, room)];
    const style = step === primary ? STYLES[report.severity] : 'strong';
    return [
      ...(step.file === (steps[index - 1] ?? report).file ? [] : [`${gutter('┌')} ${placeOf(step)}`]),
      `${gutter(`${step.line} │`)} ${code}`,
      ...labels.map((label) => `${gutter('│')} ${paint(style, label)}`),
    ];
  });
}

function headOf(report: Report, paint: Paint): string {
  const { severity, rule, fix } = report;
  const id = withVisibleControls(`${NAMESPACE}/${rule}${fix ? ' (fixable)' : ''}`);
  return `${paint('strong', placeOf(report))} ${paint(STYLES[severity], severity)} ${paint('faint', id)}`;
}

function reportLines(report: Report, width: number, paint: Paint): string[] {
  const { problem, help, cause, trace, fix, suggestions, noFixReason } = report;
  const suggestion = unsafeFixOf(report) ?? suggestions[0];
  const body = [
    ...wrapped(problem, width),
    ...sourceLines(report, width, paint),
    // A trace already shows the cause.
    ...(cause !== undefined && trace.length === 0 ? labelled('cause', cause, width, paint) : []),
    ...(help ? labelled('help', help, width, paint) : []),
    ...recipeLines(report, width, paint),
    ...(fix ? labelled('autofix', fix.description, width, paint) : []),
    ...(suggestion
      ? labelled(
          suggestion.tier === 'complete' ? 'unsafe fix' : 'editor fix',
          suggestion.description,
          width,
          paint,
        )
      : []),
    ...(noFixReason === undefined ? [] : labelled('no fix', noFixReason, width, paint)),
  ];
  return [headOf(report, paint), ...body.map((line) => INDENT + line)];
}

/**
 * The code that recreates a producer, once for all reports and notes that ask for it. Code is never wrapped.
 */
function recreationLines(apis: readonly ProducerApi[], width: number): string[] {
  if (apis.length === 0) return [];
  const code = recreationExample([...new Set(apis)]).split('\n');
  return [...wrapped(HOW_TO_RECREATE, width), '', ...code.map((line) => line && INDENT + line)];
}

/** Each report with its labelled source lines, then each note with its places. */
export function terminalText(
  { reports, notes }: CheckResult,
  width: number,
  paint: Paint,
  invocation: string,
): string {
  const rule = reports[0]?.rule;
  const paragraphs = [
    ...reports.map((report) => reportLines(report, width - INDENT.length, paint)),
    ...Array.from(new Map(notes.map((note) => [withRecipe(note), note])), ([text, first]) => [
      ...labelled('note', first.message, width, paint),
      ...notes
        .filter((note) => withRecipe(note) === text)
        .map((note) => INDENT + withVisibleControls(notePlace(note))),
      ...recipeLines(first, width - INDENT.length, paint).map((line) => INDENT + line),
    ]),
    rule ? [withVisibleControls(`To read about a rule: ${invocation} rule ${rule}`)] : [],
    recreationLines(
      [...reports, ...notes].flatMap(({ recreate }) => recreate ?? []),
      width,
    ),
  ];
  return paragraphs.map((lines) => (lines.length > 0 ? `${lines.join('\n')}\n\n` : '')).join('');
}

export const noteLines = ({ notes }: CheckResult): string[] => notes.map((note) => `note: ${noteText(note)}`);

/** One line for each report and note. */
export const conciseText = (result: CheckResult, paint: Paint): string =>
  result.reports.map((report) => `${headOf(report, paint)} ${textOf([withRecipe(report)])}`).join('') +
  textOf(noteLines(result));
