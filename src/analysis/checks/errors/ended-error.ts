/*
 * Rule: require-application-recoverable-path
 *
 * Reports a handler that ends an unknown error although the next transaction gets the same producer, if it
 * does nothing but log, record a metric, respond and abort. defunct-reuse.ts and kept-producer.ts find that
 * next transaction, and this check derives its report from theirs. precedence.ts chooses one of the two.
 *
 * Reported, in a route of `recommended`:
 *   try { await transact(record); } catch { res.sendStatus(500); }
 * Accepted:
 *   try { await transact(record); } catch { res.sendStatus(500); process.send('restart'); }
 */
import { unknownVariants } from '../../kafka/effects.js';
import type { CheckReport } from '../check.js';

/** A reuse of a producer, as a report about the handler that has ended an unknown error. */
export function handlerReportOf(report: CheckReport): CheckReport | undefined {
  const { detail, endedBy, isOnlyReported, client, operation, call, origin, producer } = report;
  if (detail === 'failed-abort' || !endedBy || !isOnlyReported || !origin?.call) return undefined;
  const error = { client, operation, call, origin, ...(producer && { producer }) };
  const isUnknown = (origin.mask & unknownVariants(origin.call.table)) !== 0n;
  return isUnknown ? { ...error, kind: 'swallowed', detail: 'kept', site: endedBy } : undefined;
}
