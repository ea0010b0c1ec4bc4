/* Names the engine's doubts for the handling map and the `explain` command. */
import { DoubtReason } from '../../domain/doubts.ts';
import type { UnseenReason } from '../../timeline-result.ts';

export const DOUBT_REASONS: Readonly<Record<DoubtReason, UnseenReason>> = {
  [DoubtReason.ErrorTest]: 'error-test',
  [DoubtReason.Progress]: 'state-test',
  [DoubtReason.SharedFlag]: 'shared-test',
  [DoubtReason.Escape]: 'unknown-code',
  [DoubtReason.UnknownHandler]: 'unknown-code',
  [DoubtReason.Unsettled]: 'unsettled',
  [DoubtReason.NeverTrue]: 'error-test',
  [DoubtReason.LateExit]: 'unsettled',
};
