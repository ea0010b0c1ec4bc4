/* What must hold in every run, stated over its trace. Nothing here depends on the analysis. */
import type { FindingKind } from '../../../src/analysis/checks/finding-kind.ts';
import { profileOf, type Behaviour, type ClientId, type ErrorVariant } from '../../../src/clients/index.ts';
import { categoryOverrideOf } from '../../../src/clients/overrides.ts';
import { categoryOf, type Category, type Operation } from '../../../src/taxonomy/index.ts';
import type { OperationEvent, Fault, Trace } from './trace.ts';

/** The findings that correspond to an invariant. */
export interface Reporters {
  /** The kinds that predict its violation. */
  readonly kinds: readonly FindingKind[];
  /** The kinds of mistakes that lead to it, and are reported in its place. */
  readonly causes: readonly FindingKind[];
}

export const INVARIANTS = {
  /**
   * Records are not sent again in a transaction after a retriable error of their send, or of a later
   * sendOffsets.
   */
  'sent-again': { kinds: ['resend'], causes: ['floating'] },
  /**
   * Records are not sent again in a transaction after its commit has failed, or after an abortable or
   * configuration error. A violation is minor: it confirms a finding, but does not require one.
   */
  'sent-in-vain': { kinds: ['resend'], causes: [] },
  /**
   * No other records are sent in a transaction after a retriable, abortable or configuration error. A
   * violation is minor, and confirms only a finding that does not say that the records are the same.
   */
  'sent-others': { kinds: ['resend'], causes: [] },
  /** A transaction is not committed without the records that failed in it. */
  'committed-without': {
    kinds: ['commit-after-failed-send'],
    causes: ['resend', 'floating', 'defunct-reuse', 'futile-retry'],
  },
  /** No abort follows a commit that has succeeded or is in doubt. */
  'aborted-after-commit': { kinds: ['abort-after-commit'], causes: ['defunct-reuse'] },
  /** Records that are or may be committed are not sent in another transaction. */
  'sent-after-commit': { kinds: ['replay'], causes: ['futile-retry', 'defunct-reuse'] },
  /** Every transaction ends before the program goes on. */
  'left-open': { kinds: ['left-open'], causes: ['floating'] },
  /** Only abort and close are called on a producer that an error has made unusable. */
  'unusable-producer': {
    kinds: ['futile-retry', 'defunct-reuse', 'swallowed'],
    causes: ['resend', 'commit-after-failed-send', 'abort-loop', 'replay', 'floating'],
  },
  /**
   * No transaction begins on a producer whose sequence numbers may differ from the broker's since a send
   * failed.
   */
  'stale-sequence': {
    kinds: ['defunct-reuse'],
    causes: ['resend', 'commit-after-failed-send', 'futile-retry', 'floating'],
  },
  /** A failure that does not go away is not retried for ever. */
  endless: {
    kinds: ['futile-retry'],
    causes: ['resend', 'abort-loop', 'replay', 'defunct-reuse', 'floating'],
  },
  /** An application-recoverable error is propagated, or the producer is replaced. */
  'error-lost': {
    kinds: ['swallowed'],
    causes: [
      'resend',
      'futile-retry',
      'commit-after-failed-send',
      'abort-loop',
      'abortable-test',
      'replay',
      'floating',
      'defunct-reuse',
      'abort-after-commit',
      'unguarded-abort',
    ],
  },
  /** Every operation settles before its transaction ends and before the caller goes on. */
  'not-awaited': { kinds: ['floating'], causes: [] },
  /** Nothing is sent or committed outside of a transaction while it is open. */
  outside: { kinds: ['outside'], causes: [] },
  /** A failed abort is not repeated, except after a time-out that the client resumes. */
  'aborted-again': { kinds: ['abort-loop'], causes: [] },
  /** The error of an abort does not replace the error that led to the abort. */
  'cause-lost': { kinds: ['unguarded-abort'], causes: ['abort-after-commit', 'abort-loop', 'defunct-reuse'] },
  /** The client understands every call. Generated programs make no other calls, so no finding is compared. */
  misunderstood: { kinds: [], causes: [] },
} as const satisfies Readonly<Record<string, Reporters>>;

export type Invariant = keyof typeof INVARIANTS;

