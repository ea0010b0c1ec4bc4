/*
 * Rule: require-application-recoverable-path
 *
 * Reports a handler that catches an unknown error, and does nothing but log, record a metric, respond and
 * abort. The next transaction then gets the broken producer.
 *
 * This check observes no events. defunct-reuse.ts and kept-producer.ts report that next transaction, and
 * findings.ts calls this function to get a second report of the same mistake, at the handler. The user sees
 * only one of the two (see precedence.ts): that of the transaction, unless `no-defunct-producer-reuse` is
 * off.
 *
 * Reported, in a route, with that rule off:
 *   try { await transact(record); } catch { res.sendStatus(500); }
 * Accepted:
 *   try { await transact(record); } catch { res.sendStatus(500); process.send('restart'); }
 */
import { overlap } from '../../domain/variants.ts';
import { unknownVariants } from '../../kafka/errors/effects.ts';
import type { CheckReport } from '../check.ts';

/** Turns the report of a producer's reuse into one about the handler that caught an unknown error before. */
export function handlerReportOf(report: CheckReport): CheckReport | undefined {
  const { swallowedBy, onlyLogsAndResponds, client, operation, call, origin, producer } = report;
  // `swallowedBy` is the handler that did not rethrow. `origin.call` is the Kafka call that has failed.
  if (!swallowedBy || !onlyLogsAndResponds || !origin?.call) return undefined;
  // The message says that an unknown error is swallowed, so one of those must take this path.
  if (!overlap(origin.mask, unknownVariants(origin.call.table))) return undefined;

  const failure = { client, operation, call, origin, ...(producer && { producer }) };
  return { ...failure, kind: 'swallowed', detail: 'kept', site: swallowedBy };
}
