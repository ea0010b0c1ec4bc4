/* Finds the importers that decide what becomes of an error, because no other importer calls them. */
import type { CheckReport } from '../../checks/check.ts';
import { userSite } from '../../checks/queries/report-sites.ts';
import type { FailureFate, Footprint } from '../../result.ts';
import { commitLinesOf } from '../findings/commits.ts';
import { lineKeyOf } from '../line-key.ts';
import type { Run } from '../runs/run-checks.ts';
import type { ExaminedFile } from './importers.ts';
import { savedKeyOf } from './saved-lines.ts';

interface Caller {
  readonly footprint: Footprint;
  /** What it does after the reported call, or the commit of its transaction, has failed. */
  readonly failures: readonly FailureFate[];
}

export function outermostCallersOf(
  report: CheckReport,
  run: Run,
  linted: ExaminedFile,
  footprints: readonly Footprint[],
): Caller[] {
  const calls = [lineKeyOf(userSite(report.call).at), ...commitLinesOf(report, run)].map((call) =>
    savedKeyOf(linted, call),
  );
  const callers = footprints
    .map((footprint) => ({
      footprint,
      failures: footprint.failures.filter(({ call }) => calls.includes(lineKeyOf(call))),
    }))
    .filter(({ failures }) => failures.length > 0);

  return callers.filter((caller) => {
    const executed = callers
      .filter((other) => other !== caller)
      .flatMap(({ failures }) => failures)
      .flatMap((failure) => failure.executed);
    return caller.failures.some(({ entry }) => !executed.includes(lineKeyOf(entry)));
  });
}
