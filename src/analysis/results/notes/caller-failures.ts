/*
 * Says what the importers of a file do when one of its operations fails. Each importer's own run executes
 * that operation, and its footprint has the result.
 *
 * The outermost callers decide. If `main()` calls `save()`, and exits when that fails, `save()` need not
 * recover.
 */
import type { FailureSummary, Footprint } from '../../result.ts';
import { lineKeyOf } from '../line-key.ts';

export interface CallerFailures {
  /** The failures in all entry points that reach the operation. */
  readonly failures: readonly FailureSummary[];
  /** Those in the entry points that no other of them calls. */
  readonly outermost: readonly FailureSummary[];
  /** The footprints of the files with such an entry point. */
  readonly outermostFiles: readonly Footprint[];
}

/** Whether the entry point of some failure executes a function, which is given as a key from line-key.ts. */
export const isExecutedIn = (failures: readonly FailureSummary[], fn: string | undefined): boolean =>
  fn !== undefined && failures.some(({ executed }) => executed.includes(fn));

/** @param isWanted - Selects the failures of the operation. */
export function callerFailuresIn(
  footprints: readonly Footprint[],
  isWanted: (failure: FailureSummary) => boolean,
): CallerFailures {
  const failures = footprints.flatMap((footprint) => footprint.failures.filter(isWanted));
  const outermost = failures.filter(({ entry }) => !isExecutedIn(failures, lineKeyOf(entry)));
  const outermostFiles = footprints.filter((footprint) =>
    outermost.some((failure) => footprint.failures.includes(failure)),
  );
  return { failures, outermost, outermostFiles };
}
