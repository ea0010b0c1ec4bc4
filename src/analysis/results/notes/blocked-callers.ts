/*
 * Withdraws the report on an exported function that stays blocked after a failure, unless an importer calls
 * it again:
 *
 *   return (tail = tail.then(() => transact(record)));                // publisher.js
 *   app.post('/orders', (request) => publish(request.body));          // server.js
 */
import type { CheckReport } from '../../checks/check.ts';
import { userSite } from '../../checks/queries/report-sites.ts';
import { lineKeyOf } from '../line-key.ts';
import type { Run } from '../runs/run-checks.ts';
import { nearestImportersOf, type ExaminedFile } from './importers.ts';
import { savedKeyOf } from './saved-lines.ts';

export function withoutUnconfirmedBlockers(run: Run, linted: ExaminedFile): Run {
  if (!run.reports.some(({ needsImporter }) => needsImporter)) return run;
  const confirmed = nearestImportersOf(linted, new Map()).footprints.flatMap(({ blockers }) => blockers);
  const isConfirmed = ({ site }: CheckReport): boolean =>
    confirmed.includes(savedKeyOf(linted, lineKeyOf(userSite(site).at)) ?? '');
  return { ...run, reports: run.reports.filter((report) => !report.needsImporter || isConfirmed(report)) };
}