/** An invariant that a run has broken. */
export interface Violation {
  readonly invariant: Invariant;
  /** The call that breaks it. */
  readonly event: OperationEvent | undefined;
  /** The failed call that led there. */
  readonly error: OperationEvent | undefined;
  /** It confirms a finding but needs none: it follows from a failed clean-up, or has no effect. */
  readonly isMinor: boolean;
}

const violation = (
  invariant: Invariant,
  event: OperationEvent | undefined,
  error?: OperationEvent,
  isMinor = false,
): Violation => ({ invariant, event, error, isMinor });

/** The category of an error; `before-send` is back-pressure. */
export type Effect = Category | 'before-send';

/** The category of an operation's error, by the client's override or else the taxonomy. */
export function effectOf(client: ClientId, operation: Operation, variant: ErrorVariant): Effect {
  if (variant.beforeSend) return 'before-send';
  return (
    categoryOverrideOf(client, variant)?.category ??
    categoryOf(variant.row === 'local' ? 'unknown' : variant.row, operation)
  );
}

const RETRIABLE = ['producer-retriable', 'producer-refresh-retriable'] as const;
const ANY_CATEGORY = [
  ...RETRIABLE,
  'producer-abortable',
  'application-recoverable',
  'invalid-configuration',
] as const;

const behaviourOf = ({ client }: OperationEvent): Behaviour => profileOf(client).behaviour;
const isSend = ({ operation }: OperationEvent): boolean =>
  operation === 'send' || operation === 'sendOffsets';
const isEnd = ({ operation }: OperationEvent): boolean => operation === 'commit' || operation === 'abort';
/** A send outside of any transaction. */
const isPlain = ({ operation, transaction }: OperationEvent): boolean =>
  operation === 'send' && transaction === undefined;
const isAfter = (later: OperationEvent, earlier: OperationEvent): boolean =>
  earlier.endedAt !== undefined && later.beganAt > earlier.endedAt;
const isRefused = (event: OperationEvent): boolean => event.outcome === 'failed' && event.fault === undefined;
/** The client refuses the call, or fails it with an earlier error, without asking a broker. */
export const isAnsweredByClient = (event: OperationEvent): boolean =>
  isRefused(event) || event.fault?.occurrence === 0;
const sharesRecords = (a: OperationEvent, b: OperationEvent): boolean =>
  a.records.some((record) => b.records.includes(record));

/** Whether a transactional call failed with an injected error of one of the categories. */
const failedWith = (event: OperationEvent, ...effects: readonly Effect[]): boolean =>
  event.fault !== undefined &&
  !isPlain(event) &&
  effects.includes(effectOf(event.client, event.operation, event.fault.variant));

const leavesUnusable = (event: OperationEvent): boolean =>
  failedWith(event, 'application-recoverable') ||
  (isEnd(event) && event.fault !== undefined && behaviourOf(event).stuckAfterFailedEnd);

/**
 * Whether a send failed so that the client and the broker may disagree on the next sequence number, even
 * after an abort.
 */
function leavesStaleSequence(send: OperationEvent): boolean {
  const { reusableAfterFailedSend } = behaviourOf(send);
  if (
    send.operation !== 'send' ||
    send.fault?.variant.row === 'local' ||
    reusableAfterFailedSend === 'always'
  ) {
    return false;
  }
  return failedWith(send, ...ANY_CATEGORY);
}

const isInDoubt = (commit: OperationEvent): boolean =>
  commit.fault !== undefined &&
  (behaviourOf(commit).stuckAfterFailedEnd || failedWith(commit, ...RETRIABLE, 'application-recoverable'));

/** Whether a later attempt has learnt the outcome of a commit that timed out. */
const isResumed = (commit: OperationEvent, events: readonly OperationEvent[]): boolean =>
  behaviourOf(commit).resumesCommit &&
  failedWith(commit, ...RETRIABLE) &&
  events.some(
    (one) =>
      one.operation === 'commit' &&
      one.transaction === commit.transaction &&
      isAfter(one, commit) &&
      !isRefused(one),
  );

/** Whether an abort cleans up after another error. */
const isCleanUp = ({ events, ownErrors }: Trace, abort: OperationEvent): boolean =>
  abort.operation === 'abort' &&
  (ownErrors.some(({ at }) => at < abort.beganAt) ||
    events.some(
      (other) => other.operation !== 'abort' && other.outcome === 'failed' && other.beganAt < abort.beganAt,
    ));

