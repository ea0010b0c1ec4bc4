/* Judges what becomes of the producer after a failure that the unchanged program retries. */
import { isGone } from '../../analysis/checks/recovery/fates/fate.ts';
import type { Analysis, EntryPoint, ErrorOutcome, Finding } from '../../analysis/result.ts';
import { breaksOnFailedEnd, breaksOnFailedSend } from '../../clients/derived-facts.ts';
import { profileOf } from '../../clients/index.ts';
import { AST_NODE_TYPES as T, type TSESTree } from '../../support/syntax/estree.ts';
import { alwaysLeaves, exitsOf, isProcessExit } from '../../support/syntax/exits.ts';
import { isCanonicalName } from '../../taxonomy/index.ts';
import {
  LOSES_RECOVERY,
  NEEDS_REVIEW,
  REUSES_PRODUCER,
  SAFE,
  weakest,
  type Applicability,
} from '../applicability.ts';
import type { ToOld } from '../editing/change.ts';
import { enclosingStatement, statementsAfter } from '../editing/statements.ts';
import { errorOutcomesOf, inCallers } from './recovery.ts';

/** This file leaves a broken producer as it is, so the callers in other files decide. */
const LEFT_TO_CALLERS: Applicability = { ...NEEDS_REVIEW };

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
  const { kind, operation, client } = finding;
  const breaksProducer = kind === 'resend' && operation === 'send' && breaksOnFailedSend(client);
  return breaksProducer ? safetyWithoutResend(finding, outcomes) : SAFE;
}

function safetyWithoutSecondAbort({ kind, call }: Finding, outcomes: readonly ErrorOutcome[]): Applicability {
  if (kind === 'abort-loop' && exitsAfter(call)) return NEEDS_REVIEW;

  // A second abort recovers from a timeout of the first. Without it, the program recovers only if it
  // replaces the producer.
  const unrecovered = outcomes.filter(({ fate }) =>
    kind === 'abort-loop' ? fate !== 'replaced' && fate !== 'discarded' : fate === 'kept',
  );
  if (unrecovered.some(({ fate }) => fate === 'exits')) return LOSES_RECOVERY;
  return unrecovered.length > 0 ? LEFT_TO_CALLERS : SAFE;
}

function safetyWithoutResend({ client }: Finding, outcomes: readonly ErrorOutcome[]): Applicability {
  // With kafkajs and Platformatic, an abort after a failed send leaves wrong sequence numbers, so the
  // producer must not be used again. Closing is not enough with kafkajs, whose producer can be reconnected.
  const { canReconnect } = profileOf(client).behaviour;
  const reusable = outcomes.filter(({ fate }) => (fate === 'closed' ? canReconnect : !isGone(fate)));
  if (reusable.some(({ fate }) => fate !== 'returned')) return REUSES_PRODUCER;
  return reusable.length > 0 || outcomes.length === 0 ? LEFT_TO_CALLERS : SAFE;
}

/**
 * Like `safetyOfOutcomes`, but if the producer is left to callers in other files, also analyses what they do
 * with it.
 */
export function safetyOfFailure(finding: Finding, after: Analysis, toOld: ToOld): Applicability {
  // No error has reached a retry behind a dead test, so none goes another way without it.
  if (finding.deadTest) return SAFE;
  const local = safetyOfOutcomes(finding, errorOutcomesOf(finding, after, toOld));
  if (local !== REUSES_PRODUCER && local !== LEFT_TO_CALLERS) return local;

  const outer = outcomesInCallers(finding, after, toOld);
  return outer ? weakest(NEEDS_REVIEW, safetyOfOutcomes(finding, outer)) : local;
}

/**
 * What the callers in other files do with the errors of a finding. Undefined unless they reach each entry
 * point that has those errors.
 */
function outcomesInCallers(finding: Finding, after: Analysis, toOld: ToOld): ErrorOutcome[] | undefined {
  if (!after.callers().every(({ isComplete }) => isComplete)) return undefined;
  const local = errorOutcomesOf(finding, after, toOld);
  const callers = inCallers(after);
  const outer = errorOutcomesOf(finding, callers, toOld);
  const isFollowed = ({ node, outcomes }: EntryPoint): boolean =>
    !outcomes.some((outcome) => local.includes(outcome)) ||
    callers.entryPoints.some(({ calls }) => !node || calls.has(node));
  return outer.length > 0 && after.entryPoints.every(isFollowed) ? outer : undefined;
}
