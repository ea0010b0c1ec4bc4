/*
 * Rule: no-futile-retry
 *
 * A call has failed, and nothing has ended its transaction. Reports a later call that the transaction's state
 * does not accept (taxonomy/states.ts). The rule depends on that call:
 *
 * - the same commit or sendOffsets, although the transaction must be aborted: no-futile-retry;
 * - a begin, although the transaction must be aborted: require-transaction-end;
 * - a begin or a send while a commit or an abort is in doubt: valid-operation-order, or
 *   no-defunct-producer-reuse if the entry point's next call makes it;
 * - a begin after any other failure of an abort: no-defunct-producer-reuse.
 *
 * The other refused calls have checks of their own, which also compare records or ask how the producer ends:
 * resend.ts, commit-after-failed-send.ts, abort-after-commit.ts and left-open.ts.
 *
 * Reported, with Confluent's client:
 *   await producer.transaction();
 *   await producer.commit().catch((error) =>
 *     error.code === ABORTABLE ? producer.commit() : process.exit(1),
 *   );
 * Accepted:
 *   await producer.transaction();
 *   await producer.commit().catch((error) =>
 *     error.code === ABORTABLE ? producer.abort() : process.exit(1),
 *   );
 */
import { profileOf } from '../../../clients/index.ts';
import { breaksOnFailedEnd } from '../../../clients/derived-facts.ts';
import { isAccepted, type TransactionState } from '../../../taxonomy/index.ts';
import { has, Status, type ErrorRecord, type ErrorOrigin } from '../../domain/errors.ts';
import { maskOf, overlap, without, type VariantTable } from '../../domain/variants.ts';
import { behaviourOf } from '../../engine/entry-points/entry-kinds.ts';
import { isArgument } from '../../engine/entry-points/invoke.ts';
import {
  retriableVariants,
  timeoutVariants,
  unknownVariants,
  variantsLeaving,
} from '../../kafka/errors/effects.ts';
import type { OperationEvent } from '../../kafka/events.ts';
import { isOnProducer } from '../../kafka/errors/error-relations.ts';
import { about, certainOrigins, reportError, type Check, type CheckContext } from '../check.ts';
import type { SilenceReason } from '../silence-reason.ts';
import { isKeptInCall, type Fate } from '../recovery/fates/fate.ts';
import { producerKeyOf, repetitionOf } from '../queries/report-sites.ts';
import { unendedSession } from './unended-transactions.ts';
import { isEndUncertain } from '../usage/invalid-order.ts';

/** An operation that follows a failed one on the same producer. */
interface LaterCall {
  readonly event: OperationEvent;
  readonly error: ErrorRecord;
  /** The errors of the failed operation. */
  readonly table: VariantTable;
  /** The entry point has been called again since the failure. */
  readonly isNextCall: boolean;
}

/** The error origins that leave the transaction in a state, if that state refuses the later call. */
const refusingOrigins = ({ event, error, table }: LaterCall, state: TransactionState): ErrorOrigin[] =>
  isAccepted(state, event.operation, table.operation)
    ? []
    : certainOrigins(error, variantsLeaving(table, state));

/**
 * Whether a path seems meant for timeouts, although errors that need an abort take it too. The usual tests
 * let those through: Platformatic's test for network errors also matches a refused login, and librdkafka has
 * an abortable error with the code `ERR__TIMED_OUT`.
 */
const isMeantForTimeouts = ({ mask, pathMask = mask }: ErrorOrigin, table: VariantTable): boolean =>
  overlap(pathMask, retriableVariants(table)) &&
  !overlap(mask, without(maskOf(table, 'producer-abortable'), timeoutVariants(table)));

/** Why the later call may not be refused: other code may have recovered in between. */
const silenceReasonOf = (
  { fates }: CheckContext,
  error: ErrorRecord,
  origin: ErrorOrigin,
  isKept?: (fate: Fate) => boolean,
): SilenceReason | undefined =>
  fates.silenceReasonOf(error, origin, isKept) ?? fates.holderCallAfter(error, origin);

/** Reports a repeated call, or a begin after a failed commit, although the transaction must be aborted. */
function reportMissingAbort(context: CheckContext, call: LaterCall): void {
  const { event, error, table, isNextCall } = call;
  const { operation, site } = event;
  for (const origin of refusingOrigins(call, 'must-abort')) {
    if (isMeantForTimeouts(origin, table)) continue;

    const parts = { offender: site, related: site, unless: () => silenceReasonOf(context, error, origin) };
    if (operation === table.operation && !isNextCall) {
      reportError(context, origin, {
        ...parts,
        kind: 'futile-retry',
        detail: 'must-abort',
        site: repetitionOf(context.interpreter, error, origin, site),
      });
    } else if (operation === 'begin' && table.operation === 'commit') {
      reportError(context, origin, {
        ...parts,
        kind: 'left-open',
        detail: 'refused-commit',
        site: origin.site,
      });
    }
  }
}