/** Whether a value is the error, or has it as a cause, an inner error or a field. */
function contains(value: unknown, error: unknown, seen = new Set<unknown>()): boolean {
  if (value === error) return true;
  if (value === null || typeof value !== 'object' || seen.has(value)) return false;
  seen.add(value);
  const { cause, errors } = value as { cause?: unknown; errors?: unknown };
  return [...(Object.values(value) as unknown[]), cause, errors].some(
    (one) => one !== undefined && contains(one, error, seen),
  );
}

/** Whether the error has left the program. */
export const isPropagated = ({ surfaced, unhandled, entries }: Trace, error: unknown): boolean =>
  [...surfaced, ...unhandled].some((value) => contains(value, error)) ||
  entries.some(({ outcome, value }) => outcome !== 'pending' && contains(value, error));

const hasEnded = ({ entries, exit }: Trace): boolean =>
  exit !== undefined || entries.every(({ outcome }) => outcome !== 'pending');

/** A call, with the earlier calls of its run and of its transaction. */
interface Step {
  readonly trace: Trace;
  readonly event: OperationEvent;
  readonly before: readonly OperationEvent[];
  readonly own: readonly OperationEvent[];
}

function* checkSend({ trace, event, before, own }: Step): Generator<Violation> {
  if (event.operation !== 'send' || isPlain(event)) return;
  for (const failed of own) {
    if (!isSend(failed) && failed.operation !== 'commit') continue;
    if (!isAfter(event, failed) || own.some((end) => isEnd(end) && end.beganAt > failed.beganAt)) continue;
    if (!failedWith(failed, ...RETRIABLE, 'producer-abortable', 'invalid-configuration')) continue;
    const sent =
      failed.operation === 'send'
        ? [failed]
        : own.filter((one) => one.operation === 'send' && one.outcome === 'ok' && isAfter(failed, one));
    if (!sent.some((one) => sharesRecords(event, one))) {
      yield violation('sent-others', event, failed, true);
    } else if (isSend(failed) && failedWith(failed, ...RETRIABLE)) {
      yield violation('sent-again', event, failed);
    } else {
      yield violation('sent-in-vain', event, failed, true);
    }
  }
  for (const commit of before) {
    if (commit.operation !== 'commit' || commit.transaction === event.transaction) continue;
    const ofCommit = before.filter(({ transaction }) => transaction === commit.transaction);
    if (
      !ofCommit.some((one) => one.operation === 'send' && one.outcome === 'ok' && sharesRecords(one, event))
    ) {
      continue;
    }
    if (isInDoubt(commit) && !isResumed(commit, before)) yield violation('sent-after-commit', event, commit);
    if (commit.outcome === 'ok') {
      yield violation(
        'sent-after-commit',
        event,
        undefined,
        !trace.ownErrors.some(({ at }) => at > commit.beganAt),
      );
    }
  }
}

function* checkCommit({ event, own }: Step): Generator<Violation> {
  if (event.operation !== 'commit' || isRefused(event) || (isAnsweredByClient(event) && own.some(isEnd))) {
    return;
  }
  for (const failed of own) {
    if (!isSend(failed) || !isAfter(event, failed) || !failedWith(failed, ...ANY_CATEGORY)) continue;
    const sent = own.filter(
      (one) => one.operation === failed.operation && one.outcome === 'ok' && isAfter(one, failed),
    );
    if (!failed.records.every((record) => sent.some(({ records }) => records.includes(record)))) {
      yield violation('committed-without', event, failed);
    }
  }
}

function* checkAbort({ event, own }: Step): Generator<Violation> {
  if (event.operation !== 'abort') return;
  const { resumesAbort, abortsAfterFailedCommit } = behaviourOf(event);
  for (const end of own) {
    if (!isEnd(end) || !isAfter(event, end)) continue;
    if (end.operation === 'abort') {
      if (end.outcome === 'failed' && !(resumesAbort && failedWith(end, ...RETRIABLE))) {
        yield violation('aborted-again', event, end, isRefused(end));
      }
    } else if (end.outcome === 'ok') {
      yield violation('aborted-after-commit', event);
    } else if (
      !isRefused(end) &&
      !isResumed(end, own) &&
      !(abortsAfterFailedCommit && failedWith(end, 'producer-abortable'))
    ) {
      yield violation('aborted-after-commit', event, end);
    }
  }
}

