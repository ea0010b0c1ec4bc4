/*
 * Withdraws the report on an exported function that stays blocked after a failure, unless an importer calls
 * it again:
 *
 *   return (tail = tail.then(() => transact(record)));                // publisher.js
 *   app.post('/orders', (request) => publish(request.body));          // server.js
 */
import type { CheckReport } from '../../checks/check.js';
import { userSite } from '../../checks/queries/report-sites.js';
import { lineKeyOf } from '../line-key.js';
import type { Run } from '../runs/run-checks.js';
import { nearestImportersOf, type ExaminedFile } from './importers.js';
import { savedKeyOf } from './saved-lines.js';

export function withoutUnconfirmedBlockers(run: Run, linted: ExaminedFile): Run {
  if (!run.reports.some(({ needsImporter }) => needsImporter)) return run;
  const confirmed = nearestImportersOf(linted, new Map()).footprints.flatMap(({ blockers }) => blockers);
  const isConfirmed = ({ site }: CheckReport): boolean =>
    confirmed.includes(savedKeyOf(linted, lineKeyOf(userSite(site).at)) ?? '');
  return { ...run, reports: run.reports.filter((report) => !report.needsImporter || isConfirmed(report)) };
}
