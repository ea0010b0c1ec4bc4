/* Compares the records of a send with those that an earlier failure has left in doubt. */
import { has, wasInvalidated, Status, type ErrorRecord, type ErrorOrigin } from '../../domain/errors.ts';
import { isWithin } from '../../domain/sites.ts';
import type { TermOperator } from '../../domain/term-operators.ts';
import {
  libraryNameOf,
  ownersOf,
  freshTermsOf,
  type Term,
  type Value,
  type Values,
} from '../../domain/values.ts';
import { errorsIn } from '../../engine/errors/error-flow.ts';
import type { OperationEvent } from '../events.ts';
import { hasAdvanced, isInvalidated } from './record-changes.ts';
import { inputsOf, isOnlyTime } from './records.ts';
import { hasSameDestination } from './topics.ts';

type Likeness = 'same' | 'different' | 'unknown';

/**
 * Whether a send carries records that an error has left in doubt: those of a failed send, which come first,
 * or any of a failed flush or commit.
 */
function isIdentical(payload: Term | undefined, error: ErrorRecord, origin: ErrorOrigin): boolean {
  if (!payload) return false;
  const isFailedSend = error.table?.operation === 'send' && !has(error, Status.Queued);
  const isInDoubt = isFailedSend ? origin.payloads[0] === payload : origin.payloads.includes(payload);
  return isInDoubt && !isInvalidated(payload, error);
}

/** Whether a send carries the records of one that has lost a race against a timer. */
export const repeatsRaceLoser = ({ payload, session }: OperationEvent): boolean =>
  payload !== undefined && payload === session.raceLoser?.payload && !isOnlyTime(payload);

const leavesOf = (value: Value): readonly Value[] =>
  value.kind === 'term' && (value.op === 'content' || value.op === 'payload')
    ? value.args.flatMap(leavesOf)
    : [value];

const PARTS: ReadonlySet<TermOperator> = new Set(['element', 'index', 'part', 'typed', 'field']);

/** Whether a value is one of `leaves`, or an element or a field of one. */
function isPartOf(value: Value | undefined, leaves: readonly Value[]): boolean {
  if (value && leaves.includes(value)) return true;
  return value?.kind === 'term' && PARTS.has(value.op) && isPartOf(value.args[0], leaves);
}

/**
 * Whether another attempt, or a send in the handler, has computed its records again from the same inputs, as
 * with an awaited encoder.
 */
function isRecomputed(
  { interpreter, payload, site }: OperationEvent,
  error: ErrorRecord,
  origin: ErrorOrigin,
): boolean {
  const [failed] = origin.payloads;
  const isAttempt =
    has(error, Status.Counted) || (origin.handler !== undefined && isWithin(site, origin.handler));
  if (!payload || !failed || !isAttempt) return false;
  // `inputs` equals `payload` if nothing was awaited. `isIdentical` decides that case.
  const inputs = inputsOf(interpreter, payload);
  return (
    inputs !== payload &&
    inputs === inputsOf(interpreter, failed) &&
    !freshTermsOf(inputs).some((freshTerm) => wasInvalidated(error, freshTerm))
  );
}

/**
 * A value in which all elements of a collection are alike: `records[i]` equals the `record` of
 * `records.map((record) => ...)`.
 */
function withoutPositions(values: Values, value: Value): Value {
  if (value.kind !== 'term' || value.args.length === 0) return value;
  const args = value.args.map((arg) => withoutPositions(values, arg));
  const isElement = value.op === 'element' || value.op === 'index';
  return isElement ? values.term('element', args.slice(0, 1)) : values.reapplied(value, args);
}

/**
 * Whether a send that only follows a failure takes an element of the collection that an earlier loop has
 * sent, as after `Promise.allSettled`.
 */
function isElementResent(
  { interpreter, payload, site, isOnSuccessPath }: OperationEvent,
  { loop }: ErrorRecord,
  origin: ErrorOrigin,
): boolean {
  const [failed] = origin.payloads;
  if (!payload || !failed || isOnSuccessPath || !loop || isWithin(site, loop)) return false;
  return (
    failed.freshTerms.some(({ op }) => op === 'element') &&
    withoutPositions(interpreter.values, payload) === withoutPositions(interpreter.values, failed)
  );
}

