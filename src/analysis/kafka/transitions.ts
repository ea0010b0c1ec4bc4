/*
 * The transition table: what an operation does to the typestate, and how it can fail. A failing operation
 * gives one state whose error can be any of the operation's variants. A path follows one failure at a time,
 * and in addition the failure of the abort that cleans up after it.
 */
import { profileOf, type ClientId } from '../../clients/index.js';
import {
  has,
  wasInvalidated,
  joinPayloads,
  newError,
  Status,
  STORED,
  withStatus,
  type ErrorRecord,
  type ErrorOrigin,
} from '../domain/errors.js';
import { hasEnded, type Phase, type Session } from '../domain/sessions.js';
import { isRecursion, isWithin, type Site } from '../domain/sites.js';
import { returning, throwing, type Outcome, type State } from '../domain/state.js';
import { partsOf, type Term, type Value, type Values } from '../domain/values.js';
import { endPath } from '../engine/abandoned-paths.js';
import type { Operation } from '../../taxonomy/index.js';
import { kindOf } from './api.js';
import type { ClientCall, OperationEvent } from './events.js';
import { isNextTick, isPeriodicSend } from './periodic-sends.js';
import { compareInTransaction, compareTransactions } from './record-comparison.js';
import { isRefetched } from './records.js';

/**
 * The phase after an operation has succeeded, and after it has failed. An operation that is not listed keeps
 * the phase.
 */
const PHASES: Partial<Record<Operation, { readonly success: Phase; readonly failure?: Phase }>> = {
  begin: { success: 'open' },
  commit: { success: 'committed', failure: 'committing' },
  abort: { success: 'aborted', failure: 'aborting' },
};

/** How an operation relates to an error that a handler has caught before it. */
export type Relation =
  /** The failed call is made again. */
  | 'retry'
  /** A new transaction does the same work, or other work. */
  | 'same-work'
  | 'other-work'
  /** It may be a retry, or other work. */
  | 'undecided'
  /** The transaction of the error goes on. */
  | 'continuation'
  | 'unrelated';

export const isOnProducer = (error: ErrorRecord, producer: Value): boolean =>
  error.producer === producer &&
  !(producer.kind === 'term' && producer.freshTerms.some((freshTerm) => wasInvalidated(error, freshTerm)));

/**
 * Whether an operation initialises a closed producer again, with a client for which that makes it a new one.
 */
export const isRenewal = ({ operation, session, client }: OperationEvent): boolean =>
  operation === 'init' && session.isClosed && profileOf(client).behaviour.renewedByReconnect;

/** Whether a call is the `connect()` with which an owner replaces the producer that it has discarded. */
export const isRenewalByOwner = ({ name, receiver, producer, invocation }: ClientCall): boolean =>
  name === 'connect' &&
  kindOf(receiver) === 'context' &&
  invocation.state.sessionOf(producer)?.renewal === 'due';

/** Whether a new value is only a wait, or a time or random number in the handler, as for jitter. */
const isBackoff = ({ op, site }: Term, { handler }: ErrorOrigin): boolean =>
  op === 'await' || (op === 'volatile' && !!site && !!handler && isWithin(site, handler));

/**
 * Whether a failed begin is made again by a loop or by recursion, with nothing to suggest that it is for
 * other work.
 */
const isBeginRepeated = (error: ErrorRecord, site: Site, sends: ReadonlySet<Site>): boolean =>
  (error.loop !== undefined &&
    ![...sends].some((send) => error.loop && isWithin(send, error.loop)) &&
    error.invalidated.every(({ op }) => op !== 'advanced')) ||
  (!has(error, STORED) &&
    error.origins.some((origin) =>
      origin.site === site
        ? error.invalidated.length === 0
        : isRecursion(origin.site, site) &&
          error.invalidated.every((freshTerm) => isBackoff(freshTerm, origin)),
    ));

/** Whether a loop or recursion has led from an error to a site. */
export const isNextIteration = ({ loop, origins }: ErrorRecord, site: Site): boolean =>
  loop !== undefined || origins.some((origin) => isRecursion(origin.site, site));

/**
 * Whether an operation's transaction is that of an error, begun again by a function that has called itself.
 */
