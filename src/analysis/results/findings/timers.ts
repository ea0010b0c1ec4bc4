/* How timers and scheduled jobs reach a transaction. The answers change only the advice of a finding. */
import type { Report } from '../../checks/check.js';
import { userSite } from '../../checks/queries/places.js';
import { rootOf } from '../../domain/sites.js';
import type { Finding } from '../../result.js';
import type { Run } from '../runs/run-checks.js';

export function timerOverlapOf(
  { call, detail }: Pick<Report, 'call'> & Partial<Report>,
  run: Run,
): Finding['timerOverlap'] {
  const own = run.operations.get(call);
  const { at } = userSite(own?.begin ?? call);
  const begins = [...run.operations.values()]
    .filter(({ table, site }) => table.operation === 'begin' && run.repeated.has(rootOf(site)))
    .filter(
      ({ site, producer }) => userSite(site).at === at || producer === own?.producer || detail === 'same-id',
    )
    .map(({ site }) => site);
  if (!begins.some((site) => run.timers.has(rootOf(site)))) return undefined;
  if (new Set(begins.map(rootOf)).size > 1) return 'other-callers';
  return begins.some((site) => run.parallelBegins.has(site)) ? 'within-run' : 'ticks';
}
