/* The text of `explain`. The lines contain users' text as it is; the command escapes them. */
import type { ClientEvidence, Stop, StopReason, StopSubject } from '../../analysis/explanation.js';
import { SKIP_REASONS } from '../../analysis/selection/plan.js';
import { functionNameAt } from '../map/function-name.js';
import type { MapReport } from '../map/handling-map.js';
import { fullPlace } from '../map/places.js';
import { shortCode } from '../terminal/short-code.js';
import { UNSEEN_WORDS } from '../map/words.js';
import { OPERATIONS } from '../../taxonomy/index.js';
import type { ExplainedFile } from './explain-file.js';

const LIST = new Intl.ListFormat('en-GB');

const unknownCode = (callee: string | undefined): string =>
  callee ? `${callee}, which is unknown code` : 'unknown code';

/** Each text takes the quoted name of the function that is called. */
const REASONS: Readonly<Record<StopReason, (callee: string | undefined) => string>> = {
  passed: (callee) => `passed to ${unknownCode(callee)}`,
  reported: (callee) => `passed to ${callee ?? 'other code'}, which counts as reporting it`,
  'producer-passed': (callee) => `the producer or its transaction is passed to ${unknownCode(callee)}`,
  'unknown-code': (callee) => `depends on ${unknownCode(callee)}`,
  'error-test': () => `${UNSEEN_WORDS['error-test']}, whose result cannot be computed`,
  'state-test': () => `${UNSEEN_WORDS['state-test']}, which may record the failure or the progress`,
  'shared-test': () => `${UNSEEN_WORDS['shared-test']}, which other functions assign`,
  'shared-write': () => `${UNSEEN_WORDS['shared-write']}, to which other code may react`,
  unsettled: () => `${UNSEEN_WORDS.unsettled} after the error`,
  'same-records': () => `${UNSEEN_WORDS['same-records']}: they are fetched again`,
  result: () => 'the function returns a value that may tell its caller of the failure',
  'handed-over': () => 'handed to other code, which may end it',
  held: () => 'a callback, a listener or a call that is not followed may end it',
  outlives: () => 'still open when the function returns, so that other code may end it',
  'unknown-callers': () =>
    'the producer is left unusable, and it is not known whether the callers use it again',
  'lost-producer': () =>
    'the producer is left unusable, but the next call was not seen to begin a transaction on it',
  'clean-up': () => 'the abort cleans up after another error, which is judged first',
  recursion: (callee) => `the path ends at ${callee ?? 'a call'}, because recursion is followed only once`,
  nullish: () => 'the path ends, because it uses a value that seems to be null or undefined',
  'out-of-scope': () => 'the path ends with a ReferenceError',

  refused: () => 'the path ends, because the client refuses this call',
  model: (callee) => `the path ends in ${callee ?? 'a library'}, which is not followed further`,
};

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

function evidenceText(evidence: ClientEvidence, { placeOf }: ExplainedFile): string {
  switch (evidence.kind) {
    case 'created':
      return `the producer is made at ${placeOf(evidence.at)}`;
    case 'setting':
      return `the \`modules\` setting describes '${evidence.key}'`;
    case 'runner':
      return 'through the transaction runner, which aborts and replaces the producer by itself';
    case 'declared':
      return 'from a declared type; the settings of the producer are not known';
    case 'declared-or-setting':
      return 'from a declared type or the `modules` setting';
    case 'inferred':
      return 'inferred from the calls on a producer of unknown origin; checks that need the exact client are off';
  }
}

const stopText = ({ at, reason, subjects, callee }: Stop, { placeOf }: ExplainedFile): string =>
  `${placeOf(at)}  ${subjectsText(subjects)}: ${REASONS[reason](callee && `\`${shortCode(callee)}\``)}`;

const reportText = ({ place, rule, message, suppressed }: MapReport, { name }: ExplainedFile): string =>
  `${fullPlace(name, place)}  ${rule}${suppressed ? ' (suppressed by a comment)' : ''}: ${message}`;

const indented = (lines: readonly string[]): string[] => lines.map((line) => `  ${line}`);

const section = (heading: string, lines: readonly string[], otherwise?: string): string[] =>
  lines.length > 0 ? [`${heading}:`, ...indented([...new Set(lines)])] : otherwise ? [otherwise] : [];

function transactionLines(
  { client, evidence, begin, node, reports, stops }: ExplainedFile['transactions'][number],
  file: ExplainedFile,
): string[] {
  const place = `${file.name}:${node.loc.start.line}`;
  const within = functionNameAt(node);
  const begun = begin && file.placeOf(begin);
  const origin = !begun ? ', begun by other code' : begun === place ? '' : `, begun at ${begun}`;
  return [
    `${place}  Transaction${within === undefined ? '' : ` in \`${within}\``}${origin}`,
    ...indented([
      `Client: ${client} (${evidenceText(evidence, file)})`,
      ...section(
        'Reports',
        reports.map((report) => reportText(report, file)),
        'Reports: none',
      ),
      ...section(
        'Not followed further',
        stops.map((stop) => stopText(stop, file)),
        file.limits.length === 0 ? 'Nothing stopped the analysis.' : undefined,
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
