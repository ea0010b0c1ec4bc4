/*
 * Rule: no-commit-after-failed-send
 *
 * A transaction is committed although one of its sends, or its offsets, failed. A send that a full local
 * queue has refused counts only if its record is not sent again.
 *
 * It also has one report of require-application-recoverable-path: a handler aborts after an
 * application-recoverable error, only logs it, and falls through to the commit. swallowed.ts misses that,
 * because it looks at the paths that return, and this one ends at the refused commit.
 *
 * Reported:
 *   await tx.send(record).catch(console.error);
 *   await tx.commit();
 * Accepted:
 *   await tx.send(record).catch(() => process.exit(1));
 *   await tx.commit();
 */
import { DoubtReason } from '../../domain/doubts.ts';
import { has, Status, type ErrorOrigin, type ErrorRecord } from '../../domain/errors.ts';
import type { Site } from '../../domain/sites.ts';
import { maskOf, overlap, without, type VariantTable } from '../../domain/variants.ts';
import type { OperationEvent } from '../../kafka/events.ts';
import { relationOf } from '../../kafka/errors/error-relations.ts';
import { certainOrigins, reportError, type Check, type CheckContext } from '../check.ts';
import { PossibleResends } from './possible-resends.ts';
import { RefusedRecords } from './refused-records.ts';

/** The errors of a send whose record has left the local queue. */
const sentVariants = (table: VariantTable): bigint => without(table.raised, table.beforeSend);

/**
 * Whether an undecided test may let through only errors after which a commit is correct: a full local
 * queue, or an error that the application threw itself.
 *   try { await tx.send(await encode(order)); } catch (error) { if (!isInvalid(error)) throw error; }
 */
function mayGetOnlyHarmlessErrors(
  { interpreter }: CheckContext,
  { doubt, call, handler }: ErrorOrigin,
): boolean {
  if (doubt === undefined) return false;
  const mayBeFullQueue = call !== undefined && call.table.beforeSend !== 0n;
  return mayBeFullQueue || (handler !== undefined && interpreter.applicationErrorHandlers.has(handler));
}

export const commitAfterFailedSend: Check = (context) => {
  const resends = new PossibleResends();
  const refused = new RefusedRecords();
  const suspects: { readonly origin: ErrorOrigin; readonly commit: Site }[] = [];

  /** Reports a record that a full local queue has refused, unless it is sent again before the commit. */
  function reportFullQueue({ site, session }: OperationEvent, error: ErrorRecord, table: VariantTable): void {
    if (session.isEscaped) return; // `await requeue(producer, record)` may have sent it again
    for (const origin of certainOrigins(error, table.beforeSend)) {
      // Errors other than a full queue take this path too, and `judgeCommit` has made it a suspect for those.
      if (overlap(origin.pathMask ?? 0n, sentVariants(table))) continue;
      reportError(context, origin, {
        kind: 'commit-after-failed-send',
        detail: 'full',
        site: origin.handler ?? site,
        offender: site,
        related: site,
        unless: () => !refused.isLost(error, origin, site),
      });
    }
  }

  /** After an abort, the commit commits nothing. It fails with a new error, which hides the original one. */
  function reportHiddenError(commit: Site, error: ErrorRecord, table: VariantTable): void {
    if (has(error, Status.Surfaced)) return; // `reject(error)` has passed on the original error
    for (const origin of certainOrigins(error, table.raised & maskOf(table, 'application-recoverable'))) {
      reportError(context, origin, {
        kind: 'swallowed',
        detail: 'untested',
        site: origin.handler ?? commit,
        unless: () => context.fates.failureSignalOf(origin),
      });
    }
  }

  function judgeCommit(event: OperationEvent, error: ErrorRecord): void {
    const { table } = error;
    if (table?.operation !== 'send' && table?.operation !== 'sendOffsets') return;
    // After `await flush(500).catch(log)`, the records are still queued, and the commit delivers them.
    if (has(error, Status.Queued)) return;
    if (relationOf(error, event) !== 'continuation') return;

    if (error.abort) {
      reportHiddenError(event.site, error, table);
      return;
    }
    for (const origin of certainOrigins(error, sentVariants(table), DoubtReason.ErrorTest)) {
      suspects.push({ origin, commit: event.site });
    }
    reportFullQueue(event, error, table);
  }

  return {
    ...refused.observer,
    retained(state, value, target, site) {
      refused.observer.retained(state, value, target, site);
      resends.noteStored(state, value, site);
    },
    operation(event) {
      if (event.operation === 'send') {
        resends.noteSend(event);
        refused.noteSend(event);
      } else if (event.operation === 'commit') {
        for (const error of event.state.errors) judgeCommit(event, error);
      }
    },
    finish() {
      for (const { origin, commit } of suspects) {
        if (mayGetOnlyHarmlessErrors(context, origin)) continue;
        const detailOfSend = resends.has(origin.site) ? 'maybe-resent' : 'send';
        reportError(context, origin, {
          kind: 'commit-after-failed-send',
          detail: origin.call?.table.operation === 'send' ? detailOfSend : 'offsets',
          site: origin.handler ?? commit,
          offender: commit,
          related: commit,
        });
      }
    },
  };
};
