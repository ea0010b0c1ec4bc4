/*
 * Withdraws the report on an abort after a failed commit, if every caller recovers when that abort fails:
 *
 *   catch (error) { await tx.abort(); throw error; } // relay.js
 *   relay().catch(() => process.exit(1));            // main.js
 *
 * The importer's own run executes the same abort. If that run does not report it, the importer recovers.
 */
import type { CheckReport } from '../../checks/check.ts';
import { entrySiteOf } from '../../domain/sites.ts';
import { isInPublishedPackage } from '../../project/package-index.ts';
import { commitLinesOf } from '../findings/commits.ts';
import type { Run } from '../runs/run-checks.ts';
import { nearestImportersOf, type ExaminedFile } from './importers.ts';
import { outermostCallersOf } from './outermost-callers.ts';
import { savedKeyOf } from './saved-lines.ts';

export function withoutRefusalsAnsweredByCallers(run: Run, linted: ExaminedFile): Run {
  // A route or a consumer's handler is called by its framework, and not by an importer.
  const isLeftToCallers = ({ kind, detail, call }: CheckReport): boolean =>
    kind === 'abort-after-commit' && detail === 'doubt' && !run.repeated.has(entrySiteOf(call));
  const { file, root } = linted;
  // A published package has callers that cannot be seen.
  if (!run.reports.some(isLeftToCallers) || root === undefined || isInPublishedPackage(file, root)) {
    return run;
  }
  const { footprints, isComplete } = nearestImportersOf(linted, new Map());
  if (!isComplete) return run;

  function isAnswered(report: CheckReport): boolean {
    const commits = commitLinesOf(report, run).map((commit) => savedKeyOf(linted, commit));
    const callers = outermostCallersOf(report, run, linted, footprints);
    const unanswered = callers.flatMap(({ footprint }) => footprint.abortedCommits);
    return callers.length > 0 && !unanswered.some((commit) => commits.includes(commit));
  }

  return { ...run, reports: run.reports.filter((report) => !isLeftToCallers(report) || !isAnswered(report)) };
}
