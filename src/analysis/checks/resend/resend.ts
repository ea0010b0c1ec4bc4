/*
 * Rule: no-transactional-send-retry
 *
 * Reports records that are sent again in the same transaction, after a retriable, abortable or configuration
 * error of a send, flush, sendOffsets or commit, or after a timer has won a race against a send. A send that
 * runs only after a failed send, as in its `catch`, counts too, unless its records are known to differ.
 *
 * Reported:
 *   await tx.send(record).catch(() => tx.send(record));
 * Accepted:
 *   await tx.send(record).catch(() => process.exit(1));
 */
import { RESEND } from '../../../taxonomy/index.ts';
import { DoubtReason } from '../../domain/doubts.ts';
import {
  has,
  newStatus,
  Status,
  variantsOf,
  type ErrorRecord,
  type ErrorOrigin,
} from '../../domain/errors.ts';
import { looksLikeRestart } from '../../name-guesses/recovery.ts';
import type { Site } from '../../domain/sites.ts';
import { Flag, hasFlag, PROGRESS } from '../../domain/values.ts';
import { overlap, type VariantTable } from '../../domain/variants.ts';
import { errorsWhere, mark } from '../../engine/errors/error-flow.ts';
import { retriableStateVariants, retriableVariants, variantsOfMistake } from '../../kafka/errors/effects.ts';
import type { OperationEvent } from '../../kafka/events.ts';
import { compareInTransaction, repeatsRaceLoser } from '../../kafka/records/record-comparison.ts';
import { hasAdvanced } from '../../kafka/records/record-changes.ts';
import { isNextIteration, relationOf } from '../../kafka/errors/error-relations.ts';
import { about, certainOrAssumedOrigins, reportError, type Check, type CheckContext } from '../check.ts';
import type { DetailOf } from '../finding-kind.ts';
import type { SilenceReason } from '../silence-reason.ts';
import { FurtherSends } from './further-sends.ts';
import { divergence, outsideHelper, repetitionOf } from '../queries/report-sites.ts';

/**
 * An error status: the retry after a failed flush, sendOffsets or commit has tested a counter, flag or
 * collection. With `if (!sent.has(id)) await tx.send(record)`, it may skip what was already sent.
 */
const MAY_RESUME = newStatus();

/**
 * The errors after which it is a mistake to send the same records again: those that KIP-1050 lists, and the
 * client's own errors that have `retriable: true`, since `if (error.retriable)` resends after those too.
 */
const resentVariants = (table: VariantTable): bigint =>
  variantsOfMistake(table, RESEND) | retriableStateVariants(table);

/** The error origins of a failed send after which no record may be sent again. */
function resentOrigins(error: ErrorRecord, table: VariantTable): ErrorOrigin[] {
  // A path that depends on an undecided test has a doubt, and is usually not reported. But a resend behind
  // `if (config.retries)` (SharedFlag) or `if (attempt < max)` (Progress) is still a resend. So is one behind
  // an unknown test of the error, unless that may select a full local queue, where nothing was written:
  //   catch (error) { if (!error.message.includes('Queue full')) throw error; await producer.send(record); }
  const mayBeFullQueue = (variantsOf(error) & table.beforeSend) !== 0n;
  const ignoredDoubts =
    DoubtReason.SharedFlag | DoubtReason.Progress | (mayBeFullQueue ? 0 : DoubtReason.ErrorTest);
  return certainOrAssumedOrigins(error, resentVariants(table), ignoredDoubts);
}

/** The error origins of a failed send whose records are sent again. */
const repeatedSendOrigins = (
  event: OperationEvent,
  error: ErrorRecord,
  table: VariantTable,
): ErrorOrigin[] =>
  relationOf(error, event) === 'retry'
    ? resentOrigins(error, table).filter((origin) => compareInTransaction(event, error, origin) === 'same')
    : [];