function* checkProducer({ trace, event, before, own }: Step): Generator<Violation> {
  if (event.operation === 'abort' || event.operation === 'close' || isPlain(event)) return;
  const isBegin = event.operation === 'begin';
  const hasNoEffect = isAnsweredByClient(event) && own.some(isEnd);
  for (const failed of before) {
    if (!failed.fault || failed.producer !== event.producer || !isAfter(event, failed)) continue;
    const isStillOngoing =
      isBegin &&
      isRefused(event) &&
      failed.operation === 'begin' &&
      behaviourOf(event).ongoingAfterFailedBegin;
    if (leavesUnusable(failed) || isStillOngoing) {
      yield violation('unusable-producer', event, failed, hasNoEffect || isCleanUp(trace, failed));
    } else if (isBegin && leavesStaleSequence(failed)) {
      yield violation('stale-sequence', event, failed);
    }
  }
}

/** `Promise.all` stops waiting for the other calls, and for what follows them, when one fails. */
function isAbandoned({ events }: Trace, event: OperationEvent): boolean {
  const failsDuring = (failed: OperationEvent, other: OperationEvent): boolean =>
    failed !== other &&
    failed.operation === other.operation &&
    (failed.endedAt ?? 0) > other.beganAt &&
    failed.beganAt < (other.endedAt ?? Infinity);
  return events.some(
    (failed) =>
      failed.outcome === 'failed' &&
      (failsDuring(failed, event) ||
        (isAfter(event, failed) && events.some((other) => failsDuring(failed, other)))),
  );
}

function* checkAwaited({ trace, event, own }: Step): Generator<Violation> {
  const unawaited = (call: OperationEvent): Violation =>
    violation('not-awaited', call, undefined, isAbandoned(trace, call));
  const { commitFlushes } = behaviourOf(event);
  if (isEnd(event) && !commitFlushes) {
    yield* own.filter((send) => isSend(send) && !isAfter(event, send)).map(unawaited);
  }
  if (event.transaction === undefined) return;
  const isCutOff =
    trace.exit !== undefined && event.endedAt === undefined && !(isSend(event) && commitFlushes);
  // The first entry is the top level, for which nobody waits.
  const returnedAt = trace.entries.slice(1).at(-1)?.endedAt ?? Infinity;
  const isLate =
    event.beganAt > returnedAt
      ? !trace.wakes.some((at) => at < event.beganAt)
      : (event.endedAt ?? Infinity) > returnedAt;
  if (isCutOff || (isLate && !isRefused(event))) yield unawaited(event);
}

function* checkEnded({ trace, event }: Step): Generator<Violation> {
  if (event.operation !== 'begin' || event.outcome !== 'ok') return;
  const later = trace.events.filter((one) => one.producer === event.producer && isAfter(one, event));
  const next = later.find(({ operation }) => operation === 'begin');
  const isOver = later.some(
    (one) =>
      one.beganAt < (next?.beganAt ?? Infinity) &&
      (one.operation === 'close' ||
        (one.transaction === event.transaction && (isEnd(one) || leavesUnusable(one)))),
  );
  if (!isOver && (next || (hasEnded(trace) && !trace.isCut && !trace.exit))) {
    yield violation(
      'left-open',
      event,
      undefined,
      later.some(({ operation }) => operation === 'close'),
    );
  }
}

const CALL_CHECKS = [checkSend, checkCommit, checkAbort, checkProducer, checkAwaited, checkEnded];

function* checkSideEffects({ events, sideEffects }: Trace): Generator<Violation> {
  for (const { is, at } of sideEffects) {
    if (is === 'misunderstood') yield violation('misunderstood', undefined);
    if (is !== 'sent-outside' && is !== 'consumer-commit') continue;
    const before = events.filter(({ beganAt }) => beganAt < at);
    const open = before.find(
      ({ operation, outcome, transaction, producer }) =>
        operation === 'begin' &&
        outcome === 'ok' &&
        !before.some((end) =>
          end.operation === 'close'
            ? end.producer === producer
            : isEnd(end) && end.transaction === transaction,
        ),
    );
    if (open) yield violation('outside', open);
  }
}

/** How many calls at the end of an endless run count as its last iteration. */
const LAST_ITERATION = 12;

/**
 * A transaction that was aborted may be retried for ever; a failed start and a wrong configuration may not.
 */
