/*
 * Runs a module with the recorder of stops, and groups what it has recorded by transaction. The recorder
 * changes no state, so that the run is the one that the rules see.
 */
import { AST_NODE_TYPES as T, type TSESLint, type TSESTree } from '../../../support/syntax/estree.ts';
import { userSite } from '../../checks/queries/report-sites.ts';
import { isOfTransaction, type OperationCall } from '../../domain/errors.ts';
import { recoveryNamedBy } from '../../name-guesses/recovery.ts';
import { entrySiteOf, type Site } from '../../domain/sites.ts';
import type { IrModule, Location } from '../../ir/instructions.ts';
import { lowerModule, type ModuleSource } from '../../ir/lower.ts';
import { printModule } from '../../ir/print.ts';
import { unresolvedImportsOf } from '../../project/project.ts';
import { clientEvidenceOf } from './client-evidence.ts';
import type {
  DroppedFindings,
  ExplainedTransaction,
  Explanation,
  Stop,
  StopReason,
} from '../../explanation.ts';
import { nodeOf, type Nodes } from '../findings/findings.ts';
import { locationKey } from '../line-key.ts';
import type { Analysis } from '../../result.ts';
import { runWithContracts } from '../runs/contracts.ts';
import type { Environment, Run } from '../runs/run-checks.ts';
import { limitedChecksOf } from './limited-checks.ts';
import { newRecording, recordStops, type RecordedStop } from './stops.ts';
import { reportedFor } from '../map/transactions.ts';

/** The source text of the callee or the test at a site. */
type TextAt = (site: Site) => string | undefined;

const TEST_REASONS: readonly StopReason[] = [
  'error-test',
  'state-test',
  'shared-test',
  'one-sided',
  'constant-test',
];

const PASSING_REASONS: readonly StopReason[] = ['passed', 'producer-passed', 'handed-over'];

/**
 * Whether another stop says the same more precisely.
 *
 * @param passed - Those of the `recorded` stops at which something is passed to other code.
 */
function isRedundant(
  { site, reason }: RecordedStop,
  recorded: readonly RecordedStop[],
  passed: readonly RecordedStop[],
): boolean {
  const isAtSameCall = (other: RecordedStop): boolean => userSite(other.site).at === userSite(site).at;
  switch (reason) {
    case 'unknown-code':
    case 'answer':
      return passed.some(isAtSameCall);
    case 'may-exit':
      return (
        passed.some(isAtSameCall) ||
        recorded.some((other) => other.reason === 'unknown-code' && isAtSameCall(other))
      );
    case 'held':
      return passed.some(({ subject }) => subject === 'transaction');
    default:
      return false;
  }
}

/** One stop for each place and reason, without the redundant ones. */
function merged(recorded: readonly RecordedStop[], calleeAt: TextAt, testAt: TextAt): Stop[] {
  const passed = recorded.filter(({ reason }) => PASSING_REASONS.includes(reason));
  const stops = new Map<string, Stop>();
  for (const stop of recorded) {
    if (isRedundant(stop, recorded, passed)) continue;
    const { site, reason, subject, errors = [] } = stop;
    const { at } = userSite(site);
    const key = `${locationKey(at)} ${reason}`;
    const subjects = new Set(stops.get(key)?.subjects).add(subject);
    const text = TEST_REASONS.includes(reason) ? testAt(site) : undefined;
    const test =
      text === undefined
        ? undefined
        : { text, errors: new Set([...(stops.get(key)?.test?.errors ?? []), ...errors]) };
    stops.set(key, { at, reason, subjects, callee: calleeAt(site), test });
  }
  return [...stops.values()].sort(
    (a, b) => a.at.file.localeCompare(b.at.file, 'en') || a.at.line - b.at.line,
  );
}

/** One item for each place and reason. */
function droppedAmong(silenced: Run['silenced'], calleeAt: TextAt): DroppedFindings[] {
  const dropped = new Map<string, DroppedFindings>();
  for (const { kind, site, silenceReason } of silenced) {
    const key = `${locationKey(silenceReason.at)} ${silenceReason.reason}`;
    const kinds = new Set(dropped.get(key)?.kinds).add(kind);
    dropped.set(key, { ...silenceReason, kinds, callee: calleeAt(site.beside(silenceReason.at)) });
  }
  return [...dropped.values()];
}

