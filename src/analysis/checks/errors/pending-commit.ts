/*
 * Rule: valid-operation-order
 *
 * A commit that has timed out stays pending until it is called again or the producer is replaced. Reports the
 * begin or the send that the client then refuses. If that is in the next call, the rule is
 * no-defunct-producer-reuse.
 *
 * Reported, with Confluent's client:
 *   for (const record of records) {
 *     await producer.transaction();
 *     await producer.send(record).catch(() => process.exit(1));
 *     await producer.commit().catch((error) =>
 *       error.code === -185 ? console.warn(error) : process.exit(1),
 *     );
 *   }
 * Accepted:
 *   await producer.transaction();
 *   await producer.commit().catch(() => process.exit(1));
 */
import { profileOf } from '../../../clients/index.js';
import { breaksOnFailedEnd } from '../../../clients/possible-clients.js';
import { RETRIABLE_CATEGORIES, type Operation } from '../../../taxonomy/index.js';
import { maskOf, type VariantTable } from '../../domain/variants.js';
import { about, certainFaults, reportFault, type Check } from '../check.js';
import { isKeptInCall } from '../queries/fates/fate.js';
import { originOf } from '../queries/places.js';
import { afterUnfinishedCommits } from '../queries/unfinished-commits.js';
import { isEndUncertain } from '../usage/invalid-order.js';

/** The errors of a commit after which the client waits for the same call again. */
const resumableVariants = (table: VariantTable): bigint =>
  profileOf(table.client).behaviour.resumesCommit && !breaksOnFailedEnd(table.client)
    ? maskOf(table, ...RETRIABLE_CATEGORIES) & table.raised
    : 0n;

/** Platformatic, whose sends belong to a transaction object, still accepts them. */
const isRefused = (operation: Operation, { client }: VariantTable): boolean =>
  operation === 'begin' || (operation === 'send' && profileOf(client).behaviour.operationsOn === 'producer');

export const pendingCommit: Check = (context) =>
  afterUnfinishedCommits((error, event, isNextCall) => {
    const { operation, site } = event;
    if (!error.table || !isRefused(operation, error.table)) {
      return;
    }
    if (operation === 'send' && !isNextCall && isEndUncertain(event.state)) {
      return;
    }
    for (const fault of certainFaults(error, resumableVariants(error.table))) {
      if (isNextCall) {
        reportFault(context, fault, {
          kind: 'defunct-reuse',
          detail: 'pending-commit',
          site,
          related: fault.site,
          producer: originOf(error.producer),
          unless: () => context.fates.excuseOf(error, fault),
        });
      } else {
        context.report({
          ...about(event),
          kind: 'invalid-order',
          detail: 'pending-commit',
          related: fault.site,
          fault,
          unless: () => context.fates.excuseOf(error, fault, isKeptInCall),
        });
      }
    }
  });
