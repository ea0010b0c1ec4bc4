/* What must hold in every run, stated over its trace. Nothing here depends on the analysis. */
import type { FindingKind } from '../../src/analysis/result.js';
import { profileOf, type Behaviour, type ClientId, type ErrorVariant } from '../../src/clients/index.js';
import { categoryOf, type Category, type Operation } from '../../src/taxonomy/index.js';
import type { Deed, Fault, Trace } from './trace.js';

/** The findings that correspond to an invariant. */
export interface Reporters {
  /** The kinds that predict its violation. */
  readonly kinds: readonly FindingKind[];
  /** The kinds of mistakes that lead to it, and are reported in its place. */
  readonly causes: readonly FindingKind[];
}

export const INVARIANTS = {
  /** Records are not sent again in a transaction after they failed with a retriable error. */
  'sent-again': { kinds: ['resend'], causes: ['floating'] },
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
  /** No transaction begins on a producer whose sequence numbers may differ from the broker's since a send failed. */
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
  readonly deed: Deed | undefined;
  /** The failed call that led there. */
  readonly error: Deed | undefined;
  /** It confirms a finding but needs none: it follows from a failed clean-up, or has no effect. */
  readonly isMinor: boolean;
}

const violation = (
  invariant: Invariant,
  deed: Deed | undefined,
  error?: Deed,
  isMinor = false,
): Violation => ({ invariant, deed, error, isMinor });

/** The category of an error; `before-send` is back-pressure. */
export type Effect = Category | 'before-send';

