/*
 * Rule: require-transaction-end
 *
 * A commit fails with an abortable error, and the next transaction begins on that producer without the abort.
 *
 * Reported, with Confluent's client:
 *   for (const record of records) {
 *     await producer.transaction();
 *     await producer.send(record).catch(() => process.exit(1));
 *     await producer.commit().catch((error) =>
 *       error.code === ABORTABLE ? console.warn(error) : process.exit(1),
 *     );
 *   }
 * Accepted:
 *   await producer.transaction();
 *   await producer.commit().catch((error) =>
 *     error.code === ABORTABLE ? producer.abort() : process.exit(1),
 *   );
 */
import { maskOf } from '../../domain/variants.js';
import { certainFaults, reportFault, type Check } from '../check.js';
import { afterUnfinishedCommits } from '../queries/unfinished-commits.js';

export const unabortedCommit: Check = (context) =>
  afterUnfinishedCommits((error, { operation, site }) => {
    if (!error.table || operation !== 'begin') {
      return;
    }
    for (const fault of certainFaults(
      error,
      maskOf(error.table, 'producer-abortable') & error.table.raised,
    )) {
      reportFault(context, fault, {
        kind: 'left-open',
        detail: 'refused-commit',
        site: fault.site,
        offender: site,
        related: site,
        unless: () => context.fates.excuseOf(error, fault),
      });
    }
  });
