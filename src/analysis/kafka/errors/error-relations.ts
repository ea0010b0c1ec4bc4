/*
 * How an operation relates to the errors that its path already has: it may retry the failed call, go on with
 * the transaction, or start on other records. That decides which errors the path keeps.
 */
import { profileOf, type ClientId } from '../../../clients/index.ts';
import {
  has,
  wasInvalidated,
  Status,
  STORED,
  withStatus,
  type ErrorRecord,
  type ErrorOrigin,
} from '../../domain/errors.ts';
import { isRecursion, isWithin, type Site } from '../../domain/sites.ts';
import type { State } from '../../domain/state.ts';
import { partsOf, type Term, type Value } from '../../domain/values.ts';
import type { OperationEvent } from '../events.ts';
import { isNextTick, isPeriodicSend } from '../records/periodic-sends.ts';
import { compareInTransaction, compareTransactions } from '../records/record-comparison.ts';
import { isRefetched } from '../records/record-changes.ts';

/** How an operation relates to an error that a handler has caught before it. */
export type Relation =
  /** The failed call is made again. */
  | 'retry'
  /** A new transaction sends the records of the failed one. */
  | 'same-work'
  /** A new transaction sends other records. */
  | 'other-work'
  /** It may be a retry, or other work. */
  | 'undecided'
  /** The transaction of the error goes on. */
  | 'continuation'
  | 'unrelated';

/**
 * Whether an error was raised on this producer. In `for (const producer of producers)`, the same term stands
 * for another producer in the next iteration, so the error is not that one's.
 */
export const isOnProducer = (error: ErrorRecord, producer: Value): boolean =>
  error.producer === producer &&
  !(producer.kind === 'term' && producer.freshTerms.some((freshTerm) => wasInvalidated(error, freshTerm)));

/** Whether a changed term is part of a backoff: an `await`, or a time or random number in the handler. */
function isBackoff({ op, site }: Term, { handler }: ErrorOrigin): boolean {
  if (op === 'await') return true;
  return op === 'volatile' && !!site && !!handler && isWithin(site, handler);
}

/**
 * Whether a failed begin is made again by a loop or by recursion, with nothing to suggest that it is for
 * other work.
 */
function isBeginRepeated(error: ErrorRecord, site: Site, sends: ReadonlySet<Site>): boolean {
  const { loop, invalidated } = error;
  // A loop that sends nothing and takes no next element only repeats the begin.
  const isLoopWithoutSend = loop !== undefined && ![...sends].some((send) => isWithin(send, loop));
  if (isLoopWithoutSend && invalidated.every(({ op }) => op !== 'advanced')) return true;
  // The handler has kept the error for later, as in `failures.push(error)`, and may have moved on.
  if (has(error, STORED)) return false;

  // Otherwise nothing may have changed since the failure, except for the wait before a recursive call.
  return error.origins.some((origin) => {
    if (origin.site === site) return invalidated.length === 0;
    return isRecursion(origin.site, site) && invalidated.every((freshTerm) => isBackoff(freshTerm, origin));
  });
}

/** Whether a loop or recursion has led from an error to a site. */
export const isNextIteration = ({ loop, origins }: ErrorRecord, site: Site): boolean =>
  loop !== undefined || origins.some((origin) => isRecursion(origin.site, site));

/**
 * Whether an operation's transaction is that of an error, begun again by a function that has called itself.
 */
const isRecursiveTransaction = ({ origins }: ErrorRecord, { session }: OperationEvent): boolean =>
  origins.some(({ begin }) => begin && session.begin && isRecursion(begin, session.begin));

/** Whether a failed begin can be repeated. In kafkajs, `transaction()` asks again for a producer id. */
export function canRetryBegin(client: ClientId): boolean {
  const { initialisedBy, ongoingAfterFailedBegin } = profileOf(client).behaviour;
  return initialisedBy === 'begin' && !ongoingAfterFailedBegin;
}

/** Whether a handler guards only a begin and makes another, as in `begin().catch(() => begin())`. */
function isBeginInHandler({ handler, site: failed }: ErrorOrigin, { site, sends }: OperationEvent): boolean {
  const isBetween = ({ at }: Site): boolean =>
    at.file === site.at.file && failed.at.start < at.start && at.start <= site.at.start;
  if (!handler || !isWithin(site, handler) || !isBetween(site)) return false;
  // No send stands between the two begins in the source.
  return ![...sends].some(({ chain }) => chain.some(isBetween));
}

