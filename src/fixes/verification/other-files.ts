/* Judges a repair in a function that other files call, by what those callers can see of it. */
import type { Analysis, ErrorOutcome } from '../../analysis/result.js';
import { breaksOnFailedEnd } from '../../clients/derived-facts.js';
import { contains } from '../../support/syntax/enclosing.js';
import { NEEDS_REVIEW, OTHER_FILES_CALL, SAFE, type Applicability } from '../applicability.js';
import type { FixContext } from '../candidate.js';
import type { ToOld } from '../editing/change.js';
import { hasOneClient } from '../preconditions/possible-callers.js';
import { isErrorDiscarded } from '../preconditions/discarded-error.js';
import { mayNeedSecondAbort } from './failure-safety.js';
import { NEVER_REUSED, errorOutcomesOf } from './recovery.js';

/**
 * The tier of a repair that removes a retry and adds no exit.
 *
 * @param after - The analysis of the changed text.
 */
export function safetyForCallers(context: FixContext, after: Analysis, toOld: ToOld): Applicability {
  const { finding } = context;
  // No error has reached a retry behind a dead test, so the callers see no difference.
  if (finding.deadTest) return SAFE;
  if (finding.kind === 'abort-loop') {
    if (!endsAsBefore(context, after, toOld)) return OTHER_FILES_CALL;
    if (isErrorDiscarded(context, finding.offender ?? finding.call)) return SAFE;
    // The callers may get another error than before, and retry it. That is wrong after a commit, and with a
    // broken producer.
    if (after.allFindings.some(({ kind }) => kind === 'abort-after-commit')) return OTHER_FILES_CALL;
    // Here the second abort could not have succeeded, and no caller can use the producer again.
    if (!mayNeedSecondAbort(finding) && isNeverReused(errorOutcomesOf(finding, after, toOld))) {
      return NEEDS_REVIEW;
    }
  }
  // The function now fails where a second attempt could succeed, so each caller must deal with a failure.
  return OTHER_FILES_CALL;
}

const isNeverReused = (outcomes: readonly ErrorOutcome[]): boolean =>
  outcomes.every(({ fate }) => NEVER_REUSED.includes(fate));

function endingOf({ fate, isFailure }: ErrorOutcome): 'exits' | 'throws' | 'returns' {
  if (fate === 'exits') return 'exits';
  return isFailure ? 'throws' : 'returns';
}

/** Whether, after a failed abort, the function throws, returns or exits only as it could with the retry. */
function endsAsBefore(context: FixContext, after: Analysis, toOld: ToOld): boolean {
  const { finding, analysis } = context;
  // A caller may pass in the producer of another client, whose second abort can succeed.
  if (breaksOnFailedEnd(finding.client) && !hasOneClient(context)) {
    const entryPoints = after.callers().flatMap((caller) => caller.entryPoints);
    const outer = errorOutcomesOf(finding, { entryPoints }, toOld);
    if (outer.some(({ client }) => !breaksOnFailedEnd(client))) return false;
  }

  // With the retry, the function ended by the error of either abort, so both count.
  const before = analysis.entryPoints
    .flatMap(({ outcomes }) => outcomes)
    .filter(
      ({ operation, call }) =>
        operation === 'abort' && [finding.call, finding.node].some((code) => contains(code, call)),
    )
    .map(endingOf);
  const now = errorOutcomesOf(finding, after, toOld).map(endingOf);
  return now.length > 0 && now.every((ending) => before.includes(ending));
}