const isRecursiveTransaction = ({ origins }: ErrorRecord, { session }: OperationEvent): boolean =>
  origins.some(({ begin }) => begin && session.begin && isRecursion(begin, session.begin));

/** kafkajs's `transaction()` asks for a producer id until it has one, so a second call can succeed. */
export function canRetryBegin(client: ClientId): boolean {
  const { initialisedBy, ongoingAfterFailedBegin } = profileOf(client).behaviour;
  return initialisedBy === 'begin' && !ongoingAfterFailedBegin;
}

/** Whether a handler guards only a begin and makes another, as in `begin().catch(() => begin())`. */
function isBeginInHandler({ handler, site: failed }: ErrorOrigin, { site, sends }: OperationEvent): boolean {
  const isBetween = ({ at }: Site): boolean =>
    at.file === site.at.file && failed.at.start < at.start && at.start <= site.at.start;
  return (
    !!handler &&
    isWithin(site, handler) &&
    isBetween(site) &&
    ![...sends].some(({ chain }) => chain.some(isBetween))
  );
}

/** Whether an operation is a second attempt at the start or the send that has failed on its producer. */
function isSecondAttempt(error: ErrorRecord, event: OperationEvent): boolean {
  const { operation, site, sends } = event;
  if (operation === 'begin') {
    if (canRetryBegin(event.client) && error.origins.some((origin) => isBeginInHandler(origin, event))) {
      return true;
    }
    return isBeginRepeated(error, site, sends) && !isNextTick(event.interpreter, error, site);
  }
  if (operation !== 'send' || has(error, Status.Restarted)) return operation === 'init';
  return error.origins.some((origin) => compareInTransaction(event, error, origin) === 'same');
}

/** The purpose of a transaction that began after an error, judged by its first send. */
function purposeOf(error: ErrorRecord, event: OperationEvent): Relation {
  const { operation, session, site, isOnSuccessPath } = event;
  const isFirst = operation === 'send' || (operation === 'commit' && session.payloads.length === 0);
  if (has(error, Status.Reused) || !isFirst) return 'unrelated';
  // A second call that also follows a success is no retry.
  if ((isOnSuccessPath && !isNextIteration(error, site)) || isPeriodicSend(error, event)) return 'other-work';
  const isDifferent = error.origins.every(
    (origin) => compareTransactions(event, error, origin) === 'different',
  );
  return isDifferent ? 'other-work' : 'same-work';
}

export function relationOf(error: ErrorRecord, event: OperationEvent): Relation {
  const { operation, producer, payload } = event;
  if (!has(error, Status.Caught)) return 'unrelated';
  const isOwn = isOnProducer(error, producer);
  const failed = error.table?.operation;
  if (isOwn && failed === operation && isSecondAttempt(error, event)) return 'retry';
  if (isRefetched(payload, error)) return 'undecided';
  if (has(error, Status.Restarted)) return purposeOf(error, event);
  if (!isOwn || operation === 'begin' || operation === 'init' || operation === 'close') return 'unrelated';
  return failed === operation && operation !== 'send' ? 'retry' : 'continuation';
}

/**
 * Forgets a producer that was replaced without being closed, once the path has left its errors behind.
 * Otherwise a loop would run again for each phase in which the old producer was dropped.
 */
function forgetReplaced(state: State, before: readonly ErrorRecord[], current: Value): void {
  for (const error of state.errors.length === 0 ? before : []) {
    if (error.producer !== current && has(error, Status.Replaced)) {
      state.sessions = state.sessions.filter(({ producer }) => producer !== error.producer);
    }
  }
}

/**
 * Gives up the errors that an operation supersedes, and notes it in the others. Gives those that the path has
 * left behind for other work.
 */