/**
 * An unknown call on the object that holds the producer. It may have begun another transaction:
 *   catch { await link.restartTransaction(); await link.producer.send(record); }
 * After a timeout the name must say so, because a retry often calls `deps.sleep()` or `this.onRetry()`.
 */
function restartBefore(
  { fates }: CheckContext,
  error: ErrorRecord,
  origin: ErrorOrigin,
): SilenceReason | undefined {
  const mayBeTimeout = error.table && overlap(origin.mask, retriableVariants(error.table));
  return fates.holderCallAfter(error, origin, mayBeTimeout ? looksLikeRestart : undefined);
}

/**
 * Whether a send of unknown records may be a retry because of this error. That is assumed after a failed
 * send or sendOffsets. After a failed flush or commit, only records that are known to be the same count.
 */
function mayBeRetriedBySend(event: OperationEvent, error: ErrorRecord): boolean {
  const failedCall = failedCallAfterSends(error);
  if (!failedCall) return error.table?.operation === 'send';
  return failedCall === 'offsets' && !mayResume(event, error);
}

/** Reports a send that runs only after a failure, although its records are not known to be the same. */
function reportFurtherSend(
  context: CheckContext,
  sends: FurtherSends,
  event: OperationEvent,
  error: ErrorRecord,
): void {
  const { interpreter } = context;
  const { site } = event;
  if (!error.table || !mayBeRetriedBySend(event, error)) return;
  // The send must go on with the same transaction. A known `retry` is left to `reportSameRecords`.
  if (relationOf(error, event) !== 'continuation') return;

  // An unknown test may select only the application's own errors, after which the transaction can go on:
  //   try { await tx.send(await encode(order)); } catch (e) { if (isInvalid(e)) await tx.send(raw); }
  const mayBeApplicationError = ({ doubt, handler }: ErrorOrigin): boolean =>
    ((doubt?.reasons ?? 0) & DoubtReason.ErrorTest) !== 0 &&
    handler !== undefined &&
    interpreter.applicationErrorHandlers.has(handler);
  for (const origin of resentOrigins(error, error.table)) {
    if (compareInTransaction(event, error, origin) !== 'unknown') continue;
    reportError(context, origin, {
      kind: 'resend',
      detail: 'unproven',
      site: repetitionOf(interpreter, error, origin, site),
      offender: site,
      related: origin.site,
      isGuessed: true,
      unless: () =>
        sends.alsoFollowsSuccess(site, error, origin) ||
        mayBeApplicationError(origin) ||
        restartBefore(context, error, origin),
    });
  }
}

/** Whether a failed flush, sendOffsets or commit has led to a send in the same transaction. */
function continuesAfter(error: ErrorRecord, event: OperationEvent): boolean {
  const relation = relationOf(error, event);
  if (failedCallAfterSends(error) !== 'flush') return relation === 'continuation';
  // A flush fails with the error of a send, so the next send has the relation `retry`. It is none if it
  // follows a successful flush too: `await flush(500).catch(console.warn); producer.produce('orders', null,
  // order);`
  return relation === 'retry' && (!event.isOnSuccessPath || isNextIteration(error, event.site));
}

/** Whether a send that runs again after a failed flush, sendOffsets or commit may have new records. */
function mayResume({ payload }: OperationEvent, error: ErrorRecord): boolean {
  // In `for (; i < records.length; i++) await tx.send(records[i])`, a retry goes on where the index stopped.
  if (!payload || hasFlag(payload, Flag.Counter) || has(error, MAY_RESUME)) return true;
  // In `for (const order of orders) await tx.send(PING)`, the same record is sent anew for the next input.
  return hasAdvanced(error) && payload.freshTerms.length === 0;
}

/**
 * The error origins of a failed flush, sendOffsets or commit after which records that the transaction already
 * has are sent again.
 */
