import type { Exploration } from '../comparison/explore.ts';
import type { GeneratedProgram } from '../generated/program-text.ts';
import { runsOf } from '../generated/runs.ts';
import type { Violation } from '../../../harness/oracle/invariants.ts';

/** An invariant with the row of the error that breaks it. Lines do not count, since a change moves them. */
export const nameOf = ({ invariant, error }: Violation): string =>
  `${invariant} for ${error?.fault?.variant.row ?? 'any error'}`;

/** The violations in the runs of a changed program that the runs of the original did not have. */
export async function newViolations(
  program: GeneratedProgram,
  before: Exploration,
  text: string,
): Promise<Violation[]> {
  const known = new Set(before.shown.map(nameOf));
  // The change may add error tests, which memoisation would not know of.
  const { shown } = await runsOf({ ...program, text }, { isMemoised: false });
  return shown.filter((violation) => !violation.isMinor && !known.has(nameOf(violation)));
}
