/*
 * Rule: require-transaction-end
 *
 * Reports a handler that discards a failed transaction, after which the program gives a receipt for its
 * records as it does after a commit. records/path-comparison.ts compares the two paths, and
 * records/receipts.ts says what a receipt is.
 *
 * Reported:
 *   try { await transact(record); } catch { producer = await connectProducer(); }
 *   await markSent(record);
 * Accepted:
 *   try { await transact(record); } catch (error) { producer = await connectProducer(); throw error; }
 *   await markSent(record);
 */
import { DoubtReason } from '../../domain/doubts.ts';
import { has, Status, type ErrorOrigin, type ErrorRecord } from '../../domain/errors.ts';
import { encloses, isWithin, type Site } from '../../domain/sites.ts';
import type { State } from '../../domain/state.ts';
import type { Interpreter } from '../../engine/interpreter.ts';
import { instructionsOf, isUnused } from '../../ir/uses.ts';
import { certainOrigins, reportError, type Check } from '../check.ts';
import { soleError } from '../queries/sole-error.ts';
import { silenceReasonAt } from '../silence-reason.ts';

/** A call or an exit after a failure. It may turn out to be a receipt. */
interface Suspect {
  readonly error: ErrorRecord;
  readonly origin: ErrorOrigin;
  /** Undefined for the end of the entry point. */
  readonly site: Site | undefined;
  /** The transaction is aborted, or its producer is closed or replaced. */
  readonly isDiscarded: boolean;
}

const OPERATIONS_WITH_RECORDS = ['begin', 'send', 'sendOffsets', 'commit'];

/** Whether the program gets to a site without waiting for a handler, as after `void publish(event)`. */
function isLeftRunning(
  { project }: Interpreter,
  state: State,
  handler: Site,
  site: Site | undefined,
): boolean {
  const isDropped = ({ at }: Site): boolean => {
    const fn = project.moduleOf(at.file)?.functions.findLast((outer) => encloses(outer.at, at));
    const call = fn && instructionsOf([fn], 'call').find((code) => code.at === at);
    return !!call && !call.isAwaited && (call.isDiscarded === true || isUnused(call, fn));
  };
  const isPending = (call: Site): boolean => state.pending.some((pending) => pending.site === call);
  return handler.chain
    .filter((call) => !site || !isWithin(site, call))
    .some((call) => isDropped(call) || isPending(call));
}

export const ignoredFailure: Check = (context) => {
  const { interpreter, fates, records } = context;
  const suspects: Suspect[] = [];

  function noteSuspects(state: State, site: Site | undefined): void {
    const error = soleError(state);
    if (!error?.table || !OPERATIONS_WITH_RECORDS.includes(error.table.operation)) return;
    if (has(error, Status.Restarted) || fates.isStopping(state)) return;
    // A call in the next iteration is for other records.
    if (site && error.loop && isWithin(site, error.loop)) return;

    const session = state.sessionOf(error.producer);
    // `no-commit-after-failed-send` reports a commit after the failure.
    if (session?.phase === 'committed') return;
    const isDiscarded = session?.phase === 'aborted' || has(error, Status.ClosedOrReplaced);
    for (const origin of certainOrigins(error, error.table.raised, DoubtReason.LateExit)) {
      if (origin.handler && !isLeftRunning(interpreter, state, origin.handler, site)) {
        suspects.push({ error, origin, site, isDiscarded });
      }
    }
  }

  function judge({ error, origin, site, isDiscarded }: Suspect): void {
    const receipt = records.comparison.repeatedReceiptsOf(origin).find((other) => other.site === site);
    // Each path has an end, so `explain` learns there that no receipt was found.
    if (!receipt && site) return;
    // Other checks report a transaction that stays open on a producer that is kept.
    if (!isDiscarded && !fates.isReplacedLater(error, origin)) return;

    const mask = records.ignoredVariantsOf(error, origin, receipt);
    const handler = origin.handler ?? origin.site;
    reportError(
      context,
      { ...origin, mask },
      {
        kind: 'ignored-failure',
        detail: 'confirmed',
        site: handler,
        related: site,
        receipt,
        unless() {
          if (receipt) return mask === 0n && silenceReasonAt(site ?? handler, 'receipt');
          const hasOtherReceipt = records.comparison.repeatedReceiptsOf(origin).length > 0;
          return mask === 0n || hasOtherReceipt || silenceReasonAt(handler, 'no-receipt');
        },
      },
    );
  }

  return {
    calledUnknown(_callee, { state, site }) {
      noteSuspects(state, site);
    },
    exit({ kind, state }) {
      if (kind === 'return') noteSuspects(state, undefined);
    },
    finish() {
      for (const suspect of suspects) judge(suspect);
    },
  };
};
