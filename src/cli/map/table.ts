/*
 * Builds the table of one transaction. A cell is wrong if a finding covers it, and right only if every path
 * is known to handle the error.
 */
import type { Finding } from '../../analysis/result.ts';
import type {
  MistakeCoverage,
  Handling,
  TextPosition,
  RecordedCall,
  RecordedTransaction,
} from '../../analysis/timeline-result.ts';
import { type VariantTable } from '../../analysis/domain/variants.ts';
import { categoryOfError } from '../../clients/overrides.ts';
import { CATEGORIES, OPERATIONS, type Category } from '../../taxonomy/index.ts';
import { functionNameAt } from './function-name.ts';
import type { MapFailure } from './handled.ts';
import type {
  Assessment,
  Cell,
  ErrorName,
  MapRow,
  MapStep,
  OperationLine,
  OwnLine,
  Path,
  Place,
  TransactionTable,
} from './handling-map.ts';
import { pathsKey, pathsOf } from './paths.ts';
import { startOf } from './places.ts';
import { shortCode } from '../../support/short-code.ts';
import { isAboutHandling, mapReportOf } from './reports.ts';
import { worstOf } from './verdicts.ts';
import { stepWords } from './words.ts';
import type { FindingKind } from '../../analysis/checks/finding-kind.ts';
import { CLI_DESCRIPTORS } from '../kind-descriptors.ts';

export interface TableOptions {
  /** False if a limit was reached, so that paths may be missing. */
  readonly isComplete: boolean;
  readonly placeAt: (position: TextPosition) => Place;
}

interface Context extends TableOptions {
  /** The reported findings, in the order of their numbers. */
  readonly findings: readonly Finding[];
}

/** An error of the application has one variant, so its bit set has one bit. */
const APPLICATION_ERROR = 1n;

type Covered = readonly MistakeCoverage<Finding>[];

/** The mistakes that belong in a table. `mask` has the errors that lead to a mistake, as a bit set. */
const aboutHandling = (coverage: Covered): Covered =>
  coverage.filter(
    ({ kind, finding, mask }) =>
      isAboutHandling(kind, mask !== 0n) &&
      (!finding || isAboutHandling(finding.kind, finding.failure !== undefined)),
  );

/** The findings that the table of a transaction lists, in source order. */
export function findingsIn({
  calls,
  applicationErrors,
  withoutError,
}: RecordedTransaction<Finding>): Finding[] {
  const coverage = aboutHandling([
    ...calls.flatMap((call) => call.coverage),
    ...applicationErrors.coverage,
    ...withoutError,
  ]);
  return [...new Set(coverage.flatMap(({ finding }) => finding ?? []))].sort(
    (a, b) => a.node.range[0] - b.node.range[0],
  );
}

const numbersOf = (coverage: Covered, { findings }: Context): number[] =>
  findings.flatMap((finding, index) =>
    coverage.some((covered) => covered.finding === finding) ? [index + 1] : [],
  );

/** One path for each finding, which names what the program does at the reported place. */
function reportedPaths(coverage: Covered, kindOf: (kind: FindingKind) => MapStep['kind']): Path[] {
  const kinds = new Map(coverage.map(({ finding, kind }) => [finding, kindOf(kind)]));
  return [...kinds].flatMap(([finding, kind]) =>
    finding ? [[{ kind, words: stepWords(kind, 'own'), place: startOf(finding.node) }]] : [],
  );
}

/** @param variants - The errors to assess, as a bit set over the variants of the failed call. */
function assess(
  { timelines, coverage }: Handling<Finding>,
  variants: bigint,
  failure: MapFailure,
  context: Context,
): Assessment {
  // `cellOf` shows a test for abortable errors separately, in the abortable column.
  const mistakes = aboutHandling(coverage).filter(
    ({ kind, mask }) => kind !== 'abortable-test' && (mask & variants) !== 0n,
  );
  const reports = numbersOf(mistakes, context);
  const isLeftOpen = mistakes.some(({ kind }) => kind === 'left-open');
  const { paths, isHandled } = pathsOf(timelines, variants, {
    failure,
    isLeftOpen,
    placeAt: context.placeAt,
  });
  if (reports.length > 0) return { verdict: 'wrong', ways: paths, reports };
  // A mistake without a report here is reported in the other file's own map.
  const isRight = isHandled && context.isComplete && mistakes.length === 0;
  return { verdict: isRight ? 'right' : 'open', ways: paths, reports };
}

