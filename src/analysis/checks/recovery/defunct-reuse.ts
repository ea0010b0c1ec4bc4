/*
 * Rule: no-defunct-producer-reuse
 *
 * Reports a producer that is used for other records, or returned to a pool, after an error has made it
 * unusable. It looks within one call of an entry point, and kept-producer.ts looks at the next call.
 *
 * Reported:
 *   await transact(record).catch(() => transact(deadLetter));
 * Accepted:
 *   await transact(record).catch(async () => {
 *     producer = await connectProducer();
 *     await transact(deadLetter);
 *   });
 */
import { has, Status, type ErrorRecord, type ErrorOrigin } from '../../domain/errors.ts';
import { isWithin, type Site } from '../../domain/sites.ts';
import { defunctVariants, sequenceBreakingVariants, unusableVariants } from '../../kafka/errors/effects.ts';
import { isOnProducer, relationOf } from '../../kafka/errors/error-relations.ts';
import { abortAfter, certainOrigins, reportError, type Check } from '../check.ts';
import { isKeptInCall } from './fates/fate.ts';
import { Pools } from './pools.ts';
import type { Value } from '../../domain/values.ts';
import { callFrom, swallowingHandlerOf } from '../queries/report-sites.ts';
import type { DetailOf } from '../finding-kind.ts';

/**
 * Where to report: the call that leads to the operation, in the handler or else in the loop that continued
 * after the error.
 */
const reportedSiteOf = ({ loop }: ErrorRecord, { handler }: ErrorOrigin, site: Site): Site =>
  callFrom(handler && isWithin(site, handler) ? handler : loop, site);

/** Whether a call is in the handler of another call's error, as the send of a dead letter is. */
const isInHandlerOfOtherCall = (site: Site, { origins }: ErrorRecord): boolean =>
  origins.some(({ handler, site: failed }) => handler && isWithin(site, handler) && failed !== site);

export const defunctReuse: Check = (context) => {
  const pools = new Pools(context.interpreter);

  /**
   * @param variantsIn - Selects the errors after which this use is wrong. `unusableVariants` are those that
   *   leave the producer defunct, and those of a send after which its next batch can be lost or refused.
   * @param pool - The collection to which the producer is added. It may turn out not to be a pool.
   */
  const reportUse = (
    error: ErrorRecord,
    site: Site,
    detail: DetailOf<'defunct-reuse'>,
    variantsIn = unusableVariants,
    pool?: Value,
  ): void => {
    // The application's own error has no `table`, and breaks no producer. And after
    // `tx.abort().catch(console.warn)`, report only the error that led to the abort.
    if (!error.table || error.table.operation === 'abort') return;
    // Only the first use after a handler counts, and only if nothing has closed or replaced the producer.
    if (has(error, Status.ClosedOrReplaced | Status.Reused) || !has(error, Status.Caught)) return;

    const isNotPool = (): boolean => pool !== undefined && !pools.has(pool);
    for (const origin of certainOrigins(error, variantsIn(error.table))) {
      reportError(context, origin, {
        kind: 'defunct-reuse',
        detail: detail === 'reused' && has(error, Status.Reconnected) ? 'reconnected' : detail,
        site: detail === 'pooled' ? callFrom(origin.handler, site) : reportedSiteOf(error, origin, site),
        offender: site,
        abort: abortAfter(error),
        // If the reuse is in the handler itself, that handler may still rethrow afterwards.
        swallowedBy:
          origin.handler && isWithin(site, origin.handler) ? undefined : swallowingHandlerOf(error, origin),
        onlyLogsAndResponds: context.fates.onlyLogsAndResponds(origin),
        related: origin.site,
        unless: () => isNotPool() || context.fates.silenceReasonOf(error, origin, isKeptInCall),
      });
    }
  };

  return {
    operation(event) {
      const { state, site, producer, operation, session } = event;
      for (const error of state.errors) {
        if (!isOnProducer(error, producer)) continue;
        // A new transaction sends other records (`other-work`) or the same ones (`same-work`), or the failed
        // transaction goes on (`continuation`).
        const relation = relationOf(error, event);
        if (relation === 'other-work') {
          reportUse(error, session.begin ?? site, 'reused');
        } else if (relation === 'same-work') {
          // A retry is reported only after a send that breaks the producer. futile-retry.ts has the rest.
          reportUse(error, session.begin ?? site, 'reused', sequenceBreakingVariants);
        } else if (
          relation === 'continuation' &&
          operation === 'send' &&
          isInHandlerOfOtherCall(site, error)
        ) {
          // Within the failed transaction, only `catch { await tx.send(deadLetter); }` counts as a reuse. A
          // loop that goes on to its next send is left to the checks of the commit.
          reportUse(error, site, 'reused', defunctVariants);
        }
      }
    },
    // A value is added to a collection, as in `idle.push(producer)`.
    retained(state, value, target, site) {
      for (const error of pools.add(state, value, target, site)) {
        reportUse(error, site, 'pooled', unusableVariants, target);
      }
    },
  };
};
