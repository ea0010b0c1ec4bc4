/*
 * Finds the producers that outlive a failed commit, although nothing is seen to replace them or to exit. The
 * error is rethrown, or becomes one status for all errors:
 *
 *   catch (error) { await abort(transaction); throw error; }
 *   catch (error) { console.error(error); return false; }
 *
 * That is no certain mistake, because a caller that the analysis does not see may recover.
 */
import type { ClientId } from '../../../clients/index.js';
import { breaksOnFailedEnd } from '../../../clients/possible-clients.js';
import { lazy } from '../../../support/memoize.js';
import { appendTo } from '../../../support/multimap.js';
import { shortCode } from '../../../support/short-code.js';
import { enclosingFunction } from '../../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T, type Source, type TSESTree } from '../../../support/syntax/estree.js';
import type { FindingKind } from '../../checks/finding-kind.js';
import { isInPublishedPackage, mayBeImported } from '../../project/package-index.js';
import { runnerCommentIn } from '../../project/runner-comment.js';
import type { Analysis, CommitFate, ErrorOutcome, Finding, Footprint } from '../../result.js';
import { lineKeyOf } from '../line-key.js';
import {
  footprintsOf,
  importersOf,
  type Importers,
  type ExaminedFile,
  type ExaminedFiles,
} from './importers.js';
import { savedLineOf } from './saved-lines.js';

export interface KeptProducer {
  /** Its first commit, or the handler that returns the status. */
  readonly node: TSESTree.Node;
  /** `out-of-sight`: the error is rethrown to code that the analysis does not follow. */
  readonly cause: 'rethrow' | 'out-of-sight' | 'status';
  /**
   * The producer as a message names it. For a status, a key that is equal for the handlers of one producer.
   */
  readonly producer: string;
  readonly client: ClientId;
  readonly isInConsumer: boolean;
  /** The commits after which it is kept, as keys from line-key.ts. */
  readonly commits: readonly string[];
  /** The error was followed through all importers, and none of them may recover. */
  readonly isConfirmed: boolean;
  /** The kinds of the findings with which importers already ask for its recovery. */
  readonly kindsInImporters: readonly FindingKind[];
}

type KeptCommit = Omit<KeptProducer, 'commits' | 'isConfirmed' | 'kindsInImporters'> & {
  /** The line of the commit. Undefined if that is in another file, or the handler does not get its errors. */
  readonly line: number | undefined;
  readonly isInjected: boolean;
};

/** The reports of `require-application-recoverable-path` that already say that the producer is kept. */
const SKIPPED_RECOVERIES: ReadonlySet<Finding['detail']> = new Set([
  'skipped',
  'other-operation',
  'unawaited',
]);

/**
 * A producer that survives some failed commits may rightly be kept after those, by code that recovers from
 * the others.
 */
function keepsBrokenProducer(
  { call, client, operation, rows, fate, isFailure, mayRecoverLater }: ErrorOutcome,
  all: readonly ErrorOutcome[],
): boolean {
  if (operation !== 'commit' || fate !== 'kept' || !isFailure || mayRecoverLater) return false;
  const keeps = (other: ErrorOutcome): boolean => other.fate === 'kept' && !other.mayRecoverLater;
  return (
    breaksOnFailedEnd(client) ||
    (rows.has('unknown') && all.every((other) => other.call !== call || keeps(other)))
  );
}

/**
 * The commits whose errors are rethrown. A file that only imports its transactions is left to their files.
 */
function rethrowsIn(source: Source, analysis: Analysis): KeptCommit[] {
  const { sources, findings, entryPoints } = analysis;
  const own = sources.filter(({ node }) => analysis.calleesAt(node).some(({ kind }) => kind === 'client'));
  const isReported = ({ kind, detail }: Finding): boolean =>
    kind === 'defunct-reuse' || SKIPPED_RECOVERIES.has(detail);
  if (own.length === 0 || findings.some(isReported)) return [];

  function producerAt(commit: TSESTree.Node): string {
    const begin = own.findLast(
      ({ operation, node }) =>
        operation === 'begin' &&
        node.range[0] < commit.range[0] &&
        enclosingFunction(node) === enclosingFunction(commit),
    )?.node;
    return begin?.type === T.CallExpression && begin.callee.type === T.MemberExpression
      ? `\`${shortCode(source.getText(begin.callee.object))}\``
      : 'the producer';
  }

  const all = entryPoints.flatMap(({ outcomes }) => outcomes);
  const ofConsumers = entryPoints.flatMap(({ isConsumer, outcomes }) => (isConsumer ? outcomes : []));
  return all
    .filter(({ call }) => !analysis.calleesAt(call).some(({ kind }) => kind === 'function'))
    .filter((outcome) => keepsBrokenProducer(outcome, all))
    .map(({ call, client, isInjected, isOutOfSight }) => ({
      node: call,
      line: call.loc.start.line,
      cause: isOutOfSight ? 'out-of-sight' : 'rethrow',
      producer: producerAt(call),
      client,
      isInjected,
      isInConsumer: ofConsumers.some((outcome) => outcome.call === call),
    }));
}