/** Whether an operation is a second attempt at the init, begin or send that has failed on its producer. */
function isSecondAttempt(error: ErrorRecord, event: OperationEvent): boolean {
  const { operation, site, sends } = event;
  if (operation === 'begin') {
    if (canRetryBegin(event.client) && error.origins.some((origin) => isBeginInHandler(origin, event))) {
      return true;
    }
    return isBeginRepeated(error, site, sends) && !isNextTick(event.interpreter, error, site);
  }
  if (operation === 'init') return true; // an init has no records that could differ
  if (operation !== 'send' || has(error, Status.Restarted)) return false; // `relationOf` decides these
  return error.origins.some((origin) => compareInTransaction(event, error, origin) === 'same');
}

/** The purpose of a transaction that began after an error, judged by its first send. */
function purposeOf(error: ErrorRecord, event: OperationEvent): Relation {
  const { operation, session, site, isOnSuccessPath } = event;
  // A transaction without a send is judged at its commit. `Reused` marks an error that was judged before.
  const isFirstSend = operation === 'send' || (operation === 'commit' && session.payloads.length === 0);
  if (has(error, Status.Reused) || !isFirstSend) return 'unrelated';
  // A send that also follows a success is no retry, unless a loop or recursion has led back to it. Even then,
  // it is no retry if it is periodic, like a heartbeat.
  if ((isOnSuccessPath && !isNextIteration(error, site)) || isPeriodicSend(error, event)) return 'other-work';
  const isDifferent = error.origins.every(
    (origin) => compareTransactions(event, error, origin) === 'different',
  );
  return isDifferent ? 'other-work' : 'same-work';
}

export function relationOf(error: ErrorRecord, event: OperationEvent): Relation {
  const { operation, producer, payload } = event;
  if (!has(error, Status.Caught)) return 'unrelated';
  const isSameProducer = isOnProducer(error, producer);
  const isSameOperation = error.table?.operation === operation;
  if (isSameProducer && isSameOperation && isSecondAttempt(error, event)) return 'retry';
  if (isRefetched(payload, error)) return 'undecided';
  if (has(error, Status.Restarted)) return purposeOf(error, event);

  const isOutsideTransaction = operation === 'begin' || operation === 'init' || operation === 'close';
  if (!isSameProducer || isOutsideTransaction) return 'unrelated';
  // A second commit, abort or `sendOffsets` is a retry. A send of the same records was recognised above.
  return isSameOperation && operation !== 'send' ? 'retry' : 'continuation';
}

/**
 * Forgets a producer that was replaced without being closed, once the path has left its errors behind.
 * Otherwise a loop would run again for each phase in which the old producer was dropped.
 */
function forgetReplaced(state: State, before: readonly ErrorRecord[], current: Value): void {
  if (state.errors.length > 0) return;
  for (const error of before) {
    if (error.producer !== current && has(error, Status.Replaced)) {
      state.sessions = state.sessions.filter(({ producer }) => producer !== error.producer);
    }
  }
}

/** An earlier error, updated for an operation that follows it. Undefined if the path can forget the error. */
function withOperation(
  error: ErrorRecord,
  event: OperationEvent,
  relation: Relation,
): ErrorRecord | undefined {
  const { operation, site, producer } = event;
  if (operation === 'close') {
    // A wrapper such as `pify(producer)` is closed with its producer.
    return partsOf(error.producer).includes(producer) ? withStatus(error, Status.ClosedOrReplaced) : error;
  }
  if (!has(error, Status.Caught)) return error;
  if (operation === 'begin') return withStatus(error, Status.Restarted);
  if (relation !== 'continuation') return error;

  if (operation === 'abort') return error.abort ? error : { ...error, abort: site };
  // The commit delivers the records that a failed flush has left in the queue.
  if (operation === 'commit' && has(error, Status.Queued)) return undefined;
  // The application has dealt with its own error, and the transaction goes on.
  return error.table ? error : undefined;
}

/**
 * Drops the errors that an operation supersedes, and notes it in the others. Returns those that the path has
 * left behind for other work.
 */
export function advanceErrors(event: OperationEvent): ErrorRecord[] {
  const { state, site, producer, isOnSuccessPath } = event;
  const { errors } = state;
  const abandoned: ErrorRecord[] = [];
  state.updateErrors((error) => {
    const relation = relationOf(error, event);
    if (relation === 'retry' || relation === 'same-work' || relation === 'undecided') return undefined;
    if (relation !== 'other-work') return withOperation(error, event, relation);

    // The error is kept through a transaction that only follows a failure, such as one for a dead letter.
    const hasMovedOn =
      isNextIteration(error, site) || isRecursiveTransaction(error, event) || isOnSuccessPath;
    if (!hasMovedOn) return withStatus(error, Status.Reused);
    abandoned.push(error);
    return undefined;
  });
  forgetReplaced(state, errors, producer);
  return abandoned;
}