function transactionsOf(
  module: IrModule,
  text: string,
  nodes: Nodes,
  analysis: Analysis,
  environment: Environment,
): ExplainedTransaction[] {
  let recording = newRecording();
  // The module may be run more than once. The last run counts.
  const run = runWithContracts(module, { ...environment, wiringFiles: analysis.wiringFiles }, (context) =>
    recordStops(context, (recording = newRecording())),
  );
  const operations = [...recording.operations.values()].filter(isOfTransaction);
  const begins = new Map(operations.flatMap(({ site, begin }) => (begin ? [[site, begin] as const] : [])));
  /** Identifies a transaction. A begin in another file counts once for each call in the analysed file. */
  const transactionKeyOf = (site: Site, begin = begins.get(site)): string => {
    const anchor = begin ? userSite(begin) : entrySiteOf(site);
    return `${locationKey(anchor.at)} ${nodeOf(nodes, anchor)?.range.join() ?? ''}`;
  };

  const unknownCalleePaths = new Map([...recording.unknownCalls].map(([{ at }, path]) => [at, path]));
  const calleeAt = (site: Site): string | undefined => {
    const node = nodes.get(site.at);
    if (node?.type === T.CallExpression || node?.type === T.NewExpression) {
      return text.slice(...node.callee.range);
    }
    const path = userSite(site) === site ? unknownCalleePaths.get(site.at) : undefined;
    return path?.length ? path.join('.') : undefined;
  };
  const testAt = ({ at }: Site): string | undefined => {
    const node = nodes.get(at);
    return node && text.slice(...node.range);
  };
  /** Gives a stop the reason `recovery-name` if its call counts as a recovery because of its name. */
  const withGuess = <S extends Stop | DroppedFindings>(stop: S): S => {
    const isUnknown = stop.reason === 'unknown-code' || stop.reason === 'may-exit';
    const isGuessed = isUnknown && recoveryNamedBy(stop.callee?.split('.') ?? []) !== undefined;
    return isGuessed ? { ...stop, reason: 'recovery-name' } : stop;
  };

  const groups = new Map<string, OperationCall[]>();
  for (const call of operations) groups.getOrInsert(transactionKeyOf(call.site, call.begin), []).push(call);

  const recorded = [...recording.stops.values()];
  return [...groups].flatMap(([key, group]): ExplainedTransaction[] => {
    const first = group.find(({ table }) => table.operation === 'begin') ?? group[0];
    const calls = group.flatMap(({ site }) => site.chain.flatMap(({ at }) => nodes.get(at) ?? []));
    const node = nodeOf(nodes, first?.site) ?? calls[0];
    // No operation of the transaction is reached through the analysed file.
    if (!first || !node) return [];

    const reports = run.reports.filter(({ call, origin }) => transactionKeyOf(call, origin?.begin) === key);
    const isLeftOpen = reports.some(({ kind }) => kind === 'left-open');
    // A finding about the open transaction already says that it outlives its entry point.
    const stops = recorded.filter(
      ({ raisedAt, begin, reason }) =>
        transactionKeyOf(raisedAt, begin) === key && !(isLeftOpen && reason === 'outlives'),
    );
    const silenced = run.silenced.filter(
      ({ kind, call, origin }) =>
        transactionKeyOf(call, origin?.begin) === key && !reports.some((report) => report.kind === kind),
    );
    const dropped = droppedAmong(silenced, calleeAt);
    const entrySites = new Set(group.map(({ site }) => entrySiteOf(site)));
    const { client } = first.table;
    const evidence = clientEvidenceOf(first, recording, run.assumptions, environment.settings);
    return [
      {
        client,
        evidence,
        limited: limitedChecksOf(group, client, evidence, recording.hasConsumer),
        begin: first.begin && userSite(first.begin).at,
        node,
        calls,
        findings: [...new Set(reports.flatMap((report) => reportedFor(report, nodes, analysis) ?? []))],
        dropped: dropped.map(withGuess),
        stops: merged(stops, calleeAt, testAt)
          .filter((stop) => !dropped.some(({ at, reason }) => at === stop.at && reason === stop.reason))
          .map(withGuess),
        entries: [...recording.entries].flatMap(([entrySite, { kind, concurrency }]) =>
          entrySites.has(entrySite) ? { at: entrySite.at, kind, concurrency } : [],
        ),
      },
    ];
  });
}

/** Explains the analysis of a file. `analysis` is undefined for a file that is not analysed. */
export function explainSource(
  { text, ast }: Readonly<TSESLint.SourceCode>,
  analysis: Analysis | undefined,
  { file, ...environment }: Environment & { readonly file: string },
  checkedTypeOf?: ModuleSource['checkedTypeOf'],
): Explanation {
  if (analysis?.limits.some(({ kind }) => kind === 'nesting')) {
    return { transactions: [], unresolvedImports: [], ir: () => '' };
  }
  const nodes = new Map<Location, TSESTree.Node>();
  const module = lowerModule({ file, text, ast, nodes, checkedTypeOf });
  const transactions = analysis ? transactionsOf(module, text, nodes, analysis, environment) : [];
  return {
    transactions: transactions.sort((a, b) => a.node.range[0] - b.node.range[0]),
    unresolvedImports: environment.root === undefined ? [] : unresolvedImportsOf(module, environment.root),
    ir: () => printModule(module),
  };
}
