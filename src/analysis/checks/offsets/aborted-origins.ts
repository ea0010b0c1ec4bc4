/* Finds the errors after which a consumer's transaction is discarded. */
import { DoubtReason } from '../../domain/doubts.ts';
import { has, Status, type ErrorOrigin, type ErrorRecord } from '../../domain/errors.ts';
import type { State } from '../../domain/state.ts';
import { certainOrigins } from '../check.ts';
import { soleError } from '../queries/sole-error.ts';
import type { Fates } from '../recovery/fates/fates.ts';

/** The origins of a path's only error, if its transaction is discarded, and the consumer is not stopped. */
export function abortedOrigins(fates: Fates, state: State, error: ErrorRecord): ErrorOrigin[] {
  // Closing or replacing the producer discards the transaction too, and neither stops nor rewinds a consumer.
  const isDiscarded = error.abort !== undefined || has(error, Status.ClosedOrReplaced);
  // So does an exit, but too late if the handler has returned by then.
  const exitsLate = error.origins.some(isBeforeLateExit);
  if (exitsLate && error.table?.operation === 'abort') return []; // the first error has the report
  const isOnlyError = state.errors.length <= 1 || soleError(state) === error;
  if (!(isDiscarded || exitsLate) || !isOnlyError || fates.isStopping(state) || has(error, Status.Reused)) {
    return [];
  }
  return certainOrigins(error, error.table?.raised, DoubtReason.LateExit);
}

export const isBeforeLateExit = ({ doubt }: ErrorOrigin): boolean => doubt?.reason === DoubtReason.LateExit;
