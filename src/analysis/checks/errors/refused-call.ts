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
import { profileOf } from '../../../clients/index.js';
import { breaksOnFailedEnd } from '../../../clients/derived-facts.js';
import { isAccepted, type TransactionState } from '../../../taxonomy/index.js';
import { has, Status, type ErrorRecord, type ErrorOrigin } from '../../domain/errors.js';
import { maskOf, overlap, without, type VariantTable } from '../../domain/variants.js';
import { behaviourOf } from '../../engine/entry-points/entry-kinds.js';
import { isArgument } from '../../engine/entry-points/invoke.js';
import { retriableVariants, timeOuts, unknownVariants, variantsLeaving } from '../../kafka/effects.js';
import type { OperationEvent } from '../../kafka/events.js';
import { isOnProducer } from '../../kafka/transitions.js';
import { about, certainOrigins, reportError, type Check, type CheckContext } from '../check.js';
import type { SilenceReason } from '../silence-reason.js';
import { isKeptInCall, type Fate } from '../queries/fates/fate.js';
import { producerKeyOf, repetitionOf } from '../queries/places.js';
import { unendedSession } from '../queries/unended-transactions.js';
import { isEndUncertain } from '../usage/invalid-order.js';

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
 * Whether an error origin has only passed the usual test for a timeout. Platformatic's test for network
 * errors also matches a refused login, and librdkafka has an abortable error with the code `ERR__TIMED_OUT`.
 */
const looksRetriable = ({ mask, pathMask = mask }: ErrorOrigin, table: VariantTable): boolean =>
  overlap(pathMask, retriableVariants(table)) &&
  !overlap(mask, without(maskOf(table, 'producer-abortable'), timeOuts(table)));

/** Why the later call may not be refused: other code may have recovered in between. */
const silenceReasonOf = (
  { fates }: CheckContext,
  error: ErrorRecord,
  origin: ErrorOrigin,
  isKept?: (fate: Fate) => boolean,
): SilenceReason | undefined =>
  fates.silenceReasonOf(error, origin, isKept) ?? fates.holderCallAfter(error, origin);

function reportMissingAbort(context: CheckContext, call: LaterCall): void {
  const { event, error, table, isNextCall } = call;
  const { operation, site } = event;
  for (const origin of refusingOrigins(call, 'must-abort')) {
    if (looksRetriable(origin, table)) {
      continue;
    }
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

/** Platformatic's transaction object still accepts sends while a commit is pending. */
const isRefusedSend = ({ event, table, isNextCall }: LaterCall): boolean =>
  event.operation === 'send' &&
  table.operation === 'commit' &&
  profileOf(table.client).behaviour.operationsOn === 'producer' &&
  (isNextCall || !isEndUncertain(event.state));

/**
 * Whether a handler has told an abort's error from the unknown one. `abort().catch(log)` does not, and
 * swallowed.ts decides whether such a handler may go on.
 */
const isSelected = ({ mask, pathMask = mask }: ErrorOrigin, table: VariantTable): boolean =>
  !overlap(pathMask, unknownVariants(table));

/** The other errors that make a producer unusable are left to defunct-reuse.ts. */
function reportFailedAbort(context: CheckContext, call: LaterCall): void {
  const { event, error, table, isNextCall } = call;
  const isBeginAfterAbort = table.operation === 'abort' && event.operation === 'begin' && !isNextCall;
  for (const origin of isBeginAfterAbort ? refusingOrigins(call, 'defunct') : []) {
    if (isSelected(origin, table)) {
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
}

function reportPendingEnd(context: CheckContext, call: LaterCall): void {
  const { event, error, table, isNextCall } = call;
  if (breaksOnFailedEnd(table.client) || (event.operation !== 'begin' && !isRefusedSend(call))) {
    return;
  }
  const isAbort = table.operation === 'abort';
  for (const origin of refusingOrigins(call, 'in-doubt')) {
    if (isAbort && !isSelected(origin, table)) {
      continue;
    }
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
  const judge = (event: OperationEvent, error: ErrorRecord, isNextCall: boolean): void => {
    const { table } = error;
    if (table && table.operation !== 'send' && !event.runner && isOnProducer(error, event.producer)) {
      const call = { event, error, table, isNextCall };
      reportMissingAbort(context, call);
      reportFailedAbort(context, call);
      reportPendingEnd(context, call);
    }
  };
  return {
    operation(event) {
      for (const error of event.state.errors) {
        if (has(error, Status.Caught) && unendedSession(event.state, error)) {
          judge(event, error, false);
        }
      }
    },
    exit({ state, entry, site }) {
      for (const error of behaviourOf(entry).passesErrorsOn ? [] : state.errors) {
        if (unendedSession(state, error) && !isArgument(error.producer, site)) {
          unended.add(error);
        }
      }
    },
    nextCall(event, errors) {
      // Only the first operation of the next call matters: a commit, an abort or a close cleans up after the
      // earlier call.
      for (const error of errors) {
        if (unended.delete(error)) {
          judge(event, error, true);
        }
      }
    },
  };
};
