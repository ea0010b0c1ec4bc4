/*
 * Rule: no-futile-retry
 *
 * Reports two kinds of retry on the same producer: of an error that a retry cannot fix, and without a limit
 * of an error that may persist.
 *
 * Reported:
 *   await transact(record).catch(() => transact(record));
 * Accepted:
 *   await transact(record).catch(() => process.exit(1));
 */
import { profileOf } from '../../../clients/index.ts';
import { has, Status, type ErrorRecord } from '../../domain/errors.ts';
import type { Site } from '../../domain/sites.ts';
import { maskOf, type VariantTable } from '../../domain/variants.ts';
import { defunctVariants } from '../../kafka/errors/effects.ts';
import type { OperationEvent } from '../../kafka/events.ts';
import { canRetryBegin, isOnProducer, relationOf } from '../../kafka/errors/error-relations.ts';
import { certainOrigins, reportError, type Check, type CheckContext } from '../check.ts';
import { repetitionOf } from '../queries/report-sites.ts';
import { isKeptInCall } from '../recovery/fates/fate.ts';

/** The errors after which the same producer refuses a second attempt. */
function incurableVariants(error: ErrorRecord, table: VariantTable): bigint {
  if (table.operation !== 'begin') return defunctVariants(table);
  if (canRetryBegin(table.client)) return 0n;

  // Some clients consider a transaction to be ongoing after any failed begin, until it is cancelled.
  const isBlocked =
    profileOf(table.client).behaviour.ongoingAfterFailedBegin && !has(error, Status.Cancelled);
  return isBlocked ? table.raised : defunctVariants(table);
}

/**
 * The errors that may persist and are retried without a limit. After a send, commit or abort, none are
 * returned if the retry is already reported as futile.
 */
function endlessVariants(error: ErrorRecord, table: VariantTable, site: Site): bigint {
  // A loop or recursion repeats the call. A counter, or a test such as `if (isStopping) break`, is a limit.
  const isRepeated = error.loop !== undefined || error.origins.some((origin) => origin.site.at === site.at);
  if (!isRepeated || has(error, Status.Bounded) || error.bound) return 0n;
  if (table.operation === 'init' || table.operation === 'begin') return table.raised;

  const isReportedAsFutile = certainOrigins(error, defunctVariants(table)).length > 0;
  return isReportedAsFutile ? 0n : table.raised & maskOf(table, 'invalid-configuration');
}

function reportRetry(context: CheckContext, event: OperationEvent, error: ErrorRecord): void {
  const { state, site, producer, operation } = event;
  const { table } = error;
  const relation = relationOf(error, event);
  if (!table || (relation !== 'retry' && relation !== 'same-work')) return;
  // A second abort is left to abort-loop.ts.
  if (operation === 'abort') return;
  // If an abort failed while cleaning up after another error, report only that other error.
  if (table.operation === 'abort' && state.errors.length > 1) return;
  if (has(error, Status.ClosedOrReplaced) || !isOnProducer(error, producer)) return;

  const endless = endlessVariants(error, table, site);
  const isEndless = endless !== 0n;
  for (const origin of certainOrigins(error, isEndless ? endless : incurableVariants(error, table))) {
    reportError(context, origin, {
      kind: 'futile-retry',
      detail: isEndless ? 'endless' : 'same-work',
      site: repetitionOf(context.interpreter, error, origin, site),
      offender: site,
      related: site,
      // An endless retry is wrong even if other code may replace the producer.
      unless: () => !isEndless && context.fates.silenceReasonOf(error, origin, isKeptInCall),
    });
  }
}

export const futileRetry: Check = (context) => ({
  operation(event) {
    for (const error of event.state.errors) reportRetry(context, event, error);
  },
});