/** Whether the later call is a send that the client refuses while a commit is pending. */
function isRefusedSend({ event, table, isNextCall }: LaterCall): boolean {
  if (event.operation !== 'send' || table.operation !== 'commit') return false;
  // Platformatic's transaction object still accepts sends.
  if (profileOf(table.client).behaviour.operationsOn !== 'producer') return false;
  // With `if (--pending === 0) commit()`, the analysis sees a send after the commit that may never happen.
  return isNextCall || !isEndUncertain(event.state);
}

/**
 * Whether a test keeps the unknown error of an abort off this path. `abort().catch(log)` has no such test,
 * and swallowed.ts decides whether such a handler may go on.
 */
const excludesUnknownError = ({ mask, pathMask = mask }: ErrorOrigin, table: VariantTable): boolean =>
  !overlap(pathMask, unknownVariants(table));

/** Reports a begin after a failed abort has broken the producer. defunct-reuse.ts has the other failures. */
function reportFailedAbort(context: CheckContext, call: LaterCall): void {
  const { event, error, table, isNextCall } = call;
  // Only a begin in the same call of the entry point as the failed abort is reported.
  if (table.operation !== 'abort' || event.operation !== 'begin' || isNextCall) return;

  for (const origin of refusingOrigins(call, 'defunct')) {
    if (!excludesUnknownError(origin, table)) continue;
    reportError(context, origin, {
      kind: 'defunct-reuse',
      detail: 'reused',
      site: event.site,
      offender: event.site,
      related: origin.site,
      unless: () => silenceReasonOf(context, error, origin, isKeptInCall),
    });
  }
}

/** Reports a begin or a send while a commit or an abort is in doubt. */
function reportPendingEnd(context: CheckContext, call: LaterCall): void {
  const { event, error, table, isNextCall } = call;
  // Nothing is pending with such a client: the failure has made the producer unusable.
  if (breaksOnFailedEnd(table.client)) return;
  if (event.operation !== 'begin' && !isRefusedSend(call)) return;

  const isAbort = table.operation === 'abort';
  for (const origin of refusingOrigins(call, 'in-doubt')) {
    if (isAbort && !excludesUnknownError(origin, table)) continue;

    const parts = { detail: isAbort ? 'pending-abort' : 'pending-commit', related: origin.site } as const;
    if (isNextCall) {
      reportError(context, origin, {
        ...parts,
        kind: 'defunct-reuse',
        site: event.site,
        producer: producerKeyOf(error.producer),
        unless: () => silenceReasonOf(context, error, origin),
      });
    } else {
      context.report({
        ...about(event),
        ...parts,
        kind: 'invalid-order',
        origin,
        holdsForAnyClient: true,
        unless: () => silenceReasonOf(context, error, origin, isKeptInCall),
      });
    }
  }
}

export const refusedCall: Check = (context) => {
  /** The errors whose transactions had not ended when their entry point did. */
  const unended = new Set<ErrorRecord>();

  function judge(event: OperationEvent, error: ErrorRecord, isNextCall: boolean): void {
    const { table } = error;
    // The calls after a failed send have checks of their own.
    if (!table || table.operation === 'send') return;
    if (event.runner || !isOnProducer(error, event.producer)) return; // a runner recovers by itself

    const call = { event, error, table, isNextCall };
    reportMissingAbort(context, call);
    reportFailedAbort(context, call);
    reportPendingEnd(context, call);
  }

  return {
    operation(event) {
      for (const error of event.state.errors) {
        if (has(error, Status.Caught) && unendedSession(event.state, error)) {
          judge(event, error, false);
        }
      }
    },
    exit({ state, entry, site }) {
      if (behaviourOf(entry).passesErrorsOn) return; // other code gets a queue's errors
      for (const error of state.errors) {
        // If the producer is an argument, the next call may get another.
        if (unendedSession(state, error) && !isArgument(error.producer, site)) unended.add(error);
      }
    },
    nextCall(event, errors) {
      // Only the first operation of the next call matters: a commit, an abort or a close cleans up after the
      // earlier call.
      for (const error of errors) {
        if (unended.delete(error)) judge(event, error, true);
      }
    },
  };
};
