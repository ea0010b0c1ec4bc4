/*
 * Words the remedy for a broken producer, so that every rule asks for the same one. A remedy has two parts:
 * the errors after which to act, and the action.
 *
 * Readers follow these texts word for word, and shorter ones have left programs broken:
 *
 * - After "close the producer", they never created another.
 * - After "replace the producer", they closed one that was a parameter, and left its owner as it was.
 * - After "any error in the transaction", they left the begin outside the `try`.
 * - After a remedy for only the reported operation, they kept a broken producer after the others.
 */
import type { Finding } from '../../analysis/result.ts';
import { canResumeCommit, closeMethodOf, possibleClients } from '../../clients/derived-facts.ts';
import { profileOf } from '../../clients/index.ts';
import { advice, askingFor, EXIT, remediesOf, type Advice } from './remedies.ts';

/** What the choice of a remedy depends on. */
export type Situation = Pick<
  Finding,
  | 'client'
  | 'ownsProducer'
  | 'hasUnreportedOverlap'
  | 'timerOverlap'
  | 'isInJob'
  | 'hasRunner'
  | 'hasProducerPerCall'
  | 'producerOwner'
  | 'isInConsumer'
  | 'startsConsumer'
  | 'catchesBadRecords'
  | 'callsHeartbeat'
>;

/**
 * Follows any advice to exit outside a consumer. A consumer commits its position with its records; other
 * programs cannot tell after a restart whether their last commit has succeeded.
 */
export const RESTART_RISK = '(a restart may resend committed records)';

export const servesConsumer = ({ isInConsumer, startsConsumer }: Situation): boolean =>
  isInConsumer || startsConsumer;

/** Whether the next run or a restart sends the records of a failed transaction again. */
export const isRelayOrJob = (situation: Situation): boolean =>
  !servesConsumer(situation) && (situation.isInJob || situation.timerOverlap !== undefined);

/** The condition is the commit's own timeout: a commit after a send's timeout would lose records. */
export const REPEAT_COMMIT = 'Try a timed-out commit 3 times';

/** A relay that gives up after a commit's timeout duplicates its records. A runner repeats it already. */
export const shouldRepeatCommit = (situation: Situation): boolean =>
  isRelayOrJob(situation) &&
  canResumeCommit(situation.client) &&
  !situation.hasRunner &&
  situation.producerOwner === undefined;

export const afterAnyError = (situation: Situation): string =>
  shouldRepeatCommit(situation) ? `${REPEAT_COMMIT}, then throw. On any error` : 'After any error';

/**
 * Whether the advice is KIP-1050's, where an abortable error needs only an abort. The Node.js clients differ
 * from it, so they get the simplest safe policy: a new producer after any error.
 */
export function keepsProducerAfterAbort(situation: Situation): boolean {
  const { client, hasProducerPerCall, producerOwner } = situation;
  const isSharedProducer = !servesConsumer(situation) && !hasProducerPerCall && producerOwner === undefined;
  return isSharedProducer && profileOf(client).behaviour.followsKipHandling === true;
}

/** Whether `recoveryAdvice` says what to do with a commit in doubt. The Java API's has no room. */
export const coversCommitInDoubt = (situation: Situation): boolean =>
  shouldRepeatCommit(situation) && !keepsProducerAfterAbort(situation);

/** librdkafka can lose its next record after an abort that has discarded a record which was still queued. */
export const mayLoseRecordAfterAbort = ({ client }: Situation): boolean =>
  profileOf(client).behaviour.losesRecordAfterAbort === true;

/** An overlapping call fails to begin, and its handler would then close the producer under the first call. */
function noOverlapAdvice({ client, timerOverlap, hasUnreportedOverlap }: Situation): Advice | undefined {
  // With the Java client's API, that is left to `no-concurrent-transactions`.
  if (profileOf(client).behaviour.neverQueuesBegins) return undefined;
  // With only a queue, each tick of a timer would read the same unsent rows and queue them again.
  if (timerOverlap) {
    const needsQueueToo = hasUnreportedOverlap && timerOverlap !== 'ticks';
    return needsQueueToo ? 'Queue calls, and skip ticks during a run' : 'Skip timer ticks during a run';
  }
  if (!hasUnreportedOverlap) return undefined;
  // The callers may include a timer in another file.
  return askingFor('queue', 'Queue calls, and let a busy timer skip ticks');
}

