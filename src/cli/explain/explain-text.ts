/* The text of `explain`. The lines contain users' text as it is; the command escapes them. */
import type {
  ClientEvidence,
  DroppedFindings,
  LimitedChecks,
  Stop,
  StopSubject,
} from '../../analysis/explanation.ts';
import { SKIP_REASONS } from '../../analysis/selection/plan.ts';
import { functionNameAt } from '../map/function-name.ts';
import type { MapReport } from '../map/handling-map.ts';
import { fullPlace } from '../map/places.ts';
import { ruleOf } from '../map/reports.ts';
import { shortCode } from '../../support/short-code.ts';
import { OPERATIONS } from '../../taxonomy/index.ts';
import { entryText } from './entry-text.ts';
import type { ExplainedFile, ExplainedReport } from './explain-file.ts';
import { REASONS } from './reasons.ts';

const LIST = new Intl.ListFormat('en-GB');

const IMPORT_REASONS = {
  'not-found': 'no file was found for it',
  'outside-root': 'it is outside the project',
} as const;

function subjectsText(subjects: ReadonlySet<StopSubject>): string {
  const operations = OPERATIONS.filter((operation) => subjects.has(operation));
  return LIST.format([
    ...(subjects.has('transaction') ? ['the transaction'] : []),
    ...(operations.length > 0 ? [`errors of ${operations.join(', ')}`] : []),
    ...(subjects.has('own') ? ['application errors'] : []),
  ]);
}

function evidenceText(evidence: ClientEvidence, { lineTextOf }: ExplainedFile): string {
  switch (evidence.kind) {
    case 'created':
      return `the producer is made at ${lineTextOf(evidence.at)}`;
    case 'setting':
      return `the \`modules\` setting describes '${evidence.key}'`;
    case 'runner':
      return 'through the transaction runner, which aborts and replaces the producer by itself';
    case 'declared':
      return 'from a declared type; the settings of the producer are not known';
    case 'declared-or-setting':
      return 'from a declared type or the `modules` setting';
    case 'inferred':
      return 'inferred from the calls on a producer of unknown origin';
  }
}

const reasonText = ({ reason, callee }: Stop | DroppedFindings): string =>
  REASONS[reason](callee && `\`${shortCode(callee)}\``);

const MAX_LISTED_ERRORS = 3;

/** The test that has caused a stop, and the errors that it has let through. The unknown error comes first. */
function testText({ test }: Stop): string {
  if (!test) return '';
  const names = [...test.errors].filter((row) => row !== 'unknown').sort();
  const errors = [...(test.errors.has('unknown') ? ['unknown errors'] : []), ...names];
  const others = errors.length - MAX_LISTED_ERRORS;
  // A single further error is named, instead of ending the list with "1 more".
  const listed = others > 1 ? [...errors.slice(0, MAX_LISTED_ERRORS), `${others} more`] : errors;
  return ` (\`${shortCode(test.text)}\`${listed.length > 0 ? ` lets through ${LIST.format(listed)}` : ''})`;
}

const stopText = (stop: Stop, { lineTextOf }: ExplainedFile): string =>
  `${lineTextOf(stop.at)}  ${subjectsText(stop.subjects)}: ${reasonText(stop)}${testText(stop)}`;

const droppedText = (dropped: DroppedFindings, { lineTextOf }: ExplainedFile): string =>
  `${lineTextOf(dropped.at)}  ${[...dropped.kinds].map((kind) => ruleOf(kind).name).join(', ')}: ${reasonText(dropped)}`;

const reportText = (
  { place, rule, kind, message, suppressed }: ExplainedReport,
  { name }: ExplainedFile,
): string =>
  `${fullPlace(name, place)}  ${rule}${suppressed ? ' (suppressed by a comment)' : ''}: ${message} [${kind}]`;

