import { lineKeyOf } from '../../../analysis/results/line-key.js';
import type { Analysis, CommitFate, ErrorOutcome, Finding, Footprint } from '../../../analysis/result.js';
import type { ClientId } from '../../../clients/index.js';
import { breaksOnFailedEnd } from '../../../clients/possible-clients.js';
import { shortCode } from '../../terminal/short-code.js';
import { realPathOf } from '../../../analysis/project/file-system.js';
import { importersOf } from '../../../analysis/project/package-index.js';
import { projectRootOf } from '../../../analysis/project/resolution/project-root.js';
import { runnerCommentIn } from '../../../analysis/project/runner-comment.js';
import { appendTo } from '../../../support/multimap.js';
import { enclosingFunction } from '../../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../../support/syntax/estree.js';
import type { RecipeName } from '../../recipes.js';
import { contextOf, type SourceFile } from '../../source-file.js';
import { recipeForCallers, recipePointer } from '../recipe-pointer.js';
import { producerApiOf } from '../recreation.js';
import { KEPT_PRODUCER, type Note, type Report } from '../result.js';

/** A commit whose failure leaves its producer in use. */
export interface KeptProducer {
  readonly source: SourceFile;
  readonly line: number;
  /** As the note names it. */
  readonly producer: string;
  readonly client: ClientId;
  readonly isInjected: boolean;
  readonly isOutOfSight: boolean;
  readonly isInConsumer: boolean;
}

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
  return (
    breaksOnFailedEnd(client) ||
    (rows.has('unknown') &&
      all.every((other) => other.call !== call || (other.fate === 'kept' && !other.mayRecoverLater)))
  );
}

/**
 * The producers that outlive a failed commit whose error goes to an unknown caller. No rule can report them:
 * the caller may end the process. A file that reaches its producer only through other files is left to those.
 */
export function keptProducersIn(source: SourceFile, analysis: Analysis): KeptProducer[] {
  const { text } = source;
  if (runnerCommentIn(text)) return [];
  const own = analysis.sources.filter(({ node }) =>
    analysis.calleesAt(node).some(({ kind }) => kind === 'client'),
  );
  if (
    own.length === 0 ||
    analysis.findings.some(({ kind, detail }) => kind === 'defunct-reuse' || SKIPPED_RECOVERIES.has(detail))
  ) {
    return [];
  }

  function producerAt(commit: TSESTree.Node): string {
    const begin = own.findLast(
      ({ operation, node }) =>
        operation === 'begin' &&
        node.range[0] < commit.range[0] &&
        enclosingFunction(node) === enclosingFunction(commit),
    )?.node;
    return begin?.type === T.CallExpression && begin.callee.type === T.MemberExpression
      ? `\`${shortCode(text.replace(/^\uFEFF/, '').slice(...begin.callee.object.range))}\``
      : 'the producer';
  }

  const all = analysis.entryPoints.flatMap(({ outcomes }) => outcomes);
  const ofConsumers = new Set(
    analysis.entryPoints.flatMap(({ isConsumer, outcomes }) =>
      isConsumer ? outcomes.map(({ call }) => call) : [],
    ),
  );
  return all.flatMap((outcome) => {
    const { call, client, isInjected, isOutOfSight = false } = outcome;
    const isImported = analysis.calleesAt(call).some((callee) => callee.kind === 'function');
    return isImported || !keepsBrokenProducer(outcome, all)
      ? []
      : {
          source,
          line: call.loc.start.line,
          producer: producerAt(call),
          client,
          isInjected,
          isOutOfSight,
          isInConsumer: ofConsumers.has(call),
        };
  });
}

/**
 * Whether the run has checked each importer of the file, and none of the outermost callers keeps the
 * producer.
 */
function isRecoveredByCallers(
  { source, line, isInjected }: KeptProducer,
  commits: readonly CommitFate[],
  checked: ReadonlySet<string>,
): boolean {
  const file = realPathOf(source.path);
  const fates = commits.filter(({ commit }) => commit === lineKeyOf({ file, line }));
  const outermost = fates.filter(({ entry }) => !fates.some(({ imported }) => imported.includes(entry)));
  // Whoever has passed the producer in can replace it, unless the run has seen that they do not.
  if (isInjected) return !outermost.some(({ isKept, imported }) => isKept && imported.length > 0);
  if (outermost.length === 0 || outermost.some(({ isKept }) => isKept)) return false;
  const root = projectRootOf(file, realPathOf(contextOf(source).cwd));
  return importersOf(file, root).every((importer) => checked.has(importer));
}

function noteOn(
  { source, line, producer, client, isInConsumer, isOutOfSight }: KeptProducer,
  recipe: RecipeName | undefined,
  invocation: string,
): Note {
  const recreate = isOutOfSight
    ? 'Make sure that it exits or recreates the producer.'
    : 'Recreate the producer after a failed begin, send, commit or abort, unless every caller then exits.';
  const help = isInConsumer
    ? 'Make sure that the process exits with a failure, so that a restart continues from the committed offsets.'
    : recreate;
  const fate = isOutOfSight
    ? 'the analysis cannot see whether the code that gets the error recovers'
    : 'no recovery was found';
  return {
    kind: KEPT_PRODUCER,
    file: source.name,
    line,
    message: `A failed commit can leave ${producer} unusable, and ${fate}. ${help}`,
    ...(!isInConsumer && { recreate: producerApiOf(client) }),
    ...(recipe && recipePointer(recipe, client, source, invocation)),
  };
}

/**
 * One note for each producer of a file, at its first commit.
 *
 * @param checked - The real paths of the files of the run.
 */
export function keptProducerNotes(
  kept: readonly KeptProducer[],
  footprints: readonly Footprint[],
  checked: ReadonlySet<string>,
  invocation: string,
): Note[] {
  const commits = footprints.flatMap((footprint) => footprint.commits);
  const byProducer = new Map<string, KeptProducer[]>();
  for (const commit of kept) {
    if (isRecoveredByCallers(commit, commits, checked)) continue;
    appendTo(byProducer, `${commit.source.name} ${commit.producer}`, commit);
  }
  return Array.from(byProducer.values(), (own) => {
    const first = own.reduce((a, b) => (b.line < a.line ? b : a));
    const file = realPathOf(first.source.path);
    const isOutOfSight = own.every((commit) => commit.isOutOfSight);
    const commitKeys = own.map(({ line }) => lineKeyOf({ file, line }));
    const recipe = first.isInConsumer ? 'consumer' : recipeForCallers(commitKeys, footprints);
    return { ...noteOn({ ...first, isOutOfSight }, recipe, invocation), commitKeys };
  });
}

/** Whether each transaction of a note has a report that already asks for a new producer or an exit. */
export const isCoveredBy = (reports: readonly Report[], { commitKeys }: Note): boolean =>
  commitKeys?.every((commit) => reports.some((report) => report.commitKeys?.includes(commit))) ?? false;
