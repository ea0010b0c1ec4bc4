/*
 * Rule: require-application-recoverable-path
 *
 * Reports a handler that catches an unknown error, and does nothing but log, record a metric, respond and
 * abort. The next transaction then gets the broken producer.
 *
 * This check observes no events. defunct-reuse.ts and kept-producer.ts find that next transaction, and
 * findings.ts calls this function with each of their reports. `strict` shows theirs, and `recommended` this.
 *
 * Reported, in a route, with `recommended`:
 *   try { await transact(record); } catch { res.sendStatus(500); }
 * Accepted:
 *   try { await transact(record); } catch { res.sendStatus(500); process.send('restart'); }
 */
import { unknownVariants } from '../../kafka/effects.js';
import type { CheckReport } from '../check.js';

/** A reuse of a producer, as a report about the handler that has ended an unknown error. */
export function handlerReportOf(report: CheckReport): CheckReport | undefined {
  const { detail, endedBy, onlyLogsAndResponds, client, operation, call, origin, producer } = report;
  if (detail === 'failed-abort' || !endedBy || !onlyLogsAndResponds || !origin?.call) return undefined;
  const error = { client, operation, call, origin, ...(producer && { producer }) };
  const isUnknown = (origin.mask & unknownVariants(origin.call.table)) !== 0n;
  return isUnknown ? { ...error, kind: 'swallowed', detail: 'kept', site: endedBy } : undefined;
}
