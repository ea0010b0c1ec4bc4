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
import { overlap } from '../../domain/variants.js';
import { unknownVariants } from '../../kafka/effects.js';
import type { CheckReport } from '../check.js';

/** Turns the report of a producer's reuse into one about the handler that caught an unknown error before. */
export function handlerReportOf(report: CheckReport): CheckReport | undefined {
  const { detail, endedBy, onlyLogsAndResponds, client, operation, call, origin, producer } = report;
  // That handler does recover, unless its abort fails.
  if (detail === 'failed-abort') return undefined;
  if (!endedBy || !onlyLogsAndResponds || !origin?.call) return undefined;
  if (!overlap(origin.mask, unknownVariants(origin.call.table))) return undefined;

  const failure = { client, operation, call, origin, ...(producer && { producer }) };
  return { ...failure, kind: 'swallowed', detail: 'kept', site: endedBy };
}