export function advanceErrors(event: OperationEvent): ErrorRecord[] {
  const { state, operation, site, producer, isOnSuccessPath } = event;
  const { errors } = state;
  const abandoned: ErrorRecord[] = [];
  state.updateErrors((error) => {
    const relation = relationOf(error, event);
    if (relation === 'retry' || relation === 'same-work' || relation === 'undecided') return undefined;
    if (relation === 'other-work') {
      if (!isNextIteration(error, site) && !isRecursiveTransaction(error, event) && !isOnSuccessPath) {
        return withStatus(error, Status.Reused);
      }
      abandoned.push(error);
      return undefined;
    }
    if (operation === 'close') {
      // A wrapper such as `pify(producer)` is closed with its producer.
      return partsOf(error.producer).includes(producer) ? withStatus(error, Status.ClosedOrReplaced) : error;
    }
    if (!has(error, Status.Caught)) return error;
    if (operation === 'begin') return withStatus(error, Status.Restarted);
    if (relation !== 'continuation') return error;
    if (operation === 'abort') return error.abort ? error : { ...error, abort: site };
    if (operation === 'commit' && has(error, Status.Queued)) return undefined;
    // The application has dealt with its own error, and the transaction goes on.
    return error.table ? error : undefined;
  });
  forgetReplaced(state, errors, producer);
  return abandoned;
}

function canFail({ state, operation, session }: OperationEvent): boolean {
  if (operation === 'close' || session.isClosed) return false;
  const others = state.errors.filter(
    ({ table }) => table && !(table.operation === operation && operation === 'begin'),
  );
  return operation === 'abort'
    ? others.every(({ table }) => table?.operation !== 'abort')
    : others.length === 0;
}

function nextSession(
  { operation, session, site, payload, method }: OperationEvent,
  result: 'success' | 'failure',
  handle: Value,
): Session {
  if (operation === 'close') {
    return { ...session, isClosed: true, renewal: method.role === 'discard' ? 'due' : undefined };
  }
  if (operation === 'init') {
    return { ...session, setup: session.setup && result === 'success' ? 'initialised' : undefined };
  }
  const phase = PHASES[operation]?.[result];
  if (operation === 'begin') {
    return phase
      ? {
          ...session,
          phase,
          handle,
          begin: site,
          setup: session.isEscaped || session.setup !== 'new' ? undefined : 'new',
          end: undefined,
          payloads: [],
          raceLoser: undefined,
          isEscaped: false,
          doubt: undefined,
          isClosed: false,
        }
      : session;
  }
  if (phase) {
    return { ...session, phase, end: site, raceLoser: undefined, isEscaped: false, doubt: undefined };
  }
  return operation === 'send' && payload
    ? { ...session, payloads: joinPayloads(session.payloads, [payload]) }
    : session;
}

function fail(values: Values, event: OperationEvent, state: State, bit: number): Outcome {
  const { operation, call, site, session, payload, producer } = event;
  const sent = operation === 'begin' || operation === 'init' ? [] : session.payloads;
  const payloads =
    operation === 'send' && payload ? [payload, ...sent.filter((other) => other !== payload)] : sent;
  const begin = operation === 'begin' ? site : session.begin;
  state.putError(newError(bit, producer, { site, call, begin, mask: call.table.all, payloads }));
  state.putSession(nextSession(event, 'failure', session.handle));
  forgetClosed(state, producer);
  return throwing(state, values.term('error', [], { taint: bit }));
}

/** Once another producer is at work, nothing more is to be learned from a closed one. */
function forgetClosed(state: State, current: Value): void {
  const isNeeded = ({ isClosed, producer }: Session): boolean =>
    !isClosed || producer === current || state.errors.some((error) => error.producer === producer);
  if (!state.sessions.every(isNeeded)) state.sessions = state.sessions.filter(isNeeded);
}

/**
 * Runs an operation. `result` is what it gives if it succeeds, and `bit` identifies its error. Without one it
 * does not fail.
 */
export function transition(
  values: Values,
  event: OperationEvent,
  result: Value,
  bit: number | undefined,
): Outcome[] {
  const { state, operation, session, client, producer } = event;
  // The client refuses to go on with a transaction that has ended.
  if (
    (hasEnded(session) || session.phase === 'aborting') &&
    !session.isEscaped &&
    (operation === 'send' || operation === 'sendOffsets' || operation === 'commit')
  ) {
    return endPath(event.interpreter, event, 'refused');
  }
  forgetClosed(state, producer);
  const failure = bit !== undefined && canFail(event) ? [fail(values, event, state.fork(), bit)] : [];
  const handle = profileOf(client).behaviour.operationsOn === 'handle' ? result : producer;
  state.putSession(nextSession(event, 'success', handle));
  return [returning(state, result), ...failure];
}
