/*
 * Finds the reports that only follow from a missing `await`. The next call overlaps with the dropped one, and
 * its error never gets to the handler that recovers:
 *
 *   try { publish(record); } catch { process.exit(1); }
 */
import { oncePer } from '../../../support/memoize.ts';
import type { CheckReport } from '../../checks/check.ts';
import { entrySiteOf, isWithin } from '../../domain/sites.ts';
import type { Run } from '../runs/run-checks.ts';

const DROPPED = new Set<string | undefined>(['dropped', 'dropped-loop', 'never-awaited']);

const droppedCallsOf = oncePer(({ reports }: Run): readonly CheckReport[] =>
  reports.filter(({ kind, detail }) => kind === 'floating' && DROPPED.has(detail)),
);

/** Whether an `await` in the caller can repair a mistake. It cannot repair a resend in the callee. */
function dependsOnCaller({ kind, detail, earlier }: CheckReport): boolean {
  if (kind === 'concurrent') return detail === 'calls';
  if (kind === 'swallowed') return detail === 'unawaited';
  if (kind === 'abort-after-commit') return detail === 'doubt';
  if (kind === 'left-open') return earlier !== undefined;
  return kind === 'defunct-reuse';
}

function followsFrom(report: CheckReport, dropped: CheckReport): boolean {
  // `begin(producer); producer.produce(…);` sends before the transaction has begun.
  if (report.detail === 'not-begun') {
    return dropped.operation === 'begin' && entrySiteOf(dropped.site) === entrySiteOf(report.site);
  }
  return dependsOnCaller(report) && isWithin(report.call, dropped.site);
}

export const isDueToDroppedPromise = (report: CheckReport, run: Run): boolean =>
  droppedCallsOf(run).some((dropped) => followsFrom(report, dropped));