/**
 * The handlers that return one status. Importers show only what follows a failed commit, so any other handler
 * counts only in a file that nothing can call.
 */
function statusesIn({ file, root }: ExaminedFile, { ignoredStatuses }: Analysis): KeptCommit[] {
  const mayHaveCallers = (): boolean =>
    root !== undefined && (isInPublishedPackage(file, root) || mayBeImported(file, root));
  return ignoredStatuses
    .filter(({ commit }) => commit?.file === file || !mayHaveCallers())
    .map(({ handler, commit, producer, client }) => ({
      node: handler,
      line: commit?.file === file ? commit.line : undefined,
      cause: 'status',
      producer,
      client,
      isInjected: false,
      isInConsumer: false,
    }));
}

/** The fates at the entry points that no other one calls. */
const outermostOf = (fates: readonly CommitFate[]): CommitFate[] =>
  fates.filter(({ entry }) => !fates.some(({ imported }) => imported.includes(entry)));

const fatesOf = (commit: string, footprints: readonly Footprint[]): CommitFate[] =>
  footprints.flatMap(({ commits }) => commits.filter((fate) => fate.commit === commit));

/** A file, with what the other files of its project have reached. */
interface FileInProject {
  readonly file: string;
  readonly source: Source;
  readonly footprint: Footprint;
  readonly importers: Importers;
  readonly others: readonly Footprint[];
}

type JudgedCommit = KeptCommit & Pick<KeptProducer, 'isConfirmed' | 'kindsInImporters'>;

/** Follows a candidate into the importers. The result is empty if they recover its producer. */
function keptByCallers(candidate: KeptCommit, surroundings: FileInProject): JudgedCommit[] {
  const { line, cause, client, isInjected } = candidate;
  const { file, source, footprint, importers, others } = surroundings;
  const { exist, isComplete } = importers;
  if (line === undefined) return [{ ...candidate, isConfirmed: false, kindsInImporters: [] }];
  const savedLine = savedLineOf(file, source, line);
  const savedCommit = lineKeyOf({ file, line: savedLine ?? 0 });
  const fates = outermostOf([
    ...fatesOf(lineKeyOf({ file, line }), [footprint]),
    ...fatesOf(savedCommit, others),
  ]);
  // Whoever has passed the producer in can replace it, unless they are seen not to.
  const isRecovered = isInjected
    ? !fates.some(({ isKept, imported }) => isKept && imported.length > 0)
    : isComplete && fates.length > 0 && !fates.some(({ isKept }) => isKept);
  const isConfirmed =
    isComplete &&
    (!exist || savedLine !== undefined) &&
    // A wrapper with the Java client's API may recover before it throws.
    (cause === 'status' || client !== 'kip-1050') &&
    !fates.some(({ mayRecover }) => mayRecover);
  if (isRecovered || (cause === 'status' && exist && !isConfirmed)) return [];
  const kindsInImporters = others
    .flatMap(({ recoveryFindings }) => recoveryFindings)
    .flatMap(({ kind, commits }) => (commits.includes(savedCommit) ? kind : []));
  return [{ ...candidate, isConfirmed, kindsInImporters }];
}

/**
 * One result for each producer whose errors are rethrown, and for each handler that returns a status.
 *
 * @param isWanted - Whether the commits of a producer are worth a search of the importers.
 */
export function keptProducersIn(
  linted: ExaminedFile,
  files: ExaminedFiles,
  isWanted: (commits: readonly string[]) => boolean = () => true,
): KeptProducer[] {
  const { file, source, analysis } = linted;
  if (!source || !analysis || runnerCommentIn(source.text)) return [];
  const groups = new Map<string | TSESTree.Node, KeptCommit[]>();
  for (const candidate of [...rethrowsIn(source, analysis), ...statusesIn(linted, analysis)]) {
    appendTo(groups, candidate.cause === 'status' ? candidate.node : candidate.producer, candidate);
  }
  const surroundings = lazy((): FileInProject => {
    const [{ footprint }, importers] = [analysis, importersOf(linted, files)];
    const others = [...footprintsOf(files).filter((other) => other !== footprint), ...importers.footprints];
    return { file, source, footprint, importers, others };
  });
  const commitsOf = (candidates: readonly KeptCommit[]): string[] =>
    candidates.flatMap(({ line }) => (line === undefined ? [] : lineKeyOf({ file, line })));

  return [...groups.values()].flatMap((candidates) => {
    if (!isWanted(commitsOf(candidates))) return [];
    const kept = candidates.flatMap((candidate) => keptByCallers(candidate, surroundings()));
    const [first] = kept.toSorted((a, b) => a.node.range[0] - b.node.range[0]);
    if (!first) return [];
    const seen = kept.filter(({ cause }) => cause !== 'out-of-sight');
    return {
      ...first,
      cause: (seen[0] ?? first).cause,
      commits: commitsOf(kept),
      isConfirmed: seen.some(({ isConfirmed }) => isConfirmed),
      kindsInImporters: kept.flatMap(({ kindsInImporters }) => kindsInImporters),
    };
  });
}
