/* Why a check has dropped a finding, or why a producer does not count as kept. `explain` prints it. */
import { Site } from '../domain/sites.ts';
import type { Location } from '../ir/instructions.ts';
import { userSite } from './queries/report-sites.ts';

/** src/cli/explain/reasons.ts has a sentence for each. */
export type SilenceKind =
  // The fate of a producer
  | 'replaces'
  | 'closes'
  | 'stops'
  | 'refuses-next'
  | 'failure-listener'
  | 'connection-listener'
  | 'listener'
  | 'event'
  | 'waiter'
  | 'base-class'
  | 'successful-abort'
  | 'generator'
  | 'readiness-flag'
  | 'task-caller'
  | 'close-noticed'
  | 'may-exit'
  | 'unknown-callers'
  | 'lost-producer'
  // What tells other code of a failure
  | 'unknown-code'
  | 'shared-write'
  | 'reader'
  | 'answer'
  | 'result'
  | 'other-path'
  // The reasons of single checks
  | 'lock'
  | 'lock-name'
  | 'several-producers'
  | 'heartbeat'
  | 'duplicate-test'
  | 'checkpoint'
  | 'rewind'
  | 'dead-letter'
  | 'receipt'
  | 'no-retries'
  | 'clean-up-abort'
  | 'answered-refusal';

export interface SilenceReason {
  readonly reason: SilenceKind;
  /** The code that causes the silence. */
  readonly at: Location;
}

/** The reason and the code that causes it. Undefined without a place, as when `condition && site` fails. */
export const silenceReasonAt = (
  place: Site | Location | false | undefined,
  reason: SilenceKind,
): SilenceReason | undefined =>
  place ? { reason, at: place instanceof Site ? userSite(place).at : place } : undefined;
