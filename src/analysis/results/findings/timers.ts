/* How timers and scheduled jobs reach a transaction. The answers change only the advice of a finding. */
import type { CheckReport } from '../../checks/check.ts';
import { userSite } from '../../checks/queries/report-sites.ts';
import type { OperationCall } from '../../domain/errors.ts';
import { entrySiteOf } from '../../domain/sites.ts';
import type { Finding } from '../../result.ts';
import type { Run } from '../runs/run-checks.ts';

/**
 * Which calls can overlap on the producer of a transaction that a timer runs:
 *
 * - `ticks`: only the runs of one timer, as with `setInterval(relay, 1000)`.
 * - `within-run`: one run begins several transactions at once, as with `Promise.all(rows.map(publish))`.
 * - `other-callers`: a route or a second timer uses the producer too.
 * - undefined: no timer runs it.
 */
export function timerOverlapOf(
  { call, detail }: Pick<CheckReport, 'call'> & Partial<CheckReport>,
  run: Run,
): Finding['timerOverlap'] {
  const operation = run.operations.get(call);
  // The reported call may be the begin itself.
  const reportedBegin = userSite(operation?.begin ?? call).at;
  // With `same-id`, the mistake is that different producers have one transactional id.
  const sharesProducer = ({ site, producer }: OperationCall): boolean =>
    userSite(site).at === reportedBegin || producer === operation?.producer || detail === 'same-id';
  const repeatedBegins = [...run.operations.values()]
    .filter(({ table, site }) => table.operation === 'begin' && run.repeated.has(entrySiteOf(site)))
    .filter(sharesProducer)
    .map(({ site }) => site);

  const entryPoints = new Set(repeatedBegins.map(entrySiteOf));
  if (![...entryPoints].some((entry) => run.timers.has(entry))) return undefined;
  if (entryPoints.size > 1) return 'other-callers';
  return repeatedBegins.some((site) => run.parallelBegins.has(site)) ? 'within-run' : 'ticks';
}
