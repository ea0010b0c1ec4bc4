/*
 * Whether the records of a send have changed since an error.
 *
 * A value that changes, such as a loop's element, is called a fresh term, and a change invalidates it. A term
 * that grows too deep, such as `next(next(…(item)))`, becomes a summary that still changes when `item` does.
 */
import {
  has,
  wasInvalidated,
  newStatus,
  Status,
  type ErrorRecord,
  type ErrorOrigin,
} from '../../domain/errors.ts';
import { structuralValueOf, reachable } from '../../domain/reachability.ts';
import type { State } from '../../domain/state.ts';
import { partsOf, freshTermsOf, shapeOf, ownersOf, type Term, type Value } from '../../domain/values.ts';
import { isInterval } from '../../engine/collections/awaited-elements.ts';
import { caughtErrors, errorsWhere, mark } from '../../engine/errors/error-flow.ts';
import type { Interpreter } from '../../engine/interpreter.ts';
import { isTakenFrom, PUT_BACK } from '../../engine/collections/queues.ts';
import { isModelCode } from '../../project/project.ts';
import type { Observer } from '../events.ts';
import { inputsOf, isOnlyTime, readingsIn } from './records.ts';

/** The error's handler has added the failed records to a queue from which the next ones are taken. */
const REQUEUED = newStatus();

/** The handler has returned the failed records to the list that they came from: `rest.unshift(...chunk)`. */
const CHUNK_RETURNED = newStatus();

/**
 * The caught errors whose records may be in a value that is added to a queue. Records without a fresh term
 * cannot be traced, so any value may hold them, except a client's, as in `idle.push(producer)`.
 */
function errorsRequeuedBy(interpreter: Interpreter, state: State, value: Value): number {
  const parts = [...reachable(interpreter.values, state, [value], 'data')];
  const added = parts.flatMap(freshTermsOf);
  const mayHoldRecordsOf = ({ payloads }: ErrorOrigin): boolean => {
    const freshTerms = payloads
      .flatMap((payload) => [payload, inputsOf(interpreter, payload)])
      .flatMap(freshTermsOf);
    return freshTerms.length > 0
      ? freshTerms.some((freshTerm) => added.includes(freshTerm))
      : !parts.some((part) => shapeOf(part)?.is === 'client');
  };
  return caughtErrors(state) & errorsWhere(state, ({ origins }) => origins.some(mayHoldRecordsOf));
}

/** The observer that marks an error whose handler puts its records back, as in `queue.unshift(record)`. */
export const requeues = (interpreter: Interpreter): Observer => ({
  retained(state, value, target) {
    if (state.get(target)?.isQueue) mark(state, errorsRequeuedBy(interpreter, state, value), REQUEUED);
    if (state.errors.length === 0 || !isTakenFrom(interpreter, target)) return;

    const added = freshTermsOf(structuralValueOf(interpreter.values, state, value));
    const isReturned = ({ payloads: [failed] }: ErrorOrigin): boolean =>
      failed?.freshTerms.some(
        (freshTerm) =>
          (freshTerm.op === 'taken' || freshTerm.op === 'part' || freshTerm.op === 'index') &&
          added.includes(freshTerm),
      ) === true;
    const returned = errorsWhere(state, ({ origins }) => origins.some(isReturned));
    mark(state, returned, CHUNK_RETURNED);
  },
});

/** Whether the records come from a queue or a buffer that the path has taken from since the error. */
const isRemoved = (payload: Term, error: ErrorRecord): boolean =>
  !has(error, PUT_BACK) &&
  error.invalidated.some(
    ({ op, args: [source] }) => op === 'removed' && source && partsOf(payload).includes(source),
  );

/**
 * Whether the records come from a list that a callback has filled anew since the error. A loop that counts
 * its attempts is a retry, so it is taken to fill the list with the same records.
 */
const isRefilled = (payload: Term, error: ErrorRecord): boolean =>
  !has(error, Status.Counted) &&
  error.invalidated.some(
    ({ op, args: [list] }) => op === 'filled' && list && partsOf(payload).includes(list),
  );

/**
 * Whether the records of a send have changed since an error, as a loop's next element has. They have not in
 * these two retries, although each attempt reads them again:
 *
 *   pRetry(async () => tx.send(await encode(order)));
 *   try { await tx.send(record); } catch { queue.unshift(record); }
 */
export function isInvalidated(payload: Term, error: ErrorRecord): boolean {
  const isNewReading = (reading: Term): boolean => !reading.site || wasInvalidated(error, reading);
  if (isOnlyTime(payload) && readingsIn(payload).some(isNewReading)) return true;
  if (isRefilled(payload, error)) return true;

  // The handler has put the records back, so what is taken next is the same again. For a chunk of a list,
  // that holds only until the next begin.
  if (has(error, CHUNK_RETURNED) && !has(error, Status.Restarted)) return false;
  if (has(error, REQUEUED)) return false;
  if (isRemoved(payload, error)) return true;

  // Each attempt of a retry library awaits the same values again.
  const isLibraryRetry = error.loop && isModelCode(error.loop.at) && has(error, Status.Counted);
  return payload.freshTerms.some(
    (freshTerm) => wasInvalidated(error, freshTerm) && !(isLibraryRetry && freshTerm.op === 'await'),
  );
}

/** Whether a loop that counts attempts has fetched its records again: they may be the same or not. */
export const isRefetched = (payload: Term | undefined, error: ErrorRecord): boolean =>
  payload !== undefined &&
  has(error, Status.Counted) &&
  isInvalidated(payload, error) &&
  !isRemoved(payload, error) &&
  payload.freshTerms.every((freshTerm) => freshTerm.op === 'await' || !wasInvalidated(error, freshTerm));

/** Whether the path has taken another element of a collection, or another record, since the error. */
export const hasAdvanced = ({ invalidated }: ErrorRecord): boolean =>
  invalidated.some(
    (mark) => mark.op === 'consumed' || (mark.op === 'advanced' && !ownersOf(mark).some(isInterval)),
  );

/**
 * Whether a loop has taken another element since the error, and the failed records were made from the last.
 */
export function hasLeftRecordsBehind(
  interpreter: Interpreter,
  error: ErrorRecord,
  origin: ErrorOrigin,
): boolean {
  const freshTerms = origin.payloads.flatMap((payload) => freshTermsOf(inputsOf(interpreter, payload)));
  return hasAdvanced(error) && freshTerms.some((term) => term.op !== 'await' && wasInvalidated(error, term));
}
