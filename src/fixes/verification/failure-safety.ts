/* Judges what follows a failure that the unchanged program retries or ignores, once a fix lets it through. */
import type { Analysis, EntryPoint, ErrorOutcome, Finding } from '../../analysis/result.js';
import { breaksOnFailedEnd, breaksOnFailedSend } from '../../clients/derived-facts.js';
import { profileOf } from '../../clients/index.js';
import { contains } from '../../support/syntax/enclosing.js';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.js';
import { alwaysLeaves, exitsOf, isProcessExit } from '../../support/syntax/exits.js';
import { isCanonicalName } from '../../taxonomy/index.js';
import {
  CALLERS_PRODUCER,
  hasReason,
  LOSES_RECORD,
  LOSES_RECOVERY,
  MAY_DROP_RECORDS,
  MAY_GO_UNREPORTED,
  MAY_RESUME,
  NEEDS_REVIEW,
  SAFE,
  STILL_OPEN,
  UNRESOLVED,
  weakest,
  type Applicability,
} from '../applicability.js';
import type { ToOld } from '../editing/change.js';
import { enclosingStatement, statementsAfter } from '../editing/statements.js';
import { NEVER_REUSED, outcomesIn, errorOutcomesOf, RECOVERED } from './recovery.js';

/** Whether the second abort of a finding may run and succeed, so that removing it may lose a recovery. */
export function mayNeedSecondAbort({ kind, client, deadTest, quoted = {} }: Finding): boolean {
  if (kind === 'abort-loop') return !deadTest && !breaksOnFailedEnd(client);
  if (kind !== 'abortable-test') return false;

  // Contrary to KIP-1050, librdkafka can mark a refused abort as abortable. The test can then be true, unless
  // it reads a flag that the client never sets, or compares with the name of a Java class.
  const { hasAbortableAbort, alwaysFalse } = profileOf(client).behaviour;
  return (
    hasAbortableAbort === true &&
    !alwaysFalse.includes(quoted['property'] ?? '') &&
    !isCanonicalName(quoted['spelling'] ?? '')
  );
}

/** Whether `process.exit()` follows even an abort that succeeds, so that a second attempt saves nothing. */
function exitsAfter(abort: TSESTree.Node): boolean {
  const end = [enclosingStatement(abort) ?? abort, ...statementsAfter(abort)].find(
    (statement) => alwaysLeaves(statement) || exitsOf([statement]).length > 0,
  );
  return end?.type === T.ExpressionStatement && isProcessExit(end.expression);
}

function safetyOfOutcomes(finding: Finding, outcomes: readonly ErrorOutcome[]): Applicability {
  if (mayNeedSecondAbort(finding)) return safetyWithoutSecondAbort(finding, outcomes);
  if (finding.kind === 'resend') return safetyWithoutResend(finding, outcomes);
  return finding.kind === 'commit-after-failed-send' ? safetyOfReporting(finding, outcomes) : SAFE;
}

function safetyWithoutSecondAbort({ kind, call }: Finding, outcomes: readonly ErrorOutcome[]): Applicability {
  if (kind === 'abort-loop' && exitsAfter(call)) return NEEDS_REVIEW;

  // A second abort recovers from a timeout of the first. Without it, the program recovers only if it
  // replaces the producer.
  const unrecovered = outcomes.filter(({ fate }) =>
    kind === 'abort-loop' ? fate !== 'replaced' && fate !== 'discarded' : fate === 'kept',
  );
  if (unrecovered.some(({ fate }) => fate === 'exits')) return LOSES_RECOVERY;
  return unrecovered.length > 0 ? MAY_RESUME : SAFE;
}

