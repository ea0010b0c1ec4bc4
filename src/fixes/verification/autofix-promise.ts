/* What a failure must lead to after a change, for that change to be an autofix. */
import { isHandled } from '../../analysis/checks/recovery/fates/fate.ts';
import type { ErrorOutcome, Finding } from '../../analysis/result.ts';
import { contains } from '../../support/syntax/enclosing.ts';
import { hasFixProperty } from '../fix-properties.ts';
import { isConsumerCallback } from '../preconditions/consumers.ts';
import { isGivenProducer } from '../preconditions/possible-callers.ts';
import { breakagesOf, type Breakage } from './breakages.ts';
import { errorOutcomesOf, type Analyses } from './recovery.ts';

export function keepsPromiseOfAutofix(finding: Finding, analyses: Analyses): boolean {
  if (keepsBrokenProducerInConsumer(finding, analyses)) return false;
  if (finding.deadTest) return true; // no error has reached the code that goes
  if (finding.kind === 'resend') return failsCleanly(finding, analyses);
  return finding.kind !== 'abort-loop' || endsAsBefore(finding, analyses);
}

/**
 * Whether a send that has lost its resend makes the function reject. That must have aborted or recovered, or
 * leave the producer to the caller that has passed it in.
 */
function failsCleanly(finding: Finding, { after, toOld, linted }: Analyses): boolean {
  const outcomes = errorOutcomesOf(finding, after, toOld);
  const isSettled = ({ fate, isAborted }: ErrorOutcome): boolean =>
    isAborted || isHandled(fate) || (fate === 'returned' && isGivenProducer(linted, finding.call));
  return outcomes.length > 0 && outcomes.every((outcome) => outcome.isFailure && isSettled(outcome));
}

function endingOf({ fate, isFailure }: ErrorOutcome): 'exits' | 'throws' | 'returns' {
  if (fate === 'exits') return 'exits';
  return isFailure ? 'throws' : 'returns';
}

/** Whether, after a failed abort, the function throws, returns or exits only as it could with the retry. */
function endsAsBefore(finding: Finding, { before, after, toOld }: Analyses): boolean {
  // With the retry, the function ended by the error of either abort, so both count.
  const isEitherAbort = ({ operation, call }: ErrorOutcome): boolean =>
    operation === 'abort' && [finding.call, finding.node].some((code) => contains(code, call));
  const earlier = before.entryPoints.flatMap(({ outcomes }) => outcomes.filter(isEitherAbort)).map(endingOf);
  const now = errorOutcomesOf(finding, after, toOld).map(endingOf);
  return now.length > 0 && now.every((ending) => earlier.includes(ending));
}

/** Whether a consumer's callback keeps a broken producer, with no report left to say so. */
function keepsBrokenProducerInConsumer(finding: Finding, { after, changedSource }: Analyses): boolean {
  const needsRecovery = ({ kind }: Finding): boolean => hasFixProperty(kind, 'needs-recovery');
  if (!needsRecovery(finding) || after.allFindings.some(needsRecovery)) return false;

  const consumers = after.entryPoints.filter(({ node }) => isConsumerCallback(changedSource, node));
  const isOfFinding = ({ operation, rows }: Breakage): boolean =>
    operation === finding.operation && [...finding.rows].some((row) => rows.includes(row));
  return breakagesOf(consumers, (offset) => offset).some(
    (breakage) => breakage.fate === 'kept' && isOfFinding(breakage),
  );
}
