/* Finds the failed transactions that a handler has caught and given up, on a path that goes on. */
import { DoubtReason } from '../../domain/doubts.ts';
import { has, Status, type ErrorOrigin, type ErrorRecord } from '../../domain/errors.ts';
import type { Site } from '../../domain/sites.ts';
import type { State } from '../../domain/state.ts';
import type { Entry } from '../../engine/interpreter.ts';
import { certainOrigins, type CheckContext } from '../check.ts';

export interface DroppedFailure {
  readonly error: ErrorRecord;
  readonly origin: ErrorOrigin;
  readonly handler: Site;
  readonly entry: Entry | undefined;
  /**
   * Whether the transaction is aborted, or its producer is closed or replaced. Other checks report one that
   * stays open on a producer that is kept. The answer is final once all entry points have run.
   */
  readonly isDiscarded: () => boolean;
}

const OPERATIONS_WITH_RECORDS = ['begin', 'send', 'sendOffsets', 'commit'];

/** @param error - The only error of the path. */
export function droppedFailuresOf(
  { interpreter: { entry }, fates }: CheckContext,
  state: State,
  error: ErrorRecord,
): DroppedFailure[] {
  if (!error.table || !OPERATIONS_WITH_RECORDS.includes(error.table.operation)) return [];
  const phase = state.sessionOf(error.producer)?.phase;
  // `no-commit-after-failed-send` reports a commit after the failure.
  if (phase === 'committed' || fates.isStopping(state)) return [];

  return certainOrigins(error, error.table.raised, DoubtReason.LateExit).flatMap((origin) => {
    const isDiscarded = (): boolean =>
      error.abort !== undefined ||
      phase === 'aborted' ||
      has(error, Status.ClosedOrReplaced) ||
      fates.isReplacedLater(error, origin);
    return origin.handler ? { error, origin, handler: origin.handler, entry, isDiscarded } : [];
  });
}
