/*
 * Rule: require-transaction-end
 *
 * Reports a handler that discards a failed transaction, after which the program gives a receipt for its
 * records as it does after a commit. records/path-comparison.ts compares the two paths, and
 * records/receipts.ts says what a receipt is. One that may be for other work gets only the warning.
 *
 * Reported:
 *   try { await transact(record); } catch { producer = await connectProducer(); }
 *   await markSent(record);
 * Accepted:
 *   try { await transact(record); } catch (error) { producer = await connectProducer(); throw error; }
 *   await markSent(record);
 */
import { has, Status } from '../../domain/errors.ts';
import { isWithin, type Site } from '../../domain/sites.ts';
import type { State } from '../../domain/state.ts';
import type { Interpreter } from '../../engine/interpreter.ts';
import { isUnused } from '../../ir/uses.ts';
import { reportError, type Check } from '../check.ts';
import { isCallThat } from '../queries/code-at.ts';
import { soleError } from '../queries/sole-error.ts';
import type { Receipt } from '../records/receipts.ts';
import { silenceReasonAt } from '../silence-reason.ts';
import { droppedFailuresOf, type DroppedFailure } from './dropped-failures.ts';

/** A failure, and the calls that follow it. Any of them may turn out to be a receipt. */
interface Suspect extends DroppedFailure {
  readonly laterCalls: Set<Site>;
}

/** Whether the program gets to a site without waiting for a handler, as after `void publish(event)`. */
function isLeftRunning(interpreter: Interpreter, state: State, handler: Site, site: Site): boolean {
  const isDropped = (step: Site): boolean =>
    isCallThat(
      interpreter,
      step,
      (call, fn) => !call.isAwaited && (call.isDiscarded === true || isUnused(call, fn)),
    );
  const isPending = (call: Site): boolean => state.pending.some((pending) => pending.site === call);
  return handler.chain
    .filter((call) => !isWithin(site, call))
    .some((call) => isDropped(call) || isPending(call));
}

export const receiptAfterFailure: Check = (context) => {
  const { interpreter, records } = context;
  const suspects = new Map<string, Suspect>();

  function judge({ error, origin, handler, laterCalls, isDiscarded }: Suspect): void {
    const { comparison } = records;
    const repeatedAmong = (candidates: Receipt[]): Receipt | undefined => {
      const receipts = comparison
        .repeatedReceiptsOf(origin, candidates)
        .filter(({ site }) => laterCalls.has(site));
      // Less excuses `markSent(row)` than `unlink(file)`, so the first kind decides if there are both.
      return receipts.find(({ mayBeOwnWork }) => !mayBeOwnWork) ?? receipts[0];
    };
    const forRecords = repeatedAmong(comparison.receiptsOf(origin));
    const receipt = forRecords ?? repeatedAmong(comparison.allReceiptsOf(origin));
    if (!receipt || !isDiscarded()) return;

    const mask = records.ignoredVariantsOf(error, origin, receipt);
    const places = { site: handler, related: receipt.site };
    // The receipt may be for other work on the input:
    //   await insert(row); try { await publish(row); } finally { channel.ack(row); }
    if (!forRecords) {
      if (mask !== 0n) reportError(context, { ...origin, mask }, { kind: 'ignored-failure', ...places });
      return;
    }
    reportError(
      context,
      { ...origin, mask },
      {
        kind: 'receipt',
        detail: 'confirmed',
        ...places,
        receipt,
        unless: () => mask === 0n && silenceReasonAt(receipt.site, 'receipt'),
      },
    );
  }

  return {
    calledUnknown(_callee, { state, site }) {
      const error = soleError(state);
      // A call after another begin, or in the next iteration, is for other records.
      if (!error || has(error, Status.Restarted) || (error.loop && isWithin(site, error.loop))) return;

      for (const failure of droppedFailuresOf(context, state, error)) {
        const { origin, handler } = failure;
        if (isLeftRunning(interpreter, state, handler, site)) continue;
        const key = [origin.site.id, origin.mask, handler.id, error.status, error.abort?.id].join();
        suspects.getOrInsertComputed(key, () => ({ ...failure, laterCalls: new Set() })).laterCalls.add(site);
      }
    },
    finish() {
      for (const suspect of suspects.values()) judge(suspect);
    },
  };
};