/** Whether the handler of a failed send takes some of its records, as in `send(batch.slice(1))`. */
function isPartResent({ payload, site }: OperationEvent, origin: ErrorOrigin): boolean {
  const [failed] = origin.payloads;
  const isInHandler =
    origin.handler && isWithin(site, origin.handler) && !isWithin(origin.site, origin.handler);
  if (!payload || !failed || !isInHandler) return false;
  return leavesOf(payload).every((leaf) => isPartOf(leaf, leavesOf(failed)));
}

/** Whether a path has taken the next element of a loop or a queue since the error. */
const hasMovedOn = (error: ErrorRecord): boolean =>
  hasAdvanced(error) || error.invalidated.some(({ op }) => op === 'removed' || op === 'taken');

/**
 * Whether a term is a library's result, such as `DateTime.utc().toISO()`. An instance may be a queue, so the
 * results of its methods do not count.
 */
const isLibraryResult = (freshTerm: Term): boolean =>
  freshTerm.op === 'call' &&
  ownersOf(freshTerm).every((owner) => owner.kind !== 'term' || owner.op !== 'new') &&
  ownersOf(freshTerm).some((owner) => libraryNameOf(owner) !== undefined);

/** Whether a send differs from an earlier one only in a package's result, such as a new timestamp. */
const isRestamped = (payload: Term, error: ErrorRecord, { payloads }: ErrorOrigin): boolean =>
  payloads.includes(payload) &&
  !hasMovedOn(error) &&
  payload.freshTerms.every((freshTerm) => !wasInvalidated(error, freshTerm) || isLibraryResult(freshTerm));

/**
 * Whether a send may carry the failed records in another form, as `send(stamped(record))` does. False for
 * another topic, the next element, and a record that is made from the error.
 */
function mayBeRebuilt(send: OperationEvent, error: ErrorRecord, origin: ErrorOrigin): boolean {
  const { interpreter, state, site, payload, call, invocation } = send;
  if (!payload || has(error, Status.Restarted)) return false;
  if (error.table?.operation !== 'send') return isRestamped(payload, error, origin);
  // In the same transaction, a send in the handler counts even if the path has taken another element.
  const isInHandler = site.at !== origin.site.at && origin.handler && isWithin(site, origin.handler);
  return (
    (isInHandler === true || !hasMovedOn(error)) &&
    hasSameDestination(call.destination, origin.call?.destination) &&
    errorsIn(interpreter, state, invocation.args) === 0
  );
}

/**
 * Compares a send with a failed call of its own transaction. After `send(record)`, `send(record)` is the
 * same, `send({ ...record, topic: 'dead' })` is different, and `send(stamped(record))` is unknown.
 */
export function compareInTransaction(
  send: OperationEvent,
  error: ErrorRecord,
  origin: ErrorOrigin,
): Likeness {
  const isSame =
    isIdentical(send.payload, error, origin) ||
    isRecomputed(send, error, origin) ||
    isElementResent(send, error, origin) ||
    isPartResent(send, origin);
  if (isSame) return 'same';
  return mayBeRebuilt(send, error, origin) ? 'unknown' : 'different';
}

/** Compares a new transaction, by its first send, with the one that has failed. */
export function compareTransactions(
  { payload }: OperationEvent,
  error: ErrorRecord,
  origin: ErrorOrigin,
): Likeness {
  if ([payload, ...origin.payloads].some((sent) => sent && isInvalidated(sent, error))) return 'different';
  if (isIdentical(payload, error, origin)) return 'same';
  // The send may still repeat an earlier send of the failed transaction, and not the one that has failed.
  if (payload && origin.payloads.length > 0) {
    return origin.payloads.includes(payload) ? 'unknown' : 'different';
  }
  // One of the transactions has no records to compare, so only a loop can be repeating it. One that carries
  // only offsets belongs to the loop's current element, and differs once the loop has advanced.
  return error.loop && (payload !== undefined || !hasAdvanced(error)) ? 'unknown' : 'different';
}