/** The category of an operation's error, by the client's own flags or else the taxonomy. */
export function effectOf(client: ClientId, operation: Operation, variant: ErrorVariant): Effect {
  if (variant.beforeSend) return 'before-send';
  return (
    profileOf(client).flagged?.(variant) ??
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

const behaviourOf = ({ client }: Deed): Behaviour => profileOf(client).behaviour;
const isSend = ({ operation }: Deed): boolean => operation === 'send' || operation === 'sendOffsets';
const isEnd = ({ operation }: Deed): boolean => operation === 'commit' || operation === 'abort';
/** A send outside of any transaction. */
const isPlain = ({ operation, transaction }: Deed): boolean =>
  operation === 'send' && transaction === undefined;
const isAfter = (later: Deed, earlier: Deed): boolean =>
  earlier.endedAt !== undefined && later.beganAt > earlier.endedAt;
const isRefused = (deed: Deed): boolean => deed.outcome === 'failed' && deed.fault === undefined;
/** The client refuses the call, or fails it with an earlier error, without asking a broker. */
export const isAnsweredByClient = (deed: Deed): boolean => isRefused(deed) || deed.fault?.occurrence === 0;
const sharesRecords = (a: Deed, b: Deed): boolean => a.records.some((record) => b.records.includes(record));

/** Whether a transactional call failed with an injected error of one of the categories. */
const failedWith = (deed: Deed, ...effects: readonly Effect[]): boolean =>
  deed.fault !== undefined &&
  !isPlain(deed) &&
  effects.includes(effectOf(deed.client, deed.operation, deed.fault.variant));

const leavesUnusable = (deed: Deed): boolean =>
  failedWith(deed, 'application-recoverable') ||
  (isEnd(deed) && deed.fault !== undefined && behaviourOf(deed).stuckAfterFailedEnd);

/** Whether a send failed so that the client and the broker may disagree on the next sequence number, even after an abort. */
function leavesStaleSequence(send: Deed): boolean {
  const { reusableAfterFailedSend } = behaviourOf(send);
  if (
    send.operation !== 'send' ||
    send.fault?.variant.row === 'local' ||
    reusableAfterFailedSend === 'always'
  )
    return false;
  return failedWith(send, ...(reusableAfterFailedSend === 'never' ? ANY_CATEGORY : RETRIABLE));
}

const isInDoubt = (commit: Deed): boolean =>
  commit.fault !== undefined &&
  (behaviourOf(commit).stuckAfterFailedEnd || failedWith(commit, ...RETRIABLE, 'application-recoverable'));

/** Whether a later attempt has learnt the outcome of a commit that timed out. */
const isResumed = (commit: Deed, deeds: readonly Deed[]): boolean =>
  behaviourOf(commit).resumesCommit &&
  failedWith(commit, ...RETRIABLE) &&
  deeds.some(
    (one) =>
      one.operation === 'commit' &&
      one.transaction === commit.transaction &&
      isAfter(one, commit) &&
      !isRefused(one),
  );

/** Whether an abort cleans up after another error. */
const isCleanUp = ({ deeds, mishaps }: Trace, abort: Deed): boolean =>
  abort.operation === 'abort' &&
  (mishaps.some(({ at }) => at < abort.beganAt) ||
    deeds.some(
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
  readonly deed: Deed;
  readonly before: readonly Deed[];
  readonly own: readonly Deed[];
}

function* checkSend({ trace, deed, before, own }: Step): Generator<Violation> {
  if (deed.operation !== 'send' || isPlain(deed)) return;
  for (const failed of own) {
    if (failed.operation !== 'send' || !isAfter(deed, failed) || !failedWith(failed, ...RETRIABLE)) continue;
    if (sharesRecords(deed, failed) && !own.some((end) => isEnd(end) && end.beganAt > failed.beganAt))
      yield violation('sent-again', deed, failed);
  }
  for (const commit of before) {
    if (commit.operation !== 'commit' || commit.transaction === deed.transaction) continue;
    const ofCommit = before.filter(({ transaction }) => transaction === commit.transaction);
    if (!ofCommit.some((one) => one.operation === 'send' && one.outcome === 'ok' && sharesRecords(one, deed)))
      continue;
    if (isInDoubt(commit) && !isResumed(commit, before)) yield violation('sent-after-commit', deed, commit);
    if (commit.outcome === 'ok')
      yield violation(
        'sent-after-commit',
        deed,
        undefined,
        !trace.mishaps.some(({ at }) => at > commit.beganAt),
      );
  }
}

function* checkCommit({ deed, own }: Step): Generator<Violation> {
  if (deed.operation !== 'commit' || isRefused(deed) || (isAnsweredByClient(deed) && own.some(isEnd))) return;
  for (const failed of own) {
    if (!isSend(failed) || !isAfter(deed, failed) || !failedWith(failed, ...ANY_CATEGORY)) continue;
    const sent = own.filter(
      (one) => one.operation === failed.operation && one.outcome === 'ok' && isAfter(one, failed),
    );
    if (!failed.records.every((record) => sent.some(({ records }) => records.includes(record))))
      yield violation('committed-without', deed, failed);
  }
}

function* checkAbort({ deed, own }: Step): Generator<Violation> {
  if (deed.operation !== 'abort') return;
  const { resumesAbort, abortsAfterFailedCommit } = behaviourOf(deed);
  for (const end of own) {
    if (!isEnd(end) || !isAfter(deed, end)) continue;
    if (end.operation === 'abort') {
      if (end.outcome === 'failed' && !(resumesAbort && failedWith(end, ...RETRIABLE)))
        yield violation('aborted-again', deed, end, isRefused(end));
    } else if (end.outcome === 'ok') yield violation('aborted-after-commit', deed);
    else if (
      !isRefused(end) &&
      !isResumed(end, own) &&
      !(abortsAfterFailedCommit && failedWith(end, 'producer-abortable'))
    )
      yield violation('aborted-after-commit', deed, end);
  }
}

function* checkProducer({ trace, deed, before, own }: Step): Generator<Violation> {
  if (deed.operation === 'abort' || deed.operation === 'close' || isPlain(deed)) return;
  const isBegin = deed.operation === 'begin';
  const hasNoEffect = isAnsweredByClient(deed) && own.some(isEnd);
  for (const failed of before) {
    if (!failed.fault || failed.producer !== deed.producer || !isAfter(deed, failed)) continue;
    const isStillOngoing =
      isBegin && isRefused(deed) && failed.operation === 'begin' && behaviourOf(deed).ongoingAfterFailedBegin;
    if (leavesUnusable(failed) || isStillOngoing)
      yield violation('unusable-producer', deed, failed, hasNoEffect || isCleanUp(trace, failed));
    else if (isBegin && leavesStaleSequence(failed)) yield violation('stale-sequence', deed, failed);
  }
}

/** `Promise.all` stops waiting for the other calls, and for what follows them, when one fails. */
function isAbandoned({ deeds }: Trace, deed: Deed): boolean {
  const failsDuring = (failed: Deed, other: Deed): boolean =>
    failed !== other &&
    failed.operation === other.operation &&
    (failed.endedAt ?? 0) > other.beganAt &&
    failed.beganAt < (other.endedAt ?? Infinity);
  return deeds.some(
    (failed) =>
      failed.outcome === 'failed' &&
      (failsDuring(failed, deed) ||
        (isAfter(deed, failed) && deeds.some((other) => failsDuring(failed, other)))),
  );
}

function* checkAwaited({ trace, deed, own }: Step): Generator<Violation> {
  const unawaited = (call: Deed): Violation =>
    violation('not-awaited', call, undefined, isAbandoned(trace, call));
  const { commitFlushes } = behaviourOf(deed);
  if (isEnd(deed) && !commitFlushes)
    yield* own.filter((send) => isSend(send) && !isAfter(deed, send)).map(unawaited);
  if (deed.transaction === undefined) return;
  const isCutOff = trace.exit !== undefined && deed.endedAt === undefined && !(isSend(deed) && commitFlushes);
  // The first entry is the top level, for which nobody waits.
  const returnedAt = trace.entries.slice(1).at(-1)?.endedAt ?? Infinity;
  const isLate =
    deed.beganAt > returnedAt
      ? !trace.wakes.some((at) => at < deed.beganAt)
      : (deed.endedAt ?? Infinity) > returnedAt;
  if (isCutOff || (isLate && !isRefused(deed))) yield unawaited(deed);
}

function* checkEnded({ trace, deed }: Step): Generator<Violation> {
  if (deed.operation !== 'begin' || deed.outcome !== 'ok') return;
  const later = trace.deeds.filter((one) => one.producer === deed.producer && isAfter(one, deed));
  const next = later.find(({ operation }) => operation === 'begin');
  const isOver = later.some(
    (one) =>
      one.beganAt < (next?.beganAt ?? Infinity) &&
      (one.operation === 'close' ||
        (one.transaction === deed.transaction && (isEnd(one) || leavesUnusable(one)))),
  );
  if (!isOver && (next || (hasEnded(trace) && !trace.isCut && !trace.exit)))
    yield violation(
      'left-open',
      deed,
      undefined,
      later.some(({ operation }) => operation === 'close'),
    );
}

const CALL_CHECKS = [checkSend, checkCommit, checkAbort, checkProducer, checkAwaited, checkEnded];

function* checkAsides({ deeds, asides }: Trace): Generator<Violation> {
  for (const { is, at } of asides) {
    if (is === 'misunderstood') yield violation('misunderstood', undefined);
    if (is !== 'sent-outside' && is !== 'consumer-commit') continue;
    const before = deeds.filter(({ beganAt }) => beganAt < at);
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

/** A transaction that was aborted may be retried for ever; a failed start and a wrong configuration may not. */
function* checkTermination({ deeds, endless }: Trace): Generator<Violation> {
  const last = deeds.slice(-LAST_ITERATION).findLast((deed) => deed.outcome === 'failed' && !isPlain(deed));
  if (!endless || !last || (last.fault?.repeats === 'once' && !isAnsweredByClient(last))) return;
  const attempts = deeds.filter(
    ({ outcome, producer, line }) => outcome === 'failed' && producer === last.producer && line === last.line,
  );
  const failed = attempts.findLast(({ fault }) => fault);
  if (
    !failed ||
    attempts.length < 2 ||
    deeds.some(({ operation, producer }) => operation === 'close' && producer === last.producer)
  )
    return;
  if (
    failed.operation === 'begin' ||
    failed.operation === 'init' ||
    failedWith(failed, 'invalid-configuration')
  )
    yield violation('endless', deeds.at(-1), failed);
}

function* checkErrors(trace: Trace): Generator<Violation> {
  const { deeds, entries, surfaced, unhandled } = trace;
  const failures = deeds.filter((deed) => deed.fault && !isPlain(deed));
  for (const failed of failures) {
    const isIn = (values: readonly unknown[]): boolean =>
      values.some((value) => contains(value, failed.error));
    if (isIn(unhandled) && !isIn(surfaced)) yield violation('not-awaited', failed);
  }
  // Any error tells the caller that something is wrong, except the client's refusal of an abort, which hides the cause.
  const thrown = entries.find(({ outcome }) => outcome === 'threw');
  const refusal = deeds.find(
    (deed) => deed.operation === 'abort' && isRefused(deed) && deed.error === thrown?.value,
  );
  if (!hasEnded(trace) || trace.exit || trace.endless || trace.isBusy || (thrown && !refusal)) return;
  for (const failed of failures) {
    if (!failedWith(failed, 'application-recoverable')) continue;
    const isReplaced = deeds.some(({ operation, producer, beganAt }) =>
      operation === 'close'
        ? producer === failed.producer
        : operation === 'create' && beganAt > failed.beganAt,
    );
    if (
      !isReplaced &&
      !failures.some(({ producer, error }) => producer === failed.producer && isPropagated(trace, error))
    )
      yield violation('error-lost', refusal, failed, isCleanUp(trace, failed));
  }
}

/** Later iterations of a loop break nothing new. */
const CHECKED_ITERATIONS = 4;

/** The invariants that a run breaks. Calls on a closed producer are not checked. */
export function violationsOf(trace: Trace): Violation[] {
  const found = [...checkAsides(trace), ...checkTermination(trace), ...checkErrors(trace)];
  const closed = new Set<number>();
  const iterations = new Map<string, number>();
  for (const [index, deed] of trace.deeds.entries()) {
    const key = `${deed.operation} ${deed.line ?? ''} ${deed.outcome}`;
    const iteration = (iterations.get(key) ?? 0) + 1;
    iterations.set(key, iteration);
    if (deed.operation === 'close') closed.add(deed.producer);
    if (closed.has(deed.producer) || iteration > CHECKED_ITERATIONS) continue;
    const before = trace.deeds.slice(0, index);
    const own = before.filter(
      ({ transaction }) => transaction !== undefined && transaction === deed.transaction,
    );
    for (const check of CALL_CHECKS) found.push(...check({ trace, deed, before, own }));
  }
  return found;
}

/**
 * The one invariant that takes two runs: the error of an abort arrives where the original error did when the abort succeeded.
 *
 * @param succeeded - The run in which the abort succeeds.
 * @param failed - The same run, in which it fails.
 * @param fault - The original error; undefined if it is the application's own.
 */
export function causeLostIn(
  succeeded: Trace,
  failed: Trace,
  fault: Fault | undefined,
  abort: Deed,
): Violation | undefined {
  const closes = ({ deeds }: Trace): boolean => deeds.some(({ operation }) => operation === 'close');
  // Closing the producer because the abort failed handles both errors.
  if (abort.operation !== 'abort' || failed.exit || (closes(failed) && !closes(succeeded))) return undefined;
  const causeIn = ({ deeds, mishaps }: Trace): { error: unknown; deed?: Deed } | undefined => {
    const deed = fault && deeds.findLast((one) => one.fault === fault);
    return deed ? { error: deed.error, deed } : mishaps.findLast(({ at }) => at < abort.beganAt);
  };
  const [was, is] = [causeIn(succeeded), causeIn(failed)];
  if (!was || !is || isPropagated(failed, is.error) || !isPropagated(failed, abort.error)) return undefined;
  if (!isPropagated(succeeded, was.error) && (succeeded.exit || !closes(succeeded))) return undefined;
  return violation('cause-lost', abort, is.deed, closes(failed));
}
