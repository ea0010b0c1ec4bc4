/* Judges a fix that runs the user's recovery for more errors. */
import { isGivenUp } from '../../analysis/checks/recovery/fates/fate.ts';
import type { Analysis, ErrorOutcome, Finding } from '../../analysis/result.ts';
import { breaksOnFailedSend } from '../../clients/derived-facts.ts';
import { REPLAYS_COMMIT, SAFE, UNRESOLVED, type Applicability } from '../applicability.ts';
import type { Proposal } from '../candidate.ts';
import type { ToOld } from '../editing/change.ts';
import { errorOutcomesOf } from './recovery.ts';

/**
 * Whether unknown errors lead to a new producer. The recovery may exit on some paths, as when it cannot
 * connect. With librdkafka, an abort that succeeds shows that the old producer still works.
 */
function getsNewProducer(outcomes: readonly ErrorOutcome[]): boolean {
  const stillWorks = ({ fate, isAborted, client }: ErrorOutcome): boolean =>
    fate === 'kept' && isAborted && !breaksOnFailedSend(client);
  const fates = outcomes
    .filter(({ rows }) => rows.has('unknown'))
    .filter((outcome) => !stillWorks(outcome))
    .map(({ fate }) => fate);
  return fates.includes('replaced') && fates.every(isGivenUp);
}

export function safetyOfWiderRecovery(
  { resolves, recovery }: Proposal,
  after: Analysis,
  toOld: ToOld,
): Applicability {
  const isReplaced = (finding: Finding): boolean => getsNewProducer(errorOutcomesOf(finding, after, toOld));
  if (recovery === 'replaces' && !resolves.every(isReplaced)) return UNRESOLVED;

  // A broken producer refuses the replay of a failed commit's records, but a new one could write them twice.
  const replays =
    after.allFindings.some(({ kind }) => kind === 'replay') ||
    after.callers().some(({ kinds }) => kinds.has('replay'));
  return replays ? REPLAYS_COMMIT : SAFE;
}
