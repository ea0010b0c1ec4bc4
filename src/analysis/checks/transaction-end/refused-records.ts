/* Tells whether a record that a full local queue has refused is lost, or may be sent later. */
import { has, Status, wasInvalidated, type ErrorOrigin, type ErrorRecord } from '../../domain/errors.ts';
import { isWithin, type Site } from '../../domain/sites.ts';
import { hasFlag, nameIn, PROGRESS } from '../../domain/values.ts';
import { testsSize } from '../../engine/operators.ts';
import { instructionsOf } from '../../ir/uses.ts';
import type { Observer, OperationEvent } from '../../kafka/events.ts';
import { compareInTransaction } from '../../kafka/records/record-comparison.ts';
import { isModelCode } from '../../project/project.ts';
import { isBefore } from '../queries/report-sites.ts';

/** Whether a send has the next record: `rows[i]` after `i++`, unless the function also subtracts. */
function sendsNextRecord({ payload, invocation }: OperationEvent, error: ErrorRecord): boolean {
  if (!payload?.freshTerms.some((term) => term.op === 'counter' && wasInvalidated(error, term))) return false;
  const operators = instructionsOf(invocation.frame ? [invocation.frame.closure.fn] : [], 'prim');
  return operators.every(({ operator }) => operator !== '-');
}

/** Whether a send may have the record that was refused with an error. */
function mayResend(send: OperationEvent, error: ErrorRecord, origin: ErrorOrigin): boolean {
  const likeness = compareInTransaction(send, error, origin);
  // A send that runs only after a failure is taken for the retry.
  if (!send.isOnSuccessPath || likeness === 'same') return true;
  return likeness === 'unknown' && !sendsNextRecord(send, error);
}

export class RefusedRecords {
  readonly #resent = new Set<Site>();
  readonly #inLoops = new Set<Site>();
  /** Code that may keep track of the records: `unsent.push(row)`, `markSent(row)` or `sent < rows.length`. */
  readonly #bookkeeping = new Set<Site>();

  readonly observer: Required<Pick<Observer, 'retained' | 'calledUnknown' | 'branched'>> = {
    retained: (_state, value, _target, site) => {
      if (value.kind !== 'promise' && nameIn(value, 'counter') === undefined) this.#bookkeeping.add(site);
    },
    calledUnknown: (_callee, { site, args }) => {
      if (args.some(({ kind }) => kind !== 'constant')) this.#bookkeeping.add(site);
    },
    branched: ({ errors: [error] }, test, _code, site) => {
      if (!error?.loop || isWithin(site, error.loop)) return; // only a test after the sending loop counts
      if (hasFlag(test, PROGRESS) || testsSize(test)) this.#bookkeeping.add(site);
    },
  };

  noteSend(send: OperationEvent): void {
    if (send.invocation.isInLoop) this.#inLoops.add(send.site);
    // Only some clients can refuse a record before they send it.
    if (send.call.table.beforeSend === 0n) return;
    for (const error of send.state.errors) {
      for (const origin of error.origins) if (mayResend(send, error, origin)) this.#resent.add(origin.site);
    }
  }

  /** Whether a commit loses the refused record: nothing suggests that the record is sent later. */
  isLost(error: ErrorRecord, { site: send }: ErrorOrigin, commit: Site): boolean {
    const isTracked = [...this.#bookkeeping].some((site) => isBefore(send, site) && isBefore(site, commit));
    // A loop that stops at the record may leave the rest for later, and so may a caller that gets a status.
    const hasStopped = (this.#inLoops.has(send) || has(error, Status.Returned)) && !error.loop;
    // A callback of an array method returns a status, as in `rows.filter((row) => !offer(row))`.
    const isFiltered = has(error, Status.Returned) && !!error.loop && isModelCode(error.loop.at);
    return !(isTracked || hasStopped || isFiltered || this.#resent.has(send) || has(error, Status.Surfaced));
  }
}
