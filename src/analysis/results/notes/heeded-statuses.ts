/*
 * Withdraws the report on a handler that returns a status, if an importer recovers because of that status:
 *
 *   catch (error) { if (isFenced(error)) throw error; return false; } // publish.js
 *   if (!(await publish(record))) process.exit(1);                    // main.js
 *
 * The importer's own run executes the same handler. If that run does not report it, the importer has acted.
 */
import type { CheckReport } from '../../checks/check.js';
import { userSite } from '../../checks/queries/places.js';
import type { Footprint } from '../../result.js';
import { commitLinesOf } from '../findings/commits.js';
import { lineKeyOf } from '../line-key.js';
import type { Run } from '../runs/run-checks.js';
import { importersOf, type ExaminedFile } from './importers.js';
import { savedKeyOf } from './saved-lines.js';

const isAboutStatus = ({ kind, detail }: CheckReport): boolean => kind === 'swallowed' && detail === 'status';

export function withoutHeededStatuses(run: Run, linted: ExaminedFile): Run {
  if (!run.reports.some(isAboutStatus)) return run;
  const { footprints, exist, isComplete } = importersOf(linted, new Map());
  if (!exist) return run;

  function mayBeHeeded(report: CheckReport): boolean {
    const handler = savedKeyOf(linted, lineKeyOf(userSite(report.site).at));
    if (!isComplete || handler === undefined) return true;
    const calls = [lineKeyOf(userSite(report.call).at), ...commitLinesOf(report, run)].map((call) =>
      savedKeyOf(linted, call),
    );
    const heeds = ({ failures, recoveryFindings }: Footprint): boolean =>
      failures.some(({ call }) => calls.includes(lineKeyOf(call))) &&
      !recoveryFindings.some(({ at }) => at === handler);
    return footprints.some(heeds);
  }

  return { ...run, reports: run.reports.filter((report) => !isAboutStatus(report) || !mayBeHeeded(report)) };
}