/** The tier by whether other code learns that a send has failed. */
function safetyOfReporting({ kind }: Finding, outcomes: readonly ErrorOutcome[]): Applicability {
  if (outcomes.some(({ isSurfaced }) => !isSurfaced)) return MAY_GO_UNREPORTED;
  // A handler that catches a failure may answer 200, so a response does not prove that it is passed on.
  return kind === 'resend' && outcomes.some(({ isFailure }) => !isFailure) ? MAY_DROP_RECORDS : SAFE;
}

function safetyWithoutResend(finding: Finding, outcomes: readonly ErrorOutcome[]): Applicability {
  const { client, operation } = finding;
  // If the failure is at most logged and the transaction goes on, the record is lost without the resend.
  const isIgnored = ({ isSurfaced, isAborted, fate }: ErrorOutcome): boolean =>
    !isSurfaced && !isAborted && !RECOVERED.includes(fate);
  if (outcomes.some(isIgnored)) return UNRESOLVED;

  const reporting = safetyOfReporting(finding, outcomes);
  if (!breaksOnFailedSend(client) || operation !== 'send') {
    const staysOpen = outcomes.some(({ fate, isAborted }) => fate === 'kept' && !isAborted);
    return weakest(reporting, staysOpen ? STILL_OPEN : SAFE);
  }

  // With kafkajs and Platformatic, an abort after a failed send leaves wrong sequence numbers, so the
  // producer must not be used again. Closing is not enough with kafkajs, whose producer can be reconnected.
  const { canReconnect } = profileOf(client).behaviour;
  const reusable = outcomes.filter(({ fate }) =>
    fate === 'closed' ? canReconnect : !NEVER_REUSED.includes(fate),
  );
  if (reusable.some(({ fate }) => fate !== 'returned')) return LOSES_RECORD;
  return weakest(reporting, reusable.length > 0 || outcomes.length === 0 ? CALLERS_PRODUCER : SAFE);
}

/** Whether a resend passes its own failure on. The first send must then do so, once the resend is gone. */
function surfacesSecondFailure({ kind, node, call }: Finding, analysis: Analysis): boolean {
  const outcomes = kind === 'resend' && !contains(node, call) ? outcomesIn(analysis, node) : [];
  return outcomes.length > 0 && outcomes.every(({ isSurfaced }) => isSurfaced);
}

/**
 * Like `safetyOfOutcomes`, but if the producer is left to callers in other files, also analyses what they do
 * with it.
 */
export function safetyOfFailure(
  finding: Finding,
  before: Analysis,
  after: Analysis,
  toOld: ToOld,
): Applicability {
  // No error has reached a retry behind a dead test, so none goes another way without it.
  if (finding.deadTest) return SAFE;
  const local = safetyOfOutcomes(finding, errorOutcomesOf(finding, after, toOld));
  if (hasReason(local, MAY_GO_UNREPORTED) && surfacesSecondFailure(finding, before)) return UNRESOLVED;
  // These reasons concern what becomes of the producer, which a caller may take care of.
  if (!hasReason(local, LOSES_RECORD, CALLERS_PRODUCER, MAY_RESUME, STILL_OPEN)) return local;

  const outer = outcomesInCallers(finding, after, toOld);
  return outer ? weakest(NEEDS_REVIEW, safetyOfOutcomes(finding, outer)) : local;
}

/**
 * What the callers in other files do with the errors of a finding. Undefined unless they reach each entry
 * point that has those errors.
 */
function outcomesInCallers(finding: Finding, after: Analysis, toOld: ToOld): ErrorOutcome[] | undefined {
  const local = errorOutcomesOf(finding, after, toOld);
  const callers = after.callers().flatMap(({ entryPoints }) => entryPoints);
  const outer = errorOutcomesOf(finding, { entryPoints: callers }, toOld);
  const isFollowed = ({ node, outcomes }: EntryPoint): boolean =>
    !outcomes.some((outcome) => local.includes(outcome)) ||
    callers.some(({ calls }) => !node || calls.has(node));
  return outer.length > 0 && after.entryPoints.every(isFollowed) ? outer : undefined;
}