/** The variants of each of a category's rows. */
function rowsIn({ client, operation, variants }: VariantTable, category: Category): Map<ErrorName, bigint> {
  const rows = new Map<ErrorName, bigint>();
  for (const [index, variant] of variants.entries()) {
    const { row, beforeSend } = variant;
    // A client's own state error has no row, and a full queue (`beforeSend`) is no error of the transaction.
    if (row !== 'local' && !beforeSend && categoryOfError(client, variant, operation) === category) {
      rows.set(row, (rows.get(row) ?? 0n) | (1n << BigInt(index)));
    }
  }
  return rows;
}

function cellOf(call: RecordedCall<Finding>, category: Category, context: Context): Cell {
  const failure = { operation: call.table.operation, category };
  const rows = [...rowsIn(call.table, category)].map(([row, variants]): MapRow => ({
    row,
    ...assess(call, variants, failure, context),
  }));
  const groups = new Map<string, { rows: ErrorName[]; ways: readonly Path[] }>();
  for (const { row, verdict, ways, reports } of rows) {
    const key = `${verdict} ${pathsKey(ways)} ${reports.join()}`;
    groups.getOrInsert(key, { rows: [], ways }).rows.push(row);
  }
  // An abort raises no abortable error (KIP-1050), so a test for one is shown in the cell that would be
  // empty.
  const tests =
    category === 'producer-abortable'
      ? aboutHandling(call.coverage).filter(({ kind }) => kind === 'abortable-test')
      : [];
  const tested = reportedPaths(tests, () => 'tests');
  const reports = [...new Set([...rows.flatMap((row) => row.reports), ...numbersOf(tests, context)])].sort(
    (a, b) => a - b,
  );
  return {
    category,
    verdict: reports.length > 0 ? 'wrong' : worstOf(rows),
    handling: [...groups.values(), ...(tested.length > 0 ? [{ rows: [], ways: tested }] : [])],
    reports,
    rows,
  };
}

const inReadingOrder = (a: OperationLine, b: OperationLine): number =>
  OPERATIONS.indexOf(a.operation) - OPERATIONS.indexOf(b.operation) ||
  (a.call.file ?? '').localeCompare(b.call.file ?? '', 'en') ||
  a.call.line - b.call.line ||
  a.call.column - b.call.column;

export function mapTableOf(
  transaction: RecordedTransaction<Finding>,
  options: TableOptions,
): TransactionTable {
  const { kind, client, begin, node, calls, applicationErrors, withoutError } = transaction;
  const context = { ...options, findings: findingsIn(transaction) };
  const operations = calls.map((call): OperationLine => ({
    operation: call.table.operation,
    call: options.placeAt(call.at),
    code: shortCode(call.text),
    cells: CATEGORIES.map((category) => cellOf(call, category, context)),
  }));
  const lines: OwnLine[] = [];
  if (applicationErrors.timelines.length + aboutHandling(applicationErrors.coverage).length > 0) {
    lines.push({ of: 'own', ...assess(applicationErrors, APPLICATION_ERROR, { operation: 'own' }, context) });
  }
  const mistakes = aboutHandling(withoutError);
  const ways = reportedPaths(mistakes, (mistake) => CLI_DESCRIPTORS[mistake].stepWithoutError ?? 'goes-on');
  if (ways.length > 0) {
    lines.push({ of: 'none', verdict: 'wrong', ways, reports: numbersOf(mistakes, context) });
  }
  return {
    of: kind,
    client,
    within: node && functionNameAt(node),
    begun: begin && options.placeAt(begin),
    ...(node && begin?.file !== undefined && { via: startOf(node) }),
    operations: operations.sort(inReadingOrder),
    own: lines,
    reports: context.findings.map(mapReportOf),
  };
}