function originsAfterSends(event: OperationEvent, error: ErrorRecord, table: VariantTable): ErrorOrigin[] {
  if (!continuesAfter(error, event) || mayResume(event, error)) return [];
  // Only an unknown test of the error is ignored here. A flag may skip what was sent, as with `MAY_RESUME`.
  return certainOrAssumedOrigins(error, resentVariants(table), DoubtReason.ErrorTest).filter(
    (origin) => compareInTransaction(event, error, origin) === 'same',
  );
}

/** Which call has failed, if it is a flush, sendOffsets or commit. Undefined for a send or any other call. */
function failedCallAfterSends(error: ErrorRecord): 'flush' | 'offsets' | 'commit' | undefined {
  if (has(error, Status.Queued)) return 'flush'; // the records are still in the client's queue
  const failed = RESEND.operations.find((listed) => listed === error.table?.operation);
  if (!failed || failed === 'send') return undefined;
  return failed === 'commit' ? 'commit' : 'offsets';
}

/** How a failed send comes to be repeated at `site`. */
function detailOfRepeatedSend(origin: ErrorOrigin, site: Site): DetailOf<'resend'> {
  if (origin.call?.isOutside) return 'outside';
  return origin.site.at === site.at ? 'loop' : 'handler';
}

/** Reports a send that repeats one that has lost a race against a timer, and is still pending. */
function reportRepeatedRaceLoser({ interpreter, report }: CheckContext, event: OperationEvent): void {
  const { site } = event;
  const { raceLoser } = event.session;
  if (!raceLoser || !repeatsRaceLoser(event)) return;
  report({
    ...about({ ...raceLoser.table, site: raceLoser.site }),
    kind: 'resend',
    detail: 'race',
    site: outsideHelper(interpreter, divergence(raceLoser.site, site), site),
    offender: site,
    related: raceLoser.site,
  });
}

export const resend: Check = (context) => {
  /**
   * The sends that repeat a fixed record even if nothing fails. A failed flush is not why they run again:
   *   for (let i = 0; i < 10; i++) { producer.produce('pings', null, PING); await flush(500).catch(log); }
   */
  const repeatedWithoutFailure = new Set<Site>();
  const sends = new FurtherSends();

  /** Reports a send whose records are known to be in the transaction of a failed call already. */
  function reportSameRecords(event: OperationEvent, error: ErrorRecord, table: VariantTable): void {
    const { site } = event;
    const failedCall = failedCallAfterSends(error);
    const origins = failedCall
      ? originsAfterSends(event, error, table)
      : repeatedSendOrigins(event, error, table);
    for (const origin of origins) {
      reportError(context, origin, {
        kind: 'resend',
        detail: failedCall ?? detailOfRepeatedSend(origin, site),
        site: repetitionOf(context.interpreter, error, origin, site),
        offender: site,
        related: failedCall ? site : origin.site,
        unless: () =>
          (failedCall === 'flush' && repeatedWithoutFailure.has(site)) ||
          restartBefore(context, error, origin),
      });
    }
  }

  return {
    repeated(state, loop) {
      sends.noteIteration(state, loop);
    },
    branched(state, test, { loopExit }) {
      const testsProgress = test.kind !== 'constant' && hasFlag(test, PROGRESS | Flag.Shared);
      if (loopExit || !testsProgress) return; // the test of `while (retries--)` skips no records
      const retried = errorsWhere(state, (error) => !!error.loop && !!failedCallAfterSends(error));
      mark(state, retried, MAY_RESUME);
    },
    operation(event) {
      const { state, site, operation, payload } = event;
      if (operation !== 'send') return;
      sends.noteSend(event);
      const repeatsFixedRecord = payload?.freshTerms.length === 0 && event.session.payloads.includes(payload);
      if (state.isOnSuccessPath && repeatsFixedRecord) repeatedWithoutFailure.add(site);

      reportRepeatedRaceLoser(context, event);
      for (const error of state.errors) {
        // After an abort, the records may be sent again.
        if (!error.table || error.abort) continue;
        reportFurtherSend(context, sends, event, error);
        reportSameRecords(event, error, error.table);
      }
    },
  };
};