/** What to do once the producer is broken, without the final full stop. */
export function recoveryAction(situation: Situation): Advice {
  const { client, ownsProducer, hasProducerPerCall, producerOwner } = situation;
  const close = closeMethodOf(client);

  // A restart continues from the committed offsets, even after a commit in doubt.
  if (servesConsumer(situation)) return advice`${EXIT}, and have a supervisor restart the process`;
  if (producerOwner !== undefined) {
    return advice`${EXIT} ${RESTART_RISK}, unless '${producerOwner}' can replace its producer`;
  }
  // The next call creates a new producer anyway.
  if (hasProducerPerCall) return `${close} the producer, ignoring errors`;

  const replace = askingFor('recreate', 'replace the producer');
  const replacement = ownsProducer
    ? advice`${replace}: ${close} it, ignoring errors, and create a new one when the next transaction starts`
    : advice`${askingFor('exit', 'exit the process')}, or ${replace} in the code that creates it`;
  const noOverlap = noOverlapAdvice(situation);
  return noOverlap ? advice`${replacement}. ${noOverlap}` : replacement;
}

/** Whether a consumer that exits after any error would do so at each rebalance. */
const getsRebalanceErrors = ({ client, callsHeartbeat }: Situation): boolean =>
  callsHeartbeat && possibleClients(client).some((id) => profileOf(id).consumer?.heartbeatRejects);

/** The errors after which a consumer must not exit, in one sentence for each kind. */
function exceptionsToExit(situation: Situation): string[] {
  const sentences: string[] = [];
  // An exit after a bad record would recur at each restart.
  if (situation.catchesBadRecords) {
    sentences.push('Catch parse and validation errors in their own `try`, and set those records aside.');
  }
  if (getsRebalanceErrors(situation)) {
    sentences.push('If `error.type` is REBALANCE_IN_PROGRESS, abort if `isActive()`, and rethrow.');
  }
  return sentences;
}

/** The start of the remedy, which says after which errors to act. */
function errorsToRecoverFrom(situation: Situation): string {
  const exceptions = servesConsumer(situation) ? exceptionsToExit(situation) : [];
  if (exceptions.length > 0) {
    return `${exceptions.join(' ')} After any other error, even from the begin or the abort,`;
  }

  if (keepsProducerAfterAbort(situation)) {
    return "Abort only after TransactionAbortableException, a send's timeout or an error of your own. After any other error, or a failed abort,";
  }

  const errors = `${afterAnyError(situation)}, even from the begin or the abort,`;
  // If the advice is to exit after any error, one malformed request would end the server.
  const mayExit = remediesOf(recoveryAction(situation)).includes('exit');
  return situation.catchesBadRecords && mayExit ? `Handle invalid input before the begin. ${errors}` : errors;
}

/** The whole remedy, in full sentences. */
export const recoveryAdvice = (situation: Situation): Advice =>
  advice`${errorsToRecoverFrom(situation)} ${recoveryAction(situation)}.`;

/** The remedy that follows a sentence which has said when to abort. */
export const recoveryAfterAbort = (situation: Situation, ifAbortFails = 'After a failed abort'): Advice =>
  keepsProducerAfterAbort(situation)
    ? advice`${ifAbortFails}, and after any error that is not abortable, ${recoveryAction(situation)}.`
    : recoveryAdvice(situation);

/** Whether a rethrow is all that is missing. A consumer must exit instead. */
export const recoversAlready = (finding: Finding): boolean =>
  finding.recoversOnThrow && !servesConsumer(finding);

/** A first step, and then a remedy, unless the code has that already. */
export const withRecovery = (finding: Finding, step: Advice, remedy = recoveryAdvice(finding)): Advice =>
  recoversAlready(finding) ? advice`${step}.` : advice`${step}. ${remedy}`;