function* checkTermination({ events, endless }: Trace): Generator<Violation> {
  const last = events
    .slice(-LAST_ITERATION)
    .findLast((event) => event.outcome === 'failed' && !isPlain(event));
  if (!endless || !last || (last.fault?.repeats === 'once' && !isAnsweredByClient(last))) return;
  const attempts = events.filter(
    ({ outcome, producer, line }) => outcome === 'failed' && producer === last.producer && line === last.line,
  );
  const failed = attempts.findLast(({ fault }) => fault);
  if (
    !failed ||
    attempts.length < 2 ||
    events.some(({ operation, producer }) => operation === 'close' && producer === last.producer)
  ) {
    return;
  }
  if (
    failed.operation === 'begin' ||
    failed.operation === 'init' ||
    failedWith(failed, 'invalid-configuration')
  ) {
    yield violation('endless', events.at(-1), failed);
  }
}

function* checkErrors(trace: Trace): Generator<Violation> {
  const { events, entries, surfaced, unhandled } = trace;
  const failures = events.filter((event) => event.fault && !isPlain(event));
  for (const failed of failures) {
    const isIn = (values: readonly unknown[]): boolean =>
      values.some((value) => contains(value, failed.error));
    if (isIn(unhandled) && !isIn(surfaced)) yield violation('not-awaited', failed);
  }
  // Any error tells the caller that something is wrong, except the client's refusal of an abort, which hides
  // the cause.
  const thrown = entries.find(({ outcome }) => outcome === 'threw');
  const refusal = events.find(
    (event) => event.operation === 'abort' && isRefused(event) && event.error === thrown?.value,
  );
  if (!hasEnded(trace) || trace.exit || trace.endless || trace.isBusy || (thrown && !refusal)) return;
  for (const failed of failures) {
    if (!failedWith(failed, 'application-recoverable')) continue;
    const isReplaced = events.some(({ operation, producer, beganAt }) =>
      operation === 'close'
        ? producer === failed.producer
        : operation === 'create' && beganAt > failed.beganAt,
    );
    if (
      !isReplaced &&
      !failures.some(({ producer, error }) => producer === failed.producer && isPropagated(trace, error))
    ) {
      yield violation('error-lost', refusal, failed, isCleanUp(trace, failed));
    }
  }
}

/** Later iterations of a loop break nothing new. */
const CHECKED_ITERATIONS = 4;

/** The invariants that a run breaks. Calls on a closed producer are not checked. */
export function violationsOf(trace: Trace): Violation[] {
  const found = [...checkSideEffects(trace), ...checkTermination(trace), ...checkErrors(trace)];
  const closed = new Set<number>();
  const iterations = new Map<string, number>();
  for (const [index, event] of trace.events.entries()) {
    const key = `${event.operation} ${event.line ?? ''} ${event.outcome}`;
    const iteration = (iterations.get(key) ?? 0) + 1;
    iterations.set(key, iteration);
    if (event.operation === 'close') closed.add(event.producer);
    if (closed.has(event.producer) || iteration > CHECKED_ITERATIONS) continue;
    const before = trace.events.slice(0, index);
    const own = before.filter(
      ({ transaction }) => transaction !== undefined && transaction === event.transaction,
    );
    for (const check of CALL_CHECKS) found.push(...check({ trace, event, before, own }));
  }
  return found;
}

/**
 * The one invariant that takes two runs: the error of an abort arrives where the original error did when the
 * abort succeeded.
 *
 * @param succeeded - The run in which the abort succeeds.
 * @param failed - The same run, in which it fails.
 * @param fault - The original error; undefined if it is the application's own.
 */
export function causeLostIn(
  succeeded: Trace,
  failed: Trace,
  fault: Fault | undefined,
  abort: OperationEvent,
): Violation | undefined {
  const closes = ({ events }: Trace): boolean => events.some(({ operation }) => operation === 'close');
  // Closing the producer because the abort failed handles both errors.
  if (abort.operation !== 'abort' || failed.exit || (closes(failed) && !closes(succeeded))) return undefined;
  const causeIn = ({ events, ownErrors }: Trace): { error: unknown; event?: OperationEvent } | undefined => {
    const event = fault && events.findLast((one) => one.fault === fault);
    return event ? { error: event.error, event } : ownErrors.findLast(({ at }) => at < abort.beganAt);
  };
  const [was, is] = [causeIn(succeeded), causeIn(failed)];
  if (!was || !is || isPropagated(failed, is.error) || !isPropagated(failed, abort.error)) return undefined;
  if (!isPropagated(succeeded, was.error) && (succeeded.exit || !closes(succeeded))) return undefined;
  return violation('cause-lost', abort, is.event, closes(failed));
}