function limitedLines({ byClient, byConsumer }: LimitedChecks): string[] {
  const groups = [
    ['the client was only inferred', byClient],
    ['no consumer was recognised', byConsumer],
  ] as const;
  return groups
    .filter(([, kinds]) => kinds.length > 0)
    .map(([cause, kinds]) => `${cause}: ${kinds.map((kind) => ruleOf(kind).name).join(', ')}`);
}

const indented = (lines: readonly string[]): string[] => lines.map((line) => `  ${line}`);

/** A heading and its distinct lines. Without lines, only the text `otherwise`, if there is one. */
function section(heading: string, lines: readonly string[], otherwise?: string): string[] {
  if (lines.length > 0) return [`${heading}:`, ...indented([...new Set(lines)])];
  return otherwise ? [otherwise] : [];
}

function transactionLines(transaction: ExplainedFile['transactions'][number], file: ExplainedFile): string[] {
  const { client, evidence, begin, node, reports, dropped, stops, entries } = transaction;
  const limited = limitedLines(transaction.limited);
  const place = `${file.name}:${node.loc.start.line}`;
  const within = functionNameAt(node);
  const begun = begin && file.lineTextOf(begin);
  const beginner = begun ? `at ${begun}` : 'by other code';
  const origin = begun === place ? '' : `, begun ${beginner}`;
  return [
    `${place}  Transaction${within === undefined ? '' : ` in \`${within}\``}${origin}`,
    ...indented([
      `Client: ${client} (${evidenceText(evidence, file)})`,
      ...new Set(
        entries.map(
          ({ at, kind, concurrency }) =>
            `Entry point: ${file.lineTextOf(at)}, ${entryText(kind, concurrency)}`,
        ),
      ),
      ...section(
        'Reports',
        reports.map((report) => reportText(report, file)),
        'Reports: none',
      ),
      ...section(
        'Not reported',
        dropped.map((findings) => droppedText(findings, file)),
      ),
      ...section('Rules that are off, or check less', limited),
      ...section(
        'Not followed further',
        stops.map((stop) => stopText(stop, file)),
        file.limits.length + file.prunedFunctions.length + dropped.length + limited.length === 0
          ? 'Nothing stopped the analysis.'
          : undefined,
      ),
    ]),
  ];
}

function absenceText({ name, line, skipped, elsewhere }: ExplainedFile): string {
  if (skipped) return `${name} is not analysed, because ${SKIP_REASONS[skipped]}.`;
  if (line === undefined || elsewhere.length === 0) {
    return `${name} is analysed, but no transaction was found.`;
  }
  const lines = [...new Set(elsewhere)].map(String);
  return `No transaction concerns ${name}:${line}. See line${lines.length > 1 ? 's' : ''} ${LIST.format(lines)}.`;
}

export function explanationLines(file: ExplainedFile): string[] {
  const placed = ({ place, message }: Pick<MapReport, 'place' | 'message'>): string =>
    `${fullPlace(file.name, place)}  ${message}`;
  const paragraphs = [
    file.transactions.length === 0 ? [absenceText(file)] : [],
    ...file.transactions.map((transaction) => transactionLines(transaction, file)),
    section(
      'Other reports',
      file.others.map((report) => reportText(report, file)),
    ),
    section('Limits reached', file.limits.map(placed)),
    section(
      'Paths were dropped in these functions to save work, so reports may be missing',
      file.prunedFunctions.map(file.lineTextOf),
    ),
    section(
      `The rules skip each of these functions, because ${SKIP_REASONS['harmless-caller']}`,
      file.harmlessFunctions.map(file.lineTextOf),
    ),
    section('Calls not traced to a client', file.unresolvedCalls.map(placed)),
    section(
      'Imports not followed',
      file.unresolvedImports.map(({ specifier, reason }) => `'${specifier}': ${IMPORT_REASONS[reason]}`),
    ),
    file.ir ? ['Lowered functions:', ...file.ir.split('\n')] : [],
  ];
  return paragraphs
    .filter((lines) => lines.length > 0)
    .flatMap((lines, index) => (index > 0 ? ['', ...lines] : lines));
}
