/* Gathers what `explain` prints about a file, or about one of its lines. */
import type { TSESTree } from '@typescript-eslint/utils';
import type { ExplainedTransaction, Explanation, FileLine } from '../../analysis/explanation.ts';
import type { SkipReason } from '../../analysis/selection/plan.ts';
import { analysisOf, explanationOf, skipReasonOf } from '../../analysis/index.ts';
import type { Finding } from '../../analysis/result.ts';
import { relativePath } from '../../support/relative-path.ts';
import type { MapLimit, MapReport, UnresolvedCall } from '../map/handling-map.ts';
import { mapLimitOf } from '../map/map-limit.ts';
import { mapReportOf } from '../map/reports.ts';
import { unresolvedCalls } from '../map/unresolved-calls.ts';
import { realPathOf } from '../../analysis/project/file-system.ts';
import { hasClientDependency } from '../../analysis/project/resolution/packages.ts';
import { projectRootOf } from '../../analysis/project/resolution/project-root.ts';
import { enclosingFunction, topLevelOf } from '../../support/syntax/enclosing.ts';
import {
  crashOf,
  parseSourceFile,
  type ReadFailure,
  type ParsedFile,
  type SourceFile,
} from '../source-file.ts';
import { suppressedReports } from '../suppressed-reports.ts';
import { UsageError } from '../usage-error.ts';

export interface ExplainedReport extends MapReport {
  /** The kind of its finding, with its detail: `swallowed/listed`. */
  readonly kind: string;
}

export interface ExplainedFile {
  readonly name: string;
  readonly line: number | undefined;
  readonly skipped: SkipReason | undefined;
  readonly transactions: readonly (ExplainedTransaction & { readonly reports: readonly ExplainedReport[] })[];
  /** The first line of each transaction that does not concern `line`. */
  readonly elsewhere: readonly number[];
  /** The reports that belong to no transaction. */
  readonly others: readonly ExplainedReport[];
  readonly limits: readonly MapLimit[];
  readonly prunedFunctions: readonly FileLine[];
  readonly harmlessFunctions: readonly FileLine[];
  readonly unresolvedCalls: readonly UnresolvedCall[];
  readonly unresolvedImports: Explanation['unresolvedImports'];
  readonly ir: string | undefined;
  /** `src/orders.ts:23`. */
  readonly lineTextOf: (at: FileLine) => string;
}

const covers = ({ loc }: TSESTree.Node, line: number): boolean =>
  loc.start.line <= line && line <= loc.end.line;

/** Whether a line is in a function that works on a transaction, or the transaction's explanation names it. */
function concerns(
  { calls, findings, stops, dropped, evidence }: ExplainedTransaction,
  at: FileLine,
): boolean {
  const named = [
    ...[...stops, ...dropped].map((stop) => stop.at),
    ...(evidence.kind === 'created' ? [evidence.at] : []),
  ];
  return (
    calls.some((call) => covers(enclosingFunction(call) ?? topLevelOf(call), at.line)) ||
    findings.some(({ node }) => covers(node, at.line)) ||
    named.some(({ file, line }) => file === at.file && line === at.line)
  );
}

function explain(
  file: SourceFile,
  { sourceCode, context }: ParsedFile,
  line: number | undefined,
  withIr: boolean,
): ExplainedFile {
  const [realFile, realCwd] = [realPathOf(file.path), realPathOf(file.configuration.cwd)];
  const nameOf = (path: string): string => (path === realFile ? file.name : relativePath(path, realCwd));
  const analysis = analysisOf(sourceCode, context);
  const explanation = explanationOf(sourceCode, context);
  const findings = (analysis?.findings ?? []).toSorted((a, b) => a.node.range[0] - b.node.range[0]);
  const reports = new Map(findings.map((finding, index) => [finding, mapReportOf(finding, index)]));
  const suppressed = suppressedReports([...reports.values()], sourceCode, file);
  const reportsWhere = (isWanted: (finding: Finding) => boolean): ExplainedReport[] =>
    [...reports]
      .filter(([finding]) => isWanted(finding))
      .map(([{ kind, detail }, report]) => ({
        ...report,
        kind: detail ? `${kind}/${detail}` : kind,
        ...(suppressed.has(report) && { suppressed: true }),
      }));

  const all = explanation.transactions;
  const shown = all.filter(
    (transaction) => line === undefined || concerns(transaction, { file: realFile, line }),
  );
  const isKafkaProject = hasClientDependency(realFile, projectRootOf(realFile, realPathOf(context.cwd)));
  return {
    name: file.name,
    line,
    skipped: skipReasonOf(sourceCode, context),
    transactions: shown.map((transaction) => ({
      ...transaction,
      reports: reportsWhere((finding) => transaction.findings.includes(finding)),
    })),
    elsewhere: all
      .filter((transaction) => !shown.includes(transaction))
      .map(({ node }) => node.loc.start.line),
    others: reportsWhere(
      (finding) =>
        !all.some((transaction) => transaction.findings.includes(finding)) &&
        (line === undefined || covers(finding.node, line)),
    ),
    limits: (analysis?.limits ?? []).map((limit) => mapLimitOf(limit, realFile, nameOf)),
    prunedFunctions: analysis?.prunedFunctions ?? [],
    harmlessFunctions: analysis?.harmlessFunctions ?? [],
    unresolvedCalls: unresolvedCalls(sourceCode, analysis, isKafkaProject),
    unresolvedImports: explanation.unresolvedImports,
    ir: withIr ? explanation.ir() : undefined,
    lineTextOf: (at) => `${nameOf(at.file)}:${at.line}`,
  };
}

/** @throws UsageError if the file has no such line, or the configuration is wrong. */
export function explainedFile(
  file: SourceFile,
  line: number | undefined,
  withIr: boolean,
): ExplainedFile | ReadFailure {
  const parsed = parseSourceFile(file);
  if ('failure' in parsed) return parsed;
  const { lines } = parsed.sourceCode;
  const last = Math.max(1, lines.length - (lines.at(-1) === '' ? 1 : 0));
  if (line !== undefined && (line < 1 || line > last)) {
    throw new UsageError(`${file.name} has no line ${line}: its lines are 1 to ${last}.`);
  }
  try {
    return explain(file, parsed, line, withIr);
  } catch (error) {
    return crashOf(file, error);
  }
}
