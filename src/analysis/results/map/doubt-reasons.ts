/* Names the engine's doubts for the handling map and the `explain` command. */
import { Reason } from '../../domain/doubts.js';
import type { UnseenReason } from '../../timeline-result.js';

export const DOUBT_REASONS: Readonly<Record<Reason, UnseenReason>> = {
  [Reason.ErrorTest]: 'error-test',
  [Reason.Progress]: 'state-test',
  [Reason.SharedFlag]: 'shared-test',
  [Reason.Escape]: 'unknown-code',
  [Reason.UnknownHandler]: 'unknown-code',
  [Reason.Unsettled]: 'unsettled',
  [Reason.NeverTrue]: 'error-test',
};
